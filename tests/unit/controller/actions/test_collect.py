"""Test the commands that hosts run in round 2."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import compile_script
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import collect
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import select
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.playbooks import playbook_named
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders


def test_a_trace_samples_flows_before_anything_that_may_hang() -> None:
    params = {name: "1" for command in loaders.commands() for name in command.needs}
    wanted = select(loaders.commands(), ["compute"], 2, params=params)
    collected = collect.adapt_to_playbook(wanted, playbook_named("trace"))
    number = [one.id for one in collected].index("overlay.path")
    assert f"c_slow() {{\nc_run {number} " in compile_script(collected, "f" * 16, 30, params)
    assert collect.adapt_to_playbook(wanted, playbook_named("troubleshoot")) == wanted


@pytest.mark.parametrize(
    ("command_ids", "age_s", "pause_s"),
    [
        ({"overlay.datapath"}, 0.5, 1.5),
        ({"overlay.datapath"}, 60, 0),
        ({"overlay.datapath"}, -3600, 2),
        ({"overlay.datapath", "overlay.path"}, 0.5, 0),
        ({"zookeeper.srvr"}, 0.5, 0),
    ],
)
def test_the_two_samples_of_a_datapath_are_seconds_apart(command_ids: set[str], age_s: float, pause_s: float) -> None:
    assert collect.sample_pause_s([command for command in loaders.commands() if command.id in command_ids], age_s) == pause_s
