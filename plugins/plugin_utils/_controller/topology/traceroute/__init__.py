# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate one connection between two endpoints, and explain the result in the operator's terms.

Start with ask():

    topology = analysis.topology
    question = Question(vm(topology, web_port), vm(topology, db_port), Service(TCP, 5432))
    answer = ask(topology, question)        # verdict, summary, the object responsible and its fix
    narrate(topology, answer.round_trip)    # the steps of the request and of its reply, as sentences

Modules:
    question: The source, destination and service, and the command line that traces them.
    round_trip: Plays both endpoints (ARP, request, reply). Each possible outcome is a RoundTrip.
    next_hop: The routes that a VM is presumed to have.
    drop_explainer: Finds the object responsible for a failure.
    narration: Describes the steps in sentences.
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
