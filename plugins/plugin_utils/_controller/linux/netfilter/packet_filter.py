# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate a host's firewall for a packet, or for a whole connection (docs/internals/verdict.md#the-firewall-model).

The verdict is only certain if it is the same however the undecidable matches go.
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Any, Literal, cast

from msgspec import Struct
from msgspec.structs import replace

from .....module_utils._host.underlay.firewall import Firewall
from .....module_utils._host.underlay.packet_filter import Rule, kernel_name, without_counters
from .....module_utils._host.underlay.routes import Route
from ..routing import RouteTable
from .chains import Chains, Decision, lines_by_chain
from .hooks import Hooks, Packets, Passage
from .later_packets import SYN_LENGTH, later_packets, translated
from .matches import FirstPacket
from .targets import HostNetwork

FilterVerdict = Literal["accept", "drop", "reject", "redirect", "undecidable"]

_INCOMING_HOOKS = ("bridge prerouting", "bridge input", "ingress", "prerouting", "input", "forward")
_OUTGOING_HOOKS = ("output", "postrouting", "bridge output", "bridge postrouting")


class FilterResult(Struct, frozen=True):
    """A firewall's verdict.

    Attributes:
        rule: The text of the deciding rule or chain policy.
        packets: The packet counter of that rule or policy, or None if it is unknown.
        blocking_action: "drop", "reject" or "redirect" if the rule blocks the packet or may do so. Empty if the packet is accepted.
        chain: The kernel's name for the chain whose rule or policy blocks the packet.
        stopped: The packet as that chain sees it, which may be a later one of the connection.
        visited: The chains that this packet may have entered.
        is_understood: False if it is unknown what the rule does to the packet. Its blocking action is then "redirect".
    """

    outcome: FilterVerdict
    rule: str
    packets: int | None = None
    blocking_action: str = ""
    chain: str = ""
    stopped: FirstPacket | None = None
    visited: frozenset[str] = frozenset()
    is_understood: bool = True

    @property
    def quoted_rule(self) -> str:
        """The rule as messages quote it, which is the same in every run."""
        return without_counters(self.rule)

    @property
    def is_reply(self) -> bool:
        """Whether it is the server's answers that are stopped."""
        return self.stopped is not None and self.stopped.is_reply


