# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every *_info module on every host of the healthy and the broken test fleet."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import info, info_query
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.query import return_values
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import data_type
from generate_info_modules import SAMPLE_HOSTS

from tests.support.runs.info_modules import MODULES, observe_collector, run_module, variables_of
from tests.support.runs.replays import BROKEN_RECORD, HEALTHY_RECORD

RECORDS = [HEALTHY_RECORD, BROKEN_RECORD]
SCHEMAS = {**schema_of(facts.HostFacts)["properties"], "topology": schema_of(data_type(Topology | None))}
PYTHON_TYPES = {"list": list, "dict": dict, "str": str, "int": int, "float": (int, float), "bool": bool}


@cache
def run_on_all_hosts(name: str, record: Path) -> tuple[dict[str, dict], set[str]]:
    """Return a module's result for each host, and the IDs of all commands that it has asked for."""
    with pytest.MonkeyPatch.context() as patch:
        calls = observe_collector(patch)
        results = {host: run_module(name, variables_of(host, record)) for host in Record.open(record).hosts()}
    return results, {command_id for call in calls for command_id in call.command_ids}


@cache
def commands_in(record: Path) -> set[str]:
    opened = Record.open(record)
    return {command_id for host in opened.hosts() for command_id, _round in opened.outputs(host)}


def mismatches(returned: Any, documented: dict[str, Any], place: str = "") -> Iterator[str]:
    """Yield the differences between a return value and its documentation; null is allowed anywhere."""
    if returned is None:
        return
    kind = documented["type"]
    if not isinstance(returned, PYTHON_TYPES[kind]) or (isinstance(returned, bool) and kind != "bool"):
        yield f"{place}: {returned!r} is no {kind}"
    elif isinstance(returned, list):
        # Ansible's documentation cannot give the type of the elements of an inner list.
        for element in returned[:50] if documented["elements"] else ():
            yield from mismatches(element, {**documented, "type": documented["elements"], "elements": None}, f"{place}[]")
    elif isinstance(returned, dict) and "contains" in documented:
        if set(returned) != set(documented["contains"]):
            yield f"{place}: {sorted(set(returned) ^ set(documented['contains']))}"
        else:
            for key, value in returned.items():
                yield from mismatches(value, documented["contains"][key], f"{place}.{key}")


@pytest.mark.parametrize("name", MODULES)
@pytest.mark.parametrize("record", RECORDS, ids=["healthy", "broken"])
def test_a_modules_result_matches_its_documentation_and_the_schema_of_the_facts(name: str, record: Path) -> None:
    query = info.QUERIES[name]
    documented = {"type": "dict", "contains": return_values(name)}
    results, _commands = run_on_all_hosts(name, record)
    for host, result in results.items():
        assert list(mismatches(result, documented)) == [], host
    if query.view:  # such a module returns something other than facts
        return
    values = [(subsystem, result[subsystem]) for result in results.values() for subsystem in query.subsystems]
    for subsystem, value in values:
        jsonschema.Draft202012Validator(SCHEMAS[subsystem]).validate(value)
    if commands_in(record) & info_query.commands_of(query):  # a command may be newer than the record
        assert any(value is not None for _subsystem, value in values)


@pytest.mark.parametrize("name", MODULES)
def test_a_module_collects_all_the_evidence_that_its_facts_read_and_only_its_own_commands(name: str) -> None:
    query = info.QUERIES[name]
    collected, read = set(), set()
    for record in RECORDS:
        results, commands = run_on_all_hosts(name, record)
        collected |= commands
        for result in results.values():
            for about in result["about"].values() if len(query.subsystems) > 1 else [result["about"]]:
                read.update(about["evidence"])
    assert read <= collected <= info_query.commands_of(query)


@pytest.mark.parametrize("name", MODULES)
def test_a_host_in_none_of_our_groups_gives_the_same_facts(name: str) -> None:
    """With `ansible somehost -m …`, the host may be in any group."""
    host = SAMPLE_HOSTS[name]
    expected = run_module(name, variables_of(host))
    for groups in ([], ["all", "ungrouped"], ["mine"]):
        result = run_module(name, variables_of(host, group_names=groups))
        assert {**result, "about": None} == {**expected, "about": None}
