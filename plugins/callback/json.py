# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stdout callback that prints the result of a run as one JSON document, and sends all other output to stderr."""

from __future__ import annotations

DOCUMENTATION = r"""
name: json
type: stdout
short_description: The diagnosis as one JSON document
version_added: 1.0.0
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
description:
  - Intended for this collection's playbooks in a pipeline. Standard output is one JSON document, even if the run fails.
  - Its keys are C(failed), C(error), C(outcome), C(summary), C(record) and C(result). The last holds the diagnosis, or the answer of a
    playbook such as C(trace) or C(compare). For the C(ansible) command, it holds the module's result for each host.
  - Everything that P(midonet.diagnostics.quiet#callback) prints goes to standard error. The exit code is the same as with any callback.
notes:
  - Ansible prints some verbose lines before it loads a callback. With C(-v), set C(ANSIBLE_VERBOSE_TO_STDERR=true) to be sure that they
    stay out of standard output.
  - There is no document if Ansible stops before it loads a callback, for example because the playbook does not exist.
requirements:
  - set as standard output callback, for example with C(ANSIBLE_STDOUT_CALLBACK=midonet.diagnostics.json)
"""

import atexit
import contextlib
import json
import os
from pathlib import Path
from typing import Any

from ..plugin_utils._controller.actions.requirements import exit_if_requirements_are_missing, missing_requirements
from . import quiet

if not missing_requirements():
    from ..plugin_utils._controller.actions.current_run import before_analysis, before_exit, keep_result, load_outcome
    from ..plugin_utils._controller.run.errors import UserError
    from ..plugin_utils._controller.run.outcome import RunOutcome

_STDOUT = 1
_STDERR = 2


class CallbackModule(quiet.CallbackModule):
    """The stdout callback midonet.diagnostics.json."""

    CALLBACK_NAME = "midonet.diagnostics.json"

    def __init__(self) -> None:
        # Moving the descriptor also catches other plugins, and the lines that Ansible has printed but not yet flushed.
        self._document_fd = os.dup(_STDOUT)
        os.dup2(_STDERR, _STDOUT)
        self._stats: Any = None  # set once the playbook has ended
        self._has_failed_verdict = False
        self._last_error = ""
        self._module_results: dict[str, Any] = {}  # of an ad hoc command, by host
        if missing_requirements():
            self._write(_document(missing_requirements()))
            exit_if_requirements_are_missing()
        atexit.register(self._print_document)  # after some errors, Ansible calls no further method of a callback
        before_exit.append(self._print_interruption)
        before_analysis.append(lambda: os.dup2(self._document_fd, _STDOUT))  # the analysis prints the document
        keep_result()
        super().__init__()

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Forget the end of an earlier playbook on the same command line."""
        self._stats = None
        super().v2_playbook_on_start(playbook)

    def v2_runner_on_ok(self, result: Any) -> None:
        """Remember the result of an ad hoc command."""
        self._keep_module_result(result)
        super().v2_runner_on_ok(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Remember a failed verdict, or the error of any other task."""
        self._keep_module_result(result)
        data, _host, task = quiet._unpack(result)
        if quiet._runs_module(task, "verdict") and "verdict" in data:
            self._has_failed_verdict = True
        else:
            self._last_error = str(data.get("msg", ""))
        super().v2_runner_on_failed(result, ignore_errors)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Remember the error, which may be the one that ends the run with exit code 4."""
        self._keep_module_result(result)
        data, _host, _task = quiet._unpack(result)
        self._last_error = str(data.get("msg", ""))
        super().v2_runner_on_unreachable(result)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Remember how the playbook ended."""
        self._stats = stats
        super().v2_playbook_on_stats(stats)

    def _keep_module_result(self, result: Any) -> None:
        if self._ad_hoc_callback:
            data, host, _task = quiet._unpack(result)
            self._module_results[host] = json.loads(quiet._result_as_json(data))

    def _print_interruption(self, message: str) -> None:
        """Write the document for a run that a signal has ended."""
        self._last_error = message
        self._print_document()

    def _print_document(self) -> None:
        """Write the document to the original standard output."""
        outcome = RunOutcome()
        with contextlib.suppress(UserError):  # no run has begun
            outcome = load_outcome()
        error = self._error()
        has_record = outcome.record and Path(outcome.record).exists()  # repair deletes its record
        document = _document(error, outcome.verdict, outcome.summary)
        document["failed"] = bool(error) or any(self._stats.failures.values())
        document["record"] = str(Path(outcome.record).absolute()) if has_record else None
        document["result"] = self._module_results if self._ad_hoc_callback else outcome.result
        self._write(document)

    def _write(self, document: dict[str, Any]) -> None:
        # A reader that has gone must not change the exit code.
        with contextlib.suppress(OSError), os.fdopen(self._document_fd, "w", encoding="ascii") as stream:
            stream.write(json.dumps(document) + "\n")

    def _error(self) -> str | None:
        """Return why the run itself failed, or None if Ansible came to its end and nothing but a verdict has failed."""
        if self._stats:
            has_failed_task = any(self._stats.failures.values()) and not self._has_failed_verdict
            has_unreachable_host = any(self._stats.dark.values())
            if not has_failed_task and not has_unreachable_host:
                return None
        return self._last_error or "no playbook of this collection ran to its end: see standard error"


def _document(error: str | None, verdict: str = "", summary: str = "") -> dict[str, Any]:
    """Return the document of a run that has neither a record nor a result."""
    outcome = "error" if error else verdict or None
    return {"failed": bool(error), "error": error, "outcome": outcome, "summary": error or summary, "record": None, "result": None}