class PacketFilter:
    """A simulation of one host's iptables and nftables rules."""

    def __init__(self, firewall: Firewall, network: HostNetwork | None = None, routes: RouteTable | None = None) -> None:
        self.firewall = firewall
        self.network = replace(network or HostNetwork(), has_queue_listener=firewall["has_queue_listener"])
        self._routes = routes
        self._hooks = Hooks(firewall)
        self._chains = Chains(lines_by_chain(firewall), self.network)

    def with_first_rule(self, chain: str, rule: Rule) -> PacketFilter:
        """Return a simulation in which a chain begins with one more rule."""
        changed = copy.copy(self)
        changed._chains = Chains({**self._chains.lines, chain: [[rule], *self._chains.lines[chain]]}, self.network)
        return changed

    def filters(self, packet: FirstPacket) -> bool:
        """Return whether any rule or blocking policy is on the way of a packet, or of its answers."""
        hooks = _OUTGOING_HOOKS if packet.outgoing else _INCOMING_HOOKS
        chains = self._hooks.chains_at(*(_INCOMING_HOOKS + _OUTGOING_HOOKS if _has_answers(packet) else hooks))
        return any(chain["policy"] == "DROP" or self._chains.lines[kernel_name(chain["backend"], chain["name"])] for chain in chains)

    # --- verdicts

    def connection_verdict(self, first: FirstPacket, has_counted: bool = True) -> FilterResult:
        """Return the verdict on all packets of a connection, in both directions. Its length is that of the packets with data.

        Args:
            has_counted: The counters were read after such packets had been sent, so that a rule which counted none stops none.
        """
        if first.outgoing and first.link != "lo":
            first = replace(first, link=self.link_of(first))
        passages: list[Passage] = []
        has_passed = self._connect(first, passages)
        return self._verdict(passages, has_passed, has_counted)

    def packet_verdict(self, packet: FirstPacket) -> FilterResult:
        """Return the verdict on a single packet, such as one that the host forwards."""
        passages: list[Passage] = []
        has_passed = bool(self._send(packet, passages))
        return self._verdict(passages, has_passed, has_counted=True)

    def hook_verdict(self, hook: str, packet: FirstPacket) -> FilterResult:
        """Return the verdict of one hook of an interface, a bridge or ARP. On the way out, the packet's mark is unknown."""
        passage = Passage(self._hooks, self._chains)
        is_from_host = packet.outgoing and packet.kind != "vm" and packet.protocol != "arp"
        sets_marks = is_from_host and self.filters(packet)
        has_passed = bool(passage.through(hook, [replace(packet, mark=None, connection_mark=None, state="") if sets_marks else packet]))
        return self._verdict([passage], has_passed, has_counted=True)

    def route_of(self, first: FirstPacket, table: RouteTable) -> tuple[Route | None, bool]:
        """Return the route of the host's packets in a connection, with the marks that the output hook gives them, and if it is certain."""
        unmarked, is_certain = table.route_of(first if first.outgoing else first.reply())
        if unmarked is None or not table.depends_on_firewall:
            return unmarked, is_certain
        if not _leads_out(unmarked):  # a packet with a local route still passes the output hook
            return unmarked, is_certain and unmarked["type"] != "local"
        passages: list[Passage] = []
        source = first.source or table.source_for(first)
        self._connect(replace(first, source=source, link=unmarked["link"] or "") if first.outgoing else first, passages)
        route, is_agreed = _common_route(passages, table)
        return (route, is_certain) if is_agreed else (unmarked, False)

    def _verdict(self, passages: Sequence[Passage], has_passed: bool, has_counted: bool) -> FilterResult:
        """Sum up the passages of a connection's packets. `has_passed` tells whether they got through on some branch."""
        stops = [(stop, passage) for passage in passages for stop in passage.stops]
        unknown = [(stop, passage) for stop, passage in stops if stop.action == "undecidable"]
        if has_passed:
            suspects = [(stop, passage) for stop, passage in stops if not has_counted or self._may_have_matched(stop)]
            suspects.sort(key=lambda suspect: not self._is_counting(suspect[0]))
            return _blocked("undecidable", *suspects[0]) if suspects else self._accepted(passages[0].last_accept)
        if unknown:
            return _blocked("undecidable", *unknown[0])
        # The last blocking rule is the unconditional one, but a rule whose counter is not 0 is the better evidence.
        stop, passage = ([(stop, passage) for stop, passage in stops if stop.packets != 0] or stops)[-1]
        return _blocked(cast(FilterVerdict, stop.action), stop, passage)

    def _accepted(self, last: Decision | None) -> FilterResult:
        if last:
            return FilterResult("accept", last.rule, last.packets)
        return FilterResult("accept", "no rule matches" if self._hooks.chains_at(*_INCOMING_HOOKS, "output") else "no firewall is loaded")

    def _may_have_matched(self, decision: Decision) -> bool:
        """Return False if the deciding rule or policy has counted no packet, in the first listing and in any second one."""
        return decision.packets != 0 or self._is_counting(decision)

    def _is_counting(self, decision: Decision) -> bool:
        return any(drops["rule"] == decision.rule for drops in self.firewall["new_drops"] or ())

    # --- the way through the hooks

    def _connect(self, first: FirstPacket, passages: list[Passage]) -> bool:
        """Append the passages of a connection's packets, and return whether all of them get through on some branch."""
        request = replace(first, length=SYN_LENGTH) if first.protocol == "tcp" else first
        connections = {(result, result): None for result in self._send(request, passages)}
        for next_packet in later_packets(first):
            connections = {
                (opened, result): None
                for opened, last in connections
                for result in self._send_later(first, opened, next_packet(opened, last), passages)
            }
        return bool(connections)

    def _send_later(self, first: FirstPacket, opened: FirstPacket, packet: FirstPacket | None, passages: list[Passage]) -> Packets:
        """Send a later packet of a connection, whose first one was `first` before NAT and `opened` after it."""
        if packet is None:
            return {opened: None}
        if packet.is_reply and packet.outgoing and packet.link != "lo":
            packet = replace(packet, link=self.link_of(packet))
        results = self._send(packet, passages, partial(translated, first, opened))
        for result in results:
            if result.is_reply and result.outgoing and result.link not in ("", packet.link):
                passages[-1].stops[Decision("redirect", result, f"the mark that it sets routes the answers through {result.link}")] = None
            if result.translations and not result.has_connection:  # NAT is not applied to it
                passages[-1].stops[Decision("undecidable", result, "NAT of a connection that is only partly tracked")] = None
        return results

    def _send(self, packet: FirstPacket, passages: list[Passage], translate: Callable[[FirstPacket], FirstPacket] | None = None) -> Packets:
        """Return the forms in which a packet may come through the host's hooks, and append its passage to `passages`."""
        passage = Passage(self._hooks, self._chains, translate)
        passages.append(passage)
        packet = replace(packet, is_tracked=False)
        if not packet.outgoing:
            return self._receive(passage, replace(packet, has_reverse_path=self._has_reverse_path(packet)))
        passage.routed = passage.through("output", [packet])
        sent = self._over_bridge(passage, passage.through("postrouting", map(self._rerouted, passage.routed)))
        if packet.link != "lo" or not _has_answers(packet) or packet.source != packet.destination:
            return sent
        # Its NAT is settled by now.
        passages.append(Passage(self._hooks, self._chains, translate=lambda unchanged: unchanged))
        return {result: None for looped in sent for result in self._receive(passages[-1], replace(looped, outgoing=False))}

    def _receive(self, passage: Passage, packet: FirstPacket) -> Packets:
        bridged = self._over_bridge(passage, {packet: None})
        routed = passage.through("prerouting", passage.through("ingress", bridged))
        delivered = passage.through("input", (result for result in routed if result.forward_link is None))
        forwarded = passage.through("forward", (result for result in routed if result.forward_link is not None))
        return delivered | passage.through("postrouting", forwarded)

    def _over_bridge(self, passage: Passage, packets: Packets) -> Packets:
        """Take the packets whose interface is a Linux bridge through its hooks, which see them on the bridge's port."""
        passed: Packets = {}
        for packet in packets:
            port = self.network.bridge_ports.get(packet.link)
            results: Iterable[FirstPacket] = [packet if port is None else replace(packet, link=port)]
            for hook in bridge_hooks(packet) if port is not None else ():
                results = passage.through(hook, results)
            passed |= dict.fromkeys(replace(result, link=packet.link, hook=packet.hook) for result in results)
        return passed

    def link_of(self, packet: FirstPacket) -> str:
        """Return the interface of an outgoing packet's route: its own without a route, or "" if the route is uncertain."""
        if self._routes is None or not packet.destination or packet.destination == packet.source:
            return packet.link
        route, is_certain = _final_route(packet, self._routes)
        if route is None or not route["link"]:
            return packet.link if is_certain else ""
        return route["link"] if is_certain and (not route["multipath"] or route["link"] == packet.link) else ""

    def by_link(self, packet: FirstPacket, peers: list[str]) -> Iterable[list[str]]:
        """Group peers, given in numerical order, by the interface on which an outgoing packet leaves for them."""
        groups: dict[str, list[str]] = {}
        for run in self._routes.routed_alike(peers) if self._routes else [peers]:
            groups.setdefault(self.link_of(packet.with_peer(run[0])), []).extend(run)
        return groups.values()

    def _rerouted(self, packet: FirstPacket) -> FirstPacket:
        return replace(packet, link=self.link_of(packet)) if packet.rerouted_with else packet

    def _has_reverse_path(self, packet: FirstPacket) -> bool | None:
        if self._routes is None or not packet.source or not packet.link:
            return True
        route, is_certain = self._routes.route_of(FirstPacket("", destination=packet.source, link=packet.link, outgoing=True))
        return True if is_certain and route and route["link"] == packet.link and not self._routes.has_custom_rules else None


