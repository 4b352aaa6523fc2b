# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the virtual topology allows some connections. Runs on an API host, and sends no traffic."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import chain
from typing import Any, NamedTuple

from ....module_utils._host.facts.topology import Topology
from .. import trace
from ..network.service import Service
from ..topology import reachability
from ..topology.audit.cloud import Cloud
from ..topology.index import VirtualTopology
from ..topology.reachability import Decider, Question, Reachability
from ..topology.reachability.way import REQUESTS_PER_QUESTION, Params
from ..trace.expected import Traffic, build_question
from . import options as public
from .base import BaseAction, InfoAction
from .collect import HostAnswer
from .errors import UserError, internal_error_result
from .info import InfoQuery, QueryRun, validated
from .query import Query, documented

ARGUMENTS = {
    "questions": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "from": {"type": "str", "required": True},
            "to": {"type": "str", "required": True},
            "service": {"type": "str", "default": "icmp"},
        },
    }
}

_ALL = "all"
_WAY = "topology.way"
_SEARCH = ("topology.subnets", "topology.machines")
_UNNEEDED = (
    *("overlay.hosts", "overlay.tunnel_zones", "overlay.bindings"),
    *("topology.routers", "topology.host_bindings", "topology.neutron", "topology.rest_details"),
)
# Each call follows the packets one unexpected turn further.
_MOST_CALLS = 4
_DEFAULT_REQUESTS = 1500


class _Asked(NamedTuple):
    """One entry of the option, with a question for each source."""

    given: Mapping[str, str]
    questions: list[Question]


class ActionModule(InfoAction):
    """reachability_info."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        arguments = validated(self, "reachability_info", arguments, ARGUMENTS)
        query = Query(arguments["query"], documented("reachability_info")) if arguments["query"] else None
        result = answer(self, arguments, task_vars)
        if query is None or "unreachable" in result:
            return result
        return query.result(result)


def answer(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Result of the module. Raises UserError for an unknown end or service, and if the API returns no ports."""
    options = public.read(task_vars, action.template, ("midonet_replay", "midonet_api_requests"))
    is_live = not options["replay"]
    run = QueryRun(action, task_vars, InfoQuery(("topology",), leaves_out=_UNNEEDED), named=True)
    # A record cannot be asked for more, so all that it has is used.
    first = run.ask_first_round(later=(*_SEARCH, "topology.rules") if is_live else ())
    if first.state in ("not_reached", "failed"):
        return internal_error_result(first.reason)
    api = _Api(run, first)
    names = [given[end] for given in arguments["questions"] for end in ("from", "to")]
    if is_live and trace.needs_address_search(api.topology.facts, names):
        api.search_for_vms()
    asked = [_Asked(given, _questions(api.topology, given)) for given in arguments["questions"]]
    if is_live:
        budget = _DEFAULT_REQUESTS if options["api_requests"] is None else options["api_requests"]
        api.read_way(list(chain.from_iterable(entry.questions for entry in asked)), budget)
    decider = Decider(api.topology)
    return {"questions": [_answered(api.topology, decider, entry) for entry in asked]}


class _Api:
    """The topology as far as it was read, and the calls that read more of it."""

    def __init__(self, run: QueryRun, first: HostAnswer) -> None:
        self._run = run
        self._first = first
        self.topology = self._read()

    def _read(self) -> VirtualTopology:
        facts = self._run.build_facts(self._first)
        if not facts["topology"] or facts["topology"]["all_ports"] is None:
            raise UserError(f"the API returned no virtual ports ({facts['about']['topology']['reason']})")
        return VirtualTopology(facts["topology"])

    def search_for_vms(self) -> None:
        self._run.ask_also(_SEARCH)
        self.topology = self._read()

    def read_way(self, questions: Sequence[Question], budget: int) -> None:
        params: Params | None = reachability.way_params(self.topology, questions)
        for _call in range(_MOST_CALLS):
            if params is None or budget <= 0:
                return
            known = self.topology.lists_read
            self._run.ask_again(_WAY, {**params, "way_requests": str(min(budget, REQUESTS_PER_QUESTION * len(questions)))})
            self.topology = self._read()
            if self.topology.lists_read == known:
                return
            budget -= self.topology.lists_read - known
            params = reachability.further_params(self.topology, questions)


def _questions(topology: VirtualTopology, given: Mapping[str, str]) -> list[Question]:
    traffic = Traffic(Service(*public.service(given["service"])))
    if traffic.is_assumed:
        raise UserError(f"service {given['service']} needs a port, such as {traffic.simulated}")
    destination = _find(topology.facts, given["to"])
    if given["from"] == _ALL:
        running = {port["id"] for port in Cloud(topology).running} - {destination["port"]}
        sources = [end for end in trace.all_port_endpoints(topology.facts) if end["port"] in running]
    else:
        sources = [_find(topology.facts, given["from"])]
    return [build_question(topology, source, destination, traffic) for source in sources]


def _find(facts: Topology, name: str) -> trace.ResolvedEndpoint:
    try:
        return trace.resolve_endpoint(facts, name)
    except trace.EndpointNotFound as error:
        raise UserError(str(error)) from None


def _answered(topology: VirtualTopology, decider: Decider, asked: _Asked) -> dict[str, Any]:
    answers = sorted((_answer(topology, decider, one) for one in asked.questions), key=lambda answer: answer["source"])

    def sources(verdicts: Sequence[Reachability]) -> list[str]:
        return [answer["source"] for answer in answers if Reachability(answer["verdict"]) in verdicts]

    return {
        **asked.given,
        "reaching": sources([Reachability.REACHES]),
        "blocked": sources([Reachability.BLOCKED]),
        "undecided": sources([Reachability.DEPENDS, Reachability.UNKNOWN]),
        "answers": answers,
    }


def _answer(topology: VirtualTopology, decider: Decider, asked: Question) -> dict[str, Any]:
    answer = reachability.ask(topology, asked, decider=decider)
    narration = reachability.narrate(topology, answer.round_trip)
    decision = answer.round_trip.decision if answer.verdict is not Reachability.UNKNOWN else None
    return {
        "source": asked.source.label,
        "port": asked.source.port,
        "verdict": answer.verdict.value,
        "summary": answer.summary,
        "conditions": list(answer.round_trip.conditions),
        "decision": decision and {**decision.subject._asdict(), "text": decision.text, "fix": decision.fix, "is_fault": decision.is_fault},
        "request": [_step(line) for line in narration.request],
        "reply": [_step(line) for line in narration.reply],
    }


def _step(line: reachability.Line) -> dict[str, str]:
    return {"device": str(line.device), "text": line.text, "headers": line.headers}
