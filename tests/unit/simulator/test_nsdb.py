# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Given a real API's listings, the generator produces the nodes that the real ZooKeeper held at that moment."""

from __future__ import annotations

import base64
import ipaddress
import json
import lzma
import re
from collections import defaultdict
from functools import cache
from typing import Any

from formats import nsdb, nsdb_legacy
from simulator import generate, topology
from simulator.printers.nsdb import objects_of

from tests.support import RECORDED

# A top-level field in protobuf's text format.
FIELD = re.compile(r"^(\w+)(?::.*| \{\n(?:  .*\n)*\})$", re.MULTILINE)
# References that the API does not show. test_translator.py has them.
LEFT_OUT = {
    "Chain": {"jump_rule_ids"},
    "Dhcp": {"gateway_route_ids", "router_if_port_id"},
    "Port": {"dhcp_id", "fip_nat_rule_ids"},
    "Route": {"gateway_dhcp_id"},
    "Rule": {"fip_port_id"},
}
LEGACY_LEFT_OUT = {
    "hosts": {"epoch", "properties", "tunnelZones"},
    "bridges": {"extraDhcpOpts", "opt121Routes", "tunnelKey", "vxLanPortId", "vxLanPortIds"},
    "routers": {"loadBalancer"},
    "routes": {"nextHop"},  # this API shows a local route as a normal one
    "ports": {"bgps", "portGroupIDs", "routes", "tunnelKey", "v1ApiType"},
    "rules": {
        *("_traversedDeviceTag", "dlDstMask", "ethSrcMask", "floatingIp", "floatingIpAddr", "meterName", "properties", "targetsArray"),
        "natTargets",  # it hides those of DNAT
    },
    "ip_addr_groups": {"properties"},
    "neutron": {"security_group_rules"},  # it lists them in another order
}


@cache
def trees(name: str = "5.6.0-agents") -> tuple[dict[str, nsdb.Node], dict[str, nsdb.Node]]:
    """Return (recorded tree, generated tree), each as nodes by path."""
    pair = json.loads(lzma.decompress((RECORDED / "nsdb-and-api" / f"{name}.json.xz").read_bytes()))
    real = {
        path: nsdb.Node(node.get("text", "").encode() or base64.b64decode(node.get("base64", "")), node.get("ephemeral", False))
        for path, node in pair["tree"].items()
    }
    return real, (nsdb_legacy if name.startswith("2015") else nsdb).nodes(objects_of(pair["api"]))


def nodes(pattern: str) -> tuple[dict[str, nsdb.Node], ...]:
    """Return the (recorded, generated) 5.x nodes whose paths below the root match the pattern."""
    matches = re.compile(f"{nsdb.ROOT}/{pattern}").fullmatch
    return tuple({path: node for path, node in tree.items() if matches(path)} for tree in trees())


def fields(node: nsdb.Node) -> dict[str, list[str]]:
    """Return the texts of an object's fields by name, sorted except for a chain's rules, whose order matters."""
    found = defaultdict(list)
    for field in FIELD.finditer(node.data.decode()):
        found[field[1]].append(field[0])
    return {name: texts if name == "rule_ids" else sorted(texts) for name, texts in found.items()}


def kind_of(path: str) -> str:
    return path.split("/")[-2]


def test_every_real_object_is_generated_except_the_translators_own_state() -> None:
    real, generated = nodes("(models|objects)/.+/.+")
    assert generated.keys() <= real.keys()
    assert {kind_of(path) for path in real.keys() - generated.keys()} == {"C3POState"}


def test_objects_have_the_real_fields_in_the_real_order() -> None:
    real, generated = nodes("models/.+/.+")
    for path, node in generated.items():
        left_out = LEFT_OUT.get(kind_of(path), ())
        expected = [(name, texts) for name, texts in fields(real[path]).items() if name not in left_out]
        assert list(fields(node).items()) == expected, path


def test_tables_have_the_real_static_entries() -> None:
    real, generated = nodes(f"tables/Network/.+,{nsdb.STATIC_VERSION}")
    assert real
    assert generated == real


