# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate how MidoNet handles one packet, from the topology alone. Start with simulate() in simulator.py.

    outcomes = simulate(analysis.topology, port_id, packet)

The simulation is a pure function that needs no traffic and no host. If the topology does not determine the result, there are several
outcomes, each with the conditions under which it applies. Anything that is not modelled or was not read gives Disposition.NOT_SIMULATED.
docs/reference/topology.md describes the behaviour, and the tests compare it with a real agent. For round trips between endpoints ("can web
reach db?"), see the traceroute package.

Docstrings cite their sources: a name such as RouterBase is a class of MidoNet 5.6.0, and "case healthy/43" is a packet that a real agent
handled, in tests/recorded/neutron-topology-5.6.0/packets.json.

Three exceptions end a packet's path: Stop (dropped or answered), NotSimulated and MalformedAddress. simulate() converts each to a
Termination.

Modules:
    simulator: Enumerates the outcomes of a packet, including the replies that MidoNet generates.
    ports, bridge, router, balancer, dhcp: The devices and services on the path.
    chains, conditions, value_sets, nat: Rule evaluation.
    packet_context, outcome: The state during a simulation, and its result.
    revalidation: Compares an agent's installed flows with the simulation.
"""

from __future__ import annotations

from .outcome import Disposition, DropReason, SimulatedPath, State, Step, StepKind, Termination
from .packet_context import Assumptions
from .simulator import deciding_rule, filter_outcome, simulate

__all__ = [
    "Assumptions",
    "Disposition",
    "DropReason",
    "SimulatedPath",
    "State",
    "Step",
    "StepKind",
    "Termination",
    "deciding_rule",
    "filter_outcome",
    "simulate",
]
