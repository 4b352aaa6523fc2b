# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Take a packet through the netfilter hooks of a host, with connection tracking and NAT in their places among the chains."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import cached_property
from itertools import groupby
from typing import Literal

from msgspec.structs import replace

from .....module_utils._host.underlay.firewall import Firewall
from .....module_utils._host.underlay.packet_filter import Chain
from ...three_valued import any_of
from .chains import Chains, Decision, all_chains, all_rules
from .matches import FirstPacket, match_link

_TRACKING_PRIORITY = -200
_NAT_PRIORITIES = {"prerouting": -100, "output": -100, "input": 100, "postrouting": 100}
_MAX_TIED_STEPS = 8
_TRACKING_TARGETS = ("DNAT", "SNAT", "MASQUERADE", "REDIRECT", "CONNMARK")

type Packets = dict[FirstPacket, None]  # a set that keeps its order
type _Step = Chain | Literal["tracking", "nat"]
type _Order = list[list[_Step]]  # by priority


class Hooks:
    """The order of a firewall's base chains at each hook."""

    def __init__(self, firewall: Firewall) -> None:
        self._firewall = firewall
        self._chains = [chain for chain in all_chains(firewall) if chain["hook"] and not chain["dormant"]]
        self._orders: dict[tuple[str, bool], _Order] = {}

    @cached_property
    def is_sure_to_track(self) -> bool:
        """Whether a rule needs connection tracking. Otherwise the kernel may leave it off, and NAT chains then see no packet."""
        rules = (rule for rule in all_rules(self._firewall) if not rule["chain"].startswith(("bridge ", "netdev ")))
        return any(rule["target"] in _TRACKING_TARGETS or any(match["field"] == "state" for match in rule["matches"]) for rule in rules)

    def chains_at(self, *hooks: str) -> list[Chain]:
        return [chain for chain in self._chains if chain["hook"] in hooks]

    def order(self, hook: str, of_nat: bool = False) -> _Order:
        """Return the steps of a hook, or its NAT chains. All of these run at NAT's own priority, whichever they have themselves."""
        if (hook, of_nat) not in self._orders:
            steps: list[tuple[int, _Step]] = [
                (chain["priority"] or 0, chain) for chain in self.chains_at(hook) if (chain["type"] == "nat") == of_nat
            ]
            if hook in ("prerouting", "output") and not of_nat:
                steps.append((_TRACKING_PRIORITY, "tracking"))
            if hook in _NAT_PRIORITIES and not of_nat:
                steps.append((_NAT_PRIORITIES[hook], "nat"))
            ties = groupby(sorted(steps, key=_priority_of), _priority_of)
            self._orders[hook, of_nat] = [[step for _priority, step in tied] for _priority, tied in ties]
        return self._orders[hook, of_nat]


def _priority_of(step: tuple[int, _Step]) -> int:
    return step[0]


class Passage:
    """The passage of one packet through a host's hooks.

    Attributes:
        stops: The decisions that block the packet on some branch, or after which it cannot be followed.
        last_accept: The decision of the last base chain that let it pass.
        visited: The kernel's names for the chains that it may have entered.
        routed: The forms in which it may leave the output hook, and is routed.
    """

    def __init__(self, hooks: Hooks, chains: Chains, translate: Callable[[FirstPacket], FirstPacket] | None = None) -> None:
        """Begin a passage. NAT chains see only a connection's first packet; for a later one, `translate` applies their result."""
        self._hooks = hooks
        self._chains = chains
        self._translate = translate
        self.stops: dict[Decision, None] = {}
        self.last_accept: Decision | None = None
        self.visited: set[str] = set()
        self.routed: Packets = {}

    def through(self, hook: str, packets: Iterable[FirstPacket]) -> Packets:
        """Return the forms in which packets may leave a hook."""
        return self._in_order(self._hooks.order(hook), dict.fromkeys(replace(packet, hook=hook) for packet in packets))

    def _in_order(self, order: _Order, packets: Packets) -> Packets:
        for tied in order:
            packets = {result: None for packet in packets for result in self._in_any_order(tied, packet)}
        return packets

    def _in_any_order(self, tied: Sequence[_Step], packet: FirstPacket) -> Packets:
        """Run a packet through steps of the same priority. Their order depends on when they were added, which no listing shows."""
        if len(tied) == 1:
            return self._step(tied[0], packet)
        if len(tied) > _MAX_TIED_STEPS:
            results = [self._step(step, packet) for step in tied]
            if any(result.keys() - {packet} for result in results):
                self.stops[Decision("undecidable", packet, f"{len(tied)} chains have the same priority")] = None
            return {packet: None} if all(results) else {}
        positions = {(frozenset(range(len(tied))), packet): None}
        for _round in tied:
            positions = {
                (remaining - {index}, result): None
                for remaining, current in positions
                for index in sorted(remaining)
                for result in self._step(tied[index], current)
            }
        return {result: None for _remaining, result in positions}

    def _step(self, step: _Step, packet: FirstPacket) -> Packets:
        if step == "tracking":
            return {replace(packet, is_tracked=True): None}
        if step != "nat":
            return self._run_chain(step, packet)
        if self._translate and packet.has_connection is None:
            # After a handshake that it has missed, connection tracking may take a later packet for the first.
            results = self._in_order(self._hooks.order(packet.hook, of_nat=True), {packet: None})
            if any(replace(result, translated_at=packet.translated_at) != packet for result in results):
                self.stops[Decision("undecidable", packet, "NAT of a connection that is only partly tracked")] = None
        if not packet.has_connection:
            return {packet: None}
        if self._translate:
            return {self._translate(packet): None}
        passed = self._in_order(self._hooks.order(packet.hook, of_nat=True), {packet: None})
        return passed if packet in passed or self._hooks.is_sure_to_track else passed | {packet: None}

    def _run_chain(self, chain: Chain, packet: FirstPacket) -> Packets:
        sees_packet = _sees(chain, packet)
        passed: Packets = {} if sees_packet else {packet: None}
        if sees_packet is False:
            return passed
        branches = self._chains.run_base_chain(chain, packet)
        self.visited |= branches.visited
        accepts = [decision for decision in branches.decisions if decision.action == "accept"]
        self.stops |= {decision: None for decision in branches.decisions if decision.action != "accept"}
        self.last_accept = accepts[0] if accepts else self.last_accept
        is_routing = chain["type"] == "route"
        return passed | dict.fromkeys(_rerouted(packet, accept.packet) if is_routing else accept.packet for accept in accepts)


def _sees(chain: Chain, packet: FirstPacket) -> bool | None:
    """Return whether a base chain sees a packet at its hook. Only the first NAT rule that matches there applies."""
    if chain["type"] == "nat":
        return packet.translated_at != packet.hook
    if chain["hook"] in ("ingress", "egress"):
        return any_of(match_link(link, packet.link) for link in chain["links"])
    return True


def _rerouted(before: FirstPacket, after: FirstPacket) -> FirstPacket:
    """Note that a chain of the type route has changed what the packet is routed by."""
    key = (after.mark, after.has_tos)
    if key == (before.mark, before.has_tos) and after.mark is not None and not after.has_tos:
        return after
    return replace(after, rerouted_with=(*after.rerouted_with, key))
