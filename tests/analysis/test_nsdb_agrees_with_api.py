# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recorded ZooKeeper trees and API listings of the same cloud give the same facts, except where the API shows less."""

from __future__ import annotations

import json
from functools import cache
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.gaps import gaps

from tests.support.clouds import real_neutron, recorded_cloud, recorded_nsdb

pytestmark = pytest.mark.representative

RECORDINGS = ("5.6.0-every-kind", "5.6.0-agents", "2015.06-every-kind", "2015.06-agents", "5.6.0-neutron")

# From the API, only the requested groups are known.
DIFFER_BY_SOURCE = {"origin", "changes", "address_groups", "port_groups"}
NOT_READ_FROM_THE_API = {name for name, catalog in Topology().kind_catalogs.items() if not catalog.kind.api_path}


@cache
def load_topologies(name: str) -> tuple[Topology, Topology]:
    """Return a recording's topology as (read from NSDB, read from the API)."""
    if name == "5.6.0-neutron":
        pair = {"tree": recorded_nsdb.recording("5.6.0-neutron-tree"), "api": real_neutron.cloud().midonet}
    else:
        pair = recorded_nsdb.recording(name)
    return recorded_nsdb.topology_of(pair["tree"]), recorded_cloud.topology_of(pair["api"])


def in_any_order(value: Any) -> Any:
    """Sort all lists in a value, so that order does not matter in a comparison."""
    if isinstance(value, dict):
        return {name: in_any_order(field) for name, field in value.items()}
    return sorted(map(in_any_order, value), key=json.dumps) if isinstance(value, list) else value


def hide_like_2015_06(data: dict[str, Any]) -> None:
    """Mimic the 2015.06 API, which hides tunnel keys and DNAT targets and shows local routes as normal."""
    assert any(port["tunnel_key"] for port in data["ports"])
    for port in data["ports"]:
        port["tunnel_key"] = None
    for rule in (rule for chain in data["chains"] for rule in chain["rules"] if rule["type"] == "dnat"):
        rule["nat_targets"] = []
    for route in (route for router in data["routers"] for route in router["routes"] if route["type"] == "local"):
        route["type"] = "normal"


def hide_like_the_recording_with_neutron(data: dict[str, Any]) -> None:
    """Remove the details that the API recording of the Neutron cloud lacks.

    The API shows a load balancer's port with its network's address. Interfaces, IPv6 leases and tenants' BGP were not requested.
    """
    for port in (port for port in data["ports"] if port["address"] == "10.0.1.50"):
        port["address"] = "10.0.1.0"
    for host in data["hosts"]:
        host["interfaces"] = None
    for subnet in (subnet for bridge in data["bridges"] for subnet in bridge["subnets"] if ":" in subnet["network"]):
        subnet["leases"] = None
    for router in (router for router in data["routers"] if not router["asn"]):
        router["bgp_peers"] = router["bgp_networks"] = None


@pytest.mark.parametrize("name", RECORDINGS)
def test_nsdb_and_the_api_agree_on_every_field_that_the_api_shows(name):
    from_nsdb, from_api = map(as_data, load_topologies(name))
    for router in from_nsdb["routers"]:
        router["arp_table"] = None  # the API's list is not requested
    unweighted = {host["id"] for host in from_nsdb["hosts"] if host["flooding_proxy_weight"] is None}
    for host in (host for host in from_api["hosts"] if host["id"] in unweighted):
        # The API fills in the defaults, and 2015.06's weight is not read from NSDB.
        host.update(dict.fromkeys(("flooding_proxy_weight", "container_weight", "container_limit")))
    from_nsdb["vteps"] = None  # the API's list is not requested with the topology
    for zone in from_nsdb["zones"]:
        zone["flooding_proxy"] = None  # the API does not show it
    for pool in from_nsdb["pools"]:
        pool["mapping_status"] = None  # the API does not show it
    for member in from_nsdb["pool_members"]:
        member["status_by_host"] = None  # the API merges the hosts' reports
    if name.startswith("2015.06"):
        hide_like_2015_06(from_nsdb)
    else:
        for host in from_api["hosts"]:
            host["bindings"] = None  # 5.x stores a binding once, and the API computes each host's list from the ports
    if name == "5.6.0-neutron":
        hide_like_the_recording_with_neutron(from_nsdb)
    for field in sorted(from_api.keys() - DIFFER_BY_SOURCE - NOT_READ_FROM_THE_API):
        assert in_any_order(from_nsdb[field]) == in_any_order(from_api[field]), field


@pytest.mark.parametrize("name", ["2015.06-agents", "5.6.0-agents"])
def test_the_arp_tables_of_real_routers_are_read(name):
    from_nsdb, _from_api = load_topologies(name)
    entries = {entry.address: entry.mac for router in from_nsdb.routers.values() for entry in router.arp_table.all()}
    assert entries["10.0.0.11"] == "fa:16:3e:00:00:0b"
    assert from_nsdb.all_broken() == []


@pytest.mark.parametrize("name", RECORDINGS)
def test_groups_have_the_same_members(name):
    def members(topology):
        groups = (*topology.address_groups.values(), *topology.port_groups.values())
        return {group.id: group.member_set for group in groups if group.member_set}

    from_nsdb, from_api = map(members, load_topologies(name))
    assert from_nsdb == from_api


@pytest.mark.parametrize("name", RECORDINGS)
def test_a_whole_tree_has_no_gaps_and_neither_source_has_broken_objects(name):
    from_nsdb, from_api = load_topologies(name)
    assert (gaps(from_nsdb), from_nsdb.origin.reason, from_nsdb.all_broken(), from_api.all_broken()) == ([], "", [], [])


@pytest.mark.parametrize("name", RECORDINGS)
def test_the_audit_finds_the_same_problems_in_both_sources(name):
    from_nsdb, from_api = (sorted(problem.text for problem in audit.problems(topology)) for topology in load_topologies(name))
    assert from_nsdb == from_api
