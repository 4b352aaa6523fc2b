# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the commands that hosts run in round 2."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import compile_script
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import collect
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import select
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.playbooks import playbook_named
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.options import CommandOptions

PARAMS = {name: "1" for command in loaders.commands() for name in command.needs}
ROUND_2 = select(loaders.commands(), ["compute"], 2, params=PARAMS)


def test_a_trace_samples_flows_before_any_other_slow_command() -> None:
    """overlay.path samples the flows. The script's function c_slow runs the slow commands, each by its index."""
    trace = playbook_named("trace")
    round_2 = select(loaders.commands_of_run(CommandOptions(), trace.changed_commands), ["compute"], 2, params=PARAMS)
    commands = collect.adapt_to_playbook(round_2, trace)
    index_of_sample = [command.id for command in commands].index("overlay.path")
    script = compile_script(commands, "f" * 16, 30, PARAMS)
    assert f"c_slow() {{\nc_run {index_of_sample} " in script


def test_troubleshoot_runs_the_commands_as_they_are_declared() -> None:
    assert collect.adapt_to_playbook(ROUND_2, playbook_named("troubleshoot")) == ROUND_2


@pytest.mark.parametrize(
    ("playbook", "command_id", "deadline_s", "timeout_s"),
    [
        pytest.param("troubleshoot", "underlay.firewall", 30, 5, id="the default"),
        pytest.param("troubleshoot", "underlay.firewall", 90, 15, id="three times the default"),
        pytest.param("troubleshoot", "underlay.firewall", 10, 5, id="a shorter deadline"),
        pytest.param("trace", "agent.settings", 90, 12, id="a playbook's own timeout"),
        pytest.param("trace", "vm.capture", 90, 15, id="a command that changes something"),
    ],
)
def test_a_larger_deadline_scales_the_timeouts_of_commands(playbook: str, command_id: str, deadline_s: int, timeout_s: int) -> None:
    commands = loaders.commands_of_run(CommandOptions(host_deadline=deadline_s), playbook_named(playbook).changed_commands)
    assert [command.timeout_s for command in commands if command.id == command_id] == [timeout_s]


@pytest.mark.parametrize(
    ("command_ids", "age_of_round_1_s", "pause_s"),
    [
        pytest.param({"overlay.datapath"}, 0.5, 1.5, id="too early"),
        pytest.param({"overlay.datapath"}, 60, 0, id="late enough"),
        pytest.param({"overlay.datapath"}, -3600, 2, id="the clock was set back"),
        # A trace waits between two samples of its own.
        pytest.param({"overlay.datapath", "overlay.path"}, 0.5, 0, id="a trace"),
        pytest.param({"zookeeper.srvr"}, 0.5, 0, id="no datapath"),
    ],
)
def test_round_2_waits_until_the_first_sample_of_a_datapath_is_two_seconds_old(command_ids, age_of_round_1_s, pause_s) -> None:
    commands = [command for command in loaders.commands() if command.id in command_ids]
    assert collect.sample_pause_s(commands, age_of_round_1_s) == pause_s
