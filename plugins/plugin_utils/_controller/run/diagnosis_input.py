# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gather everything that goes into a diagnosis: findings, their causes, the hosts, and how the run was started."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain

from msgspec import structs

from .. import causes
from ..diagnosis.commands import as_given
from ..diagnosis.inputs import DiagnosisInput
from ..diagnosis.verdict import scope, times
from ..model import Finding, crash_text
from ..record.findings import CheckResults
from ..record.record import ERROR_LOG, Record
from .differences import with_differences
from .facts import HostOverview
from .out_of_service import OutOfService
from .results import checks_needing_quiet_subjects, command_line
from .rules import Rules
from .server_names import with_late_names

# In the error log, each entry begins with this, the time and a one-line summary.
_ERROR_HEADER = "==== "


class _AllResults:
    """The results of all roles as one."""

    def __init__(self, results: Collection[CheckResults], rules: Rules) -> None:
        self._results = results
        self.findings: list[Finding] = []
        self.counts: dict[str, dict[str, int]] = {}
        self.asserts: dict[str, str] = {}
        self.tool_errors: list[str] = []
        for role_results in results:
            self.findings += role_results.not_quiet()
            self.counts.update(role_results.counts)
            self.asserts.update(role_results.asserts)
            self.tool_errors += role_results.tool_errors
        self._with_quiet_subjects = checks_needing_quiet_subjects(self.counts, rules)
        self._probing_checks = rules.details.having("probes_peer")

    def quiet_of(self, check: str) -> Iterator[Finding]:
        """The findings of a check that passed or were skipped, if they matter for the causes."""
        if check in self._with_quiet_subjects:
            for role_results in self._results:
                yield from role_results.quiet_of(check)

    def of_check(self, check: str) -> Iterator[Finding]:
        yield from (finding for finding in self.findings if finding.check == check)
        yield from self.quiet_of(check)

    def sightings_of(self, hosts: Collection[str]) -> Iterator[Finding]:
        """The passed or skipped findings of other hosts that probed these hosts."""
        if not hosts:
            return
        for check in self._probing_checks:
            yield from (finding for finding in self.quiet_of(check) if finding.subject.peer in hosts)

    def hosts_that_passed(self, check: str) -> set[str]:
        """The hosts on which a check passed; "" stands for the fleet. A pair of hosts counts only if it passed in both directions."""
        passed = set(chain.from_iterable(role_results.passed_pairs(check) for role_results in self._results))
        return {host for host, peer in passed if not peer or (peer, host) in passed}

    def counts_by_layer(self, rules: Rules) -> dict[tuple[str, str], Mapping[str, int]]:
        layer_of = {check.id: check.layer for check in rules.checks}
        layer_of.update((finding.check, finding.layer) for finding in self.findings)
        return {(layer_of[check], check): counts for check, counts in self.counts.items() if check in layer_of}


def gather_input(record: Record, rules: Rules, by_role: Mapping[str, CheckResults]) -> DiagnosisInput:
    results = _AllResults(by_role.values(), rules)
    overview = HostOverview.of(record, rules)
    hosts = list(overview.hosts.values())
    answered = {host.name: host.groups for host in hosts if host.answered}
    silent = overview.hosts.keys() - answered.keys()

    errors = [*_collection_errors(record), *results.tool_errors]
    errors += _not_yet_reported(overview.crashes, errors)
    try:
        effects = rules.edges.traits.having("effect")
        roots = causes.find(results.findings, rules.edges, overview.labels, results.quiet_of, effects)
    except Exception as error:  # then each failure stands for itself
        roots = causes.RootCauses(())
        errors.append(f"naming the causes: {crash_text(error)}")
    try:
        root_causes = with_differences(record, answered, roots.causes, rules, results.of_check)
    except Exception as error:  # the causes hold without them
        root_causes = roots.causes
        errors.append(f"comparing hosts: {crash_text(error)}")

    run = record.run
    login, options = as_given(command_line(record))
    can_be_rechecked = not run.playbook.is_role and not run.in_worker
    return DiagnosisInput(
        run=run,
        hosts=hosts,
        findings=[*results.findings, *results.sightings_of(silent)],
        counts=results.counts_by_layer(rules),
        causes=root_causes,
        account=structs.replace(overview, vms=with_late_names(overview.vms, record)).account(rules),
        out_of_service=list(OutOfService(overview, rules).entries()),
        zones=overview.zones,
        waived=roots.waived,
        unconfirmed=roots.unconfirmed,
        unexplained=roots.unexplained,
        today=rules.today,
        asserts=results.asserts,
        details=rules.details,
        tool_errors=list(dict.fromkeys(errors)),
        unread=sorted({*record.problems, *overview.unread}),
        timeline=overview.timeline,
        changes=overview.changes,
        changes_source=overview.changes_source,
        last_known=overview.last_known,
        cut_off=frozenset(host for host in silent if run.is_interrupted and not record.failed_to_answer(host)),
        providers=overview.providers,
        passed_on={check: results.hosts_that_passed(check) for check in rules.details.having("shows")},
        needed={check.id: check.role for check in rules.checks if check.definition.report.needed_for},
        scope=scope(run),
        login=login,
        options=options,
        record=record.path.name if can_be_rechecked else "",
        times=times(run.started, run.finished),
    )


def _collection_errors(record: Record) -> list[str]:
    """The crashes of our own code while hosts were queried."""
    if ERROR_LOG not in record.files.names():
        return []
    errors = []
    for line in record.read_text(ERROR_LOG).splitlines():
        if line.startswith(_ERROR_HEADER):
            _time, _space, summary = line.removeprefix(_ERROR_HEADER).partition(" ")
            errors.append(summary)
    return errors


def _not_yet_reported(crashes: Iterable[str], errors: Sequence[str]) -> list[str]:
    """The crashes ("PLACE: ERROR") whose place is not already in `errors`."""
    unreported = []
    for crash in crashes:
        place, _colon, _what = crash.partition(": ")
        if not any(error.startswith(place) for error in errors):
            unreported.append(crash)
    return unreported
