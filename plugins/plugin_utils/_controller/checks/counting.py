# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The fast way to evaluate checks: a finding for each subject that did not pass, and only a short row for the rest.

The sieves of compiled.py settle the plain cases, and checks/evaluate.py decides all others.
"""

from __future__ import annotations

import datetime
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import chain, repeat
from sys import intern
from typing import Any, NamedTuple

from ..model import QUIET, Finding, Quiet, QuietRow, Status, Subject
from ..speed.packed import LARGE_FLEET, PackedList, chunks, from_columns, to_columns
from .check import Check
from .compiled import compile_sieve
from .escalation import with_escalation
from .evaluate import NOTHING_TO_CHECK, Context, EvidenceCache, Facts, NoEntries, entries_of, evaluate_entry, overall_finding
from .waivers import WaiverRule, with_waivers

_IN_FULL = 100  # findings per check. No report shows the evidence of further unknown ones.
_HOSTS_PER_TABLE = 100
_LONG_LISTS = (list, Iterator, PackedList)

# A list of the fleet's facts: its name, its value, and where it came from.
FleetList = tuple[str, Any, Facts]


class Wanted(NamedTuple):
    """What to report of quiet subjects. roles: by host, to count them by; values: by check ID, the values to keep."""

    roles: Mapping[str, str]
    values: Callable[[str], frozenset[str]]


def evaluate_counting(
    checks: Sequence[Check],
    hosts: Sequence[Facts],
    lists: Iterable[FleetList],
    limits: Mapping[str, Any],
    waivers: Sequence[WaiverRule],
    today: datetime.date,
    wanted: Wanted,
) -> Iterator[Finding | Quiet]:
    """Like evaluate_lazily(), but for each check it yields the findings that are not quiet, and after them one Quiet.

    lists  the facts of the fleet. Each is read once and then dropped, unless other checks refer to it.
    """
    quiet_hosts_by_role: dict[str, set[str]] = {}
    evaluations = []
    for check in checks:
        quiet_hosts = quiet_hosts_by_role.setdefault(check.role, set())
        evaluations.append(_Evaluation(check, {**check.limits, **limits}, wanted, quiet_hosts))
    outcomes = with_escalation(_evaluate_all(evaluations, hosts, lists), checks)
    return with_waivers(outcomes, waivers, today)


def _evaluate_all(evaluations: Sequence[_Evaluation], hosts: Sequence[Facts], lists: Iterable[FleetList]) -> Iterator[Finding | Quiet]:
    """First the checks whose list can be streamed, as each list is made. Then the other checks of the fleet, and those of the hosts."""
    waiting: dict[tuple[str, ...], list[_Evaluation]] = {}
    referred_to: set[str] = set()
    for evaluation in evaluations:
        waiting.setdefault(evaluation.check.subjects[:2], []).append(evaluation)
        referred_to |= evaluation.check.lists

    fleet: dict[str, Any] = {"about": {}}
    for name, value, about in lists:
        fleet["about"][name] = about
        readers = waiting.get(("fleet", name))
        if readers and name not in referred_to and _can_stream(value, readers, fleet):
            del waiting["fleet", name]
            yield from _evaluate_fleet(readers, ({**fleet, name: chunk} for chunk in chunks(value)))
        elif readers or name in referred_to:
            fleet[name] = list(value) if isinstance(value, _LONG_LISTS) else value

    remaining = list(chain.from_iterable(waiting.values()))
    yield from _evaluate_fleet([evaluation for evaluation in remaining if evaluation.check.of_fleet], [fleet])
    yield from _evaluate_hosts([evaluation for evaluation in remaining if not evaluation.check.of_fleet], hosts, fleet)


def _can_stream(value: object, readers: Iterable[_Evaluation], fleet: Facts) -> bool:
    """Whether the value is a list, and everything else that its checks refer to has been made."""
    return isinstance(value, _LONG_LISTS) and all(reader.check.lists.issubset(fleet) for reader in readers)


def _evaluate_fleet(evaluations: Sequence[_Evaluation], pieces: Iterable[Facts]) -> Iterator[Finding | Quiet]:
    """pieces: the facts of the fleet, each time with another chunk of the checks' list."""
    for fleet in pieces:
        evidence: EvidenceCache = {}
        for evaluation in evaluations:
            context = Context(evaluation.check, None, fleet, evaluation.limits, evidence)
            yield from evaluation.evaluate(context, context.around)
            evaluation.flush()
    for evaluation in evaluations:
        evaluation.finish_host("")
        yield evaluation.result()


def _evaluate_hosts(evaluations: Sequence[_Evaluation], hosts: Sequence[Facts], fleet: Facts) -> Iterator[Finding | Quiet]:
    @cache
    def evaluations_for(*groups: str) -> list[_Evaluation]:
        return [evaluation for evaluation in evaluations if evaluation.check.applies_to(groups)]

    for some_hosts in chunks(hosts, _HOSTS_PER_TABLE):
        for facts in some_hosts:
            host = facts["host"] or {}
            groups = host.get("groups") or ()
            around = {"fleet": fleet, "facts": facts, "host": host.get("name", "")}
            evidence: EvidenceCache = {}
            for evaluation in evaluations_for(*groups):
                if evaluation.settle_subsystem(facts, around):
                    continue
                context = Context(evaluation.check, facts, fleet, evaluation.limits, evidence)
                yield from evaluation.evaluate(context, around)
                evaluation.finish_host(around["host"])
        for evaluation in evaluations:
            evaluation.flush()
    for evaluation in evaluations:
        yield evaluation.result()


