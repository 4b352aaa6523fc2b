# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every reason why a run can be incomplete, with its fix. Start at all_gaps()."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, Literal

from ..host_access import FIXES, AccessProblem, access_problem, describe_access_problem
from ..model import EVALUATED, SUSPECTED, Finding
from ..record.diagnosis import ExpectationEntry, FunctionStatus, NotChecked
from ..texts import sentence
from ..texts.plain import hosts, natural
from .check_descriptions import not_checked
from .entries import describe_function, finding_key
from .finding_index import FindingIndex, checks_with, evaluated_checks, sorted_findings, with_fleet_if_silent
from .inputs import DiagnosisInput, HostSummary

_ROOT_UID = 0
_Order = tuple[Any, ...]
_HostProblem = AccessProblem | Literal["not_awaited"]


def all_gaps(
    index: FindingIndex,
    inputs: DiagnosisInput,
    functions: Sequence[FunctionStatus],
    unresponsive: set[str],
    expectations: Iterable[ExpectationEntry],
) -> list[NotChecked]:
    """List the reasons why a run is incomplete: what it could not check, then what the operator required or expected in vain."""
    gaps = _gaps_of_run(index, inputs, functions, unresponsive) + unmet_requirements(functions)
    return gaps + [gap for gap in _expectation_gaps(expectations) if gap not in gaps]


def main_gap(
    unknown: Iterable[Finding], needed: Collection[str], unresponsive: Collection[str], summaries: Sequence[HostSummary]
) -> NotChecked:
    """Return the most important entry of _missing_evidence().

    locate decides by its hosts, so no wording may choose among equals. One that names hosts comes first.
    """

    def order(findings: list[Finding]) -> _Order:
        names = sorted({natural(finding.subject.host) for finding in findings} - {""})
        return -len(findings), not names, names, *_largest_first(findings)

    return _missing_evidence(unknown, needed, unresponsive, summaries, order=order)[0]


def _largest_first(findings: list[Finding]) -> _Order:
    return -len(findings), findings[0].reason, findings[0].remedy


def _missing_evidence(
    unknown: Iterable[Finding],
    needed: Collection[str],
    unresponsive: Collection[str],
    summaries: Sequence[HostSummary],
    cut_off: Collection[str] = (),
    order: Callable[[list[Finding]], _Order] = _largest_first,
) -> list[NotChecked]:
    """List the missing evidence that makes a run incomplete.

    An unknown finding counts only if a cloud function needs its check, or if it is a suspected fault (unsettled).

    Args:
        unknown: The findings of checks that could not be evaluated.
        needed: The IDs of the checks that a cloud function needs, or that midonet_checks selects.
        unresponsive: The hosts that returned no usable output.
        summaries: All hosts of the run.
        cut_off: The unresponsive hosts that an interrupted run did not wait for.
        order: The sort key for the findings that share a reason.

    Returns:
        Entries with "text", "hosts" and "fix": first for unresponsive or slow hosts, then for hosts collected without root, and then for
        each other reason, largest first.
    """
    uids = {host.name: host.uid for host in summaries if host.uid is not None}
    problems: dict[str, _HostProblem | None] = {host.name: access_problem(host.state, host.reason) for host in summaries}
    problems |= dict.fromkeys(cut_off, "not_awaited")
    inaccessible = set(unresponsive)
    unchecked = [finding for finding in unknown if finding.subject.host not in unresponsive]
    unprivileged = set()
    by_reason: dict[tuple[str, str], list[Finding]] = {}
    for finding in unchecked:
        if finding.check not in needed and finding.state not in SUSPECTED:
            continue
        if uids.get(finding.subject.host, _ROOT_UID) != _ROOT_UID:
            unprivileged.add(finding.subject.host)
        elif problems.get(finding.subject.host) == "slow":
            inaccessible.add(finding.subject.host)
        else:
            by_reason.setdefault((finding.reason, finding.remedy), []).append(finding)
    entries = _access_gaps(inaccessible, problems)
    if unprivileged:
        checks = {finding.check for finding in unchecked if finding.subject.host in unprivileged}
        entries.append(_needs_root(unprivileged, len(checks)))
    return entries + [_gap_of_findings(findings, unchecked) for findings in sorted(by_reason.values(), key=order)]


