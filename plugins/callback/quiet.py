# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A stdout callback that prints brief progress and the diagnosis, without Ansible's task banners and recap."""

from __future__ import annotations

DOCUMENTATION = r"""
name: quiet
type: stdout
short_description: One line of progress, then the diagnosis
version_added: 1.0.0
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
description:
  - Intended for this collection's playbooks. Prints progress and errors, followed by the diagnosis. There are no task banners and no recap.
  - On a terminal, progress is one line that is redrawn. During collection it shows how many hosts have responded and which ones the run is
    waiting for. A log gets that line after 15 seconds, and then at intervals that grow to a minute.
  - With C(-v) each round and each layer gets a line of counts, and the diagnosis has all its details.
  - The C(*_info) modules show one table for all hosts, unless they have a C(query). The C(ansible) command uses this callback only with
    V(bin_ansible_callbacks=True), and then shows the results of all other modules as usual.
  - With C(-vv) the results of all tasks are printed too, as JSON, one line each.
requirements:
  - set as standard output callback in the configuration, V(stdout_callback=midonet.diagnostics.quiet)
"""

import json
import time
from collections import Counter
from typing import Any

from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import callback_loader

from ..plugin_utils._controller.actions.internals.bytecode import cached_bytecode
from ..plugin_utils._controller.actions.requirements import exit_if_requirements_are_missing, missing_requirements

if not missing_requirements():
    with cached_bytecode():
        from ..plugin_utils._controller.actions import display as terminal
        from ..plugin_utils._controller.actions import info_tables
        from ..plugin_utils._controller.actions.current_run import is_lockstep
        from ..plugin_utils._controller.actions.internals import context
        from ..plugin_utils._controller.actions.progress import Progress
        from ..plugin_utils._controller.record.playbooks import playbook_named
        from ..plugin_utils._controller.texts import count
        from ..plugin_utils._controller.texts.plain import plain
        from ..plugin_utils._controller.texts.terms import COVERAGE_NAMES

_STATES = ("complete", "partial", "failed", "not_reached")


def _runs_module(task: Any, *modules: str) -> bool:
    """Return whether the task runs one of the modules, which are named without the collection's prefix."""
    return str(task.action).endswith(tuple(f".{module}" for module in modules))


def _unpack(result: Any) -> tuple[dict[str, Any], str, Any]:
    """Return a task result as (result data, host name, task)."""
    return result.result, result.host.get_name(), result.task


