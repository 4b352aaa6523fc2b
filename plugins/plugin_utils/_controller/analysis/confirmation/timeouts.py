# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mark the findings that lack evidence because a command has timed out every time (docs/internals/tolerances.md)."""

from __future__ import annotations

from msgspec.structs import replace

from .....module_utils._host.evidence import FINISHED, ran_out_of_time
from ...model import Evidence, Finding
from ...record.record import Record
from ...texts import t
from .first_collection import FirstCollection
from .mechanism import Mechanism, RoundPlan, SoFar
from .rounds import ConfirmationRound


class Timeouts(Mechanism):
    """The commands that have run out of time on a host, and have not finished there in any collection.

    A fault is often the reason: a listing waits for storage that hangs, or a probe for packets that are lost.
    """

    def __init__(self, first: FirstCollection) -> None:
        self._details = first.check_config.details
        incomplete_hosts = [host.name for host in first.facts.hosts if host.info["missing"]]
        self._never_finished = {
            Evidence(host, output.command_id)
            for host in incomplete_hosts
            for output in first.record.outputs(host).values()
            if ran_out_of_time(output)
        }
        self._drop_finished(first.record)

    def needs(self, available: set[str], so_far: SoFar) -> RoundPlan:
        """Ask for nothing, because the collection has already retried these commands."""
        return RoundPlan()

    def read(self, this_round: ConfirmationRound, so_far: SoFar) -> None:
        """Forget the commands that have finished in this round."""
        self._drop_finished(this_round.facts.record)

    def revise(self, findings: list[Finding], is_final: bool) -> list[Finding]:
        """Give the findings that lack these commands' output a remedy, and mark those that could have shown a broken function."""
        return list(map(self._marked, findings)) if is_final and self._never_finished else findings

    def _drop_finished(self, record: Record) -> None:
        for host in {source.host for source in self._never_finished}.intersection(record.hosts()):
            finished = (output for output in record.outputs(host).values() if output.state in FINISHED)
            self._never_finished -= {Evidence(host, output.command_id) for output in finished}

    def _marked(self, finding: Finding) -> Finding:
        commands = sorted({source.command_id for source in self._never_finished.intersection(finding.evidence)})
        if finding.state != "no_evidence" or not commands:
            return finding
        could_show_outage = bool(self._details[finding.check].broken_functions)
        remedy = t("gap.timed_out_fix", commands=",".join(commands))
        return replace(finding, state="timed_out" if could_show_outage else finding.state, remedy=remedy)
