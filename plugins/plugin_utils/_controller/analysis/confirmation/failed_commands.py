# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mark the findings that lack evidence because a command has timed out or failed every time (docs/internals/tolerances.md)."""

from __future__ import annotations

import re
from collections.abc import Iterable

from msgspec.structs import replace

from .....module_utils._host.collector.command import DEADLINE_PASSED, Output
from .....module_utils._host.evidence import COMMAND_NOT_FOUND, FINISHED, NOT_EXECUTABLE
from .....module_utils._host.redaction.outputs import REDACTION_TIMED_OUT
from ...fleet.hosts import Host
from ...model import Evidence, Finding
from ...record.record import Record
from ...texts import t
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar
from .rounds import ConfirmationRound

_REFUSAL = re.compile("permission denied|not permitted|no such file", re.IGNORECASE)


class FailedCommands(Mechanism):
    """The commands that have timed out or failed on a host, and have not worked there in any collection.

    A fault is often the reason: a listing waits for storage that hangs, or a probe for packets that are lost.
    """

    def __init__(self, first: FirstCollection) -> None:
        self._details = first.check_config.details
        unchecked = (finding for finding in first.findings if finding.state == "no_evidence")
        sources = {source for finding in unchecked for source in finding.evidence}
        outputs = _outputs_of(sources - _complete_sources(first.facts.hosts), first.record)
        self._failures = {source: attempts[0] for source, attempts in outputs.items() if attempts and all(map(_has_failed, attempts))}

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for nothing, because the collection has already retried a command that timed out."""
        return RoundPlan()

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Forget the commands that have worked in this round."""
        for source, attempts in _outputs_of(set(self._failures), this_round.facts.record).items():
            if not all(map(_has_failed, attempts)):
                del self._failures[source]

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Give the findings that lack these commands' output a remedy, and mark those that could have shown a broken function."""
        return list(map(self._marked, findings)) if is_final and self._failures else findings

    def _marked(self, finding: Finding) -> Finding:
        outputs = [self._failures[source] for source in finding.evidence if source in self._failures]
        if finding.state != "no_evidence" or not outputs:
            return finding
        could_show_outage = bool(self._details[finding.check].broken_functions)
        fix = "gap.timed_out_fix" if any(map(_ran_out_of_time, outputs)) else "gap.failed_fix"
        remedy = t(fix, commands=",".join(sorted({output.command_id for output in outputs})))
        return replace(finding, state="no_output" if could_show_outage else finding.state, remedy=remedy)


def _complete_sources(hosts: Iterable[Host]) -> set[Evidence]:
    """Return the commands whose output has given complete facts, so that it need not be read again."""
    sources: set[Evidence] = set()
    for host in hosts:
        commands = {command for status in host.about.values() if status["state"] == "known" for command in status["evidence"]}
        sources.update(Evidence(host.name, command) for command in commands.difference(host.info["missing"]))
    return sources


def _outputs_of(sources: set[Evidence], record: Record) -> dict[Evidence, list[Output]]:
    """Return the outputs that one collection has of each of these commands."""
    hosts = set(record.hosts())

    def attempts(source: Evidence) -> list[Output]:
        in_file = record.outputs_in_file_of(source.host, source.command_id).values()
        return [output for output in in_file if output.command_id == source.command_id]

    return {source: attempts(source) for source in sources if source.host in hosts}


def _has_failed(output: Output) -> bool:
    """Return whether a command gave no result, although the host has what it needs: its program, its files and the right to read them.

    For the readers of the topology only time counts, because they also fail if the run has no credentials. The same holds for a command
    that was not run, which has many harmless reasons.
    """
    if output.command_id.startswith("topology.") or output.state == "not_run":
        return _ran_out_of_time(output)
    if output.state not in FINISHED:
        return True
    is_unavailable = output.exit_code in (NOT_EXECUTABLE, COMMAND_NOT_FOUND) or _REFUSAL.search(output.stderr)
    # A command that printed something has the exit code of its last part, which says nothing about the rest.
    return output.state == "failed" and not output.stdout.strip() and not is_unavailable


def _ran_out_of_time(output: Output) -> bool:
    return output.state in ("timeout", "abandoned") or output.reason.startswith((DEADLINE_PASSED, REDACTION_TIMED_OUT))
