# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write the command that admits a service's peers, using the tool that manages the blocking rule: iptables, nft, firewalld or ufw."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.firewall import Firewall
from ...network import ip
from ...topology.model import group_by
from ..agent import metadata
from ..hosts import Host
from .packet_filter import FilterResult, chain_names, peer_classes, verdict_of
from .packet_matches import FirstPacket
from .required_traffic import RequiredTraffic, networks_of
from .routing import egress

_PLACEHOLDER = "ADDRESSES"
_MAX_ADDRESSES = 12  # more are merged into networks
_MAX_NETWORKS = 100  # with more, the command would be too long to paste
# "CHAIN" or "TABLE CHAIN" of iptables, "FAMILY TABLE CHAIN" of nftables. The names come from a host and go into a shell.
_SHELL_SAFE_CHAIN = re.compile(r"\w[\w.-]*(?: \w[\w.-]*){0,2}", re.ASCII)
_FIREWALLD_TABLE = "inet firewalld "
_ZONE_CHAIN = re.compile(rf"(?P<prefix>{_FIREWALLD_TABLE}filter_|)IN_(?P<zone>[\w-]+)", re.ASCII)
_FIRST_PRIORITY = -32768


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


class _InsertionPoint(Struct, frozen=True):
    """The tool, and the chain or zone, with which to add an accept rule."""

    tool: Literal["iptables", "nft", "firewalld", "ufw"]
    chain_or_zone: str = ""  # a zone for firewalld, and empty for ufw
    must_precede_deny: bool = False  # it must precede a rule of firewalld or ufw that denies the traffic


def fix_for(host: Host, firewall: Firewall, service: RequiredTraffic) -> Fix | None:
    """Return the command that admits a service's blocked peers, or None if none is blocked or no safe command is known.

    The command never opens a port to everybody.
    """
    networks = list(networks_of(host))
    chains = chain_names(firewall)
    addresses_by_point: dict[_InsertionPoint, list[str]] = {}
    for packet, addresses in _peer_packets(host, firewall, service):
        verdict = verdict_of(firewall, packet, networks)
        if verdict.outcome == "accept":
            continue
        points = _insertion_points(verdict, chains)
        if not points:
            return None
        for point in points:
            addresses_by_point.setdefault(point, []).extend(addresses)
    return _write_fix(service, addresses_by_point) if addresses_by_point else None


def _peer_packets(host: Host, firewall: Firewall, service: RequiredTraffic) -> Iterator[tuple[FirstPacket, list[str]]]:
    """Yield (test packet, peer addresses) for each group of peers that the rules treat alike and that arrive on one interface.

    Unless the service names an interface, it is taken from the route back to the peer. Without known peers, the service's typical packet is
    yielded with no addresses.
    """
    packet = service.packet
    if not service.peers.addresses:
        yield packet, []
    for address_group in peer_classes(firewall, service.peers.addresses):
        by_link = {packet.link: address_group} if packet.link else group_by(address_group, lambda address: egress(host, address).link)
        for link, addresses in by_link.items():
            yield replace(packet, source=addresses[0], link=link), addresses


# --- the tool that manages the blocking rule


def _insertion_points(verdict: FilterResult, chains: Collection[str]) -> list[_InsertionPoint]:
    """Find where to add a rule that accepts a blocked packet, or return an empty list if there is no safe place.

    firewalld or ufw can accept the packet only if it gets as far as their chains. Otherwise the rule goes directly into the blocking chain.
    A chain whose name is not safe in a shell command gets no rule.

    Args:
        chains: The names of all chains in the firewall.
    """
    if not _SHELL_SAFE_CHAIN.fullmatch(verdict.chain):
        return []
    table = _table_of(verdict.chain)
    visited = sorted(chain for chain in verdict.visited if _table_of(chain) == table)
    zones = [point for chain in visited if (point := _firewalld_zone(chain, verdict.chain, chains))]
    # Newer releases of firewalld lock their table, so a plain nft command is no fallback there.
    if zones or verdict.chain.startswith(_FIREWALLD_TABLE):
        return zones
    if "ufw-user-input" in visited or "ufw-user-output" in visited:
        return [_InsertionPoint("ufw", must_precede_deny=verdict.chain.startswith("ufw-user-"))]
    is_nftables = " " in table  # only nftables names a table as "FAMILY TABLE"
    return [_InsertionPoint("nft" if is_nftables else "iptables", verdict.chain)]


def _table_of(chain: str) -> str:
    """Return the table part of a chain's full name: "inet filter" for "inet filter input", and "" for "INPUT"."""
    return chain.rpartition(" ")[0]


