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
from ..grouping import group_by
from ..model import EVALUATED, Finding
from .groups import hosts_of
from .labels import Labels

FAILED = frozenset({"fail", "warn"})
PASSED = frozenset({"pass", "info"})
_NO_TRAITS = ByCheck({}, Traits())

# Loads the passed and skipped findings of a check, given its ID.
UnreportedLookup = Callable[[str], Iterable[Finding]]


def is_historic(finding: Finding) -> bool:
    """Return whether a finding is based on a lifetime counter or an old log line, and so may no longer be true."""
    return finding.is_historic


def by_check(findings: Iterable[Finding]) -> dict[str, list[Finding]]:
    """Group findings by check ID, keeping their order. Looking up any other ID gives an empty list."""
    return defaultdict(list, group_by(findings, attrgetter("check")))


class FindingIndex:
    """An index of all findings of a run, together with the traits of the checks and the labels of the hosts.

    Args:
        findings: All findings in any order, including passed and unknown ones. A check that passed everywhere may be left out, unless an
            edge needs to know its hosts.
        traits: The `causes` section of each check.
        labels: {host: {label: value}}, including hosts without findings.
        passed_findings_of: Loads a check's remaining passed and skipped findings. There are many, so it is called only when needed.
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
        self._failed_hosts_cache: dict[str, set[str]] = {}
        self._failure_share_cache: dict[str, float] = {}
        self._findings_by_host_cache: dict[str, dict[str, list[Finding]]] = {}
        self._partner_cache: dict[tuple[str, str], dict[str, set[str]]] = {}
        self._member_cache: dict[str, tuple[str, ...]] = {}

    def of_check(self, check: str, with_unreported: bool = True) -> Iterator[Finding]:
        """Yield the findings of one check.

        With with_unreported=False, passed and skipped findings may be left out, which is much faster.
        """
        yield from self._by_check.get(check, ())
        if with_unreported and self._passed_findings_of:
            yield from self._passed_findings_of(check)

    def on_host(self, check: str, host: str) -> Sequence[Finding]:
        """Return the findings of one check on one host, including passed and skipped ones."""
        if check not in self._findings_by_host_cache:
            self._findings_by_host_cache[check] = group_by(self.of_check(check), attrgetter("subject.host"))
        return self._findings_by_host_cache[check].get(host, ())

    def failed(self, check: str, host: str) -> bool:
        """Return whether the check failed on the host. Warnings and failures based on old evidence don't count."""
        if check not in self._failed_hosts_cache:
            failures = (finding for finding in self.of_check(check, with_unreported=False) if finding.status == "fail")
            self._failed_hosts_cache[check] = {failure.subject.host for failure in failures if not is_historic(failure)}
        return host in self._failed_hosts_cache[check]

    def failed_unanimously(self, check: str, host: str) -> bool:
        """Return whether the check failed or warned on the host, and passed for none of the host's subjects.

        Reaching a server does not count as a pass if that server is not serving, according to the check in the trait `served_by`.
        """
        if FAILED.isdisjoint(self._statuses_by_host(check).get(host, ())):
            return False
        if not self.passed(check, host):
            return True
        serving_check = self.traits[check].served_by
        if not serving_check:
            return False
        reached_servers = (finding.subject.peer for finding in self.on_host(check, host) if finding.status in PASSED)
        return all(self.failed(serving_check, server) for server in reached_servers)

    def has_finding(self, check: str, host: str) -> bool:
        """Return whether the check has a finding of any status for the host."""
        return host in self._statuses_by_host(check)

    def passed(self, check: str, host: str) -> bool:
        """Return whether the check gave pass or info for at least one subject on the host."""
        return not PASSED.isdisjoint(self._statuses_by_host(check).get(host, ()))

    def evaluated_hosts(self, check: str) -> list[str]:
        """Return the sorted names of the hosts on which the check gave a result: pass, info, warn or fail."""
        return sorted(host for host, statuses in self._statuses_by_host(check).items() if host and not statuses.isdisjoint(EVALUATED))

    def failure_share(self, check: str) -> float:
        """Return the fraction of checked hosts on which the check failed, from 0 to 1."""
        if check not in self._failure_share_cache:
            hosts = self.evaluated_hosts(check)
            failures = sum(self.failed(check, host) for host in hosts)
            self._failure_share_cache[check] = failures / len(hosts) if hosts else 0.0
        return self._failure_share_cache[check]

    def blamed_hosts(self, finding: Finding) -> tuple[str, ...]:
        """Return the hosts that are most likely at fault for a finding.

        For a pair of hosts, that is the end that has the same problem with more partners, or both ends in a tie. For any other finding, it
        is the hosts that the finding is about.
        """
        ends = (finding.subject.host, finding.subject.peer)
        is_pair = all(ends)
        if not is_pair:
            return self.hosts_of(finding)
        partners = self._partners_by_host(finding.check, finding.status)
        counts = {end: len(partners[end]) for end in ends}
        highest = max(counts.values())
        return tuple(end for end, count in counts.items() if count == highest)

    def _partners_by_host(self, check: str, status: str) -> dict[str, set[str]]:
        """Map each host to the hosts with which it has a finding of this check and status, in either direction."""
        if (check, status) not in self._partner_cache:
            partners = defaultdict(set)
            for finding in self.of_check(check, with_unreported=False):
                if finding.status == status:
                    partners[finding.subject.host].add(finding.subject.peer)
                    partners[finding.subject.peer].add(finding.subject.host)
            self._partner_cache[check, status] = partners
        return self._partner_cache[check, status]

    def members(self, check: str) -> tuple[str, ...]:
        """Return the hosts that a fleet-wide check is about, such as the voters for a quorum check.

        These are the hosts of the check in the trait `members_from`, minus those listed in the field that `except_hosts` names. Without
        `members_from`, they are all hosts.
        """
        member_check = self.traits[check].members_from
        if not member_check:
            return self.hosts
        if check not in self._member_cache:
            excluded_hosts: set[str] = set()
            for finding in self.of_check(check):
                listed_hosts = finding.values.get(self.traits[check].except_hosts)
                if isinstance(listed_hosts, (list, tuple)):
                    excluded_hosts.update(map(str, listed_hosts))
            self._member_cache[check] = tuple(sorted(self._statuses_by_host(member_check).keys() - excluded_hosts - {""}))
        return self._member_cache[check]

    def hosts_of(self, finding: Finding) -> tuple[str, ...]:
        """Return the hosts that a finding is about.

        Usually that is just the subject's host. If the check has the trait `other_hosts`, the peer and the hosts in that field are added. A
        finding about a group of hosts gives the group's members, and one about an object without a host gives none.
        """
        subject = finding.subject
        if field := self.traits[finding.check].other_hosts:
            hosts = {subject.host, subject.peer} - {""}
            listed_hosts = finding.values.get(field)
            if isinstance(listed_hosts, (list, tuple)):
                hosts.update(host for host in listed_hosts if isinstance(host, str))
            return tuple(sorted(hosts))
        if subject.host:
            return (subject.host,)
        if self.is_about_host_group(finding):
            return self.members(finding.check)
        return ()

    def is_about_host_group(self, finding: Finding) -> bool:
        """Return whether a finding is about a group of hosts as a whole, such as an ensemble or the fleet.

        It is not if it names particular hosts, or if it identifies an object by its key and the check declares no members.
        """
        if finding.subject.host or self.traits[finding.check].other_hosts:
            return False
        return bool(self.traits[finding.check].members_from) or not finding.subject.key

    def _statuses_by_host(self, check: str) -> dict[str, set[str]]:
        """Map each host to the statuses of the check's findings there. Failures and warnings based on old evidence count as unknown."""
        if check not in self._status_cache:
            by_host = self._status_cache[check] = defaultdict(set)
            for finding in self.of_check(check):
                is_outdated = finding.status in FAILED and is_historic(finding)
                by_host[finding.subject.host].add("unknown" if is_outdated else finding.status)
        return self._status_cache[check]
