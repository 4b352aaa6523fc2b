# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Show what is unusual on the hops of a loss that nothing explains (docs/internals/verdict.md#hops).

This needs no edge. Any finding counts that is about an interface of either end, and has the lost traffic in its `used_for`.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from operator import attrgetter

from ..grouping import group_by
from ..model import Finding
from ..texts import sentence
from .graph import finding_sort_key
from .joins import links_of

_MAX_SHOWN = 3
_WORST_FIRST = ("fail", "warn", "info")


class UnusualHops:
    """The failing and unusual settings of the hosts' interfaces.

    Args:
        findings: The failures, the warnings, and the unusual values that no healthy host has.
        lost_traffic: The kinds of traffic by the ID of each check that shows their loss.
    """

    def __init__(self, findings: Iterable[Finding], lost_traffic: Mapping[str, Sequence[str]]) -> None:
        self._lost_traffic = lost_traffic
        settings = (finding for finding in findings if _is_about_hop(finding) and finding.check not in lost_traffic)
        self._by_host = group_by(settings, attrgetter("subject.host"))

    def remedy(self, roots: Iterable[Finding], own_remedy: str) -> str:
        """Return the remedy of a cause. If its roots are losses, it begins with the settings on their way, and the fix of the worst."""
        by_id = {id(setting): setting for root in roots if root.check in self._lost_traffic for setting in self._on_way_of(root)}
        if not by_id:
            return own_remedy
        settings = sorted(by_id.values(), key=lambda setting: (_WORST_FIRST.index(setting.status), finding_sort_key(setting)))
        worst, *others = map(_describe, settings[:_MAX_SHOWN])
        sentences = filter(None, (worst, settings[0].remedy, *others))
        unusual = " ".join(sentences)
        return sentence(
            t"First rule out what is unusual on the packets' way. {unusual} If the loss remains: {own_remedy}",
            t"First rule out what is unusual on the packets' way. {unusual}",
        )

    def _on_way_of(self, loss: Finding) -> Iterator[Finding]:
        traffic = set(loss.used_for or self._lost_traffic[loss.check])
        ends = {loss.subject.host, loss.subject.peer}
        for host in ends:
            for setting in self._by_host.get(host, ()):
                if setting.subject.peer in ("", *ends) and traffic.intersection(setting.used_for):
                    yield setting


def _is_about_hop(finding: Finding) -> bool:
    return bool(finding.used_for) and (finding.subject.kind == "bond" or bool(links_of(finding)))


def _describe(setting: Finding) -> str:
    # Backticks mark commands to paste, and a quoted rule must not be able to pose as one.
    return f"On {setting.subject.host}, {setting.message.replace('`', "'")}."