def without_the_agents_numbers(state: dict[str, nsdb.Node]) -> dict[str, tuple[bytes, bool]]:
    """Return each node's data, without the numbers that only the agent knows, and whether the node is ephemeral."""
    numbers = re.compile(rb"^ *(ifindex|tunnel_key): \d+\n", re.MULTILINE)
    return {path: (numbers.sub(b"", node.data), node.is_ephemeral) for path, node in state.items()}


def test_the_state_of_hosts_and_ports_is_the_real_one() -> None:
    real, generated = nodes("state/.+/(alive|host|active|bgp)")
    assert real
    assert without_the_agents_numbers(generated) == without_the_agents_numbers(real)


def test_objects_that_were_written_once_have_the_real_history_nodes() -> None:
    """The nodes below objects/ record an object's writers, which the API does not show."""
    real, generated = nodes("objects/(TunnelZone|SecurityGroupRule)/.+")
    assert real
    assert generated == real


def test_a_route_that_a_gateway_learned_is_an_ephemeral_node() -> None:
    """The node's name is the route in hexadecimal: source, destination, next hop, weight, router and port."""
    fleet_state, _expected = generate.fleet(6, "v5", 1, laid=())
    gateway = fleet_state.fleet.of("gateway")[0]
    assert gateway.agent
    port = gateway.speakers[0].port
    peer = ipaddress.ip_address(gateway.speakers[0].peers[0].address).packed.hex()
    anywhere, weight = "0000000000", "00000064"
    default_via_peer = anywhere + anywhere + peer + weight + (fleet_state.fleet.router_id + port).replace("-", "")
    generated = nsdb.nodes(topology.api(fleet_state).objects)
    assert generated[f"{nsdb.ROOT}/state/{gateway.agent.host_id}/Port/{port}/routes/{default_via_peer}"].is_ephemeral


def legacy_nodes(pattern: str) -> tuple[dict[str, nsdb.Node], ...]:
    """Return the (recorded, generated) 2015.06 nodes whose paths match the pattern.

    The version suffix of table entries is removed, because the API does not show it.
    """
    return tuple(
        {re.sub(r",\d{10}$", "", path): node for path, node in tree.items() if re.fullmatch(f"{nsdb_legacy.ROOT}/({pattern})", path)}
        for tree in trees("2015.06-agents")
    )


def differences(real: Any, generated: Any, name: str = "") -> set[str]:
    """Return the names of the fields that differ between a recorded and a generated object."""
    if not isinstance(real, dict) or not isinstance(generated, dict):
        return set() if real == generated else {name}
    return (real.keys() ^ generated.keys()).union(
        *(differences(real[field], generated[field], field) for field in real.keys() & generated.keys())
    )


def test_every_generated_legacy_node_exists_in_the_real_tree_and_is_as_ephemeral() -> None:
    real, generated = legacy_nodes(".+")
    assert generated.keys() <= real.keys()
    # The API does not show whether a MAC address was learned.
    for path, node in generated.items():
        assert node.is_ephemeral == real[path].is_ephemeral or "/mac_ports/" in path, path


def test_every_real_legacy_object_and_state_node_is_generated() -> None:
    objects = "(hosts|tunnel_zones|bridges|routers|routes|ports|chains|rules|ip_addr_groups|neutron/(?!load)[^/]+)/[^/]+"
    children = ".+/(alive|(interfaces|vrnMappings/ports|memberships|dhcp|hosts|mac_ports|active|addrs)/[^/]+)"
    real, generated = legacy_nodes(f"{objects}|{children}")
    assert generated.keys() == real.keys()


def test_legacy_objects_differ_from_the_real_ones_only_in_the_known_fields() -> None:
    real, generated = legacy_nodes(".+")
    differing_by_folder = defaultdict(set)
    for path, node in generated.items():
        if node.data and (names := differences(json.loads(real[path].data), json.loads(node.data))):
            folder = path.removeprefix(f"{nsdb_legacy.ROOT}/").partition("/")[0]
            differing_by_folder[folder] |= names
    assert differing_by_folder == LEGACY_LEFT_OUT
