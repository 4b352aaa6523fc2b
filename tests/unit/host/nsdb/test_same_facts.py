# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts from real trees of ZooKeeper equal those from the real API's listings of the same clouds, unless the API shows less."""

from __future__ import annotations

import json
from functools import cache
from typing import Any

import pytest
import real_neutron
import recorded_cloud
import recorded_nsdb
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology

PAIRS = ("5.6.0-every-kind", "5.6.0-agents", "2015.06-every-kind", "2015.06-agents", "5.6.0-neutron")
OF_THE_SOURCE = {"source", "reading", "changes", "complete_lists"}
# 5.x stores a binding once, and the API computes each host's list from the ports.
OF_THE_API = {"host_bindings", "listed_hosts"}


@cache
def both(name: str) -> tuple[dict[str, Any], dict[str, Any]]:
    """The facts from NSDB, and those from the API."""
    if name == "5.6.0-neutron":
        pair = {"tree": recorded_nsdb.recording("5.6.0-neutron-tree"), "api": real_neutron.cloud().midonet}
    else:
        pair = recorded_nsdb.recording(name)
    return dict(recorded_nsdb.topology_of(pair["tree"]).facts), dict(recorded_cloud.topology_of(pair["api"]).facts)


def in_any_order(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: in_any_order(field) for name, field in value.items()}
    return sorted(json.dumps(entry, sort_keys=True) for entry in value) if isinstance(value, list) else value


def as_2015_06_shows(facts: dict[str, Any]) -> dict[str, Any]:
    """Its API hides the targets of DNAT, and calls local routes normal."""
    rules = [{**rule, "targets": [], "target_ports": []} if rule["type"] == "dnat" else rule for rule in facts["rules"]]
    routes = [{**route, "type": "normal"} if route["type"] == "local" else route for route in facts["routes"]]
    return {**facts, "rules": rules, "routes": routes}


def as_recorded_with_neutron(facts: dict[str, Any]) -> dict[str, Any]:
    """The API shows a load balancer's port with the address of its network. Interfaces and IPv6 leases were not requested."""
    shown = {
        name: [{**port, "address": "10.0.1.0"} if port["address"] == "10.0.1.50" else port for port in facts[name]]
        for name in ("ports", "all_ports")
    }
    return {**facts, **shown, "interfaces": None, "leases": [lease for lease in facts["leases"] if ":" not in lease["address"]]}


@pytest.mark.parametrize("name", PAIRS)
def test_field_by_field(name):
    from_nsdb, from_api = both(name)
    compared = from_api.keys() - OF_THE_SOURCE
    if name.startswith("2015.06"):
        from_nsdb = as_2015_06_shows(from_nsdb)
    else:
        compared -= OF_THE_API
    if name == "5.6.0-neutron":
        from_nsdb = as_recorded_with_neutron(from_nsdb)
    for fact in sorted(compared):
        assert in_any_order(from_nsdb[fact]) == in_any_order(from_api[fact]), fact


@pytest.mark.parametrize("name", PAIRS)
def test_every_list_counts_as_read(name):
    from_nsdb, from_api = both(name)
    expected = {path for path in from_api["complete_lists"] if not (path.startswith("/hosts/") and path.endswith("/ports"))}
    assert expected <= set(from_nsdb["complete_lists"])
    assert (from_nsdb["reading"]["unread"], from_nsdb["reading"]["broken"]) == (0, [])


@pytest.mark.parametrize("name", PAIRS)
def test_the_audit_finds_the_same(name):
    from_nsdb, from_api = (sorted(problem.text for problem in audit.problems(Topology(facts))) for facts in both(name))
    assert from_nsdb == from_api
