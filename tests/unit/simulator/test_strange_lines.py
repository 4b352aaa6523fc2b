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

from tests.support.hosts.host_facts import with_topology

STRANGE = "@@ 17 none of ours"
# Exempt: configuration files, where any line is valid, and single words whose absence shows in the fact's value.
FREE = {"api.config", "api.http", "cassandra.config", "underlay.ping_servers", "underlay.security"}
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
        yield "\n".join([*lines[:place], STRANGE, *lines[place + 1 :]])


def _facts(outputs: Any, host: Any) -> dict[str, Any]:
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


@pytest.mark.slow
@pytest.mark.parametrize("generation", ["legacy", "v5"])
def test_an_unparsed_line_is_reported(generation: Any) -> None:
    made, _expected = generate.fleet(12, generation, 1)
    seen: set[str] = set(FREE)
    silent = []
    for name, rounds in (*write.host_outputs(made, tries_nsdb=False), *write.host_outputs(made)):
        outputs = {(output.command_id, number): output for number, said in enumerate(rounds, 1) for output in said}
        host = {"name": name, "groups": list(made.fleet.hosts[name].groups), "state": "complete", "reason": "", "clock": {}}
        known = _facts(outputs, host)
        for key, output in outputs.items():
            if key[0] not in seen:
                seen.add(key[0])
                changed = (_facts({**outputs, key: replace(output, stdout=text)}, host) for text in _garbled_texts(output.stdout))
                silent += [key[0] for found in changed if not _is_reported_or_unchanged(known, found)]
    assert sorted(set(silent)) == []
    assert len(seen) > 40
