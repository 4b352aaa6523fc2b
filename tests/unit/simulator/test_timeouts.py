# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The generator leaves the same commands without output as a real run does after its retry."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as host_actions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders, options
from simulator.model import Noise
from simulator.write import timed_out_by_chance

CALL = 0  # tells the calls to hosts apart


def commands_of_one_call() -> list[Command]:
    """Return the commands that a run with the default options sends to a host unconditionally."""
    commands = loaders.commands_of_run(options.read(options.HostOptions, {}, lambda value: value))
    return [command for command in commands if command.effect == "reads" and not command.after and command.id != "api.http"]


def retried_by_a_real_run(commands: list[Command], timed_out: set[str]) -> set[str]:
    """Return the IDs of the commands that the collection sends again after these time-outs."""
    outputs = tuple(Output(command.id, state="timeout" if command.id in timed_out else "ok") for command in commands)
    return {command.id for command in host_actions._timed_out_by_chance(commands, host_actions.HostOutput("partial", "", outputs))}


def test_generated_timeouts_are_retried_like_real_ones() -> None:
    commands = commands_of_one_call()
    ids = [command.id for command in commands]
    has_a_retry_failed = False
    for seed in range(300):
        noise = Noise(seed, timeouts=0.03)
        first_timeouts = {command_id for command_id in ids if noise.times_out(command_id, 1, CALL)}
        second_timeouts = {command_id for command_id in ids if noise.times_out(command_id, 2, CALL)}
        if any(command_id.startswith("topology.") for command_id in first_timeouts) and len(first_timeouts) > 2:
            continue  # the topology is read in a call of its own
        retried = retried_by_a_real_run(commands, first_timeouts)
        recovered = retried - second_timeouts
        assert set(timed_out_by_chance(noise, ids, CALL)) == first_timeouts - recovered
        has_a_retry_failed |= recovered != retried
    assert has_a_retry_failed, "no seed covers a command that times out twice"
