# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow packets from one VM to another through taps, flows and tunnels, and back. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import product

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.facts.topology import Topology
from ..network.service import ANY, Service
from ..topology.index import VirtualTopology
from .conclude.comparison import by_topology_alone, held_against_topology
from .conclude.loss import broken
from .conclude.result import Verdict, unknown
from .endpoints.attachment import inventory_names, sites
from .endpoints.resolve import End, has_site
from .expected import Simulator
from .localize import taps
from .localize.by_captures import are_exact, by_captures
from .localize.by_counters import by_flows
from .localize.drop_reason import MUTE, Place
from .localize.trace import Walk
from .observe.measurements import Context, Direction, LinkRule
from .observe.tools import Results
from .phrases import phrase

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
    """Where packets from one end to another stop, and where the replies do: by the virtual topology, and by what the hosts saw.

    facts        of the hosts that answered, by inventory name
    start, goal  the ends, each with the inventory name of its host; an outside address is behind any uplink, each way behind its own
    tools        results of the opt-in tools, by inventory name
    link_rule    evaluates the firewall rules on taps; without it they are ignored
    """
    starts, goals = sites(topology, facts, *start), sites(topology, facts, *goal)
    if not starts or not goals:
        return unknown(phrase("trace_answer.no_uplink"), ())
    simulator = Simulator(VirtualTopology(topology), start[0], goal[0])
    context = Context(topology, simulator, _host_names(topology, facts), tools or {}, link_rule)
    forward = [Direction("there", sender, receiver, service, context) for sender, receiver in product(starts, goals)]
    backward = [Direction("back", sender, receiver, service, context) for sender, receiver in product(goals, starts)]
    if not has_site(goal[0]):
        return by_topology_alone(forward[0])
    verdict = _measured(forward, backward)
    if len(forward) == 1:
        verdict = _with_receiver_tap(verdict, forward[0])
    busiest = max(forward, key=lambda direction: len(direction.used))
    return held_against_topology(verdict, busiest)


def _measured(forward: Sequence[Direction], backward: Sequence[Direction]) -> Verdict:
    """The verdict of the captures where they have one, else that of flows and counters."""
    captured = by_captures(forward, backward)
    if captured and (captured.outcome != "works" or are_exact(forward)):
        return captured
    counted = by_flows(forward, backward, forward[0].service)
    return counted if captured is None or counted.place in _PROVEN else captured


def _with_receiver_tap(verdict: Verdict, direction: Direction) -> Verdict:
    """Add a fault of the receiver's tap to one that keeps packets from getting that far."""
    if verdict.place not in _EARLY or not verdict.ends_on_forward_path:
        return verdict
    tap = taps.broken_receiver(direction)
    if tap is None or tap.loss is None:
        return verdict
    return verdict.with_second(broken(Walk(direction).then(tap), tap.loss))


def _host_names(topology: Topology, facts: Mapping[str, HostFacts]) -> dict[str | None, str]:
    names: dict[str | None, str] = {host["id"]: host["name"] or host["id"] for host in topology["hosts"] or ()}
    return names | inventory_names(facts)
