# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the rules that would admit a service's peers, by adding them to the simulated firewall until nothing blocks the traffic."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from ......module_utils._host.underlay.firewall import Firewall
from ......module_utils._host.underlay.packet_filter import LEGACY, NF_TABLES, Rule, kernel_name, new_condition, new_rule
from ....linux.netfilter.chains import all_chains
from ....linux.netfilter.matches import FirstPacket
from ....linux.netfilter.packet_filter import FilterResult, PacketFilter
from ....network import ip
from ...agent import metadata
from ...hosts import Host
from ..required_traffic import RequiredTraffic
from ..routing import egress
from .commands import PLACEHOLDER, Admission, InsertionPoint, command_for
from .trials import Trials

_MAX_ADDRESSES = 12  # more are merged into networks
_MAX_NETWORKS = 100  # with more, the command would be too long to paste
_MAX_RULES = 24
# "FAMILY TABLE CHAIN". The names come from a host and go into a shell.
_SHELL_SAFE_CHAIN = re.compile(r"\w[\w.-]*(?: \w[\w.-]*){2}", re.ASCII)
_FIREWALLD_TABLE = "inet firewalld "
_ZONE_CHAIN = re.compile(rf"(?P<prefix>{_FIREWALLD_TABLE}filter_|(?:ip|{LEGACY}) filter )IN_(?P<zone>[\w-]+)", re.ASCII)


class Fix(Struct, frozen=True):
    """A shell command that lets blocked traffic pass.

    Attributes:
        is_permanent: Whether the command also changes the stored configuration.
        has_placeholder: Whether the operator must replace the word ADDRESSES by the peers' addresses.
        peers_gap: Why the command may not cover all peers; empty if it does.
    """

    command: str
    is_permanent: bool
    has_placeholder: bool
    peers_gap: str


def fix_for(host: Host, trials: Trials, services: Sequence[RequiredTraffic]) -> Fix | None:
    """Return the command that admits the blocked peers of the services on one port, or None if there is none or no safe one is known.

    The command never opens a port to everybody.
    """
    peers_by_admission: dict[Admission, list[str]] = {}
    for service in services:
        lengths = trials.distinctions.lengths_to_try(service.lengths)
        for packet, addresses in _peer_packets(host, trials, service):
            admissions = _admissions(trials.packet_filter, [replace(packet, length=length) for length in lengths] or [packet])
            if admissions is None:
                return None
            for admission in admissions:
                peers_by_admission.setdefault(admission, []).extend(addresses or [""])
    return _write_fix(services[0], peers_by_admission) if peers_by_admission else None


def _peer_packets(host: Host, trials: Trials, service: RequiredTraffic) -> Iterator[tuple[FirstPacket, list[str]]]:
    """Yield (test packet, peer addresses) for each group of peers that the rules treat alike and that use one interface.

    Unless the service names an interface, it is taken from the route back to the peer. Without known peers, the service's typical packet is
    yielded with no addresses.
    """
    packet = service.packet
    if not service.peers.addresses:
        yield packet, []
    sent = packet if packet.outgoing else packet.reply()
    for address_group in trials.distinctions.peer_classes(service.peers.addresses):
        for addresses in trials.packet_filter.by_link(sent, address_group):
            yield replace(packet.with_peer(addresses[0]), link=packet.link or egress(host, addresses[0]).link), addresses


def _admissions(packet_filter: PacketFilter, packets: Sequence[FirstPacket]) -> list[Admission] | None:
    """Return the rules to add so that connections with these first packets pass, or None if a chain has no safe place for one."""
    admissions: list[Admission] = []
    for packet in packets:
        # The rules behind the first blocking one have counted none of these packets.
        while (verdict := packet_filter.connection_verdict(packet, has_counted=not admissions)).stopped:
            chain = verdict.chain.partition("#")[0]  # an inline chain cannot be changed
            points = _insertion_points(replace(verdict, chain=chain), packet_filter.firewall)
            if not points or len(admissions) > _MAX_RULES:
                return admissions if admissions and verdict.outcome == "undecidable" else None
            admissions += (_admission(point, packet, verdict.stopped) for point in points)
            packet_filter = packet_filter.with_first_rule(chain, _as_rule(admissions[-1]))
    return list(dict.fromkeys(admissions))


def _admission(point: InsertionPoint, first: FirstPacket, stopped: FirstPacket) -> Admission:
    """Describe the rule that accepts a packet as its chain sees it, which may be after NAT."""
    is_to_container = stopped.forward_link is not None and not stopped.is_reply
    is_to_itself = first.link == "lo" and first.source == first.destination
    return Admission(
        point,
        stopped.protocol,
        stopped.port,
        is_reply=stopped.is_reply,
        is_from_peer=is_to_itself or first.outgoing == stopped.is_reply,
        link=metadata.INTERFACE if first.kind == "metadata" else "",
        destination=stopped.destination if is_to_container or is_to_itself else "",
    )


