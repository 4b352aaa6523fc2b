# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collect more evidence where traffic points at a loss without proving it (docs/internals/replies.md)."""

from __future__ import annotations

from collections.abc import Collection

from msgspec import Struct, field

from ...diagnosis.entries import FindingKey
from ...model import SAMPLE_ADDRESSES, SAMPLE_HOSTS, Finding

_MAX_PASSES = 2
_MAX_HOSTS = 50


class Resampling(Struct):
    """The inconclusive findings of a run. One that no confirmation pass decides stays unknown, and makes the run incomplete."""

    open: dict[FindingKey, Finding] = field(default_factory=dict)
    passes: int = 0

    def addresses(self, available: Collection[str]) -> dict[str, list[str]]:
        """Return the hosts that the next pass must ask, each with the addresses of the flows to sample first."""
        addresses: dict[str, list[str]] = {}
        for finding in self.open.values():
            if self.passes < _MAX_PASSES and len(addresses) < _MAX_HOSTS:
                for host in set(finding.values[SAMPLE_HOSTS]).intersection(available):
                    addresses.setdefault(host, []).extend(finding.values[SAMPLE_ADDRESSES])
        return addresses

    def cleared_by(self, passed: Collection[FindingKey], renewed: set[str]) -> list[Finding]:
        """Count a confirmation pass, and return the findings that it clears. renewed: the hosts that gave new samples."""
        self.passes += bool(self.open)
        return [finding for key, finding in self.open.items() if key in passed and renewed.issuperset(finding.values[SAMPLE_HOSTS])]
