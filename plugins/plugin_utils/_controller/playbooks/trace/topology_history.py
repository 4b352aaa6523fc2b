# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Implement midonet_since: report whether the topology allowed some traffic at that time, and which change blocked it."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import suppress

from ...grouping import group_by
from ...network.service import Service
from ...texts import sentence
from ...topology.edits import Edit, TopologyVersions, find_edit
from ...topology.endpoints.expected import Traffic, build_question
from ...topology.endpoints.resolve import EndpointNotFound, ResolvedEndpoint, resolve_endpoint
from ...topology.endpoints.vm_prerequisites import simulate_prerequisites
from ...topology.explain import names
from ...topology.history_window import HistoryWindow
from ...topology.traceroute import Answer, DropExplainer, Reachability, ask


def describe_connection_history(window: HistoryWindow, endpoints: Sequence[ResolvedEndpoint], traffic: Traffic) -> list[str]:
    """Describe whether a connection worked in the topology at midonet_since, and which change has broken it since.

    Args:
        window: The topology then and now, with the changes in between.
        endpoints: The source and the destination.

    Returns:
        Clauses for the screen.
    """
    source, destination = (_resolve_in_earlier_topology(window, endpoint) for endpoint in endpoints)
    if absent := _describe_new_ports(window, (source, destination)):
        return absent
    earlier = ask(window.at_start, build_question(window.at_start, source, destination, traffic))
    if earlier.verdict is not Reachability.REACHES:
        return [earlier.summary]
    return _describe_lost_traffic(window, [earlier]) or [f"the topology let {_describe_connection(earlier)} pass, and it still does"]


def describe_vm_history(window: HistoryWindow, ports: Sequence[ResolvedEndpoint], service: Service) -> list[str]:
    """Describe whether a VM's DHCP, metadata, egress and ingress worked at midonet_since, and which changes have broken them.

    Args:
        window: The topology then and now, with the changes in between.
        service: The ingress traffic to test, or ANY for whatever the security groups allowed.

    Returns:
        Clauses for the screen.
    """
    old_ports = [
        _resolve_in_earlier_topology(window, port) for port in ports if port["kind"] == "vm" and port["port"] in window.at_start.ports
    ]
    explainer = DropExplainer(window.at_start)
    answers = [answer for port in old_ports for answer in simulate_prerequisites(window.at_start, port, service, explainer).answers]
    passed = [answer for answer in answers if answer.verdict is Reachability.REACHES]
    blocked = [_describe_connection(answer) for answer in answers if answer.verdict is Reachability.BLOCKED]
    clauses = _describe_new_ports(window, ports)
    clauses += _describe_lost_traffic(window, passed) or [
        sentence(
            t"all of this VM's simulated traffic that passed then ({len(passed)}) still passes",
            t"none of this VM's simulated traffic passed",
        )
    ]
    if blocked:
        clauses.append(f"the topology did not let {names.listing(blocked)} pass")
    return clauses


def _describe_new_ports(window: HistoryWindow, endpoints: Iterable[ResolvedEndpoint]) -> list[str]:
    """Return a clause for each VM port among the endpoints that did not exist in the earlier topology."""
    vm_ports = (endpoint["port"] for endpoint in endpoints if endpoint["kind"] == "vm")
    new_ports = (port for port in vm_ports if port and port not in window.at_start.ports)
    return [sentence(t"{names.port(window.now, port)} did not exist yet") for port in new_ports]


def _resolve_in_earlier_topology(window: HistoryWindow, endpoint: ResolvedEndpoint) -> ResolvedEndpoint:
    """Resolve an endpoint again in the earlier topology, or return it unchanged if it is not found there.

    An address is looked up afresh, because a floating IP may have pointed elsewhere. A VM that was given by name keeps its port.
    """
    is_by_name = endpoint["kind"] == "vm" and endpoint["asked"].partition("@")[0] not in (*endpoint["floating"], *endpoint["addresses"])
    with suppress(EndpointNotFound):
        return resolve_endpoint(window.at_start, endpoint["port"] if is_by_name else endpoint["asked"])
    return endpoint


def _describe_lost_traffic(window: HistoryWindow, passed: Iterable[Answer]) -> list[str]:
    """Simulate the connections that used to work (`passed`) in the current topology, and return a clause per breaking change."""
    explainer = DropExplainer(window.now)
    pairs = ((earlier, ask(window.now, earlier.question, explainer=explainer)) for earlier in passed)
    lost = [(earlier, later) for earlier, later in pairs if later.verdict is not Reachability.REACHES]
    by_change = group_by(lost, lambda pair: _describe_breaking_change(window, *pair))
    clauses = []
    for change, lost_pairs in by_change.items():
        traffic = names.listing(_describe_connection(earlier) for earlier, _later in lost_pairs)
        clauses.append(f"the topology let {traffic} pass. Since then, {change}")
    return clauses


def _describe_breaking_change(window: HistoryWindow, earlier: Answer, later: Answer) -> str:
    """Describe the change that broke a connection, given its simulation in the earlier and in the current topology.

    This is the deletion of an endpoint's port, or else the edit that makes the two paths differ. If no change can be identified, return the
    summary of the current simulation.
    """
    for port_id in (earlier.question.source.port, earlier.question.destination.port):
        if port_id and port_id in window.at_start.ports and port_id not in window.now.ports:
            return window.last_event(port_id).text
    if later.verdict is Reachability.UNKNOWN:
        return later.summary
    found = find_edit(
        TopologyVersions(window.at_start, window.now, examined_is_later=False), earlier.round_trip.outcomes, later.round_trip.outcomes
    )
    unidentified_edit = Edit("", "")
    events = window.events_behind(found.edit if found else unidentified_edit, earlier.question)
    return "; ".join(event.text for event in events) or later.summary


def _describe_connection(answer: Answer) -> str:
    """Name a simulated connection, such as "DHCP" or "tcp/22 from web to db"."""
    question = answer.question
    if question.destination.kind in ("dhcp", "metadata"):
        return question.destination.label
    return f"{question.service} from {question.source.label} to {question.destination.label}"
