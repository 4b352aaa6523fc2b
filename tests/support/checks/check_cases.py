# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the cases of cases.yml into host outputs."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Any

import yaml
from simulator import healthy, output_edits

from tests.support import TESTS

CASES: list[dict[str, Any]] = yaml.load((TESTS / "unit/controller/checks/cases.yml").read_text("utf-8"), yaml.CSafeLoader)
_API_COMMANDS = ("topology.rest", "topology.host_bindings", "topology.subnets", "topology.neutron_copy", "topology.rules")

HostEvidence = tuple[healthy.Evidence, dict[str, Any]]  # the arguments of facts.build()


def changed_outputs(case: dict[str, Any]) -> dict[str, HostEvidence]:
    """Return the outputs of the hosts that the case changes, by host name."""
    changes = [*case.get("and", []), case]
    queries_api = any(command_id in _API_COMMANDS for change in changes for command_id in _command_ids(change))
    by_host: dict[str, HostEvidence] = {}
    for change in changes:
        for name in change["host"] if isinstance(change["host"], list) else [change["host"]]:
            evidence = by_host[name][0] if name in by_host else healthy.evidence(name, tries_nsdb=not (queries_api and name == "a1"))
            by_host[name] = _changed_host(name, evidence, change)
    return by_host


def _command_ids(change: dict[str, Any]) -> list[str]:
    return [change["item"]] if isinstance(change.get("item"), str) else change.get("item", [])


def _changed_host(name: str, evidence: healthy.Evidence, change: dict[str, Any]) -> HostEvidence:
    host = healthy.host(name)
    if "host_state" in change:
        host.update(state=change["host_state"], reason="the connection timed out")
        evidence.clear()
    if "clock" in change:
        host["clock"] = change["clock"]
    for command_id in _command_ids(change):
        if "text" in change and "round" in change:
            evidence.setdefault(
                (command_id, change["round"]), replace(evidence["underlay.ip_link", change["round"]], command_id=command_id)
            )
        for key in [key for key in evidence if key[0] == command_id and key[1] == change.get("round", key[1])]:
            evidence[key] = _changed_output(evidence[key], change, name)
    return evidence, host


def _changed_output(output: Any, change: dict[str, Any], name: str) -> Any:
    if "replace" in change:
        old, new = change["replace"]
        assert old in output.stdout, f"{old!r} is not in the text of {name}:\n{output.stdout}"
        return replace(output, stdout=output.stdout.replace(old, new))
    if "regex" in change:
        text, count = re.subn(*change["regex"], output.stdout, flags=re.MULTILINE)
        assert count, f"{change['regex'][0]!r} does not match the text of {name}:\n{output.stdout}"
        return replace(output, stdout=text)
    if "nodes" in change:
        return replace(output, stdout=output_edits.with_nodes(output.stdout, change["nodes"]))
    if "append" in change:
        return replace(output, stdout=output.stdout + change["append"])
    if "text" in change:
        return replace(output, stdout=change["text"], **change.get("output", {}))
    return replace(output, stdout="", state="timeout", exit_code=None, **change.get("output", {}))
