# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sample flows again where the traffic suggests packet loss but does not prove it (docs/internals/replies.md)."""

from __future__ import annotations

from collections.abc import Collection

from msgspec import Struct, field

from ...diagnosis.entries import FindingKey
from ...model import SAMPLE_ADDRESSES, SAMPLE_HOSTS, Finding

_MAX_ROUNDS = 2
_MAX_HOSTS = 50


class Resampling(Struct):
    """The findings of a run that need more traffic samples.

    A finding that no confirmation round decides stays unknown, and makes the run incomplete.

    Attributes:
        inconclusive: The findings that are still inconclusive.
        rounds_done: The number of confirmation rounds that ran while there were such findings.
    """

    inconclusive: dict[FindingKey, Finding] = field(default_factory=dict)
    rounds_done: int = 0

    def addresses(self, available: Collection[str]) -> dict[str, list[str]]:
        """Return the available hosts that the next round must sample, each with the addresses whose flows to sample first.

        The result is empty after _MAX_ROUNDS rounds. No more findings are added once it has _MAX_HOSTS hosts.
        """
        addresses: dict[str, list[str]] = {}
        for finding in self.inconclusive.values():
            if self.rounds_done < _MAX_ROUNDS and len(addresses) < _MAX_HOSTS:
                for host in set(finding.values[SAMPLE_HOSTS]).intersection(available):
                    addresses.setdefault(host, []).extend(finding.values[SAMPLE_ADDRESSES])
        return addresses

    def cleared_by(self, passed: Collection[FindingKey], resampled_hosts: set[str]) -> list[Finding]:
        """Count a finished confirmation round, and return the inconclusive findings that passed with new samples from all their hosts.

        Args:
            passed: The keys of the findings that passed in that round.
            resampled_hosts: The hosts that returned new samples.
        """
        if self.inconclusive:
            self.rounds_done += 1
        return [
            finding
            for key, finding in self.inconclusive.items()
            if key in passed and resampled_hosts.issuperset(finding.values[SAMPLE_HOSTS])
        ]
