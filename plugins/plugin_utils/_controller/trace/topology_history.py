# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""With midonet_since: whether the topology let the traffic of a trace, or of a server, pass then, and which change ended that."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress

from ..network.service import Service
from ..texts import t
from ..topology.diff.edits import Edit, Versions, find_edit
from ..topology.diff.history_window import HistoryWindow
from ..topology.explain import names
from ..topology.model import group_by
from ..topology.traceroute import Answer, DropExplainer, Reachability, ask
from .endpoints.resolve import EndpointNotFound, ResolvedEndpoint, resolve_endpoint
from .expected import Traffic, build_question
from .vm_prerequisites import simulate_prerequisites


def of_trace(window: HistoryWindow, ends: Sequence[ResolvedEndpoint], traffic: Traffic) -> list[str]:
    """Clauses about the earlier time."""
    source, destination = (_as_it_was(window, end) for end in ends)
    if absent := _absent(window, (source, destination)):
        return absent
    earlier = ask(window.then, build_question(window.then, source, destination, traffic))
    if earlier.verdict is not Reachability.REACHES:
        return [earlier.summary]
    return _losses(window, [earlier]) or [t("past.still", traffic=_traffic(earlier))]


def of_vm(window: HistoryWindow, ports: Sequence[ResolvedEndpoint], service: Service) -> list[str]:
    """Clauses about what the server's ports needed then: DHCP, metadata, the way out and the way in."""
    old_ports = [_as_it_was(window, port) for port in ports if port["kind"] == "vm" and port["port"] in window.then.ports]
    explainer = DropExplainer(window.then)
    answers = [answer for port in old_ports for answer in simulate_prerequisites(window.then, port, service, explainer).answers]
    passed = [answer for answer in answers if answer.verdict is Reachability.REACHES]
    blocked = [_traffic(answer) for answer in answers if answer.verdict is Reachability.BLOCKED]
    clauses = [*_absent(window, ports), *(_losses(window, passed) or [t("past.none_lost", n=len(passed))])]
    return [*clauses, t("past.blocked", traffic=names.listing(blocked))] if blocked else clauses


def _absent(window: HistoryWindow, ends: Iterable[ResolvedEndpoint]) -> list[str]:
    new_ports = (end["port"] for end in ends if end["kind"] == "vm" and end["port"] and end["port"] not in window.then.ports)
    return [t("past.absent", port=names.port(window.now, port)) for port in new_ports]


def _as_it_was(window: HistoryWindow, end: ResolvedEndpoint) -> ResolvedEndpoint:
    """What the user's word meant then, since a floating IP may have led elsewhere. Of a server, it is the same port."""
    is_by_name = end["kind"] == "vm" and end["asked"].partition("@")[0] not in (*end["floating"], *end["addresses"])
    with suppress(EndpointNotFound):
        return resolve_endpoint(window.then, end["port"] if is_by_name else end["asked"])
    return end


def _losses(window: HistoryWindow, passed: Iterable[Answer]) -> list[str]:
    """One clause for each change that has ended some of this traffic."""
    explainer = DropExplainer(window.now)
    pairs = ((earlier, ask(window.now, earlier.question, explainer=explainer)) for earlier in passed)
    lost = [(earlier, later) for earlier, later in pairs if later.verdict is not Reachability.REACHES]
    by_change = group_by(lost, lambda pair: _ended_by(window, *pair))
    return [t("past.ended", traffic=names.listing(_traffic(old) for old, _new in pairs), change=why) for why, pairs in by_change.items()]


def _ended_by(window: HistoryWindow, earlier: Answer, later: Answer) -> str:
    ends = earlier.question.source, earlier.question.destination
    if deleted := next((end.port for end in ends if end.port in window.then.ports and end.port not in window.now.ports), None):
        return window.last_event(deleted).text
    if later.verdict is Reachability.UNKNOWN:
        return later.summary
    found = find_edit(Versions(window.then, window.now, own_is_later=False), earlier.round_trip.outcomes, later.round_trip.outcomes)
    events = window.events_behind(found.edit if found else Edit("", ""), earlier.question)
    return "; ".join(event.text for event in events) or later.summary


def _traffic(answer: Answer) -> str:
    question = answer.question
    if question.destination.kind in ("dhcp", "metadata"):
        return question.destination.label
    return f"{question.service} from {question.source.label} to {question.destination.label}"
