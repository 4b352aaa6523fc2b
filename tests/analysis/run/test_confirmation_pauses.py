# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the pauses before a confirmation round, with a frozen clock."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.agent.packet_processing import FLOW_LIFETIME_S
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import topology_readers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages import confirm
from msgspec.structs import replace
from run_states import state_of

from tests.support.nova_edits import NO_DOMAIN, no_tap
from tests.support.records import record_with


@pytest.mark.parametrize(("is_replayed", "pauses_s"), [(False, [3, FLOW_LIFETIME_S + 3, 3]), (True, [])], ids=["live", "replayed"])
def test_only_a_live_run_waits_for_ports_and_flows(is_replayed, pauses_s, tmp_path, monkeypatch):
    """There are two rounds, and the second needs the flows of the first to expire. Before each, ports get 3 s to settle."""
    record = record_with(tmp_path, [no_tap(), NO_DOMAIN])
    topology_readers.Progress(is_replayed=is_replayed).save(record)
    first = next(confirm.plan_rounds(state_of(record), record.hosts()))
    monkeypatch.setattr(confirm, "plan_rounds", lambda *_given: [first, replace(first, waits_for_flow_expiry=True)])

    def start_of_first_round() -> float:
        return (record.confirmation_rounds()[0].path / "manifest.json").stat().st_mtime

    slept: list[float] = []
    monkeypatch.setattr(confirm, "time", SimpleNamespace(monotonic=lambda: 0, time=start_of_first_round, sleep=slept.append))
    assert {step.confirmation for step in confirm.check_and_confirm(state_of(record))} == {1, 2}
    assert slept == pauses_s
