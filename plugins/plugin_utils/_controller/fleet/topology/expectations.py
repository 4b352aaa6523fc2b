# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report whether the operator's expectations hold. The package `expectations` decides that, and a run passes in its results."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Annotated, Literal

from msgspec import Struct

from ..builders import fleet_fact, intermediate
from ..entry import Built, about
from ..index import Fleet


class ExpectationResult(Struct, kw_only=True):
    """The result of simulating one entry of midonet_expectations."""

    name: Annotated[str, "Its name in the file."]
    expect: Annotated[Literal["reaches", "blocked"], "Whether its connections must work, or must not."]
    state: Annotated[Literal["holds", "broken", "unknown"], "unknown: none was found broken, but not all could be simulated."]
    text: Annotated[str, "What was simulated, or a connection that breaks it and why, or why it is unknown."]
    definition: Annotated[str, "A hash of the entry without its name."]
    scope: Annotated[str, "A remark that only IPv4 was simulated; empty unless an end has IPv6."] = ""
    changed: Annotated[str, "The change that most likely broke it, as a clause; empty if NSDB does not tell."] = ""
    extent: Annotated[str, "The pairs of source and destination that break it; empty if the text names the only one."] = ""
    vm_names: Annotated[list[str], "The VMs in those pairs."] = []
    vm_count: Annotated[int, "Their number."] = 0
    repairs: Annotated[list[str], "The sentences of `fix` that change the cloud."] = []
    repaired_with: Annotated[str, "The name of an expectation with the same `decision` whose repairs include these, if any."] = ""
    fix: Annotated[str, "What to do about it."] = ""
    decided_by: Annotated[str, "UUID of the rule, route or other object that decides the connection in the text."] = ""
    decider: Annotated[str, "That object in words."] = ""
    decision: Annotated[str, "The same for all expectations that one rule or setting breaks."] = ""
    places: Annotated[list[str], "That connection's source, the networks and routers that it enters, and its destination."] = []
    place_kinds: Annotated[list[str], "For each place: vm, outside, address, network, router or load balancer."] = []
    decided_at: Annotated[int, "The index of the place at which it is decided."] = 0
    is_decided_at_edge: Annotated[bool, "That object is an edge router or an uplink."] = False
    is_fault: Annotated[bool, "MidoNet deviates there from its own copy of Neutron's configuration."] = False
    key: Annotated[list[str], "UUIDs of the objects whose fault would explain the result."] = []
    has_drifted: Annotated[bool, "By Neutron's own lists, that connection would end otherwise."] = False
    objects: Annotated[list[str], "UUIDs of the objects that Neutron has otherwise for that."] = []


ExpectationVerifier = Callable[[], list[ExpectationResult]]


@intermediate("expectation_verifier")
def assume_no_expectations() -> ExpectationVerifier:
    """Return a function that gives no results. A run overrides it with one that verifies the operator's file."""
    return list


@fleet_fact("expectations")
def build_expectations(fleet: Fleet, expectation_verifier: ExpectationVerifier) -> Built[Iterable[ExpectationResult]]:
    """List the entries of midonet_expectations, each with its result."""
    return expectation_verifier(), about(shared=fleet.topology_evidence("topology.rules"))
