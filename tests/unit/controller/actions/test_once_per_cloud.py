# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts share the answer to a question about the topology only if it is the same question, about the same cloud, and new to them."""

from __future__ import annotations

import itertools
from types import SimpleNamespace

import pytest
from ansible import constants
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import once_per_cloud as sharing
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError

CLOUDS = {"east1": 1, "east2": 1, "west1": 2, "cut-off1": None, "cut-off2": None}


@pytest.fixture
def ask(monkeypatch, tmp_path):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(sharing, "_cloud_of", lambda host: CLOUDS[host.name])
    monkeypatch.setattr(sharing.context, "play_strategy", lambda task: task.strategy)
    reads = itertools.count(1)

    def ask(host, task="first", strategy="linear", answer=lambda: {"read": next(reads)}, **arguments):
        action = SimpleNamespace(_task=SimpleNamespace(_uuid=task, run_once=False, strategy=strategy), template=lambda value: value)
        return sharing.once_per_cloud(action, {"inventory_hostname": host, "ansible_play_batch": list(CLOUDS)}, arguments, answer)

    return ask


def test_each_cloud_is_read_once(ask):
    assert [ask(host)["read"] for host in CLOUDS] == [1, 1, 2, 3, 4]


@pytest.mark.parametrize("second", [{"host": "east1"}, {"task": "second"}, {"query": "other"}, {"strategy": "free"}], ids=str)
def test_anything_else_is_read_again(ask, second):
    ask("east1")
    assert ask(**{"host": "east2", **second}) == {"read": 2}


def test_a_refusal_is_shared_but_a_lost_connection_is_not(ask):
    def refuse():
        raise UserError("no such VM")

    assert ask("east1", answer=lambda: {"unreachable": True}) == {"unreachable": True}
    with pytest.raises(UserError):
        ask("east2", answer=refuse)
    with pytest.raises(UserError, match="no such VM"):
        ask("east1")
