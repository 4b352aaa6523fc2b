# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Analyse an existing record as the playbook that collected it did."""

from __future__ import annotations

from msgspec.structs import replace

from ...analysis.scope import scope_of
from ...run.errors import UserError
from ...run.state import RunState
from ...texts.plain import plain
from ..locate import stages as locate
from ..trace import stages as trace
from ..troubleshoot import stages as troubleshoot


def analyse(run: RunState) -> None:
    """Repeat the question of a record of locate or trace, and diagnose any other record."""
    scope = scope_of(run.record.run)
    lacks_checks = scope["checks"] or scope["layers"]  # only all checks can show that a VM works
    if lacks_checks or not _restore_question(run):
        troubleshoot.diagnose(run)
    elif run.options.vm:
        locate.show_status(run)
    else:
        trace.show_trace(run)


def _restore_question(run: RunState) -> bool:
    """Turn the run into the locate or trace that collected its record, and return whether that was possible."""
    recorded = run.record.original_run
    playbook = recorded.playbook
    if not playbook.vm_options:
        return False
    try:
        options = run.options.with_question(playbook, recorded.question)
    except UserError:
        run.note(
            f"this record does not say what was asked, so its hosts are diagnosed. To ask again, run {playbook.name} with midonet_record"
        )
        return False
    run.invocation = replace(run.invocation, playbook=playbook, options=options)
    question = " ".join(f"{name}={value}" for name, value in options.question_variables(playbook).items())
    run.note(f"repeating {playbook.name} with {plain(question)}")
    # A record is untrusted, so it must not be able to turn a fault into exit code 0.
    if (recorded.threshold, recorded.accept_incomplete) != (options.fail_on, options.accept_incomplete):
        run.note(
            "for the exit code of the original run, "
            f"add -e midonet_fail_on={recorded.threshold} -e midonet_accept_incomplete={str(recorded.accept_incomplete).lower()}"
        )
    return True
