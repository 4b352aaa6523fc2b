# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An unparsed line that changes the facts must be reported, because it may have shown the fault."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data
from simulator import generate, write
from simulator.simulate import FleetState

from tests.support.fleets.outputs import input_of_facts
from tests.support.hosts.host_facts import with_topology

NONSENSE = "@@ 17 none of ours"
# Configuration files, where any line is valid, and single words whose absence shows in the fact's value.
EXEMPT = {"api.config", "api.http", "cassandra.config", "underlay.ping_servers", "underlay.security"}
LINES = 12  # per command
# Any line may follow a log record, as the rest of its message.
LOG_RECORD = re.compile(r"\d{4}[.-]\d\d[.-]\d\d \S+ .*(WARN|ERROR)")


def _garbled_texts(text: str) -> Iterator[str]:
    """Yield copies of the text, each with one line garbled."""
    lines = text.split("\n")
    places = [place for place, line in enumerate(lines) if line.strip() and not line.startswith(("#", "==="))]
    for place in places[:LINES]:
        if place and LOG_RECORD.match(lines[place - 1]):
            continue
        yield "\n".join([*lines[:place], NONSENSE, *lines[place + 1 :]])


def _facts(outputs: Any, host: Any) -> dict[str, Any]:
    """Return a host's facts and topology as plain data, which can be compared."""
    found = with_topology(facts.build(outputs, host), outputs, host)
    return {**found, "topology": as_data(found["topology"])}


def _is_reported_or_unchanged(before: Mapping[str, Any], after: Mapping[str, Any]) -> bool:
    """Return whether the facts report a gap or are unchanged."""
    if any(after["about"][name] != about for name, about in before["about"].items()):
        return True
    # This gap has a field of its own, because it must not make the rest of the topology unknown.
    if after["topology"] and after["topology"]["neutron_copy_failed"]:
        return not before["topology"]["neutron_copy_failed"]
    return all(after[name] == value for name, value in before.items())


def _hides_a_garbled_line(key: tuple[str, int], outputs: Any, host: Any, intact: Mapping[str, Any]) -> bool:
    """Return whether garbling some line of one output changes the intact facts without reporting a gap."""
    output = outputs[key]
    garbled = (_facts({**outputs, key: replace(output, stdout=text)}, host) for text in _garbled_texts(output.stdout))
    return not all(_is_reported_or_unchanged(intact, changed) for changed in garbled)


def _commands_by_whether_they_hide_lines(fleet_state: FleetState) -> dict[str, bool]:
    """Try each command on the first host that has it, with the topology from the API and from NSDB."""
    results: dict[str, bool] = {}
    for name, rounds in (*write.host_outputs(fleet_state, tries_nsdb=False), *write.host_outputs(fleet_state)):
        outputs, host = input_of_facts(fleet_state.fleet.hosts[name], rounds)
        if all(command in results or command in EXEMPT for command, _round in outputs):
            continue
        intact = _facts(outputs, host)
        for command, number in outputs:
            if command not in results and command not in EXEMPT:
                results[command] = _hides_a_garbled_line((command, number), outputs, host, intact)
    return results


@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_a_garbled_line_is_reported_or_changes_no_fact(generation: Any) -> None:
    fleet_state, _expected = generate.fleet(12, generation, seed=1)
    results = _commands_by_whether_they_hide_lines(fleet_state)
    assert [command for command, hides_a_line in results.items() if hides_a_line] == []
    assert len(results) + len(EXEMPT) > 40, "most commands were not tried"
