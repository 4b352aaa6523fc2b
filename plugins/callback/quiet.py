# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Standard output for people who only want the diagnosis."""

from __future__ import annotations

DOCUMENTATION = r"""
name: quiet
type: stdout
short_description: Progress in a few lines, then the diagnosis
version_added: 1.0.0
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
description:
  - Intended for this collection's playbooks. Prints one line per round, layer and error, followed by the diagnosis. There are no task
    banners and no recap.
  - During collection, a counter shows how many hosts have responded and which ones the run is waiting for. Without a terminal it is
    printed every ten seconds.
  - Ctrl-C ends C(troubleshoot), C(smoke) and C(watch) with the diagnosis of what was collected so far, and exit
    code 2. A second Ctrl-C ends the run at once.
  - The C(*_info) modules show one table for all hosts, unless they have a C(query). The C(ansible) command uses this callback only with
    V(bin_ansible_callbacks=True), and then shows the results of all other modules as usual.
  - With C(-vv) the results of all tasks are printed too, as JSON, one line each.
requirements:
  - set as standard output callback in the configuration, V(stdout_callback=midonet.diagnostics.quiet)
"""

import contextlib
import json
import multiprocessing
import os
import shutil
import signal
import sys
import time
from collections import Counter
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import callback_loader

from ..plugin_utils._controller.actions.bytecode import cached_bytecode
from ..plugin_utils._controller.actions.requirements import exit_if_packages_are_missing, missing_packages

if not missing_packages():
    with cached_bytecode():
        from ..plugin_utils._controller.actions.progress import Progress
        from ..plugin_utils._controller.record.playbooks import playbook_named
        from ..plugin_utils._controller.report import tables
        from ..plugin_utils._controller.texts import count, t
        from ..plugin_utils._controller.texts.plain import plain

_STATES = ("complete", "partial", "failed", "not_reached")


def _runs(task: Any, *modules: str) -> bool:
    """Whether a task runs one of these modules of ours."""
    return str(task.action).endswith(tuple(f".{module}" for module in modules))


def _unpack(result: Any) -> tuple[dict[str, Any], str, Any]:
    """(data, host, task) of a result, in ansible-core 2.16 and in 2.21."""
    data = getattr(result, "result", None)
    if data is None:
        data = result._result
    host = getattr(result, "host", None) or result._host
    task = getattr(result, "task", None) or result._task
    return data, host.get_name(), task


