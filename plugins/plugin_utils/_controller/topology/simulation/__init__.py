# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What MidoNet does with a packet, computed from the API's listings.

    outcomes = simulate(topology_of(record), port_id, packet)

A pure function: it needs no traffic and no host. Where the result is not determined, there are several outcomes, each with its conditions.
What is not modelled, or was not read, ends as Disposition.NOT_SIMULATED. docs/reference/topology.md has the behaviour; the tests compare it
with a real agent. For questions in the operator's terms ("can web reach db?"), see the package reachability.

Sources in these files: a name such as RouterBase is a class of MidoNet 5.6.0, and "case healthy/43" is a packet that a real agent handled,
in tests/recorded/neutron-topology-5.6.0/packets.json.

Three exceptions end a walk: Stop (dropped or answered), NotSimulated and MalformedAddress. simulate() turns each into an Ending.

simulator   all outcomes of a packet, and of the packets that MidoNet generates in answer
ports       into and out of a port; bridge, router and dhcp: the devices
chains      filters, with conditions and nat; balancer: load balancers
walk        the state of one packet on its path; outcome: what is returned
revalidation  whether a flow that an agent has installed agrees with the simulation
"""

from __future__ import annotations

from .outcome import Disposition, DropReason, Outcome, State, Step, StepKind, Termination
from .packet_context import Assumptions
from .simulator import deciding_rule, filter_outcome, simulate

__all__ = [
    "Assumptions",
    "Disposition",
    "DropReason",
    "Outcome",
    "State",
    "Step",
    "StepKind",
    "Termination",
    "deciding_rule",
    "filter_outcome",
    "simulate",
]
