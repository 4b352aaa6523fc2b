# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The edit that makes a packet pass in one version and fail in the other.

In a live cloud many objects differ. So only those count that the packet used, and first those where its two paths end or part.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import chain, pairwise

from msgspec import Struct, field
from msgspec.structs import replace

from ....network.ip import MalformedAddress
from ....network.packet import ARP, Packet
from ...model import NotRead, Rule
from ...simulation import Outcome, Step, StepKind
from . import devices, rules
from .versions import Edit, Versions


class PathSegment(Struct, frozen=True):
    """A part of a packet's path: a port's filter in one direction, or the inside of a device, where `port` is None."""

    device: str
    port: str | None
    is_reply: bool
    is_inbound: bool = False


class _Hop(Struct):
    """What happens to a packet at one stage. packet: as it arrives. next_hop: the address that it was last routed to."""

    packet: Packet
    next_hop: str
    steps: list[Step] = field(default_factory=list)

    @property
    def rules(self) -> list[Rule]:
        return [step.rule for step in self.steps if step.rule]


class LocatedEdit(Struct, frozen=True):
    """An edit on a path. stage: None if it is not known. applied: the rules that the packet matched there, in either version."""

    edit: Edit
    segment: PathSegment | None = None
    applied: Sequence[Rule] = ()


_Path = dict[PathSegment, _Hop]


def find_edit(versions: Versions, passing: Sequence[Outcome], failing: Sequence[Outcome]) -> LocatedEdit | None:
    """The likeliest edit on two paths, or None. passing: request and reply in `versions.own`. failing: the same in the other, if sent."""
    good, bad = _path(passing), _path(failing)
    for segment in _suspects(good, bad):
        # Another stage may tell what this one cannot.
        with suppress(NotRead, MalformedAddress):
            for edit in _edits_at(versions, segment, good, bad):
                return LocatedEdit(edit, segment, [*_rules_at(good, segment), *_rules_at(bad, segment)])
    unmatched = chain(_unmatched_rule_edits(versions, passing), _unmatched_rule_edits(versions.swapped(), failing))
    return next(map(LocatedEdit, unmatched), None)


def _unmatched_rule_edits(versions: Versions, outcomes: Sequence[Outcome]) -> Iterator[Edit]:
    """The edits of rules that matter without matching the packet: they turn on connection tracking, decide ARP, or cannot be loaded."""
    for chain_id in sorted({chain_id for outcome in outcomes for chain_id in outcome.chains}):
        for rule in versions.own.rules_of(chain_id).known:
            condition = rule.condition
            is_tracking = condition.forward_flow or condition.return_flow
            if is_tracking or condition.ether_type == ARP or any(map(versions.own.is_missing_group, condition.groups)):
                yield from rules.rule_edits(versions, rule)


def _path(outcomes: Sequence[Outcome]) -> _Path:
    path: _Path = {}
    for is_reply, outcome in zip((False, True), outcomes, strict=False):
        path.update(_hops(outcome, is_reply))
    return path


def _hops(outcome: Outcome, is_reply: bool) -> _Path:
    path: _Path = {}
    gateway = None
    is_inbound = True
    for previous, step in pairwise((*outcome.steps[:1], *outcome.steps)):
        if step.route:
            gateway = step.route.gateway
        next_hop = gateway or step.packet.destination
        if step.kind in (StepKind.INTO_PORT, StepKind.OUT_OF_PORT):
            is_inbound = step.kind is StepKind.INTO_PORT
        segment = PathSegment(step.device, step.port, is_reply, is_inbound and step.port is not None)
        # A rule has matched the headers as they were before its NAT.
        matched = replace(step, packet=previous.packet) if step.rule else step
        path.setdefault(segment, _Hop(step.packet, next_hop)).steps.append(matched)
        if step.kind is StepKind.INTO_PORT:  # a bridge without rules notes no step of its own
            path.setdefault(PathSegment(step.device, None, is_reply), _Hop(step.packet, next_hop))
    return path


def _suspects(good: _Path, bad: _Path) -> list[PathSegment]:
    """All stages, the likeliest first: where the failing packet stops, and then those from where the paths part."""
    common = 0
    for (segment, hop), (other_stage, other_hop) in zip(good.items(), bad.items(), strict=False):
        if (segment, hop.packet) != (other_stage, other_hop.packet):
            break
        common += 1
    fork = max(common - 1, 0)
    segments = list(good)
    return list(dict.fromkeys([*_where_it_stops(segments, bad), *segments[fork:], *reversed(segments[:fork]), *bad]))


def _where_it_stops(segments: list[PathSegment], bad: _Path) -> list[PathSegment]:
    """The failing packet's last stage and, unless a rule drops it, the next of `stages`: a missing route or announcement leaves no step."""
    last = next((segment for segment, hop in reversed(bad.items()) if hop.steps), None)
    if last is None or last not in segments:
        return []
    if any(rule.type in ("drop", "reject") for rule in bad[last].rules):
        return [last]
    return segments[segments.index(last) :][:2]


def _rules_at(path: _Path, segment: PathSegment) -> list[Rule]:
    return path[segment].rules if segment in path else []


def _edits_at(versions: Versions, segment: PathSegment, good: _Path, bad: _Path) -> Iterator[Edit]:
    """The edits at a stage, the likeliest first. A new rule that drops the packet outranks the rule that it no longer gets to."""
    sides = [(side, path[segment]) for side, path in ((versions.swapped(), bad), (versions, good)) if segment in path]
    for side, _hop in sides:
        yield from devices.port_edits(side, segment.port) if segment.port else devices.device_edits(side, segment.device)
    if segment in bad:
        yield from _step_edits(versions.swapped(), _effective(bad[segment].steps)[-1:])
    for side, hop in reversed(sides):
        yield from _step_edits(side, _effective(hop.steps))
        yield from _look_up_edits(side, segment, hop)
    for rule in _rules_at(good, segment):
        yield from rules.order_edits(versions, rule, _rules_at(bad, segment))


def _effective(steps: Sequence[Step]) -> list[Step]:
    """Without the jumps to chains in which no rule applied."""
    used = {None, *(step.rule.chain_id for step in steps if step.rule)}
    return [step for step in steps if step.rule is None or step.rule.jump_chain in used]


def _step_edits(versions: Versions, steps: Sequence[Step]) -> Iterator[Edit]:
    for step in steps:
        if step.rule:
            yield from rules.rule_edits(versions, step.rule)
            yield from rules.member_edits(versions, step.rule, step.packet)
        elif step.route:
            yield from devices.route_edits(versions, step.route)
        elif step.kind is StepKind.BALANCE:
            yield from devices.balancer_edits(versions, step.device, step.packet)


def _look_up_edits(versions: Versions, segment: PathSegment, hop: _Hop) -> Iterator[Edit]:
    """The edits of ARP and MAC tables, announcements and DHCP routes, which steer a packet without leaving a step."""
    if segment.port is None and segment.device in versions.own.bridges:
        yield from devices.table_edits(versions, segment.device, hop.packet, hop.next_hop)
    if not segment.is_inbound:
        return
    port = versions.own.port(segment.port)
    if port.is_uplink:
        yield from devices.announcement_edits(versions, segment.device, hop.packet.destination)
    elif port.is_bound:
        yield from devices.dhcp_edits(versions, segment.device, hop.packet.source)
