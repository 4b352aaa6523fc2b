# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Call the *_info modules directly, on a host that replays a record."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from types import SimpleNamespace
from typing import Any, NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from generate_info_modules import SAMPLE_ARGUMENTS

from tests.support.runs.replays import HEALTHY_RECORD

MODULES = sorted(info.QUERIES)
ACTION = SimpleNamespace(template=lambda value: value)


class CollectorCall(NamedTuple):
    round: int
    command_ids: list[str]
    params: dict[str, Any]


def variables_of(host: str, record: Path = HEALTHY_RECORD, **more: Any) -> dict[str, Any]:
    """Return the task variables of a host of the test fleet."""
    replaying = {"midonet_replay": str(record), "midonet_pseudonym_key": "documentation"}
    return {"inventory_hostname": host, "group_names": list(_groups_of(host, record)), **replaying, **more}


@cache
def _groups_of(host: str, record: Path) -> tuple[str, ...]:
    return tuple(Record.open(record).host(host).groups)


def run_module(name: str, variables: dict[str, Any], **arguments: Any) -> dict[str, Any]:
    """Return a module's result. Without arguments, it gets those of its documentation's sample."""
    return info.run_module(ACTION, name, arguments or SAMPLE_ARGUMENTS.get(name, {}), variables)


def observe_collector(monkeypatch: pytest.MonkeyPatch) -> list[CollectorCall]:
    """Return a list to which each further call of the collector is appended."""
    calls = []
    collect_or_replay = task_host.collect_or_replay

    def observed(action, variables, host, commands, round_number, params, options):
        calls.append(CollectorCall(round_number, sorted(command.id for command in commands), params))
        return collect_or_replay(action, variables, host, commands, round_number, params, options)

    monkeypatch.setattr(task_host, "collect_or_replay", observed)
    return calls
