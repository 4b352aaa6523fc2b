# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The simulation in the operator's terms.

    topology = topology_of(record)
    question = Question(vm(topology, web_port), vm(topology, db_port), Service(TCP, 5432))
    answer = ask(topology, question)        # verdict, summary, the deciding object and its fix
    narrate(topology, answer.round_trip)    # the steps of the request and of its reply, as sentences

question   who sends what to whom, and the command line that traces it
round_trip does what the two endpoints would do (ARP, request, reply); each outcome is a RoundTrip
next_hop   the routes that a VM is presumed to have
decision   names the deciding object
narration  the steps as sentences
"""

from __future__ import annotations

from .drop_explainer import DropExplainer, NullExplainer
from .narration import Line, Narration, narrate
from .question import Question, trace_command, vm
from .round_trip import Answer, Reachability, RoundTrip, ask, round_trips, verdict_of, worst

__all__ = [
    "Answer",
    "DropExplainer",
    "Line",
    "Narration",
    "NullExplainer",
    "Question",
    "Reachability",
    "RoundTrip",
    "ask",
    "narrate",
    "round_trips",
    "trace_command",
    "verdict_of",
    "vm",
    "worst",
]
