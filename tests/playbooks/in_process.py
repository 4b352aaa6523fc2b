"""Run our actions in this process, in the order of a playbook that asks no host.

Ansible takes seconds to start. Tests of many cases that take the same path through it use this, and run one case with the real playbook.
"""

from __future__ import annotations

import importlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible.playbook.block import Block
from ansible.playbook.play import Play
from ansible.playbook.task import Task
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import actions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import display, settings
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import errors

from .shop import Ended

GROUPS = {"compute": ["c1"], "zookeeper": ["z1"], "empty": []}


class InProcess:
    """A stand-in for ansible-playbook, with a working directory and a small inventory. Variables are given as with -e."""

    def __init__(self, path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.path = path
        self._printed: list[str] = []
        self._variables: Mapping[str, Any] = {}
        monkeypatch.chdir(path)
        monkeypatch.setattr(settings, "load_extra_vars", lambda _loader: self._variables)
        monkeypatch.setattr(display, "_WIDTH", 400)
        monkeypatch.setattr(display, "_COLOURED", False)

    def refusal(self, action: str, arguments: Mapping[str, Any], variables: Mapping[str, Any]) -> str:
        """The line with which an action refuses these variables. It must not have made a record."""
        self._variables = variables
        with pytest.raises(errors.UserError) as raised:
            self._act(action, **arguments)
        assert not list(self.path.glob("records/*"))
        return errors.refused(raised.value)["msg"]

    def read_record(self, playbook: str, variables: Mapping[str, Any]) -> Ended:
        """Do what analyse, locate or trace do when midonet_record is given."""
        self._variables = variables
        try:
            record = self._act("record", state="reopen")["record"]
            result = self._act("diagnose", record=record) if playbook == "analyse" else self._act("path", record=record, state="show")
            verdict = self._act("verdict", record=record, diagnosed=result)
        except errors.UserError as error:
            verdict = errors.refused(error)
        output = "\n".join([*self._printed, verdict["msg"]])
        if verdict.get("unreachable"):
            return Ended(4, output)
        return Ended(2 if verdict["failed"] else 0, output)

    def _act(self, name: str, **arguments: Any) -> dict[str, Any]:
        action_class = importlib.import_module(f"{actions.__name__}.{name}").ActionModule
        without_ansible = {"__init__": object.__init__, "loader": None, "say": self._printed.append, "template": staticmethod(_unchanged)}
        action = type("ActionModule", (action_class,), without_ansible)()
        action._task = Task(block=Block(play=Play()))
        hosts = [host for members in GROUPS.values() for host in members]
        return action.act(arguments, {"groups": GROUPS, "ansible_play_hosts_all": hosts, **self._variables})


def _unchanged(value: Any) -> Any:
    return value