def _access_gaps(host_names: Iterable[str], problems: Mapping[str, _HostProblem | None]) -> list[NotChecked]:
    """Return one gap for each kind of problem in accessing these hosts, largest first.

    `problems` gives the kind by host name. A host without one is reported as not responding ("silent").
    """
    by_problem: dict[_HostProblem, list[str]] = {}
    for name in sorted(host_names):
        by_problem.setdefault(problems.get(name) or "silent", []).append(name)
    entries = [_access_gap(problem, affected) for problem, affected in by_problem.items()]
    return sorted(entries, key=lambda entry: -len(entry["hosts"]))


def _access_gap(problem: _HostProblem, host_names: Collection[str]) -> NotChecked:
    if problem == "not_awaited":
        return _not_awaited(host_names)
    return _gap(describe_access_problem(problem, host_names), FIXES[problem], host_names)


def _gap_of_findings(findings: Sequence[Finding], unchecked: Iterable[Finding]) -> NotChecked:
    """Build the gap for unknown findings that share a reason and a remedy.

    The text counts every check in `unchecked` that has this reason, including checks that no cloud function needs.
    """
    first = findings[0]
    host_names = {finding.subject.host for finding in findings} - {""}
    text = first.reason
    check_supplied_sentence = first.message == first.reason
    if not check_supplied_sentence:
        checks = {finding.check for finding in unchecked if finding.reason == first.reason}
        text = not_checked(checks, hosts(host_names), first.reason)
    elif first.may_be_outage and not any(name in text for name in host_names):
        text = f"{hosts(host_names)}: {text}"
    return _gap(text, first.remedy, host_names)


def interrupted() -> NotChecked:
    return _gap("the run was interrupted", "run again and let it finish")


def _not_awaited(host_names: Collection[str]) -> NotChecked:
    return _gap(
        sentence(t"the run ended before it had the output of {len(host_names):host}: {hosts(host_names)}"),
        "run again and let it finish",
        host_names,
    )


def missing_slices(host_names: Collection[str]) -> NotChecked:
    return _gap(f"no usable slice was handed over for {hosts(host_names)}", "gather the missing slices, then merge again", host_names)


def _other_layers(host_names: Collection[str]) -> NotChecked:
    """Build the gap for hosts that skipped commands which this analysis needs."""
    return _gap(f"only some layers were collected from {hosts(host_names)}", "run again with all layers", host_names)


def no_topology(host_names: Collection[str], reason: str) -> NotChecked:
    return _gap(
        f"the checks need the virtual topology, which could not be read: {reason}",
        "include an API host or a ZooKeeper server in the run, and do not skip the commands topology.*",
        host_names,
    )


def _needs_root(host_names: Collection[str], check_count: int) -> NotChecked:
    return _gap(sentence(t"{check_count:check needs} root on {hosts(host_names)}"), "run again with --become", host_names)


def _nothing_checked() -> NotChecked:
    return _gap("no check of the cloud produced a result", "check the inventory, the record and the selected layers")


def _idle_layer(layer: str) -> NotChecked:
    return _gap(
        f"no check of the layer {layer} produced a result", "add the hosts or the test that it needs, or leave it out of the layers or tags"
    )


def _not_applicable(pattern: str) -> NotChecked:
    """Build the gap for an entry of midonet_checks whose checks applied nowhere."""
    return _gap(
        f"{pattern} applies to nothing in this run, so it was not checked",
        "add the hosts or the test that it needs; the playbook list_checks shows its conditions",
    )


def unconfirmed(finding: Finding) -> NotChecked:
    """Build the gap for a failure that other findings neither confirm nor refute."""
    return _gap(f"not confirmed by anything else: {finding.message}", "run again", {finding.subject.host} - {""})


def _gap(text: str, fix: str, host_names: Collection[str] = ()) -> NotChecked:
    return {"text": text, "hosts": sorted(host_names, key=natural), "fix": fix}


