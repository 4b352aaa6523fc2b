# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The simulation in the operator's terms. PRIVATE to the collection: may change without notice.

    topology = VirtualTopology(facts["topology"])
    question = Question(vm(topology, web_port), vm(topology, db_port), Service(TCP, 5432))
    answer = ask(topology, question)        # verdict, summary, the deciding object and its fix
    narrate(topology, answer.round_trip)    # the steps of the request and of its reply, as sentences

question   who asks whom: vm(), address(), outside(), DHCP, METADATA
way        way_params(): what the command topology.way must read for some questions, given only the lists of topology.rest and
           topology.neutron_copy. Without it, or topology.rules, the verdict is "unknown" and says what was not read.
           further_params(): for one more call, if the packet took an unexpected path; rounds 1 and 2 can each hold one.
round_trip does what the two endpoints would do (ARP, request, reply); each outcome is a RoundTrip
next_hop   the routes that a VM is presumed to have
decision   names the deciding object
narration  the steps as sentences
"""

from __future__ import annotations

from ...network.endpoint import DHCP, METADATA, Endpoint, address, outside
from ...network.service import PING, Service
from .decision import Decider, Decision
from .narration import Line, Narration, narrate
from .question import Question, vm
from .round_trip import Answer, Reachability, RoundTrip, ask
from .way import further_params, way_params

__all__ = [
    "DHCP",
    "METADATA",
    "PING",
    "Answer",
    "Decider",
    "Decision",
    "Endpoint",
    "Line",
    "Narration",
    "Question",
    "Reachability",
    "RoundTrip",
    "Service",
    "address",
    "ask",
    "further_params",
    "narrate",
    "outside",
    "vm",
    "way_params",
]
