# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the causes of a diagnosis that explain the result of a trace."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from ...diagnosis.types import FindingEntry, NumberedCause, SubjectEntry
from ...model import AFFECTED_PORTS
from ..endpoints.resolve import ResolvedEndpoint
from ..localize.loss_reason import LossReason
from ..phrases import phrase
from .result import TraceResult


def match_causes(
    result: TraceResult, endpoints: Sequence[ResolvedEndpoint], causes: Sequence[NumberedCause]
) -> tuple[TraceResult, list[NumberedCause]]:
    """The result, and the causes that can explain it: of the right kind, and about its hosts, its taps and its direction.

    If packets get through and a cause is about both hosts, the result becomes "broken": probably not all of them do.
    """
    for cause in causes:
        if flow := next((finding for finding in cause["findings"] if _is_flow_between(finding, endpoints)), None):
            host = flow["subject"]["host"]
            answer = phrase("trace_answer.stale_agent", x=host)
            return replace(result, outcome="broken", answer=answer, fault=answer, hosts=(host,), fix=""), [cause]
    taps, hosts = {endpoint["interface"] for endpoint in endpoints}, set(result.hosts)
    if result.outcome == "works":
        about_all_hosts = [cause for cause in causes if hosts <= _hosts_of_relevant_findings(cause, result, taps)]
        if not about_all_hosts or len(hosts) < 2:
            return result, []
        answer = phrase("trace_answer.impaired", x=result.hosts[0], y=result.hosts[1])
        return replace(result, outcome="broken", reason=LossReason.TUNNEL_IMPAIRED, answer=answer), about_all_hosts
    matching = [cause for cause in causes if hosts & _hosts_of_relevant_findings(cause, result, taps)]
    if matching and result.reason is None:  # no loss was seen, but the tunnel could not be checked
        result = replace(result, answer=phrase("trace_answer.likely_tunnel", x=result.hosts[0], y=result.hosts[1]))
    return result, matching


def _is_flow_between(finding: FindingEntry, endpoints: Sequence[ResolvedEndpoint]) -> bool:
    """Whether a finding is about a flow between the endpoints. Tenants share addresses, so one of their ports must be on its path."""
    if finding["subject"]["kind"] != "flow":
        return False
    values = finding["values"]
    if not any(endpoint["port"] in values.get(AFFECTED_PORTS, ()) for endpoint in endpoints):
        return False
    addresses = {values.get("source"), values.get("destination")}
    return all(endpoint["outside"] or addresses & {*endpoint["addresses"], *endpoint["floating"]} for endpoint in endpoints)


def unless_provisional(result: TraceResult, endpoints: Iterable[ResolvedEndpoint], provisional: Iterable[FindingEntry]) -> TraceResult:
    """The result, with the fix and a note from the finding in `in_flux` if an endpoint's VM is in transition or changed during the run."""
    ports = {endpoint["port"] for endpoint in endpoints} - {""}
    finding = next((finding for finding in provisional if finding["subject"]["key"] in ports), None)
    if finding is None or result.outcome == "works":
        return result
    return replace(result.wrapped_in("in_flux", why=finding["message"]), fix=finding["remedy"], checks=())


def _hosts_of_relevant_findings(cause: NumberedCause, result: TraceResult, taps: set[str | None]) -> set[str]:
    """The hosts in those of a cause's findings that can explain the result."""
    hosts = set()
    for finding in cause["findings"]:
        if _can_explain(finding, result, taps):
            hosts |= {finding["subject"]["host"], finding["subject"]["peer"]}
    return hosts


def _can_explain(finding: FindingEntry, result: TraceResult, taps: set[str | None]) -> bool:
    """Whether a finding is from one of the result's checks, and is not about another VM, another pair of hosts or other traffic."""
    check, subject = finding["check"], finding["subject"]
    if not check.startswith(result.checks):
        return False
    if check.startswith("underlay.firewall") and not _stops_this_tunnel(subject, result):
        return False
    is_another_vm = subject["name"].startswith("tap") and subject["name"] not in taps
    hosts_on_path = {"", *result.hosts, *(observation.host for observation in result.observations)}
    is_another_pair = subject["kind"] in ("pair", "route") and not {subject["host"], subject["peer"]} <= hosts_on_path
    return not (is_another_vm or is_another_pair)


def _stops_this_tunnel(subject: SubjectEntry, result: TraceResult) -> bool:
    """Whether a firewall's finding is about tunnel packets, and in the direction in which they are lost if that is known."""
    if subject["name"] != "tunnel":
        return False
    if result.reason is not LossReason.ALL_LOST_IN_TUNNEL:
        return True
    sending_host, receiving_host = result.hosts[0], result.hosts[-1]
    is_outgoing = subject["key"].endswith(" out")
    return subject["host"] == (sending_host if is_outgoing else receiving_host)
