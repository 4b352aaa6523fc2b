# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the causes of a diagnosis that explain the result of a trace."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from ....model import AFFECTED_PORTS
from ....record.diagnosis import FindingEntry, NumberedCause, SubjectEntry
from ....topology.endpoints.resolve import ResolvedEndpoint
from ..localize.loss_reason import LossReason
from .broken_tunnels import with_broken_tunnel
from .result import TraceResult

NEUTRON_SYNC_CHECK = "topology.sync"


def match_causes(
    result: TraceResult, endpoints: Sequence[ResolvedEndpoint], causes: Sequence[NumberedCause]
) -> tuple[TraceResult, list[NumberedCause]]:
    """Select the root causes that can explain a trace's result, and adjust the result to them.

    A cause must be of the right kind, and concern the result's hosts, taps and direction. A finding about a datapath flow between the two
    endpoints overrides everything else, and blames that host's agent. If packets get through but a cause concerns both hosts, the result
    becomes "broken", because some packets are probably lost. If no cause matches, one that breaks the tunnel on the path is named.

    Returns:
        (the adjusted result, the matching causes).
    """
    for cause in causes:
        for finding in cause["findings"]:
            if not _is_flow_between(finding, endpoints):
                continue
            host = finding["subject"]["host"]
            answer = f"The agent on {host} does not handle the traffic between these two as the virtual topology says."
            return replace(result, outcome="broken", answer=answer, fault=answer, hosts=(host,), fix=""), [cause]
    taps = {endpoint["interface"] for endpoint in endpoints}
    hosts = set(result.hosts)
    if result.outcome == "works":
        about_all_hosts = [cause for cause in causes if hosts <= _hosts_of_relevant_findings(cause, result, taps)]
        if not about_all_hosts or len(hosts) < 2:
            return result, []
        answer = f"Packets get there and back, but a fault between {result.hosts[0]} and {result.hosts[1]} may affect some of them."
        return replace(result, outcome="broken", reason=LossReason.TUNNEL_IMPAIRED, answer=answer), about_all_hosts
    matching = [cause for cause in causes if hosts & _hosts_of_relevant_findings(cause, result, taps) or _locates_tap(cause, result)]
    if not matching:
        return with_broken_tunnel(result, causes)
    if result.reason is None:  # no loss was seen, but the tunnel could not be checked
        result = replace(
            result,
            answer=(
                "Not every hop could be checked, "
                f"but packets are probably lost in the tunnel between {result.hosts[0]} and {result.hosts[1]}."
            ),
        )
    return result, matching


def _locates_tap(cause: NumberedCause, result: TraceResult) -> bool:
    """Return whether a cause is about the port whose tap the trace did not find. Its VM may run on a host that is off the path."""
    subjects = (finding["subject"] for finding in cause["findings"] if finding["check"].startswith(result.checks))
    keys_on_hosts = {subject["key"] for subject in subjects if subject["host"] and subject["key"]}
    return result.port_without_tap in keys_on_hosts


def _is_flow_between(finding: FindingEntry, endpoints: Sequence[ResolvedEndpoint]) -> bool:
    """Return whether a finding is about a datapath flow between the endpoints.

    Addresses are not unique across tenants, so one of the endpoints' ports must also be on the flow's path.
    """
    if finding["subject"]["kind"] != "flow":
        return False
    values = finding["values"]
    if not any(endpoint["port"] in values.get(AFFECTED_PORTS, ()) for endpoint in endpoints):
        return False
    addresses = {values.get("source"), values.get("destination")}
    return all(endpoint["outside"] or addresses & {*endpoint["addresses"], *endpoint["floating"]} for endpoint in endpoints)


def add_provisional_caveat(result: TraceResult, endpoints: Iterable[ResolvedEndpoint], provisional: Iterable[FindingEntry]) -> TraceResult:
    """Add a caveat to a result other than "works" if an endpoint's VM is in a transitional state or changed during the run.

    The provisional finding about the VM's port then supplies the note and the fix, and the result's list of checks is cleared.

    Args:
        provisional: The diagnosis's provisional findings.
    """
    ports = {endpoint["port"] for endpoint in endpoints} - {""}
    finding = next((finding for finding in provisional if finding["subject"]["key"] in ports), None)
    if finding is None or result.outcome == "works":
        return result
    answer = f"{result.answer} This may not last: {finding['message']}."
    return replace(result, answer=answer, fix=finding["remedy"], checks=())


def add_neutron_difference(result: TraceResult, endpoints: Iterable[ResolvedEndpoint], causes: Iterable[NumberedCause]) -> TraceResult:
    """Add to a block in the topology that a difference from Neutron affects one of the endpoints, and put its fix first.

    The simulation follows MidoNet's copy, so its own fix may create a rule that Neutron already has.
    """
    ports = {endpoint["port"] for endpoint in endpoints}
    differences = (finding for cause in causes for finding in cause["findings"] if finding["check"] == NEUTRON_SYNC_CHECK)
    finding = next((finding for finding in differences if ports.intersection(finding["values"].get(AFFECTED_PORTS, ()))), None)
    if finding is None or result.reason is not LossReason.BLOCKED_BY_TOPOLOGY:
        return result
    fix = f"{finding['remedy']} If the traffic is still stopped after that: {result.fix}" if result.fix else finding["remedy"]
    answer = f"{result.answer} A difference from Neutron may be the reason: {finding['message']}."
    return replace(result, answer=answer, fix=fix)


def _hosts_of_relevant_findings(cause: NumberedCause, result: TraceResult, taps: set[str | None]) -> set[str]:
    """Return the hosts and peers named in a cause's findings, counting only findings that can explain the trace's result."""
    hosts = set()
    for finding in cause["findings"]:
        if _can_explain(finding, result, taps):
            hosts |= {finding["subject"]["host"], finding["subject"]["peer"]}
    return hosts


def _can_explain(finding: FindingEntry, result: TraceResult, taps: set[str | None]) -> bool:
    """Return whether a finding can explain a trace's result.

    It must come from one of the checks that the result lists, and must not be about other traffic, a pair of hosts off the path, or a tap
    other than the endpoints' `taps`.
    """
    check, subject = finding["check"], finding["subject"]
    if not check.startswith(result.checks):
        return False
    if check.startswith("underlay.firewall") and not _stops_this_tunnel(subject, result):
        return False
    is_another_vm = subject["name"].startswith("tap") and subject["name"] not in taps
    no_host = ""  # a subject may lack a host or a peer
    hosts_on_path = {no_host, *result.hosts, *(observation.host for observation in result.observations)}
    is_another_pair = subject["kind"] in ("pair", "route") and not {subject["host"], subject["peer"]} <= hosts_on_path
    return not (is_another_vm or is_another_pair)


def _stops_this_tunnel(subject: SubjectEntry, result: TraceResult) -> bool:
    """Return whether a firewall finding is about tunnel packets and, if all of them are lost, about the failing direction.

    That means an outgoing rule on the sending host, or an incoming rule on the receiving host.
    """
    if subject["name"] != "tunnel":
        return False
    if result.reason is not LossReason.ALL_LOST_IN_TUNNEL:
        return True
    sending_host, receiving_host = result.hosts[0], result.hosts[-1]
    is_outgoing = subject["key"].endswith(" out")
    return subject["host"] == (sending_host if is_outgoing else receiving_host)
