# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the virtual topology allows some connections, or who can reach whom. Sends no traffic."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars
from msgspec import Struct
from msgspec.structs import asdict

from ..report.matrix import matrix_csv
from ..report.matrix_page import matrix_html
from ..run import nova_lookup
from ..run import options as public
from ..run.errors import UserError, internal_error_result
from ..run.gc_tuning import without_garbage_collection
from ..texts import t
from ..texts.plain import plain
from ..topology import traceroute
from ..topology.audit.cloud import Cloud
from ..topology.explain import names
from ..topology.matrix import Matrix, build_matrix
from ..topology.matrix.outages import outages
from ..topology.model import NameDirectory, Topology
from ..topology.symbolic import NotComputed
from ..topology.traceroute import DropExplainer, Question, Reachability
from ..trace.endpoints.pairs import choose_pair
from ..trace.endpoints.resolve import EndpointNotFound, ResolvedEndpoint, all_port_endpoints, resolve_vm
from ..trace.expected import Traffic, build_question
from ..trace.partial_read import UserQuery, needs_whole
from .base import BaseAction, InfoAction
from .current_run import chosen_cloud
from .info import InfoQuery, QueryFacts, host_facts_of, validated
from .query import Query, documented
from .settings import command_line_options

ARGUMENTS = {
    "questions": {
        "type": "list",
        "elements": "dict",
        "options": {
            "from": {"type": "str", "required": True},
            "to": {"type": "str", "required": True},
            "service": {"type": "str", "default": "icmp"},
        },
    },
    "dest": {"type": "path"},
}

_ALL = "all"
_UNNEEDED = ("topology.host_bindings", "topology.neutron", "topology.rest_details")


class _Asked(Struct, frozen=True):
    """One entry of the option, with a question for each source."""

    given: Mapping[str, str]
    questions: list[Question]


class ActionModule(InfoAction):
    """reachability_info."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        arguments = validated(self, "reachability_info", arguments, ARGUMENTS)
        if arguments["dest"] and arguments["questions"] is not None:
            raise UserError("dest is for the whole matrix, so it cannot be combined with questions")
        query = Query(arguments["query"], documented("reachability_info")) if arguments["query"] else None
        result = run_module(self, arguments, task_vars)
        if query is None or "unreachable" in result:
            return result
        return query.result(result)


def run_module(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Result of the module. Raises UserError for an unknown end or service, and if no virtual ports could be read."""
    facts = _read_topology(action, arguments, task_vars)
    if isinstance(facts, str):
        return internal_error_result(facts)
    topology = facts["topology"]
    if topology is None or not topology.ports.was_read:
        raise UserError(f"no virtual ports could be read ({facts['about']['topology']['reason']})")
    if arguments["questions"] is None:
        record = public.read_one("midonet_record", task_vars, action.template)
        given = command_line_options(load_extra_vars(action.loader), action._task) | ({"midonet_record": record} if record else {})
        matrix = _whole_matrix(topology, arguments["dest"], facts["started"], given)
        return {"matrix": matrix, "about": _about(_caveats_of_matrix(matrix))}
    asked = [_Asked(given, _questions(topology, given)) for given in arguments["questions"]]
    explainer = DropExplainer(topology)
    return {"questions": [_answered(topology, explainer, entry) for entry in asked], "about": _about(_caveats_of_answers(topology))}


def _about(caveats: Iterable[str]) -> dict[str, str]:
    reason = "; ".join(caveats)
    return {"state": "partial" if reason else "known", "reason": reason}


def _caveats_of_matrix(matrix: Matrix) -> Iterator[str]:
    if matrix["assumed_up"]:
        yield t("matrix.assumed_up", outages=", ".join(matrix["assumed_up"]))
    yield from matrix["left_out"]
    if matrix["not_simulated"] or matrix["unaddressed"]:
        yield t("matrix.some_unknown")


def _caveats_of_answers(topology: Topology) -> Iterator[str]:
    if down := outages(topology):
        yield t("matrix.real_state", outages=", ".join(down))
    if not topology.is_part and not topology.ports.is_intact:
        yield t("matrix.unread", names=topology.ports.label)


