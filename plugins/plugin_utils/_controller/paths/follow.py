# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow packets from one VM to another through taps, flows and tunnels, and back. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import product

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.facts.topology import Topology
from . import blocked, drops, taps
from .captured import are_exact, by_captures
from .counted import by_flows
from .direction import Context, Direction, LinkRule
from .ends import End
from .faults import broken
from .phrases import mentions, phrase
from .places import MUTE, TAPS, Loss, Place
from .services import ANY, Service
from .sites import inventory_names, sites
from .tools import Results
from .verdict import Verdict, unknown
from .walk import API, Walk, missed

# Places before the receiver's tap that say nothing about it.
_EARLY = (
    *MUTE,
    Place.TAP_FILTER,
    Place.WRONG_ADDRESS,
    Place.NO_AGENT,
    Place.NOT_SENT,
    Place.LOST_BETWEEN,
    Place.LOSSY,
    Place.TOO_LARGE,
    Place.HIDDEN,
)
# Places that flows can prove where a capture was too short or too uniform to show them.
_PROVEN = (Place.DROPPED, Place.NO_NEW_CONNECTIONS, Place.LOSSY, Place.TAP_DROPS, Place.TAP_FILTER)


def follow(
    topology: Topology,
    facts: Mapping[str, HostFacts],
    start: tuple[End, str | None],
    goal: tuple[End, str | None],
    service: Service = ANY,
    tools: Mapping[str, Results] | None = None,
    link_rule: LinkRule | None = None,
) -> Verdict:
    """Where packets from one VM to another end, and where the replies do.

    facts        of the hosts that answered, by inventory name
    start, goal  the ends, each with the inventory name of its host; an outside address is behind any uplink, each way behind its own
    tools        results of the opt-in tools, by inventory name
    link_rule    evaluates the firewall rules on taps; without it they are ignored
    """
    starts, goals = sites(topology, facts, *start), sites(topology, facts, *goal)
    if not starts or not goals:
        return unknown(phrase("trace_answer.no_uplink"), ())
    context = Context(topology, _owners(topology, facts), tools or {}, link_rule)
    forward = [Direction("there", sender, receiver, service, context) for sender, receiver in product(starts, goals)]
    backward = [Direction("back", sender, receiver, service, context) for sender, receiver in product(goals, starts)]
    verdict = _measured(forward, backward)
    if corrected := blocked.corrected(verdict, forward[0]):
        return corrected
    return _with_known_faults(verdict, forward[0]) if len(forward) == 1 else verdict


def _measured(forward: Sequence[Direction], backward: Sequence[Direction]) -> Verdict:
    """The verdict of the captures where they have one, else that of flows and counters."""
    captured = by_captures(forward, backward)
    if captured and (captured.outcome != "works" or are_exact(forward)):
        return captured
    counted = by_flows(forward, backward, forward[0].service)
    return counted if captured is None or counted.place in _PROVEN else captured


def _with_known_faults(verdict: Verdict, direction: Direction) -> Verdict:
    """Add what is known without traffic to stop packets further along: the receiver's tap, its port, and the security groups."""
    drop = drops.why_dropped(direction, [direction.service])
    # Probes travel as replies, which security groups let through.
    if drop.fix and direction.context.probed and verdict.place not in (*TAPS, Place.DROPPED):
        return _dropped_first(verdict, direction, drop)
    ends_early = verdict.outcome == "broken" and verdict.ends_on_forward_path and verdict.place in _EARLY
    if not ends_early or direction.receiver.outside:
        return verdict
    tap = Walk(direction).then(taps.receiver_tap(direction))
    if tap.loss:
        return verdict.with_second(broken(tap, tap.loss))
    if drop.fix and not mentions(verdict.answer, drop.reason):
        return verdict.within("also", other=phrase("trace_answer.sentence", text=drop.reason))
    return verdict


def _dropped_first(verdict: Verdict, direction: Direction, drop: Loss) -> Verdict:
    walk = Walk(direction).then(taps.sender_tap(direction))
    dropped = broken(walk.then(missed(direction, direction.sender, phrase("hop.simulation"), API, drop)), drop)
    return dropped.with_second(verdict) if verdict.outcome == "broken" and verdict.place not in MUTE else dropped


def _owners(topology: Topology, facts: Mapping[str, HostFacts]) -> dict[str, str]:
    """The host of each tunnel address, by its inventory name where that is known."""
    names: dict[str | None, str] = {host["id"]: host["name"] or host["id"] for host in topology["hosts"] or ()}
    names.update(inventory_names(facts))
    members = topology["members"] or ()
    return {member["address"]: names.get(member["host_id"], member["address"]) for member in members if member["address"]}