class CallbackModule(CallbackBase):  # type: ignore[misc]  # Ansible has no types
    """The stdout callback midonet.diagnostics.quiet."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "midonet.diagnostics.quiet"

    def __init__(self) -> None:
        exit_if_requirements_are_missing()
        super().__init__()
        terminal.guard_output()
        terminal.detect_terminal()  # the callback json sends the screen to stderr
        self._round_label = ""
        self._pending_hosts: set[str] = set()  # the hosts of the current round that have no result yet
        self._state_counts: Counter[str] = Counter()  # the number of hosts in each collection state
        self._printed_messages: set[str] = set()
        self._record_directory = ""
        self._progress: Progress | None = None
        self._ad_hoc_callback: Any = None  # for the ansible command, the callback that it would use without ours
        self._results_by_table: dict[tuple[str, info_tables.Table], dict[str, info_tables.Result]] = {}  # by task ID and table
        self._is_lockstep = True
        self._output_directories: set[str] = set()

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Load Ansible's minimal callback if this is an ad hoc command, so that other modules' results are printed as usual."""
        if context.is_ad_hoc(playbook):
            self._ad_hoc_callback = callback_loader.get("ansible.builtin.minimal")
            self._ad_hoc_callback.set_options()

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        """Print the tables of the previous task. With a strategy such as free, its results are only complete when the play ends."""
        if self._is_lockstep:
            self._show_tables()

    def v2_runner_on_skipped(self, result: Any) -> None:
        """Report a skipped host, but only for an ad hoc command."""
        if self._ad_hoc_callback:
            self._ad_hoc_callback.v2_runner_on_skipped(result)

    def v2_on_file_diff(self, result: Any) -> None:
        """Print a file's diff, but only for an ad hoc command."""
        if self._ad_hoc_callback:
            self._ad_hoc_callback.v2_on_file_diff(result)

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Print the tables of the previous play's last task."""
        self._show_tables()
        self._is_lockstep = is_lockstep(play.strategy)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Print any pending tables and round summary in place of Ansible's recap."""
        self._show_tables()
        self._end_round()

    def v2_playbook_on_no_hosts_remaining(self) -> None:
        """Print any pending tables and round summary, because no more results will arrive."""
        self._show_tables()
        self._end_round()

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        """Notify the progress counter when collection from a host starts."""
        if self._progress and self._is_pending_collection(host.get_name(), task):
            self._progress.started(host.get_name(), time.monotonic())

    def v2_runner_on_ok(self, result: Any) -> None:
        """Handle a successful result: save it for a table, print it for an ad hoc command, or update the run's progress."""
        if self._add_to_table(result):
            return
        if self._ad_hoc_callback:
            self._ad_hoc_callback.v2_runner_on_ok(result)
        else:
            self._show_playbook_result(result)

    def _add_to_table(self, result: Any) -> bool:
        """Save an *_info module's result for the table that covers all hosts, and return whether it was saved.

        No table is used if the module has none, or if the user wants the data itself (with `query` or -v).
        """
        data, host, task = _unpack(result)
        module = str(task.resolved_action or task.action).removeprefix("midonet.diagnostics.")
        table = info_tables.table_for(module, data)
        if table is None or task.args.get("query") or self._display.verbosity:
            return False
        self._handle_warnings(data)
        self._results_by_table.setdefault((context.task_id(task), table), {})[host] = data
        if task.args.get("dest"):
            self._output_directories.add(plain(task.args["dest"]))
        return True

    def _show_tables(self) -> None:
        """Print the saved *_info results as tables, with the directories that the task wrote to, and clear them."""
        for (_task, table), results in self._results_by_table.items():
            self._print(info_tables.render(table, results))
            for directory in sorted(self._output_directories):
                self._print(f"wrote matrix.html, matrix.csv and matrix.json to {directory}")
            self._print("-v shows all the data. A dash means none, and ? means not reported.", "dark gray")
        self._results_by_table.clear()
        self._output_directories.clear()

    def _show_playbook_result(self, result: Any) -> None:
        """Update the display after a successful task of a playbook.

        The `plan` action announces each collection round (under the key "counter") and the end of collection ("is_final").
        """
        data, host, task = self._count_and_unpack(result)
        if _runs_module(task, "plan") and terminal.has_status_line():
            terminal.draw_status(data["ansible_facts"]["midonet_step"]["title"])
        if _runs_module(task, "plan") and data.get("counter"):
            self._begin_round(data["counter"])
        if _runs_module(task, "plan") and data.get("is_final"):
            self._end_round()

        if self._display.verbosity > 1:
            self._print(f"ok: {host}: {task.get_name().strip()}: {_result_as_json(data)}")

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Print a failed task's error in one line, or the run's summary if the task is the verdict."""
        if self._ad_hoc_callback:
            self._ad_hoc_callback.v2_runner_on_failed(result, ignore_errors)
            return
        data, host, task = self._count_and_unpack(result)
        message = str(data.get("msg") or data.get("message") or _result_as_json(data))
        if _runs_module(task, "verdict"):
            self._print_once(data.get("summary") or message, "red")  # the screen has shown the causes
        else:
            label = "ignored" if ignore_errors else "ERROR"
            self._print_once(f"{label}: {host}: {message}", "red")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Print why a host is unreachable, or the error with which one of our actions aborted the run."""
        if self._ad_hoc_callback:
            self._ad_hoc_callback.v2_runner_on_unreachable(result)
            return
        data, host, _task = self._count_and_unpack(result)
        message = str(data.get("msg") or _result_as_json(data))
        # Our own errors apply to the whole run, not to the host that happened to run the task.
        if "midonet_error" not in data:
            message = f"{host}: {message}"
        self._print_once(f"{'ERROR'}: {message}", "bright red")

    def _count_and_unpack(self, result: Any) -> tuple[dict[str, Any], str, Any]:
        """Count a result towards the current collection round if it belongs to it, and return (result data, host name, task).

        The round ends with the result of its last pending host.
        """
        data, host, task = _unpack(result)
        if self._is_pending_collection(host, task):
            self._pending_hosts.remove(host)
            if data.get("asked"):  # hosts that had no commands to run are left out of the summary
                self._state_counts[data["state"]] += 1
            if self._progress:
                self._progress.done(host, responded=data.get("state") in ("complete", "partial"))
            if not self._pending_hosts:
                self._end_round()
        return data, host, task

    def _is_pending_collection(self, host: str, task: Any) -> bool:
        """Return whether the task collects from a host that the current round is still waiting for."""
        return host in self._pending_hosts and _runs_module(task, "collect") and not task.run_once

    def _begin_round(self, round_info: dict[str, Any]) -> None:
        """Start tracking a collection round, with a progress counter if the playbook shows one.

        In a log, the first round also gets a heading.

        Args:
            round_info: The round as the `plan` action describes it: label, hosts, playbook, record (the run's output directory),
                deadline_s, and watch_s (the sampling time, if this round watches the hosts).
        """
        self._end_round()
        self._round_label = round_info["label"]
        self._pending_hosts = set(round_info["hosts"])
        playbook = playbook_named(round_info["playbook"])
        if not playbook.shows_progress:
            return
        is_first_round = round_info["record"] != self._record_directory
        self._record_directory = round_info["record"]
        if is_first_round and not terminal.has_status_line():
            hosts, deadline_s = count(len(self._pending_hosts), "host"), round(round_info["deadline_s"])
            self._print(f"collecting from {hosts}, for up to {deadline_s:,} s per host and round (midonet_host_deadline)")
        watch_s = round_info["watch_s"]
        self._progress = Progress(self._round_label, len(self._pending_hosts), watch_s or round_info["deadline_s"], watches=bool(watch_s))

    def _print(self, line: str, colour: str | None = None) -> None:
        self._display.display(line, color=colour)

    def _end_round(self) -> None:
        """Stop the progress counter, and print how many hosts ended the collection round in each state.

        If all of them are complete, that is only printed with -v.
        """
        self._pending_hosts.clear()
        if self._progress:
            self._progress.stop()
            self._progress = None
        is_complete = set(self._state_counts) == {"complete"}
        if self._state_counts and (self._display.verbosity or not is_complete):
            host_count = sum(self._state_counts.values())
            coverage = ", ".join(f"{self._state_counts[state]:,} {COVERAGE_NAMES[state]}" for state in _STATES if self._state_counts[state])
            self._display.display(_progress_line(self._round_label, host_count, coverage))
        self._state_counts.clear()

    def _print_once(self, text: str, colour: str) -> None:
        """Print a message only once, however many hosts report it."""
        line = plain(" ".join(text.split()))
        if line not in self._printed_messages:
            self._printed_messages.add(line)
            self._print(line, colour)


def _progress_line(label: str, host_count: int, text: str) -> str:
    """Format a progress line in three aligned columns: the label, the number of hosts and the text."""
    return f"{label:<10} {count(host_count, 'host'):>10}  {text}"


def _result_as_json(data: Any) -> str:
    """Format a task's result data as one line of JSON, without Ansible's internal keys."""
    return json.dumps({key: value for key, value in data.items() if not str(key).startswith("_ansible")}, default=str, sort_keys=True)
