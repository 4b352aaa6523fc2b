# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An index of findings for evaluating edges: which hosts were checked, which failed, and which a finding concerns.

It is built once, so that each lookup only touches one host.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from operator import attrgetter

from ..check_files import ByCheck
from ..check_files.definition import Traits
from ..model import EVALUATED, Finding
from .groups import group_by, hosts_of
from .labels import Labels

FAILED = frozenset({"fail", "warn"})
PASSED = frozenset({"pass", "info"})
_NO_TRAITS = ByCheck({}, Traits())

UnreportedLookup = Callable[[str], Iterable[Finding]]


def is_historic(finding: Finding) -> bool:
    """Whether a finding is based on a lifetime counter or an old log line, and may no longer be true."""
    return finding.values.get("historic") is True


def by_check(findings: Iterable[Finding]) -> dict[str, list[Finding]]:
    """The findings of each check, in their order."""
    return group_by(findings, attrgetter("check"))


class Fleet:
    """An index of all findings of a run, with what is known about their checks and hosts.

    findings            all of them, in any order, including passed and unknown ones; a check that passed everywhere may be left
                        out, unless edges ask who its hosts are
    labels              host → label → value; also of hosts without findings
    passed_findings_of  check → more findings that passed or were skipped; read only when needed, because there are so many
    """

    def __init__(
        self,
        findings: Sequence[Finding],
        traits: ByCheck[Traits] = _NO_TRAITS,
        labels: Labels | None = None,
        passed_findings_of: UnreportedLookup | None = None,
    ) -> None:
        self.traits = traits
        self.labels = labels or {}
        self.hosts = tuple(sorted(hosts_of(findings).union(self.labels) - {""}))
        self._passed_findings_of = passed_findings_of
        self._by_check = by_check(findings)
        self._status_cache: dict[str, dict[str, set[str]]] = {}
        self._failed: dict[str, set[str]] = {}
        self._shares: dict[str, float] = {}
        self._on_host: dict[str, dict[str, list[Finding]]] = {}
        self._partners: dict[tuple[str, str], dict[str, set[str]]] = {}
        self._member_cache: dict[str, tuple[str, ...]] = {}

    def of_check(self, check: str, with_unreported: bool = True) -> Iterator[Finding]:
        """All findings of one check. With quiet=False, those that passed or were skipped may be left out, which is much faster."""
        yield from self._by_check.get(check, ())
        if with_unreported and self._passed_findings_of:
            yield from self._passed_findings_of(check)

    def on_host(self, check: str, host: str) -> Sequence[Finding]:
        """The findings of one check on one host."""
        if check not in self._on_host:
            self._on_host[check] = group_by(self.of_check(check), attrgetter("subject.host"))
        return self._on_host[check].get(host, ())

    def failed(self, check: str, host: str) -> bool:
        """Whether the check failed on the host itself. Warnings don't count."""
        if check not in self._failed:
            failures = (finding for finding in self.of_check(check, with_unreported=False) if finding.status == "fail")
            self._failed[check] = {failure.subject.host for failure in failures if not is_historic(failure)}
        return host in self._failed[check]

    def unanimous(self, check: str, host: str) -> bool:
        """Whether the check failed or warned on the host and never passed there. Reaching a server that is not serving is no pass."""
        if FAILED.isdisjoint(self._statuses(check).get(host, ())):
            return False
        if not self.passed(check, host):
            return True
        serving_check = self.traits[check].served_by
        if not serving_check:
            return False
        reached = (finding.subject.peer for finding in self.on_host(check, host) if finding.status in PASSED)
        return all(self.failed(serving_check, server) for server in reached)

    def knows(self, check: str, host: str) -> bool:
        """Whether the check has any finding for the host."""
        return host in self._statuses(check)

    def passed(self, check: str, host: str) -> bool:
        return not PASSED.isdisjoint(self._statuses(check).get(host, ()))

    def evaluated_hosts(self, check: str) -> list[str]:
        """The hosts on which the check has a result, in order."""
        return sorted(host for host, statuses in self._statuses(check).items() if host and not statuses.isdisjoint(EVALUATED))

    def share(self, check: str) -> float:
        """The fraction of checked hosts on which the check failed (0 to 1)."""
        if check not in self._shares:
            hosts = self.evaluated_hosts(check)
            failures = sum(self.failed(check, host) for host in hosts)
            self._shares[check] = failures / len(hosts) if hosts else 0.0
        return self._shares[check]

    def centres(self, finding: Finding) -> tuple[str, ...]:
        """The hosts to blame. Of a pair, the end that fails this way with more hosts, or both in a tie; otherwise hosts_of()."""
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
            for finding in self.of_check(check, with_unreported=False):
                if finding.status == status:
                    partners[finding.subject.host].add(finding.subject.peer)
                    partners[finding.subject.peer].add(finding.subject.host)
            self._partners[check, status] = partners
        return self._partners[check, status]

    def members(self, check: str) -> tuple[str, ...]:
        """The hosts to which a finding of the whole fleet belongs."""
        member_check = self.traits[check].members_from
        if not member_check:
            return self.hosts
        if check not in self._member_cache:
            lists = (finding.values.get(self.traits[check].except_hosts) for finding in self.of_check(check))
            excepted = {str(host) for listed in lists if isinstance(listed, (list, tuple)) for host in listed}
            self._member_cache[check] = tuple(sorted(self._statuses(member_check).keys() - excepted - {""}))
        return self._member_cache[check]

    def hosts_of(self, finding: Finding) -> tuple[str, ...]:
        """The hosts that a finding is about: its own, those it lists, or, for one of the whole fleet, its members."""
        subject = finding.subject
        if field := self.traits[finding.check].other_hosts:
            hosts = {subject.host, subject.peer} - {""}
            listed = finding.values.get(field)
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
        if finding.subject.host or self.traits[finding.check].other_hosts:
            return False
        return bool(self.traits[finding.check].members_from) or not finding.subject.key

    def _statuses(self, check: str) -> dict[str, set[str]]:
        """The statuses of one check on each host. Failures and warnings that may no longer be true count as unknown."""
        if check not in self._status_cache:
            by_host = self._status_cache[check] = defaultdict(set)
            for finding in self.of_check(check):
                is_outdated = finding.status in FAILED and is_historic(finding)
                by_host[finding.subject.host].add("unknown" if is_outdated else finding.status)
        return self._status_cache[check]
