# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the edit that makes a packet pass in one snapshot and fail in the other.

Many objects differ between snapshots of a live cloud. Only the objects that the packet used are considered, starting where its two paths
end or diverge.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import chain, pairwise, takewhile

from msgspec import Struct, field
from msgspec.structs import replace

from ...network.ip import MalformedAddress
from ...network.packet import ARP, Packet
from ..model import NotRead, Route, Rule
from ..simulation import SimulatedPath, Step, StepKind
from . import devices, rules
from .versions import Edit, TopologyVersions


class PathSegment(Struct, frozen=True):
    """A part of a packet's path: a port's filter in one direction, or the inside of a device, where `port` is None."""

    device: str
    port: str | None
    is_reply: bool
    is_inbound: bool = False


class _Hop(Struct):
    """The simulation steps of a packet in one segment of its path.

    Attributes:
        packet: The packet as it enters the segment.
        next_hop: The address that the packet was last routed to.
    """

    packet: Packet
    next_hop: str
    steps: list[Step] = field(default_factory=list)

    @property
    def rules(self) -> list[Rule]:
        """The rules that matched the packet in this segment."""
        return [step.rule for step in self.steps if step.rule]

    @property
    def route(self) -> Route | None:
        """The route that the packet took in this segment, if any."""
        return next((step.route for step in self.steps if step.route), None)


class LocatedEdit(Struct, frozen=True):
    """An edit, with its position on a packet's path.

    Attributes:
        segment: Where the edit takes effect, or None if that is unknown.
        matched_rules: The rules that matched the packet in that segment, in either snapshot.
    """

    edit: Edit
    segment: PathSegment | None = None
    matched_rules: Sequence[Rule] = ()


_Path = dict[PathSegment, _Hop]


def find_edit(versions: TopologyVersions, passing: Sequence[SimulatedPath], failing: Sequence[SimulatedPath]) -> LocatedEdit | None:
    """Return the edit that most likely makes a connection pass in one snapshot and fail in the other, or None if none is found.

    Args:
        passing: The simulated request and reply in `versions.examined`.
        failing: The request in `versions.other`, and the reply if one was sent.
    """
    passing_path, failing_path = _round_trip_path(passing), _round_trip_path(failing)
    for segment in _segments_by_likelihood(passing_path, failing_path):
        # If this segment cannot be compared, another may still reveal the edit.
        with suppress(NotRead, MalformedAddress):
            for edit in _edits_at(versions, segment, passing_path, failing_path):
                return LocatedEdit(edit, segment, [*_rules_at(passing_path, segment), *_rules_at(failing_path, segment)])
    unmatched = chain(_unmatched_rule_edits(versions, passing), _unmatched_rule_edits(versions.swapped(), failing))
    return next(map(LocatedEdit, unmatched), None)


def _unmatched_rule_edits(versions: TopologyVersions, outcomes: Sequence[SimulatedPath]) -> Iterator[Edit]:
    """Yield the changes to rules in the traversed chains that can affect a packet without matching it.

    Such a rule turns on connection tracking, filters ARP, or cannot be loaded because it refers to a missing group.
    """
    for chain_id in sorted({chain_id for outcome in outcomes for chain_id in outcome.chains}):
        for rule in versions.examined.rules_of(chain_id).known:
            condition = rule.condition
            is_tracking = condition.forward_flow or condition.return_flow
            if is_tracking or condition.ether_type == ARP or any(map(versions.examined.is_missing_group, condition.groups)):
                yield from rules.rule_edits(versions, rule)


def _round_trip_path(outcomes: Sequence[SimulatedPath]) -> _Path:
    """Join the segments of a simulated request and of its reply, if any, into one path."""
    path: _Path = {}
    for is_reply, outcome in zip((False, True), outcomes, strict=False):
        path.update(_one_way_path(outcome, is_reply))
    return path


def _one_way_path(outcome: SimulatedPath, is_reply: bool) -> _Path:
    """Group the steps of one simulated packet by path segment (a port's filter, or the inside of a device), in travel order."""
    path: _Path = {}
    gateway = None
    is_inbound = True
    for previous, step in pairwise((*outcome.steps[:1], *outcome.steps)):  # the first step is its own predecessor
        if step.route:
            gateway = step.route.gateway
        next_hop = gateway or step.packet.destination
        if step.kind in (StepKind.INTO_PORT, StepKind.OUT_OF_PORT):
            is_inbound = step.kind is StepKind.INTO_PORT
        segment = PathSegment(step.device, step.port, is_reply, is_inbound=is_inbound and step.port is not None)
        # A rule's step holds the packet after NAT, but the rule matched the headers of the previous step.
        matched = replace(step, packet=previous.packet) if step.rule else step
        path.setdefault(segment, _Hop(step.packet, next_hop)).steps.append(matched)
        if step.kind is StepKind.INTO_PORT:  # a bridge without rules records no step of its own
            path.setdefault(PathSegment(step.device, port=None, is_reply=is_reply), _Hop(step.packet, next_hop))
    return path


