# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the pauses before a confirmation pass, with a clock that stands still."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.agent.processing import FLOW_LIFETIME_S
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import readers, stages
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps import confirm as second_look
from nova_edits import NO_DOMAIN, no_tap, record_with


@pytest.mark.parametrize(("is_replayed", "pauses_s"), [(False, [3, FLOW_LIFETIME_S + 3, 3]), (True, [])], ids=["live", "replayed"])
def test_only_a_live_run_waits_for_ports_and_flows(is_replayed, pauses_s, tmp_path, monkeypatch):
    record = record_with(tmp_path, [no_tap(), NO_DOMAIN])
    readers.Progress(is_replayed=is_replayed).save(record)
    first = stages.plan_look(record, record.hosts(), tmp_path / "state")
    passes = iter([first, first._replace(outwaits_flows=True)])
    monkeypatch.setattr(stages, "plan_look", lambda *_given: next(passes))
    monkeypatch.setattr(second_look, "private_file", tmp_path.joinpath)

    def start_of_first_pass() -> float:
        return (record.looks()[0].path / "manifest.json").stat().st_mtime

    slept: list[float] = []
    monkeypatch.setattr(second_look, "time", SimpleNamespace(monotonic=lambda: 0, time=start_of_first_pass, sleep=slept.append))
    for number in (1, 2):
        assert second_look.prepare(record, record.hosts(), print, print)["number"] == number
    assert slept == pauses_s
