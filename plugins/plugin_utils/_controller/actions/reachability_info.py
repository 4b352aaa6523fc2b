# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The reachability_info action, which simulates given connections, or all of them, in the virtual topology. It sends no traffic."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.utils.display import Display
from msgspec import Struct
from msgspec.structs import asdict

from ..analysis.gc_tuning import without_garbage_collection
from ..expectations.file import ALL
from ..expectations.undecided import Undecided
from ..reachability import Matrix, build_matrix
from ..reachability.draft import draft
from ..reachability.page import matrix_html
from ..reachability.spreadsheet import matrix_csv
from ..run import nova_lookup, nsdb_partial_read
from ..run import options as run_options
from ..run.errors import UserError, internal_error_result
from ..texts.plain import plain
from ..topology import traceroute
from ..topology.audit.cloud import Cloud
from ..topology.endpoints.expected import Traffic, build_question
from ..topology.endpoints.pairs import choose_pair
from ..topology.endpoints.resolve import EndpointNotFound, ResolvedEndpoint, all_port_endpoints, resolve_vm
from ..topology.explain import names
from ..topology.model import NameDirectory, Topology
from ..topology.partial_read import UserQuery, needs_whole
from ..topology.symbolic import NotComputed
from ..topology.symbolic.outages import outages
from ..topology.traceroute import DropExplainer, Question, Reachability
from .base import BaseAction, InfoAction
from .current_run import chosen_cloud
from .host import open_for_reading
from .info import validate_arguments
from .info_query import InfoQuery, QueryFacts, host_facts_of
from .internals import context
from .once_per_cloud import once_per_cloud
from .query import Query, documented_schema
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
    "project": {"type": "str"},
}

_DRAFT_FILE = "expectations.yml"
_UNNEEDED_COMMANDS = ("topology.host_bindings", "topology.neutron", "topology.rest_details")


class _QuestionGroup(Struct, frozen=True):
    """One entry of the `questions` option as the user gave it, and the question to simulate for each of its sources."""

    option_entry: Mapping[str, str]
    questions: list[Question]