def _segments_by_likelihood(passing_path: _Path, failing_path: _Path) -> list[PathSegment]:
    """Order the segments of two paths by how likely they are to contain the edit.

    The place where the failing packet stops comes first. The passing path follows, forwards from the last segment that the paths share and
    then backwards from there. The rest of the failing path comes last.
    """
    shared_count = 0
    for (segment, hop), (other_segment, other_hop) in zip(passing_path.items(), failing_path.items(), strict=False):
        if (segment, hop.packet) != (other_segment, other_hop.packet):
            break
        shared_count += 1
    fork = max(shared_count - 1, 0)
    segments = list(passing_path)
    return list(dict.fromkeys([*_stopping_segments(segments, failing_path), *segments[fork:], *reversed(segments[:fork]), *failing_path]))


def _stopping_segments(passing_segments: list[PathSegment], failing_path: _Path) -> list[PathSegment]:
    """Return the segments of the passing path in which the failing packet may have been stopped.

    These are the last segment in which it has a step and, unless a rule dropped it there, the next segment, because a missing route or BGP
    announcement leaves no step. The list is empty if the packet ended off the passing path.
    """
    last = next((segment for segment, hop in reversed(failing_path.items()) if hop.steps), None)
    if last is None or last not in passing_segments:
        return []
    if any(rule.type in ("drop", "reject") for rule in failing_path[last].rules):
        return [last]
    index = passing_segments.index(last)
    return passing_segments[index : index + 2]


def _rules_at(path: _Path, segment: PathSegment) -> list[Rule]:
    """Return the rules that matched the packet in a segment, or [] if the path does not include the segment."""
    return path[segment].rules if segment in path else []


def _edits_at(versions: TopologyVersions, segment: PathSegment, passing_path: _Path, failing_path: _Path) -> Iterator[Edit]:
    """Yield the edits in one segment of a connection's path, the most likely cause first.

    The port or device itself comes first. Next is the failing packet's last step, because a new rule that drops the packet outranks the
    rule that the packet no longer reaches. For the same reason, whatever routes the packet elsewhere outranks the rules after routing.
    The other steps and table look-ups follow, and finally the order of rules.

    Args:
        passing_path: The path in `versions.examined`.
        failing_path: The path in `versions.other`.
    """
    sides = []
    if segment in failing_path:
        sides.append((versions.swapped(), failing_path[segment]))
    if segment in passing_path:
        sides.append((versions, passing_path[segment]))
    for side, _hop in sides:
        if segment.port:
            yield from devices.port_edits(side, segment.port)
        else:
            yield from devices.device_edits(side, segment.device)
    if segment in failing_path:
        yield from _step_edits(versions.swapped(), _effective_steps(failing_path[segment].steps)[-1:])
    if segment in failing_path and segment in passing_path:
        yield from _rerouting_edits(versions, passing_path[segment], failing_path[segment])
    for side, hop in reversed(sides):
        yield from _step_edits(side, _effective_steps(hop.steps))
        yield from _look_up_edits(side, segment, hop)
    for rule in _rules_at(passing_path, segment):
        yield from rules.order_edits(versions, rule, _rules_at(failing_path, segment))


def _rerouting_edits(versions: TopologyVersions, passing: _Hop, failing: _Hop) -> Iterator[Edit]:
    """Yield the edits up to a router's choice of route, if it sends the two packets to different next hops."""
    if passing.route is None or failing.route is None:
        return
    if (passing.route.port_id, passing.route.gateway) == (failing.route.port_id, failing.route.gateway):
        return
    before_routing = list(takewhile(lambda step: step.route is None, passing.steps))
    yield from _step_edits(versions, _effective_steps(before_routing))
    yield from devices.route_edits(versions, passing.route)
    yield from devices.route_edits(versions.swapped(), failing.route)


def _effective_steps(steps: Sequence[Step]) -> list[Step]:
    """Return the steps without the jumps to chains in which no rule matched."""
    matched_chains = {step.rule.chain_id for step in steps if step.rule}
    return [step for step in steps if step.rule is None or step.rule.jump_chain is None or step.rule.jump_chain in matched_chains]


def _step_edits(versions: TopologyVersions, steps: Sequence[Step]) -> Iterator[Edit]:
    """Yield the changes to the rules, group members, routes and load balancers that these simulation steps used."""
    for step in steps:
        if step.rule:
            yield from rules.rule_edits(versions, step.rule)
            yield from rules.member_edits(versions, step.rule, step.packet)
        elif step.route:
            yield from devices.route_edits(versions, step.route)
        elif step.kind is StepKind.BALANCE:
            yield from devices.balancer_edits(versions, step.device, step.packet)


def _look_up_edits(versions: TopologyVersions, segment: PathSegment, hop: _Hop) -> Iterator[Edit]:
    """Yield the changes to data that steers a packet in a segment without leaving a simulation step.

    Inside a bridge, that is the ARP and MAC tables. Where the packet enters by an uplink, it is the BGP announcements, and where it enters
    from a VM, the routes from DHCP.
    """
    if segment.port is None and segment.device in versions.examined.bridges:
        yield from devices.table_edits(versions, segment.device, hop.packet, hop.next_hop)
    if not segment.is_inbound:
        return
    port = versions.examined.port(segment.port)
    if port.is_uplink:
        yield from devices.announcement_edits(versions, segment.device, hop.packet.destination)
    elif port.is_bound:
        yield from devices.dhcp_edits(versions, segment.device, hop.packet.source)