def _unknown_functions(functions: Iterable[FunctionStatus]) -> list[NotChecked]:
    """Return a coverage gap for each cloud function whose state is unknown."""
    unknown = (function for function in functions if function["state"] == "unknown")
    return [{"text": function["detail"], "hosts": function["hosts"], "fix": function["fix"]} for function in unknown]


def unmet_requirements(functions: Iterable[FunctionStatus]) -> list[NotChecked]:
    """Return a coverage gap for each cloud function that midonet_require names and that was not seen working."""
    unmet = (function for function in functions if function["required"] and function["state"] != "seen_working")
    return [
        {"text": f"required, but not confirmed to work: {describe_function(function)}", "hosts": [], "fix": function["fix"]}
        for function in unmet
    ]


def _expectation_gaps(entries: Iterable[ExpectationEntry]) -> list[NotChecked]:
    """Return a reason why the run is incomplete for each expectation that was not verified."""
    return [{"text": entry["message"], "hosts": [], "fix": entry["remedy"]} for entry in entries if entry["state"] == "unknown"]


def _without_hosts(findings: Iterable[Finding], hosts: Collection[str]) -> list[Finding]:
    return [finding for finding in findings if finding.subject.host not in hosts]


def _gaps_of_run(
    index: FindingIndex, inputs: DiagnosisInput, functions: Sequence[FunctionStatus], unresponsive: set[str]
) -> list[NotChecked]:
    """List what the run could not check, starting with problems of the run as a whole.

    At most one unconfirmed failure is listed, and none that involves an unresponsive host, because that host is listed already. Cloud
    functions in an unknown state are listed only if there is no other reason.
    """
    needed = inputs.selected_checks.union(inputs.role_by_needed_check)
    unknown = _without_hosts(index.with_status("unknown"), with_fleet_if_silent(unresponsive, inputs))
    unknown = [finding for finding in unknown if finding_key(finding) not in inputs.covered_unknowns]
    gaps = _missing_evidence(unknown, needed, unresponsive, inputs.hosts, inputs.hosts_not_awaited)
    gaps += _selection_gaps(index, inputs)
    if inputs.hosts_lacking_commands:
        gaps.insert(0, _other_layers(inputs.hosts_lacking_commands))
    if inputs.run.hosts_of_missing_slices:
        gaps.insert(0, missing_slices(inputs.run.hosts_of_missing_slices))
    if inputs.run.is_interrupted:
        gaps.insert(0, interrupted())
    for finding in sorted_findings(inputs.unconfirmed):
        involves_unresponsive_host = finding.subject.host in unresponsive or finding.subject.peer in unresponsive
        if finding.status == "fail" and not finding.waiver and not involves_unresponsive_host:
            gaps.append(unconfirmed(finding))
            break
    gaps = gaps or _unknown_functions(functions)
    return gaps or _gaps_without_results(index, inputs)


def _gaps_without_results(index: FindingIndex, inputs: DiagnosisInput) -> list[NotChecked]:
    """Return the gaps that no unknown finding shows: a missing topology, no result for the cloud, or none for a requested layer."""
    if inputs.topology_gap:  # in a narrowed run, no function that needs the topology is there to be unknown
        return [inputs.topology_gap]
    evaluated = evaluated_checks(index)
    if not evaluated:
        return [_nothing_checked()]
    selected_layers = {inputs.role_by_check.get(check) for check in inputs.assertion_by_check}
    evaluated_layers = {inputs.role_by_check.get(check) for check in evaluated}
    idle_layers = [layer for layer in inputs.run.options.layers if layer in selected_layers - evaluated_layers]
    return [_idle_layer(layer) for layer in idle_layers]


def _selection_gaps(index: FindingIndex, inputs: DiagnosisInput) -> Iterator[NotChecked]:
    """Yield a gap for each entry of midonet_checks whose checks applied nowhere. Unknown findings are gaps already."""
    accounted_for = checks_with(EVALUATED, index).union(finding.check for finding in index.with_status("unknown"))
    for pattern, checks in inputs.checks_by_pattern.items():
        is_for_other_role = inputs.run.playbook.is_role and not checks
        if accounted_for.isdisjoint(checks) and not is_for_other_role:
            yield _not_applicable(pattern)