def _read_topology(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> QueryFacts | str:
    """As host_facts_of(), with only the questions' part of the topology if that is enough."""
    questions = arguments["questions"] or ()
    user_queries = tuple(UserQuery((given["from"], given["to"]), public.service(given["service"])) for given in questions)
    is_about_all = not questions or any(given["from"] == _ALL for given in questions)
    directory = _vm_names(action, task_vars, None if is_about_all else user_queries)

    def read(only_for: Sequence[UserQuery]) -> QueryFacts | str:
        query = InfoQuery(
            ("topology",), leaves_out=_UNNEEDED, user_queries=tuple(user_query.with_vm_ids(directory) for user_query in only_for)
        )
        facts = host_facts_of(action, task_vars, query, arguments)
        if not isinstance(facts, str) and facts["topology"]:
            facts["topology"].directory = directory
        return facts

    facts = read(() if is_about_all else user_queries)
    if isinstance(facts, str) or facts["topology"] is None or not needs_whole(facts["topology"], user_queries):
        return facts
    return read(())


def _vm_names(action: BaseAction, task_vars: Mapping[str, Any], user_queries: Sequence[UserQuery] | None) -> NameDirectory:
    """Look up the names of the servers in these inquiries, or of all servers if that is None. Raises UserError."""
    replay, record = (public.read_one(name, task_vars, action.template) for name in ("midonet_replay", "midonet_record"))
    asked = None if user_queries is None else [name for user_query in user_queries for name in user_query.names]
    return nova_lookup.directory_for_module(replay or record or "", asked, chosen_cloud(), Display().warning)


@without_garbage_collection()
def _whole_matrix(topology: Topology, dest: str | None, date: str, given: Mapping[str, Any]) -> Matrix:
    """Compute who can reach whom, and write it to the directory `dest` if one is given. Raises UserError if either fails."""
    try:
        matrix = build_matrix(topology)
    except NotComputed as error:
        raise UserError(str(error)) from None
    if dest is None:
        return matrix
    page = matrix_html(topology, matrix, date, given)
    texts = {"matrix.json": json.dumps(matrix), "matrix.csv": matrix_csv(matrix), "matrix.html": page}
    try:
        Path(dest).mkdir(mode=0o700, parents=True, exist_ok=True)
        for name, text in texts.items():
            Path(dest, name).write_text(text, "utf-8", "backslashreplace")
    except OSError as error:
        raise UserError(f"dest: {dest} cannot be written: {error.strerror}") from error
    return matrix


def _questions(topology: Topology, given: Mapping[str, str]) -> list[Question]:
    traffic = Traffic(public.service(given["service"]))
    if traffic.is_assumed:
        raise UserError(f"service {given['service']} needs a port, such as {traffic.simulated}")
    destinations = _find(topology, given["to"])
    if given["from"] == _ALL:
        running = {port.id for port in Cloud(topology).running} - {end["port"] for end in destinations}
        senders = [[end] for end in all_port_endpoints(topology) if end["port"] in running]
    else:
        senders = [_find(topology, given["from"])]
    pairs = [choose_pair(topology, sources, destinations) for sources in senders]
    for note in dict.fromkeys(note for pair in pairs for note in pair.notes):
        Display().warning(plain(note))
    return [build_question(topology, pair.source, pair.destination, traffic) for pair in pairs]


def _find(topology: Topology, name: str) -> list[ResolvedEndpoint]:
    try:
        return resolve_vm(topology, name)
    except EndpointNotFound as error:
        raise UserError(str(error)) from None


def _answered(topology: Topology, explainer: DropExplainer, asked: _Asked) -> dict[str, Any]:
    answers = sorted((_answer(topology, explainer, one) for one in asked.questions), key=lambda answer: answer["source"])

    def sources(verdicts: Sequence[Reachability]) -> list[str]:
        return [answer["source"] for answer in answers if Reachability(answer["verdict"]) in verdicts]

    return {
        **asked.given,
        "reaching": sources([Reachability.REACHES]),
        "blocked": sources([Reachability.BLOCKED]),
        "undecided": sources([Reachability.DEPENDS, Reachability.UNKNOWN]),
        "answers": answers,
    }


def _answer(topology: Topology, explainer: DropExplainer, asked: Question) -> dict[str, Any]:
    answer = traceroute.ask(topology, asked, explainer=explainer)
    narration = traceroute.narrate(topology, answer.round_trip)
    explanation = answer.round_trip.explanation if answer.verdict is not Reachability.UNKNOWN else None
    port = names.port(topology, asked.source.port or "")
    return {
        # Playbooks assert on this, so it must not depend on whether Nova has answered.
        "source": asked.source.label.replace(port.name, names.lasting(topology, port).name),
        **asdict(topology.owner(port.id)),
        "port": asked.source.port,
        "verdict": answer.verdict.value,
        "summary": answer.summary,
        "conditions": list(answer.round_trip.conditions),
        "decision": explanation
        and {**asdict(explanation.subject), "text": explanation.text, "fix": explanation.fix, "is_fault": explanation.is_fault},
        "request": [_step(line) for line in narration.request],
        "reply": [_step(line) for line in narration.reply],
    }


def _step(line: traceroute.Line) -> dict[str, str]:
    return {"device": str(line.device), "text": line.text, "headers": line.headers}
