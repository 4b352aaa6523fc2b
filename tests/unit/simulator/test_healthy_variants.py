# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every output edit of a healthy variant changes something. Otherwise the variant's scenario would pass without testing anything."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import cache

import pytest
from simulator import generate, healthy_variants, write
from simulator.model import Generation, Host
from simulator.simulate import FleetState

from tests.support.fleets.generated import GENERATIONS
from tests.support.fleets.outputs import flattened

HOSTS = 14  # as in the scenarios


def edited_commands() -> Iterator[object]:
    """Yield the variant, generation, hosts and command of each output edit."""
    for generation in GENERATIONS:
        for variant in healthy_variants.names(generation):
            changes = healthy_variants.every()[variant]["changes"]
            for hosts, command in dict.fromkeys((change["hosts"], change["command"]) for change in changes if "command" in change):
                yield pytest.param(variant, generation, hosts, command, id=f"{variant}-{generation}-{hosts}-{command}")


@cache
def fleet_with(variant: str, generation: Generation) -> FleetState:
    return generate.fleet(HOSTS, generation, seed=1, variant=variant)[0]


def is_changed_by_its_edits(state: FleetState, host: Host, command: str) -> bool:
    """Return whether any of a host's edits of a command changes what the host would print without them."""
    edits, host.edits = host.edits, []
    try:
        only_this_host = replace(write.FIRST_LOOK, hosts=[host.name], reads_topology=command.startswith("topology."))
        rounds = dict(write.host_outputs(state, look=only_this_host))[host.name]
    finally:
        host.edits = edits
    outputs = flattened({host.name: rounds})
    return any(edit.edited(output) != output for edit in edits if edit.command == command for output in outputs)


@pytest.mark.parametrize(("variant", "generation", "hosts", "command"), list(edited_commands()))
def test_an_edit_changes_the_output_of_at_least_one_host(variant: str, generation: Generation, hosts: str, command: str) -> None:
    state = fleet_with(variant, generation)
    assert any(is_changed_by_its_edits(state, host, command) for host in healthy_variants.hosts_in(state.fleet, hosts))