def _firewalld_zone(chain: str, stopping_chain: str, chains: Collection[str]) -> _InsertionPoint | None:
    """Return the firewalld zone whose input chain this is, or None if it is no zone's or a rule there could not admit the packet.

    If the zone itself denies the packet, the new rule must come first. That needs rule priorities, which a "_pre" chain indicates.

    Args:
        chain: A chain that the packet entered, such as "IN_public".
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
    return _InsertionPoint("firewalld", zone, must_precede_deny)


# --- the commands


def _write_fix(service: RequiredTraffic, addresses_by_point: dict[_InsertionPoint, list[str]]) -> Fix:
    """Write one shell command line that adds an accept rule at each insertion point, for the peer addresses blocked there.

    Incoming traffic must be limited to its sources, except on the metadata interface. If they are unknown or too many to list, the command
    has a placeholder for the operator to fill in.
    """
    packet = service.packet
    gap = service.peers.gap
    sources = {point: _merge_if_many(addresses) for point, addresses in addresses_by_point.items()}
    is_too_long = sum(map(len, sources.values())) > _MAX_NETWORKS
    if is_too_long:
        gap = f"its {len(service.peers.addresses)} peers are too many to list"
    needs_sources = not packet.outgoing and packet.link != metadata.INTERFACE
    has_placeholder = needs_sources and (is_too_long or not service.peers.addresses)
    commands = [
        _COMMAND_WRITERS[point.tool](point, packet, [_PLACEHOLDER] if has_placeholder else sources[point]) for point in addresses_by_point
    ]
    is_permanent = all(point.tool in ("firewalld", "ufw") for point in addresses_by_point)
    return Fix(" && ".join(commands), is_permanent, has_placeholder, gap)


def _merge_if_many(addresses: Sequence[str]) -> Sequence[str]:
    """Return the addresses unchanged if they are few, or else merged into networks to keep the command short."""
    return addresses if len(addresses) <= _MAX_ADDRESSES else ip.merged(tuple(addresses))


def _iptables_command(point: _InsertionPoint, packet: FirstPacket, sources: Sequence[str]) -> str:
    """Write the iptables command that accepts the packet's protocol and port at the top of a chain.

    Args:
        sources: The addresses or networks to admit. Empty for outgoing traffic, and for requests to the metadata service.
    """
    *table, chain = point.chain_or_zone.split()  # "CHAIN" or "TABLE CHAIN"
    words = ["iptables"]
    if table:
        words += ["-t", *table]
    words += ["-I", chain]
    if sources:
        words += ["-s", ",".join(sources)]
    elif not packet.outgoing:
        words += ["-i", metadata.INTERFACE]
    words += ["-p", packet.protocol]
    if packet.port:
        words += ["--dport", str(packet.port)]
    return " ".join([*words, "-j", "ACCEPT"])


def _nft_command(point: _InsertionPoint, packet: FirstPacket, sources: Sequence[str]) -> str:
    """Write the nft command that accepts the packet's protocol and port at the top of a chain.

    Args:
        sources: The addresses or networks to admit. Empty for outgoing traffic, and for requests to the metadata service.
    """
    words = ["insert", "rule", point.chain_or_zone]
    if sources:
        words.append(f"ip saddr {{ {', '.join(sources)} }}")
    elif not packet.outgoing:
        words.append(f"iifname {metadata.INTERFACE}")
    words.append(f"{packet.protocol} dport {packet.port}" if packet.port else f"ip protocol {packet.protocol}")
    return f"nft '{' '.join(words)} accept'"


def _firewalld_command(point: _InsertionPoint, packet: FirstPacket, sources: Sequence[str]) -> str:
    """Write the firewall-cmd commands that accept the packet's protocol and port, with one rich rule per source.

    The rules are added to the runtime and the permanent configuration separately. A reload would discard other runtime rules, and
    --runtime-to-permanent would make them permanent.

    Args:
        sources: The addresses or networks to admit. Empty for requests to the metadata service.
    """
    priority = f" priority={_FIRST_PRIORITY}" if point.must_precede_deny else ""
    traffic = f"port port={packet.port} protocol={packet.protocol}" if packet.port else f"protocol value={packet.protocol}"
    # A rich rule cannot name an interface.
    origin = "source address=PEER" if sources else f"source address={metadata.NETWORK} destination address={metadata.ADDRESS}"
    rule = f"rule{priority} family=ipv4 {origin} {traffic} accept"
    at_runtime = _for_each_source(sources, f"firewall-cmd --zone={point.chain_or_zone} --add-rich-rule='{rule}'")
    return f"{at_runtime} && {at_runtime} --permanent"


def _ufw_command(point: _InsertionPoint, packet: FirstPacket, sources: Sequence[str]) -> str:
    """Write the ufw commands that allow the packet's protocol and port, with one rule per source.

    A rule is inserted at the top only if it must override a deny rule, and is otherwise appended: `insert 1` fails if there is no rule yet,
    and `prepend` needs ufw 0.36.

    Args:
        sources: The addresses or networks to admit. Empty for outgoing traffic, and for requests to the metadata service.
    """
    origin = "from PEER" if sources else f"in on {metadata.INTERFACE}"
    port = f" port {packet.port}" if packet.port else ""
    rule = f"allow {'out' if packet.outgoing else origin} to any{port} proto {packet.protocol}"
    append = _for_each_source(sources, f"ufw {rule}")
    insert = _for_each_source(sources, f"ufw insert 1 {rule}")
    # If a rule denies exactly this traffic, ufw skips the insertion, but the plain form replaces that rule.
    return f"{insert} && {append}" if point.must_precede_deny else append


def _for_each_source(sources: Sequence[str], command: str) -> str:
    """Wrap a shell command so that it runs once per source, with the source in place of PEER; unchanged if there are no sources."""
    return f"printf '%s\\n' {' '.join(sources)} | xargs -I PEER {command}" if sources else command


_COMMAND_WRITERS = {"iptables": _iptables_command, "nft": _nft_command, "firewalld": _firewalld_command, "ufw": _ufw_command}