def bridge_hooks(packet: FirstPacket) -> tuple[str, str]:
    """Return the hooks of a Linux bridge that a packet from or to the bridge's own address passes."""
    return ("bridge output", "bridge postrouting") if packet.outgoing else ("bridge prerouting", "bridge input")


def _has_answers(packet: FirstPacket) -> bool:
    return packet.protocol in ("tcp", "icmp")


def _leads_out(route: Route | None) -> bool:
    return route is not None and route["type"] == "unicast" and not route["dead"]


def _common_route(passages: Sequence[Passage], table: RouteTable) -> tuple[Route | None, bool]:
    """Return the route of the first packet that the host sends, and whether all of them are certain to have it."""
    routes = [_final_route(packet, table) for passage in passages for packet in passage.routed]
    is_lost_from_sight = any(stop.action == "undecidable" and stop.packets != 0 for passage in passages for stop in passage.stops)
    if not routes or is_lost_from_sight:
        return None, False
    return routes[0][0], all(route == (routes[0][0], True) for route in routes)


def _final_route(packet: FirstPacket, table: RouteTable) -> tuple[Route | None, bool]:
    """Return the last of the routes that a packet gets on its way through the output hook, or the first that fails."""
    is_certain = True
    for mark, has_tos in ((0, False), *packet.rerouted_with):
        route, is_known = table.route_of(replace(packet, mark=mark, has_tos=has_tos))
        is_certain &= is_known
        if route is None or (route["type"] != "local" and not _leads_out(route)):
            break
    return route, is_certain


def _blocked(outcome: FilterVerdict, stop: Decision, passage: Passage) -> FilterResult:
    is_understood = stop.action != "undecidable"
    action = stop.action if is_understood else "redirect"
    return FilterResult(outcome, stop.rule, stop.packets, action, stop.chain, stop.packet, frozenset(passage.visited), is_understood)


# --- for trace, which has only facts


def host_rule(firewall: Mapping[str, Any], packet: Mapping[str, Any]) -> tuple[str, bool]:
    """Find the firewall rule that may block a packet to or from a host.

    Args:
        firewall: The host's `firewall` facts.
        packet: The fields of a FirstPacket.

    Returns:
        The rule's text and whether it is certain to block the packet, or ("", False) if the packet is accepted.
    """
    return _blocking_rule(PacketFilter(cast(Firewall, firewall)).packet_verdict(FirstPacket(**packet)))


def link_rule(firewall: Mapping[str, Any], hook: str, packet: Mapping[str, Any]) -> tuple[str, bool]:
    """Find the nftables rule that may block a packet at an interface's hook "ingress" or "egress", like host_rule."""
    return _blocking_rule(PacketFilter(cast(Firewall, firewall)).hook_verdict(hook, FirstPacket(**packet)))


def _blocking_rule(verdict: FilterResult) -> tuple[str, bool]:
    if not verdict.blocking_action:
        return "", False
    return verdict.quoted_rule, verdict.outcome != "undecidable"
