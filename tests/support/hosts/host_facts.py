# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build one host's facts from command output, and check them against their declared types."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import command
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import sources
from jsonschema import Draft202012Validator

from tests.support import TESTS

FIXTURES = TESTS / "fixtures"
VALIDATOR = Draft202012Validator(schema_of(facts.HostFacts))


def fixture_text(tool: str, name: str) -> str:
    """Return the text of tests/fixtures/TOOL/NAME.txt."""
    return (FIXTURES / tool / f"{name}.txt").read_text(encoding="utf-8")


def command_output(stdout: str = "", stderr: str = "", exit_code: int | None = 0, **fields: Any) -> command.Output:
    """Build a command's output as the collector would return it."""
    defaults = {"state": "failed" if exit_code else "ok", "duration_ms": 3, "started": "2026-11-22T03:14:07Z"}
    return command.Output("", stdout=stdout, stderr=stderr, exit_code=exit_code, **{**defaults, **fields})


def build_facts(group: str, **evidence: str | command.Output) -> dict[str, Any]:
    """Build the facts of a host in this group.

    Each keyword is a command ID with "__" for the dot. Append "_2" for the second round.
    """
    outputs = {
        (name.removesuffix("_2").replace("__", "."), 2 if name.endswith("_2") else 1): command_output(text)
        if isinstance(text, str)
        else text
        for name, text in evidence.items()
    }
    host = {"name": "h", "groups": [group], "state": "complete", "reason": "", "clock": {}}
    found = facts.build(outputs, host)
    VALIDATOR.validate(found)
    json.dumps(found)
    found = with_topology(found, outputs, host)
    for about in found["about"].values():
        assert not about["crash"], about["crash"]
    return found


def with_topology(found: Any, outputs: Any, host: Mapping[str, Any]) -> dict[str, Any]:
    """Return the host's facts plus the topology built from this host's outputs alone."""
    topology, about = facts.build_subsystem(sources.SUBSYSTEM, outputs, host)
    return {**found, "topology": topology, "about": {**found["about"], "topology": about}}