class CallbackModule(CallbackBase):  # type: ignore[misc]  # Ansible has no types
    """See DOCUMENTATION."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "midonet.diagnostics.quiet"

    def __init__(self) -> None:
        exit_if_packages_are_missing()
        super().__init__()
        self._label = ""  # of the current round
        self._pending: set[str] = set()  # its hosts that have no result yet
        self._states: Counter[str] = Counter()
        self._printed: set[str] = set()
        self._record = ""
        self._progress: Progress | None = None
        self._pid = os.getpid()
        self._ansible_sigint_handler: Any = None  # kept while ours is installed
        self._ad_hoc: Any = None  # for the ansible command, the callback that it would use without ours
        self._results_by_table: dict[tables.Table, dict[str, tables.Result]] = {}
        self._written_to: set[str] = set()

    def v2_playbook_on_start(self, playbook: Any) -> None:
        if playbook._file_name == "__adhoc_playbook__":
            self._ad_hoc = callback_loader.get("ansible.builtin.minimal")
            self._ad_hoc.set_options()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        self._show_tables()

    def v2_runner_on_skipped(self, result: Any) -> None:
        if self._ad_hoc:
            self._ad_hoc.v2_runner_on_skipped(result)

    def v2_on_file_diff(self, result: Any) -> None:
        if self._ad_hoc:
            self._ad_hoc.v2_on_file_diff(result)

    def v2_playbook_on_play_start(self, play: Any) -> None:
        self._show_tables()

    def v2_playbook_on_stats(self, stats: Any) -> None:
        self._show_tables()
        self._end_round()

    def v2_playbook_on_no_hosts_remaining(self) -> None:
        self._show_tables()
        self._end_round()

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        if self._progress and self._is_counted(host.get_name(), task):
            self._progress.started(host.get_name(), time.monotonic())

    def v2_runner_on_ok(self, result: Any) -> None:
        if self._add_to_table(result):
            return
        if self._ad_hoc:
            self._ad_hoc.v2_runner_on_ok(result)
        else:
            self._follow_run(result)

    def _add_to_table(self, result: Any) -> bool:
        """Keep an *_info module's result for its table. Returns False if no table will show it."""
        data, host, task = _unpack(result)
        module = str(task.resolved_action or task.action).removeprefix("midonet.diagnostics.")
        table = tables.table_for(module, data)
        if table is None or task.args.get("query") or self._display.verbosity:
            return False
        self._handle_warnings(data)
        self._results_by_table.setdefault(table, {})[host] = data
        if task.args.get("dest"):
            self._written_to.add(plain(task.args["dest"]))
        return True

    def _show_tables(self) -> None:
        for table, results in self._results_by_table.items():
            self._say(tables.render(table, results))
            for directory in sorted(self._written_to):
                self._say(t("table.files", directory=directory))
            self._say(t("table.more"), "dark gray")
        self._results_by_table.clear()
        self._written_to.clear()

    def _follow_run(self, result: Any) -> None:
        data, host, task = self._receive(result)
        if _runs(task, "plan") and data.get("counter"):
            self._begin_round(data["counter"])
        if _runs(task, "plan") and data.get("is_final"):
            self._end_round()
            self._release_sigint()
        if _runs(task, "verdict") and data.get("verdict"):
            self._say_once(data["summary"], "green" if data["verdict"] == "healthy" else "yellow")
        if self._display.verbosity > 1:
            self._say(f"ok: {host}: {task.get_name().strip()}: {_json(data)}")

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        if self._ad_hoc:
            self._ad_hoc.v2_runner_on_failed(result, ignore_errors)
            return
        data, host, task = self._receive(result)
        message = str(data.get("msg") or data.get("message") or _json(data))
        if _runs(task, "verdict"):
            self._say_once(data.get("summary") or message, "red")  # the screen has shown the causes
        else:
            label = t("word.ignored" if ignore_errors else "word.error")
            self._say_once(f"{label}: {host}: {message}", "red")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        if self._ad_hoc:
            self._ad_hoc.v2_runner_on_unreachable(result)
            return
        data, host, _task = self._receive(result)
        message = str(data.get("msg") or _json(data))
        # Our own errors apply to the whole run, not to the host that happened to run the task.
        if "midonet_error" not in data:
            message = f"{host}: {message}"
        self._say_once(f"{t('word.error')}: {message}", "bright red")

    def _receive(self, result: Any) -> tuple[dict[str, Any], str, Any]:
        """Count a result if it belongs to the current round, and return it unpacked."""
        data, host, task = _unpack(result)
        if self._is_counted(host, task):
            self._pending.remove(host)
            if data.get("asked"):
                self._states[data["state"]] += 1
            if self._progress:
                self._progress.done(host, data.get("state") in ("complete", "partial"))
            if not self._pending:
                self._end_round()
        return data, host, task

    def _is_counted(self, host: str, task: Any) -> bool:
        return host in self._pending and _runs(task, "collect") and not task.run_once

    def _begin_round(self, counter: dict[str, Any]) -> None:
        self._end_round()
        self._label, self._pending = counter["label"], set(counter["hosts"])
        playbook = playbook_named(counter["playbook"])
        if not playbook.shows_progress:
            return
        if counter["record"] != self._record:
            self._record = counter["record"]
            deadline = t("progress.deadline", seconds=round(counter["deadline_s"]))
            self._say(_progress_line(t("progress.collecting"), len(self._pending), deadline))
        if playbook.diagnoses and self._ansible_sigint_handler is None:
            self._ansible_sigint_handler = signal.signal(signal.SIGINT, self._interrupted)
        self._progress = Progress(len(self._pending), counter["watch_s"] or counter["deadline_s"], watches=bool(counter["watch_s"]))

    def _release_sigint(self) -> None:
        if self._ansible_sigint_handler is not None:
            signal.signal(signal.SIGINT, self._ansible_sigint_handler)
            self._ansible_sigint_handler = None

    def _interrupted(self, _signal: int, _frame: Any) -> None:
        """Stop the workers and exec the analyse playbook. This process may be in any state, even halfway through a fork."""
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        if os.getpid() != self._pid:  # a worker that has inherited this handler
            signal.raise_signal(signal.SIGINT)
        for worker in multiprocessing.active_children():
            _end_worker(worker)
        shutil.rmtree(constants.DEFAULT_LOCAL_TMP, ignore_errors=True)
        with contextlib.suppress(OSError):
            for stream in (0, 1, 2):
                os.set_inheritable(stream, True)  # ansible-core 2.19 and later switch this off
            os.write(1, f"\n{t('progress.interrupted')}\n".encode())
        options = json.dumps({"midonet_record": self._record, "midonet_rules": "record"})
        command = [sys.executable, sys.argv[0], "midonet.diagnostics.analyse", "-i", "localhost,", "-e", options]
        os.execve(sys.executable, command, {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(Path(__file__).parents[5])})

    def _say(self, line: str, colour: str | None = None) -> None:
        if self._progress:
            self._progress.erase()
        self._display.display(line, color=colour)

    def _end_round(self) -> None:
        """Print the summary of a collection round."""
        self._pending.clear()
        if self._progress:
            self._progress.stop()
            self._progress = None
        if self._states:
            hosts = sum(self._states.values())
            coverage = ", ".join(t(f"coverage.{state}", n=self._states[state]) for state in _STATES if self._states[state])
            self._display.display(_progress_line(self._label, hosts, coverage))
        self._states.clear()

    def _say_once(self, text: str, colour: str) -> None:
        """Print a message only once, however many hosts report it."""
        line = plain(" ".join(text.split()))
        if line not in self._printed:
            self._printed.add(line)
            self._say(line, colour)


def _end_worker(worker: Any) -> None:
    """End a worker and its connection. One that has only just been forked would run its parent's handler for SIGTERM, and survive."""
    worker.kill()
    with contextlib.suppress(OSError):  # it leads a process group only from ansible-core 2.19 on
        os.killpg(worker.pid, signal.SIGTERM)


def _progress_line(label: str, hosts: int, text: str) -> str:
    return f"{label:<10} {count(hosts, 'host'):>10}  {text}"


def _json(data: Any) -> str:
    return json.dumps({key: value for key, value in data.items() if not str(key).startswith("_ansible")}, default=str, sort_keys=True)
