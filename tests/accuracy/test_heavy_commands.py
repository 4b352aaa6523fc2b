# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every fault changes the generated output, and the parsers read all of it.

Scenarios assert the latter for the commands of a run. This adds the heavy commands, which only the modules for one host run.
"""

from __future__ import annotations

import pytest
from simulator import generate, write
from simulator.model import Generation

from tests.support.fleets.generated import GENERATIONS, faults_of, smallest
from tests.support.fleets.outputs import healthy_outputs, parse_completely, results_of


@pytest.mark.parametrize(("fault", "generation"), [(fault, generation) for generation in GENERATIONS for fault in faults_of(generation)])
def test_a_fault_changes_the_output_and_every_line_is_parsed(fault: str, generation: Generation) -> None:
    size = smallest((fault,), generation)
    faulty, _expected = generate.fleet(size, generation, 1, (fault,))
    hosts = faulty.fleet.hosts
    healthy = healthy_outputs(generation, size, heavy=True)
    changed = {name: rounds for name, rounds in write.host_outputs(faulty, heavy=True) if rounds != healthy[name]}

    new_results = results_of(changed).items() - results_of(healthy).items()
    assert new_results or not all(host.powered for host in hosts.values())  # a host that is off prints nothing
    for name, rounds in changed.items():
        if hosts[name].powered:
            parse_completely(hosts[name], rounds)
