# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The command output of generated fleets, for tests of the generator and the parsers that need no record."""

from __future__ import annotations

from functools import cache
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from simulator import generate, write
from simulator.model import Generation, Host
from simulator.output_edits import CommandResult
from simulator.simulate import FleetState

Rounds = tuple[list[Output], list[Output]]  # a host's outputs of round 1 and round 2


@cache
def healthy_fleet(generation: Generation, hosts: int) -> FleetState:
    """Return a fleet without faults, which the caller must not change."""
    return generate.fleet(hosts, generation, seed=1)[0]


@cache
def healthy_outputs(generation: Generation, hosts: int, *, heavy: bool = False) -> dict[str, Rounds]:
    """Return the outputs of healthy_fleet() by host. `heavy` adds the commands that a run over a whole fleet omits."""
    return dict(write.host_outputs(healthy_fleet(generation, hosts), heavy=heavy))


def flattened(by_host: dict[str, Rounds]) -> list[Output]:
    """Return the outputs of all hosts and both rounds as one list."""
    return [output for first, second in by_host.values() for output in (*first, *second)]


def results_of(by_host: dict[str, Rounds]) -> dict[tuple[str, str, int], CommandResult]:
    """Return standard output, standard error and exit code by host, command and round."""
    return {
        (host, output.command_id, output.round): (output.stdout, output.stderr, output.exit_code)
        for host, (first, second) in by_host.items()
        for output in (*first, *second)
    }


def input_of_facts(host: Host, rounds: Rounds) -> tuple[dict[tuple[str, int], Output], dict[str, Any]]:
    """Return the arguments of facts.build: the outputs by command and round, and the description of the host."""
    outputs = {(output.command_id, output.round): output for of_round in rounds for output in of_round}
    return outputs, {"name": host.name, "groups": list(host.groups), "state": "complete", "reason": "", "clock": {}}


def parse_completely(host: Host, rounds: Rounds) -> dict[str, str]:
    """Build a host's facts, and return the state of each subsystem. Fail if a line is not parsed, or the network is unknown."""
    subsystems = facts.build(*input_of_facts(host, rounds))["about"]
    for name, about in subsystems.items():
        assert not about["unread"], f"{name} on {host.name}"
        assert not about["crash"], f"{name} on {host.name}"
    states = {name: about["state"] for name, about in subsystems.items()}
    assert states["links"] == states["routes"] == states["addresses"] == "known"
    return states