def _as_rule(admission: Admission) -> Rule:
    """Return a rule with the effect of an admission on the packets of its own connection."""
    matches = [new_condition("direction", ["reply" if admission.is_reply else "original"])]
    if admission.port:
        matches.append(new_condition("source_port" if admission.is_reply else "port", [str(admission.port)]))
    return {**new_rule("", "", NF_TABLES, number=0), "target": "ACCEPT", "matches": matches}


# --- the tool that manages the blocking rule


def _insertion_points(verdict: FilterResult, firewall: Firewall) -> list[InsertionPoint]:
    """Find where to add a rule that accepts a blocked packet, or return an empty list if there is no safe place.

    firewalld or ufw can accept the packet only if it gets as far as their chains. Otherwise the rule goes directly into the blocking chain.
    A chain whose name is not safe in a shell command gets no rule.
    """
    if not _SHELL_SAFE_CHAIN.fullmatch(verdict.chain):
        return []
    table, _space, name = verdict.chain.rpartition(" ")
    visited = [] if verdict.is_reply else sorted(chain for chain in verdict.visited if chain.startswith(f"{table} "))
    chains = {kernel_name(chain["backend"], chain["name"]) for chain in all_chains(firewall)}
    zones = [point for chain in visited if (point := _firewalld_zone(chain, verdict.chain, chains))]
    # Newer releases of firewalld lock their table, so a plain nft command is no fallback there.
    if zones or verdict.chain.startswith(_FIREWALLD_TABLE):
        return zones
    if f"{table} ufw-user-input" in visited or f"{table} ufw-user-output" in visited:
        return [InsertionPoint("ufw", must_precede_deny=name.startswith("ufw-user-"))]
    return [_plain_point(verdict.chain, firewall)]


def _plain_point(chain: str, firewall: Firewall) -> InsertionPoint:
    """Return a chain with the tool that has listed it."""
    if not any(kernel_name(listed["backend"], listed["name"]) == chain for listed in firewall["chains"]):
        return InsertionPoint("nft", chain)
    return InsertionPoint("iptables-legacy" if chain.startswith(LEGACY) and firewall["has_legacy_command"] else "iptables", chain)


def _firewalld_zone(chain: str, stopping_chain: str, chains: Collection[str]) -> InsertionPoint | None:
    """Return the firewalld zone whose input chain this is, or None if it is no zone's or a rule there could not admit the packet.

    If the zone itself denies the packet, the new rule must come first. That needs rule priorities, which a "_pre" chain indicates.

    Args:
        chain: A chain that the packet entered, such as "ip filter IN_public".
        stopping_chain: The chain that blocked the packet.
        chains: The names of all chains in the firewall.
    """
    match = _ZONE_CHAIN.fullmatch(chain)
    if match is None:
        return None
    prefix, zone = match.groups()
    # firewalld's policies have similar input chains, but only zones also have a forwarding chain: FWD, or FWDI before 1.0.
    if not any(f"{prefix}{forward}_{zone}_allow" in chains for forward in ("FWD", "FWDI")):
        return None
    must_precede_deny = stopping_chain in (f"{chain}_pre", f"{chain}_deny")
    has_priorities = f"{chain}_pre" in chains
    if must_precede_deny and not has_priorities:
        return None
    return InsertionPoint("firewalld", zone, must_precede_deny)


# --- the peers in the command


def _write_fix(service: RequiredTraffic, peers_by_admission: dict[Admission, list[str]]) -> Fix:
    """Write one shell command line that adds each rule, for the peers that need it. "" is a peer whose address is unknown.

    Packets from peers must be limited to their addresses, except on the metadata interface. If these are unknown or too many to list, the
    command has a placeholder for the operator to fill in.
    """
    gap = service.peers.gap
    peers = {admission: [] if "" in addresses else _merge_if_many(addresses) for admission, addresses in peers_by_admission.items()}
    if max(map(len, peers.values())) > _MAX_NETWORKS:
        gap = f"its {len(service.peers.addresses)} peers are too many to list"
        peers = {admission: [] for admission in peers}
    unnamed = [admission for admission, addresses in peers.items() if not addresses and admission.is_from_peer and not admission.link]
    peers |= {admission: [PLACEHOLDER] for admission in unnamed}
    is_permanent = all(admission.point.tool in ("firewalld", "ufw") for admission in peers)
    return Fix(" && ".join(command_for(admission, addresses) for admission, addresses in peers.items()), is_permanent, bool(unnamed), gap)


def _merge_if_many(addresses: Sequence[str]) -> Sequence[str]:
    """Return the addresses unchanged if they are few, or else merged into networks to keep the command short."""
    return addresses if len(addresses) <= _MAX_ADDRESSES else ip.merged(tuple(addresses))
