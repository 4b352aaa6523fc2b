"""Run whole playbooks in this process: our actions, the stages and the hosts' jobs, but no play and no fork.

Ansible takes seconds for a run. Tests of our own logic use this, and each path through the playbooks and roles keeps one real run.
"""

from __future__ import annotations

import argparse
import importlib
import json
import os
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any
from unittest import mock

import pytest
import yaml
from ansible import constants
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv
from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.playbook.play_context import PlayContext
from ansible.playbook.task import Task
from ansible.plugins.loader import connection_loader
from ansible.template import Templar
from ansible.utils.display import Display
from ansible.vars.manager import VariableManager
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import collect, display, plan, verdict
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.assignments import PlannerReply, RunInfo
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.current_run import (
    keep_result,
    load_outcome,
    save_outcome,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.internals import context
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.order import steps_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.jobs import LAYER_PLAYS, Result, Step
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.state import Invocation, RunState

from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, AnsibleRunner, RunResult

_SMALL_INVENTORY = "[compute]\nc1\n[zookeeper]\nz1\n[empty]\n"


class InProcess(AnsibleRunner):
    """A stand-in for ansible-playbook with our playbooks. Hosts are replayed, or are this machine, and run one after the other."""

    steps: list[Step]  # of the last run
    state: RunState  # of the last run, unless it was refused
    variables: dict[str, Any]  # that the last run has set
    result: Any  # of the last run, as the callback json prints it

    def run(self, program: str, *arguments: str, **environment: str) -> RunResult:
        """Run a playbook. The output is that of the callback quiet, without the lines for rounds and layers."""
        assert program == "ansible-playbook"
        with self._executor(arguments, environment) as executor:
            result = executor.run()
        if result.get("unreachable"):
            return executor.ended(result, f"ERROR: {result['msg']}")
        return executor.ended(result, result.get("summary", result["msg"]) if result["failed"] else "")

    def read_record(self, playbook: str, variables: Mapping[str, Any]) -> RunResult:
        """Run a playbook without an inventory. The output ends with the whole message of the verdict, as in AWX."""
        with self._executor([playbook, "-e", json.dumps(variables)], {"COLUMNS": "400"}) as executor:
            result = executor.run()
        return executor.ended(result, result["msg"])

    def guard(self, role: str, host: str, *arguments: str) -> RunResult:
        """Run a role in a play of this one host. The output is the message of its verdict, and `result` is <role>_findings."""
        with self._executor(["role", *arguments], {}) as executor:
            result = executor.run_role(role, host)
        self.result = self.variables.get(f"{role}_findings")
        return RunResult(EXIT_FAILED if result.get("failed") else EXIT_OK, result["msg"])

    def module(self, name: str, host: str, arguments: Mapping[str, Any], *options: str, **environment: str) -> dict[str, Any]:
        """Run one of our modules on a host, as the command `ansible` does with these options, and return the task's result."""
        action = importlib.import_module(f"ansible_collections.midonet.diagnostics.plugins.action.{name}")
        with self._executor([name, *options], environment) as executor:
            return executor.run_module(action, host, arguments)

    def refusal(self, playbook: str, variables: Mapping[str, Any], **arguments: str) -> str:
        """Return the message with which a run refuses these variables, and assert that it created no record.

        `arguments` are passed to the `plan` action.
        """
        (self.path / "small.ini").write_text(_SMALL_INVENTORY)
        with self._executor([playbook, "-i", "small.ini", "-e", json.dumps(variables)], {}) as executor:
            result = executor.run(**arguments)
        assert (result.get("midonet_error"), self.steps, self.records()) == ("refused", [], []), result
        return result["msg"]

    @contextmanager
    def _executor(self, arguments: Sequence[str], environment: dict[str, str]) -> Iterator[_Executor]:
        with (
            tempfile.TemporaryDirectory() as private,
            mock.patch.dict(os.environ, self._environment(environment), clear=True),
            pytest.MonkeyPatch.context() as patch,
        ):
            patch.chdir(self.path)
            given = _parse(arguments)
            executor = _Executor(given)
            planner = _Planner(executor.printed.append)
            self.steps, self.variables = planner.steps, executor.variables
            patch.setattr(plan, "planner", planner)
            patch.setattr(constants, "DEFAULT_LOCAL_TMP", private)
            keep_result()  # so that every test shows that its result can be written as JSON
            patch.setattr(context, "load_extra_vars", lambda _loader: executor.extra_vars)
            patch.setattr(context, "context", SimpleNamespace(CLIARGS=vars(given)))
            patch.setattr(display, "_WIDTH", int(environment.get("COLUMNS", "100")))
            patch.setattr(display, "_COLOURED", False)
            patch.setattr(Display(), "verbosity", given.verbosity)
            yield executor
            with suppress(UserError):  # a module begins no run
                self.result = load_outcome().result
            self.state = planner.run


def _parse(arguments: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser()
    parser.add_argument("playbook", type=lambda name: name.removeprefix("midonet.diagnostics."))
    parser.add_argument("-i", dest="inventory", action="append", default=[], type=os.path.abspath)
    parser.add_argument("-e", dest="extra_vars", action="append", default=[])
    parser.add_argument("-v", dest="verbosity", action="count", default=Display().verbosity)
    parser.add_argument("--limit", dest="subset")
    parser.add_argument("--tags", default="all")
    parser.add_argument("--skip-tags", default="")
    parser.add_argument("--check", action="store_true")
    parser.add_argument("-b", "--become", action="store_true")
    return parser.parse_args(arguments)


def _extra_vars(text: str) -> dict[str, Any]:
    """Parse the value of -e."""
    if text.startswith("@"):
        return yaml.safe_load(Path(text[1:]).read_text("utf-8"))
    return json.loads(text) if text.startswith("{") else parse_kv(text)


class _Planner:
    """An in-process replacement for actions/planner.py."""

    def __init__(self, say: Callable[[str], None]) -> None:
        self.steps: list[Step] = []
        self.run: Any = None
        self._say = say

    def start(self, invocation: Invocation, ansible_pid: int) -> None:
        self.run = RunState(invocation, self._say, outcome=load_outcome())
        self._coming = (step for step in steps_of(self.run) if step is not LAYER_PLAYS)

    def next_step(self, results: dict[str, Result], _say: object) -> PlannerReply:
        if self.steps:
            self.steps[-1].results = results
        if step := next(self._coming, None):
            self.steps.append(step)
        save_outcome(self.run.outcome)
        return PlannerReply(step, RunInfo.of(self.run))


class _Executor:
    """An executor that calls the actions as playbooks/_steps.yml and _verdict.yml do."""

    def __init__(self, given: argparse.Namespace) -> None:
        self.printed: list[str] = []
        self.variables: dict[str, Any] = {}
        self.extra_vars: dict[str, Any] = {}
        for text in given.extra_vars:
            self.extra_vars |= _extra_vars(text)
        self._given = given
        self._loader = DataLoader()
        self._inventory = InventoryManager(self._loader, given.inventory, parse=bool(given.inventory))
        self._inventory.subset(given.subset)
        self._variables = VariableManager(self._loader, self._inventory)
        self._hosts = [host.name for host in self._inventory.get_hosts("localhost:all")]
        self._play_vars = {
            "ansible_play_hosts_all": self._hosts,
            "ansible_play_hosts": self._hosts,
            "ansible_play_batch": self._hosts[:1],
            "ansible_limit": given.subset,
            "ansible_run_tags": given.tags.split(","),
            "ansible_skip_tags": given.skip_tags.split(","),
            "hostvars": SimpleNamespace(raw_get=self._variables_of),
        }
        if given.playbook == "connectivity":
            given.playbook, self._play_vars["midonet_connectivity"] = "troubleshoot", True

    def run(self, **arguments: str) -> dict[str, Any]:
        """Run all steps, and return the result of the `verdict` action."""
        own = self._variables_of(self._hosts[0])
        self._run_steps(own, **arguments)
        return self._call(verdict, own)

    def run_role(self, role: str, host: str) -> dict[str, Any]:
        """Run all steps as roles/_common does in a play of one host, and return the result of the `verdict` action."""
        self._play_vars |= {"ansible_play_hosts_all": [host], "ansible_play_hosts": [host], "ansible_play_batch": [host]}
        own = self._variables_of(host)
        self._run_steps(own, role=role)
        return self._call(verdict, own, role=role)

    def run_module(self, action: ModuleType, host: str, arguments: Mapping[str, Any]) -> dict[str, Any]:
        return self._call(action, self._variables_of(host), **arguments)

    def _run_steps(self, own: dict[str, Any], **arguments: str) -> None:
        planned = self._call(plan, own, playbook=self._given.playbook, **arguments)
        while not (planned.get("is_final") or planned.get("unreachable")):
            step = planned["ansible_facts"]["midonet_step"]
            for host in step["hosts"]:
                self._call(collect, self._variables_of(host))
            for position, host in enumerate(step["delegates"]):
                self._call(collect, {**own, "ansible_delegated_vars": {host: self._variables_of(host)}}, position=position)
            planned = self._call(plan, own)

    def ended(self, result: Mapping[str, Any], last_line: str) -> RunResult:
        output = "\n".join([*self.printed, *filter(None, [last_line])])
        if result.get("unreachable"):
            return RunResult(EXIT_ERROR, output)
        return RunResult(EXIT_FAILED if result["failed"] else EXIT_OK, output)

    def _variables_of(self, host: str) -> dict[str, Any]:
        return {**self._variables.get_vars(host=self._inventory.get_host(host)), **self._play_vars, **self.extra_vars}

    def _call(self, module: ModuleType, variables: dict[str, Any], /, **arguments: Any) -> dict[str, Any]:
        task = Task(block=Block(play=Play()))
        task.action, task.args, task.check_mode, task.diff = module.__name__, arguments, self._given.check, False
        play_context = PlayContext()
        connection = connection_loader.get("local", play_context, None)
        action = module.ActionModule(task, connection, play_context, self._loader, Templar(self._loader, variables), None)
        action.say = lambda text, _colour=None: self.printed.append(text)
        action.register_host_variables = self.variables.update
        return action.run(task_vars=variables)
