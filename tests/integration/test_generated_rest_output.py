# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The generator's REST output equals the output of the collector's own commands against an API on loopback."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from simulator import generate, topology
from simulator.api_server import served
from simulator.model import Generation
from simulator.printers import rest as printer

from tests.support import ROOT
from tests.support.hosts.shells import Run

COMMANDS = {command.id: command for command in load_commands([ROOT / "roles" / "topology" / "commands.yml"])}

PRINTERS = {
    "topology.rest": printer.lists,
    "topology.subnets": printer.subnets,
    "topology.neutron_copy": printer.neutron_copy,
    "topology.rules": printer.rules,
    "topology.rest_details": printer.details,
}


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_the_collector_gets_what_the_generator_prints(generation: Generation, tmp_path: Path) -> None:
    api = topology.api(generate.fleet(6, generation, 1)[0])
    # The collector recognises 5.x by its packages, which are not installed where the tests run.
    printers = PRINTERS | ({"topology.host_bindings": printer.host_bindings} if generation == "legacy" else {})
    with served(api, tmp_path):
        commands = [COMMANDS[name] for name in printers]
        collected = {output.command_id: output for output in Run(commands, env={"HOME": str(tmp_path)}).collected.outputs}
    for name, print_output in printers.items():
        assert (collected[name].state, collected[name].stderr) == ("ok", ""), name
        assert collected[name].stdout.split("\n") == print_output(api).split("\n"), name