class _Evaluation:
    """One check, and its quiet subjects so far. quiet_hosts: where to note their hosts; shared by the checks of a role."""

    def __init__(self, check: Check, limits: Mapping[str, Any], wanted: Wanted, quiet_hosts: set[str]) -> None:
        self.check = check
        self.limits = limits
        self._host_roles = wanted.roles
        self._kept_paths = wanted.values(check.id)
        self._sieve = compile_sieve(check, self._kept_paths)
        is_about_subsystem = len(check.subjects) == 2 and not check.generations
        self._subsystem = check.subjects[1] if is_about_subsystem else ""

        self._rows: list[QuietRow] = []
        self._tables: PackedList[list[Any]] = PackedList(compress=len(wanted.roles) > LARGE_FLEET, chunk=2)
        self._counts: Counter[tuple[str, Status, str]] = Counter()
        self._quiet_hosts = quiet_hosts
        self._had_subjects = False

        self._evaluated = 0
        expressions = " ".join(expression.text for expression in check.expressions)
        self._input_names = {"reason", *re.findall(r"\w+", expressions)}
        self._last_unknown: Finding | None = None
        self._last_unknown_inputs: list[Any] = []

    def settle_subsystem(self, facts: Facts, around: Mapping[str, Any]) -> bool:
        """Handle the most common case, if this is one: the subject is a whole subsystem of a host, and it is quiet."""
        if not self._subsystem:
            return False
        entry = facts.get(self._subsystem)
        if not isinstance(entry, dict):
            return False
        rows_before = len(self._rows)
        self._sieve((entry,), around, self.limits, self._rows.append)
        return len(self._rows) > rows_before

    def evaluate(self, context: Context, around: Mapping[str, Any]) -> list[Finding]:
        """The findings that are not quiet. The others become rows."""
        rows_before = len(self._rows)
        findings = self._unsettled_findings(context, around)
        if findings or len(self._rows) > rows_before:
            self._had_subjects = True

        not_quiet = []
        for finding in findings:
            if finding.status in QUIET:
                self._add_row(finding)
            else:
                not_quiet.append(finding)
        return not_quiet

    def finish_host(self, host: str) -> None:
        """Call this after all entries of a host, or of the fleet."""
        if not self._had_subjects:
            self._rows.append(("skipped", self.check.none_reason or NOTHING_TO_CHECK, host, "", "", "", None))
        self._had_subjects = False

    def flush(self) -> None:
        """Count the rows so far, and store them as a table."""
        if not self._rows:
            return
        table = to_columns(self._rows)
        statuses, reasons, hosts, *_rest = from_columns(table)
        roles = map(self._host_roles.get, hosts, repeat("fleet"))
        self._counts.update(zip(roles, statuses, reasons, strict=True))
        if not self._quiet_hosts.issuperset(hosts):
            self._quiet_hosts.update(map(intern, hosts))
        self._tables.extend([table])
        self._rows = []

    def result(self) -> Quiet:
        self.flush()
        return Quiet(self.check.id, self.check.naming.kind, self.check.layer, self._counts, self._quiet_hosts, self._tables)

    def _unsettled_findings(self, context: Context, around: Mapping[str, Any]) -> list[Finding]:
        """The findings on the entries that the sieve leaves."""
        entries = entries_of(context)
        if isinstance(entries, NoEntries):
            return [overall_finding(context, entries.status, entries.reason)]
        if not entries:
            return []
        if len(self.check.subjects) > 1:  # where a whole host is the entry, names mean something else
            entries = self._sieve(entries, around, self.limits, self._rows.append)

        findings = []
        for entry in entries:
            finding = self._evaluate_entry(context, entry)
            if finding:
                findings.append(finding)
        return findings

    def _evaluate_entry(self, context: Context, entry: Facts) -> Finding | None:
        """evaluate_entry(), with a shortcut for a check that is unknown on every host for one reason, such as a stopped API."""
        self._evaluated += 1
        if self._evaluated <= _IN_FULL:
            return evaluate_entry(context, entry)

        inputs = list(map(entry.get, self._input_names))
        if self._last_unknown and inputs == self._last_unknown_inputs:
            return _repeat_on_host(self._last_unknown, entry.get("host") or "")

        finding = evaluate_entry(context, entry, brief=True)
        can_be_repeated = self.check.of_fleet and "unknown" not in self.check.messages
        if finding and finding.status == "unknown" and can_be_repeated:
            self._last_unknown = finding
            self._last_unknown_inputs = inputs
        return finding

    def _add_row(self, finding: Finding) -> None:
        _kind, host, name, peer, key = finding.subject
        values = {path: value for path, value in finding.values.items() if path in self._kept_paths}
        self._rows.append((finding.status, finding.reason, host, name, peer, key, values))


def _repeat_on_host(unknown: Finding, host: str) -> Finding:
    kind, _host, name, peer, key = unknown.subject
    subject = Subject(kind, host, name, peer, key)
    return Finding(unknown.check, subject, "unknown", unknown.layer, unknown.message, "", unknown.reason, unknown.values)