class ActionModule(InfoAction):
    """The `reachability_info` action."""

    def act(self, arguments: dict[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
        """Run the module, and apply the JMESPath expression in its `query` option, if any, to the result."""
        arguments = validate_arguments(self, "reachability_info", arguments, ARGUMENTS)
        if arguments["dest"] and arguments["questions"] is not None:
            raise UserError("dest is for the whole matrix, so it cannot be combined with questions")
        if arguments["project"] and not arguments["dest"]:
            raise UserError("project needs dest, the directory for its file of expectations")
        query = Query(arguments["query"], documented_schema("reachability_info")) if arguments["query"] else None

        def answer() -> dict[str, Any]:
            result = run_module(self, arguments, task_vars)
            return result if query is None or "unreachable" in result else query.result(result)

        return once_per_cloud(self, task_vars, arguments, answer)


def run_module(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Read the topology, and simulate the connections in the `questions` option, or all connections if it is not set.

    Returns:
        The task result, with "questions", "expectations" or "matrix", and with any caveats under "about". If the host could not be
        queried, the result marks it as unreachable.

    Raises:
        UserError: An endpoint or service is unknown, no virtual ports could be read, or the matrix cannot be computed or written.
    """
    facts = _read_topology(action, arguments, task_vars)
    if isinstance(facts, str):  # why the host could not be queried
        return internal_error_result(facts)
    topology = facts["topology"]
    if topology is None or not topology.ports.was_read:
        raise UserError(f"no virtual ports could be read: {facts['about']['topology']['reason']}")
    if arguments["project"]:
        file = Path(arguments["dest"], _DRAFT_FILE)
        _save_draft(topology, arguments["project"], file, facts["started"])
        return {"expectations": str(file), "about": _status_from_caveats(_caveats_of_reading(topology))}
    if arguments["questions"] is None:
        record = run_options.read_one("midonet_record", task_vars, action.template)
        record_option = {"midonet_record": record} if record else {}
        cli_options = command_line_options(context.extra_vars(action.loader), action._task) | record_option
        matrix = _build_and_save_matrix(topology, arguments["dest"], facts["started"], cli_options)
        return {"matrix": matrix, "about": _status_from_caveats(_caveats_of_matrix(matrix))}
    groups = [_QuestionGroup(entry, _build_questions(topology, entry)) for entry in arguments["questions"]]
    explainer = DropExplainer(topology)
    answers = [_answer_group(topology, explainer, group) for group in groups]
    return {"questions": answers, "about": _status_from_caveats(_caveats_of_answers(topology))}


def _status_from_caveats(caveats: Iterable[str]) -> dict[str, str]:
    """Build the `about` entry of the result, which reports it as partial if there are any caveats."""
    reason = "; ".join(caveats)
    return {"state": "partial" if reason else "known", "reason": reason}


def _caveats_of_matrix(matrix: Matrix) -> Iterator[str]:
    """Yield messages about the reachability matrix's limitations: outages that it ignores, and anything that it omits."""
    if matrix["assumed_up"]:
        yield f"Computed as if these were up: {', '.join(matrix['assumed_up'])}"
    yield from matrix["left_out"]
    if matrix["not_simulated"] or matrix["unaddressed"]:
        yield "some connections were not simulated"


def _caveats_of_answers(topology: Topology) -> Iterator[str]:
    """Yield messages about current outages and unreadable ports, which may affect the simulated answers."""
    if current_outages := outages(topology):
        yield f"More may pass once these are up: {', '.join(current_outages)}"
    yield from _caveats_of_reading(topology)


def _caveats_of_reading(topology: Topology) -> Iterator[str]:
    """Yield a message if ports are missing, unless only a part of the topology was read on purpose."""
    if not topology.is_partial_read and not topology.ports.is_intact:
        yield f"not read in full: {topology.ports.label}"


def _read_topology(action: BaseAction, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> QueryFacts | str:
    """Read the topology through the task's host, and add the VMs' names from Nova.

    If all questions name their endpoints, only the part of NSDB around those is read. If that part turns out to be insufficient, the whole
    topology is read after all.

    Returns:
        The facts that hold the topology, or an error message if the host could not be queried.
    """
    questions = arguments["questions"] or ()
    user_queries = tuple(UserQuery((entry["from"], entry["to"]), run_options.service(entry["service"])) for entry in questions)
    covers_all_vms = not questions or any(entry["from"] == ALL for entry in questions)
    directory = _look_up_vm_names(action, task_vars, None if covers_all_vms else user_queries)

    def read(only_for: Sequence[UserQuery]) -> QueryFacts | str:
        """Read the part of the topology that these queries need, or all of it if there are none."""
        query = InfoQuery(
            ("topology",),
            excluded_commands=_UNNEEDED_COMMANDS,
            nsdb_question=nsdb_partial_read.around_endpoints(user_query.with_vm_ids(directory) for user_query in only_for),
        )
        facts = host_facts_of(action, task_vars, query, arguments)
        if not isinstance(facts, str) and facts["topology"]:
            facts["topology"].directory = directory
        return facts

    facts = read(only_for=() if covers_all_vms else user_queries)
    if isinstance(facts, str) or facts["topology"] is None or not needs_whole(facts["topology"], user_queries):
        return facts
    return read(only_for=())


def _look_up_vm_names(action: BaseAction, task_vars: Mapping[str, Any], user_queries: Sequence[UserQuery] | None) -> NameDirectory:
    """Look up the VMs that the queries name, or all VMs if `user_queries` is None, in Nova or in an earlier record.

    Raises:
        UserError: An option is invalid, or the record cannot be opened.
    """
    replay = run_options.read_one("midonet_replay", task_vars, action.template)
    path = replay or run_options.read_one("midonet_record", task_vars, action.template)
    record = open_for_reading(path) if path else None
    queried_names = None
    if user_queries is not None:
        queried_names = [name for user_query in user_queries for name in user_query.names]
    return nova_lookup.directory_for_module(record, queried_names, chosen_cloud(), Display().warning)


@without_garbage_collection()
def _build_and_save_matrix(topology: Topology, dest: str | None, date: str, cli_options: Mapping[str, Any]) -> Matrix:
    """Compute the reachability matrix of the whole cloud, and optionally write it as JSON, CSV and HTML.

    Args:
        dest: The directory for the files; None to write nothing.
        date: When the topology was read, for the HTML page.
        cli_options: The user's options, to repeat in the commands that the page suggests.

    Raises:
        UserError: The matrix cannot be computed or written.
    """
    try:
        matrix = build_matrix(topology)
    except NotComputed as error:
        raise UserError(str(error)) from None
    if dest is None:
        return matrix
    page = matrix_html(topology, matrix, date, cli_options)
    texts = {"matrix.json": json.dumps(matrix), "matrix.csv": matrix_csv(matrix), "matrix.html": page}
    try:
        Path(dest).mkdir(mode=0o700, parents=True, exist_ok=True)
        for name, text in texts.items():
            Path(dest, name).write_text(text, "utf-8", "backslashreplace")
    except OSError as error:
        raise UserError(f"dest: {dest} cannot be written: {error.strerror}") from error
    return matrix


@without_garbage_collection()
def _save_draft(topology: Topology, project: str, path: Path, date: str) -> None:
    """Write a first file of expectations for a project.

    Raises:
        UserError: The project is unknown, nothing about it can be verified, or the file exists or cannot be written.
    """
    try:
        text = draft(topology, project, date)
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with path.open("x", encoding="utf-8", errors="backslashreplace") as file:
            file.write(text)
    except (Undecided, NotComputed, ValueError) as error:
        raise UserError(f"project: {error}") from None
    except FileExistsError:
        raise UserError(f"dest: {path} exists, and may have your edits: move it away first") from None
    except OSError as error:
        raise UserError(f"dest: {path} cannot be written: {error.strerror}") from error


def _build_questions(topology: Topology, entry: Mapping[str, str]) -> list[Question]:
    """Convert one entry of the `questions` option (from, to, service) into the questions to simulate.

    `from: all` gives a question for each port of a running VM, except the destination's. Otherwise there is a single question. A name can
    match several endpoints; any notes on the choice among them are printed as warnings.

    Raises:
        UserError: An endpoint is unknown, or the service is invalid or lacks a port.
    """
    traffic = Traffic(run_options.service(entry["service"]))
    if traffic.is_assumed:
        raise UserError(f"service {entry['service']} needs a port, such as {traffic.simulated}")
    destinations = _resolve_endpoints(topology, entry["to"])
    if entry["from"] == ALL:
        running = {port.id for port in Cloud(topology).running} - {endpoint["port"] for endpoint in destinations}
        senders = [[endpoint] for endpoint in all_port_endpoints(topology) if endpoint["port"] in running]
    else:
        senders = [_resolve_endpoints(topology, entry["from"])]
    pairs = [choose_pair(topology, sources, destinations) for sources in senders]
    for note in dict.fromkeys(note for pair in pairs for note in pair.notes):
        Display().warning(plain(note))
    return [build_question(topology, pair.source, pair.destination, traffic) for pair in pairs]


def _resolve_endpoints(topology: Topology, name: str) -> list[ResolvedEndpoint]:
    """Return the endpoints that a `from` or `to` value refers to, or raise UserError if it cannot be resolved."""
    try:
        return resolve_vm(topology, name)
    except EndpointNotFound as error:
        raise UserError(str(error)) from None


def _answer_group(topology: Topology, explainer: DropExplainer, group: _QuestionGroup) -> dict[str, Any]:
    """Simulate one entry of the `questions` option, and return it with its answers and its sources grouped by verdict."""
    answers = sorted((_answer_question(topology, explainer, question) for question in group.questions), key=lambda answer: answer["source"])

    def sources_with(verdicts: Sequence[Reachability]) -> list[str]:
        return [answer["source"] for answer in answers if Reachability(answer["verdict"]) in verdicts]

    return {
        **group.option_entry,
        "reaching": sources_with([Reachability.REACHES]),
        "blocked": sources_with([Reachability.BLOCKED]),
        "undecided": sources_with([Reachability.DEPENDS, Reachability.UNKNOWN]),
        "answers": answers,
    }


def _answer_question(topology: Topology, explainer: DropExplainer, question: Question) -> dict[str, Any]:
    """Simulate one connection's request and reply, and return the entry for `answers` in the module's result.

    Its "decision" describes the object that drops the packet, and how to fix that. It is None if there is no such object, or if the verdict
    is unknown.
    """
    answer = traceroute.ask(topology, question, explainer=explainer)
    narration = traceroute.narrate(topology, answer.round_trip)
    explanation = answer.round_trip.explanation if answer.verdict is not Reachability.UNKNOWN else None
    decision = None
    if explanation:
        decision = {**asdict(explanation.subject), "text": explanation.text, "fix": explanation.fix, "is_fault": explanation.is_fault}
    port = names.port(topology, question.source.port or "")
    return {
        # Playbooks assert on this, so it uses a name that does not depend on whether Nova responded.
        "source": question.source.label.replace(port.name, names.with_stable_name(topology, port).name),
        **asdict(topology.owner(port.id)),
        "port": question.source.port,
        "verdict": answer.verdict.value,
        "summary": answer.summary,
        "conditions": list(answer.round_trip.conditions),
        "decision": decision,
        "request": [_describe_hop(line) for line in narration.request],
        "reply": [_describe_hop(line) for line in narration.reply],
    }


def _describe_hop(line: traceroute.Line) -> dict[str, str]:
    """Convert a line of a simulated traceroute to a dict for the module's result."""
    return {"device": str(line.device), "text": line.text, "headers": line.headers}
