# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mark the findings that lack evidence because a command timed out, failed or lacked memory every time (docs/internals/tolerances.md)."""

from __future__ import annotations

import re

from msgspec.structs import replace

from .....module_utils._host.collector.command import DEADLINE_PASSED, NO_MEMORY_FOR_JVM, Output
from .....module_utils._host.evidence import COMMAND_NOT_FOUND, FINISHED, NOT_EXECUTABLE
from .....module_utils._host.redaction.outputs import REDACTION_TIMED_OUT
from ...model import Evidence, Finding
from ...record.record import Record
from ...texts import t
from ..facts import Facts
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar
from .rounds import ConfirmationRound

_REFUSAL = re.compile("permission denied|not permitted|no such file", re.IGNORECASE)
_WORD = re.compile(r"\w+(?:\.\w+)*")  # such as the ID of a command


class FailedCommands(Mechanism):
    """The commands that have timed out, failed or lacked memory on a host, and have not worked there in any collection.

    A fault is often the reason: a listing waits for storage that hangs, or a probe for packets that are lost.
    """

    def __init__(self, first: FirstCollection) -> None:
        self._details = first.check_config.details
        unchecked = [finding for finding in first.findings if finding.state == "no_evidence"]
        sources = {source for finding in unchecked for source in finding.evidence}
        blamed = {source for finding in unchecked if self._could_show_outage(finding) for source in _named_in_reason(finding)}
        outputs = _outputs_of((sources - _complete_sources(first.facts)) | blamed, first.record)
        # Healthy hosts print good output and exit with an error. So that only counts if a check's reason for being unknown is that command.
        self._with_useless_output = {source for source in blamed if any(map(_printed_and_failed, outputs.get(source, ())))}
        self._failures = {source: attempts[0] for source, attempts in outputs.items() if attempts and self._all_failed(source, attempts)}

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for nothing, because the collection has already retried a command that timed out."""
        return RoundPlan()

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Forget the commands that have worked in this round."""
        for source, attempts in _outputs_of(set(self._failures), this_round.facts.record).items():
            if not self._all_failed(source, attempts):
                del self._failures[source]

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Give the findings that lack these commands' output a remedy, and mark those that could have shown a broken function."""
        return list(map(self._marked, findings)) if is_final and self._failures else findings

    def _marked(self, finding: Finding) -> Finding:
        outputs = [self._failures[source] for source in finding.evidence if source in self._failures]
        if finding.state != "no_evidence" or not outputs:
            return finding
        remedy = t(_fix_key(outputs), commands=",".join(sorted({output.command_id for output in outputs})))
        return replace(finding, state="no_output" if self._could_show_outage(finding) else finding.state, remedy=remedy)

    def _could_show_outage(self, finding: Finding) -> bool:
        return bool(self._details[finding.check].broken_functions)

    def _all_failed(self, source: Evidence, attempts: list[Output]) -> bool:
        """Return whether none of a command's attempts gave a result."""
        may_have_worked = source not in self._with_useless_output and any(map(_printed_and_failed, attempts))
        return not may_have_worked and all(map(_has_failed, attempts))


def _named_in_reason(finding: Finding) -> list[Evidence]:
    """Return the commands that a finding gives as its reason for being unknown."""
    words = _WORD.findall(finding.reason)
    return [source for source in finding.evidence if source.command_id in words]


def _fix_key(outputs: list[Output]) -> str:
    """Return the key of the fix for these failed commands."""
    if any(map(_ran_out_of_time, outputs)):
        return "gap.timed_out_fix"
    return "gap.no_memory_fix" if any(map(_lacked_memory, outputs)) else "gap.failed_fix"


def _complete_sources(facts: Facts) -> set[Evidence]:
    """Return the commands whose output has given complete facts, so that it need not be read again. A snapshot is very large."""
    sources: set[Evidence] = set()
    for host in facts.hosts:
        statuses = filter(None, (*host.about.values(), facts.topology.origin.readers.get(host.name)))
        commands = {command for status in statuses if status["state"] == "known" for command in status["evidence"]}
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
    """Return whether a command failed, although the host has what it needs: its program, its files and the right to read them.

    For the readers of the topology only time counts, because they also fail if the run has no credentials. A command that was not run
    has many harmless reasons, so only a lack of time or memory counts.
    """
    if output.command_id.startswith("topology.") or output.state == "not_run":
        return _ran_out_of_time(output) or _lacked_memory(output)
    if output.state not in FINISHED:
        return True
    is_unavailable = output.exit_code in (NOT_EXECUTABLE, COMMAND_NOT_FOUND) or _REFUSAL.search(output.stderr)
    return output.state == "failed" and not is_unavailable


def _printed_and_failed(output: Output) -> bool:
    """Return whether a command failed after printing something. Its exit code is that of its last part, and says nothing about the rest."""
    return output.state == "failed" and bool(output.stdout.strip())


def _lacked_memory(output: Output) -> bool:
    return output.reason.startswith(NO_MEMORY_FOR_JVM)


def _ran_out_of_time(output: Output) -> bool:
    return output.state in ("timeout", "abandoned") or output.reason.startswith((DEADLINE_PASSED, REDACTION_TIMED_OUT))
