# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test that the fleet facts survive any missing value, and that their cost grows linearly with the fleet."""

from __future__ import annotations

import copy
import json
from collections.abc import Iterator
from typing import Any

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import fleet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.load import known_schemas
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import types_of
from simulator import healthy

from tests.support.checks.collected_hosts import topology_of
from tests.support.checks.small_fleet import editable_facts, healthy_hosts
from tests.support.clouds import topology_sketch

VALIDATORS = {name: jsonschema.Draft202012Validator(schema) for name, schema in known_schemas()["fleet"]["properties"].items()}


def nullable_fields(value: Any, schema: dict[str, Any]) -> Iterator[tuple[dict[str, Any], str]]:
    """Yield (container, key) for every nullable value in the facts, visiting only the first element of each list."""
    if isinstance(value, list):
        for entry in value[:1]:
            yield from nullable_fields(entry, schema["items"])
    for key, inner in value.items() if isinstance(value, dict) and "properties" in schema else ():
        if inner is not None and "null" in types_of(schema["properties"][key]):
            yield value, key
        yield from nullable_fields(inner, schema["properties"][key])


def assert_changes_match_the_schema(facts: dict[str, Any], valid_facts: dict[str, Any], what: str) -> None:
    """Validate the fleet facts, skipping the facts and list entries that are known to be valid, because validation is slow."""
    for name, value in facts.items():
        valid = valid_facts[name]
        if value != valid:
            are_lists = isinstance(value, list) and isinstance(valid, list)
            changed = [entry for entry in value if entry not in valid] if are_lists else value
            assert VALIDATORS[name].is_valid(changed), f"fleet.{name}, {what}"


@pytest.mark.parametrize("name", ["c1", "g1", "z1", "k1", "a1"])
def test_the_fleet_facts_match_their_schema_if_any_one_value_of_a_host_is_missing(name: str) -> None:
    host = editable_facts(name)
    hosts = [*(healthy_hosts()[other] for other in ("c2", "z2", "a1") if other != name), host]
    topology = topology_of(hosts)
    valid_facts = copy.deepcopy(fleet.build(hosts, topology))
    for container, key in list(nullable_fields(host, known_schemas()["facts"])):
        original, container[key] = container[key], None
        assert_changes_match_the_schema(fleet.build(hosts, topology), valid_facts, f"without {key}")
        container[key] = original


class CountingDict(dict[str, Any]):
    """A mapping that adds its lookups to one count for all such mappings."""

    lookups = 0

    def get(self, key: str, default: Any = None) -> Any:
        CountingDict.lookups += 1
        return super().get(key, default)

    def __getitem__(self, key: str) -> Any:
        CountingDict.lookups += 1
        return super().__getitem__(key)


def lookups_in_fleet_of(computes: int) -> int:
    """Build the fleet facts of the servers and so many clones of c1, and return how often that reads a host's facts."""
    servers = [facts for name, facts in healthy_hosts().items() if name not in healthy.AGENTS]
    hosts = json.loads(json.dumps(servers), object_hook=CountingDict)
    sketch: dict[str, Any] = {"hosts": [], "members": [], "ports": [], "zones": [{"id": healthy.ZONE, "type": "vxlan"}]}
    c1 = json.dumps(healthy_hosts()["c1"])
    for number in range(computes):
        name, host_id, tunnel_address = f"n{number:05d}", f"id-{number}", f"172.16.{1 + number // 250}.{1 + number % 250}"
        clone = json.loads(c1.replace("172.16.0.11", tunnel_address), object_hook=CountingDict)
        clone["host"].update(name=name, hostname=name)
        clone["agent"]["host_id"] = host_id
        clone["addresses"] = [address for address in clone["addresses"] if address["link"] != "eth0"]
        hosts.append(clone)
        sketch["hosts"].append({"id": host_id, "name": name, "alive": True, "addresses": []})
        sketch["members"].append({"zone": healthy.ZONE, "host_id": host_id, "address": tunnel_address})
    topology = topology_sketch.built(sketch, is_whole=True)
    CountingDict.lookups = 0
    fleet.build(hosts, topology)
    return CountingDict.lookups


def test_the_work_grows_linearly_with_the_number_of_hosts() -> None:
    """Four times as many hosts take four times the work, plus a little for the longer lists of sampled peers."""
    assert lookups_in_fleet_of(computes=400) / lookups_in_fleet_of(computes=100) < 4 * 1.4
