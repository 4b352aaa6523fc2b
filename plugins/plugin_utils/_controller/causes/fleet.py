# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An index of findings for evaluating edges: which hosts were checked, which failed, and which a finding concerns.

It is built once, so that each lookup only touches one host. PRIVATE to the collection.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ..model import Finding

FAILED = frozenset({"fail", "warn"})
PASSED = frozenset({"pass", "info"})
EVALUATED = FAILED | PASSED

QuietOf = Callable[[str], Iterable[Finding]]


def is_historic(finding: Finding) -> bool:
    """Whether a finding is based on a lifetime counter or an old log line, and may no longer be true."""
    return finding.values.get("historic") is True


def by_check(findings: Iterable[Finding]) -> dict[str, list[Finding]]:
    """The findings of each check, in their order."""
    grouped: dict[str, list[Finding]] = defaultdict(list)
    for finding in findings:
        grouped[finding.check].append(finding)
    return grouped


@dataclass(slots=True)
class Tally:
    """The results of one check on one host."""

    passed: int = 0
    warned: int = 0
    failed: int = 0

    @property
    def total(self) -> int:
        return self.passed + self.warned + self.failed


class Fleet:
    """An index of all findings of a run.

    findings            all of them, in any order, including passed and unknown ones; a check that passed everywhere may be left
                        out, unless edges ask who its hosts are
    member_checks       check of the whole fleet → the check whose hosts it is about (`members_from`)
    host_list_fields    check → the value of its findings that lists several hosts (`other_hosts`)
    all_hosts           with or without findings
    served_by           check of connections → the check that fails if a reachable server is not serving
    passed_findings_of  check → more findings that passed or were skipped; read only when needed, because there are so many
    """

    def __init__(
        self,
        findings: Iterable[Finding],
        member_checks: Mapping[str, str],
        host_list_fields: Mapping[str, str],
        all_hosts: Iterable[str] = (),
        served_by: Mapping[str, str] | None = None,
        passed_findings_of: QuietOf | None = None,
    ) -> None:
        self._passed_findings_of = passed_findings_of
        self._served_by = served_by or {}
        self._member_checks = member_checks
        self._host_list_fields = host_list_fields
        self._tallies: dict[str, dict[str, Tally]] = {}
        self._failed: dict[str, set[str]] = {}
        self._shares: dict[str, float] = {}
        self._by_check: dict[str, list[Finding]] = defaultdict(list)
        hosts: set[str] = set(all_hosts)
        for finding in findings:
            hosts.add(finding.subject.host)
            self._by_check[finding.check].append(finding)
        hosts.discard("")
        self.hosts: tuple[str, ...] = tuple(sorted(hosts))
        self._on_host: dict[str, dict[str, list[Finding]]] = {}
        self._partners: dict[tuple[str, str], dict[str, set[str]]] = {}
        self._member_cache: dict[str, tuple[str, ...]] = {}

    def of_check(self, check: str, quiet: bool = True) -> Iterator[Finding]:
        """All findings of one check. With quiet=False, those that passed or were skipped may be left out, which is much faster."""
        yield from self._by_check.get(check, ())
        if quiet and self._passed_findings_of:
            yield from self._passed_findings_of(check)

    def on_host(self, check: str, host: str) -> Sequence[Finding]:
        """The findings of one check on one host."""
        if check not in self._on_host:
            by_host = self._on_host[check] = defaultdict(list)
            for finding in self.of_check(check):
                by_host[finding.subject.host].append(finding)
        return self._on_host[check].get(host, ())

    def failed(self, check: str, host: str) -> bool:
        """Whether the check failed on the host itself. Warnings don't count."""
        if check not in self._failed:
            failures = (finding for finding in self.of_check(check, quiet=False) if finding.status == "fail")
            self._failed[check] = {failure.subject.host for failure in failures if not is_historic(failure)}
        return host in self._failed[check]

    def unanimous(self, check: str, host: str) -> bool:
        """Whether the check has no passing finding on the host. Unknown findings and servers that are not serving are ignored."""
        tally = self._tally_on(check, host)
        if tally is None or tally.failed + tally.warned == 0:
            return False
        if tally.passed == 0:
            return True
        serving_check = self._served_by.get(check)
        if serving_check is None:
            return False
        reached = (finding.subject.peer for finding in self.on_host(check, host) if finding.status in PASSED)
        return all(self.failed(serving_check, server) for server in reached)

    def knows(self, check: str, host: str) -> bool:
        """Whether the check has any finding for the host."""
        return self._tally_on(check, host) is not None

    def passed(self, check: str, host: str) -> bool:
        tally = self._tally_on(check, host)
        return tally is not None and tally.passed > 0

    def evaluated_hosts(self, check: str) -> list[str]:
        """The hosts on which the check has a result, in order."""
        return sorted(host for host, tally in self._tally(check).items() if host and tally.total)

    def share(self, check: str) -> float:
        """The fraction of checked hosts on which the check failed (0 to 1)."""
        if check not in self._shares:
            hosts = self.evaluated_hosts(check)
            failures = sum(self.failed(check, host) for host in hosts)
            self._shares[check] = failures / len(hosts) if hosts else 0.0
        return self._shares[check]

    def centres(self, finding: Finding) -> tuple[str, ...]:
        """The end of a failed pair that fails in the same way with more hosts than the other end does; both ends in a tie."""
        ends = (finding.subject.host, finding.subject.peer)
        if not all(ends):
            return self.hosts_of(finding)
        partners = self._partners_by_host(finding.check, finding.status)
        counts = {end: len(partners[end]) for end in ends}
        highest = max(counts.values())
        return tuple(end for end, count in counts.items() if count == highest)

    def _partners_by_host(self, check: str, status: str) -> dict[str, set[str]]:
        """The hosts with which each host has a finding of this check and status, in either direction."""
        if (check, status) not in self._partners:
            partners = defaultdict(set)
            for finding in self.of_check(check, quiet=False):
                if finding.status == status:
                    partners[finding.subject.host].add(finding.subject.peer)
                    partners[finding.subject.peer].add(finding.subject.host)
            self._partners[check, status] = partners
        return self._partners[check, status]

    def members(self, check: str) -> tuple[str, ...]:
        """The hosts to which a finding of the whole fleet belongs."""
        member_check = self._member_checks.get(check)
        if member_check is None:
            return self.hosts
        if check not in self._member_cache:
            self._member_cache[check] = tuple(sorted(self._tally(member_check).keys() - {""}))
        return self._member_cache[check]

    def hosts_of(self, finding: Finding) -> tuple[str, ...]:
        """The hosts that a finding is about: its own, those it lists, or, for one of the whole fleet, its members."""
        subject = finding.subject
        if finding.check in self._host_list_fields:
            hosts = {subject.host, subject.peer} - {""}
            listed = finding.values.get(self._host_list_fields[finding.check])
            if isinstance(listed, (list, tuple)):
                hosts.update(host for host in listed if isinstance(host, str))
            return tuple(sorted(hosts))
        if subject.host:
            return (subject.host,)
        if self.is_shared(finding):
            return self.members(finding.check)
        return ()

    def is_shared(self, finding: Finding) -> bool:
        """Whether a finding concerns a group of hosts rather than one host or object."""
        if finding.subject.host or finding.check in self._host_list_fields:
            return False
        return finding.check in self._member_checks or not finding.subject.key

    def _tally(self, check: str) -> dict[str, Tally]:
        if check not in self._tallies:
            hosts = self._tallies[check] = defaultdict(Tally)
            for finding in self.of_check(check):
                tally = hosts[finding.subject.host]
                if finding.status in PASSED:
                    tally.passed += 1
                elif not is_historic(finding):
                    tally.failed += finding.status == "fail"
                    tally.warned += finding.status == "warn"
        return self._tallies[check]

    def _tally_on(self, check: str, host: str) -> Tally | None:
        return self._tally(check).get(host)
