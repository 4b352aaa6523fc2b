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
from pathlib import Path
from typing import Any

from formats import nsdb, nsdb_legacy
from simulator import generate, topology
from simulator.printers.nsdb import objects_of

RECORDED = Path(__file__).resolve().parents[2] / "recorded" / "nsdb-and-api"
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
    pair = json.loads(lzma.decompress((RECORDED / f"{name}.json.xz").read_bytes()))
    real = {
        path: nsdb.Node(node.get("text", "").encode() or base64.b64decode(node.get("base64", "")), node.get("ephemeral", False))
        for path, node in pair["tree"].items()
    }
    return real, (nsdb_legacy if name.startswith("2015") else nsdb).nodes(objects_of(pair["api"]))


def below(tree: dict[str, nsdb.Node], pattern: str) -> dict[str, nsdb.Node]:
    return {path: node for path, node in tree.items() if re.fullmatch(f"{nsdb.ROOT}/{pattern}", path)}


def fields(node: nsdb.Node) -> dict[str, list[str]]:
    """Return the texts of an object's fields by name, sorted except for a chain's rules, whose order matters."""
    found = defaultdict(list)
    for field in FIELD.finditer(node.data.decode()):
        found[field[1]].append(field[0])
    return {name: texts if name == "rule_ids" else sorted(texts) for name, texts in found.items()}


def test_every_object_is_there_but_the_translators_own_state() -> None:
    real, made = (below(tree, "(models|objects)/.+/.+").keys() for tree in trees())
    assert made <= real
    assert {path.split("/")[-2] for path in real - made} == {"C3POState"}


def test_objects_have_the_real_fields_in_the_real_order() -> None:
    real, made = trees()
    for path, node in below(made, "models/.+/.+").items():
        left_out = LEFT_OUT.get(path.split("/")[-2], ())
        expected = [field for field in fields(real[path]).items() if field[0] not in left_out]
        assert list(fields(node).items()) == expected, path


def test_tables_have_the_real_static_entries() -> None:
    real, made = (below(tree, f"tables/Network/.+,{nsdb.STATIC_VERSION}") for tree in trees())
    assert made == real != {}


def test_state_is_the_real_one_but_for_numbers_that_only_the_agent_knows() -> None:
    own_numbers = re.compile(rb"^ *(ifindex|tunnel_key): \d+\n", re.MULTILINE)
    states = (below(tree, "state/.+/(alive|host|active|bgp)") for tree in trees())
    real, made = ({path: (own_numbers.sub(b"", node.data), node.is_ephemeral) for path, node in state.items()} for state in states)
    assert made == real != {}


def test_an_object_with_one_writer_has_the_real_history() -> None:
    real, made = (below(tree, "objects/(TunnelZone|SecurityGroupRule)/.+") for tree in trees())
    assert made == real != {}


def test_a_gateway_holds_the_route_that_it_learned() -> None:
    fleet_state, _expected = generate.fleet(6, "v5", 1, laid=())
    gateway = fleet_state.fleet.of("gateway")[0]
    assert gateway.agent
    port = gateway.speakers[0].port
    peer = ipaddress.ip_address(gateway.speakers[0].peers[0].address).packed.hex()
    anywhere, weight = "0000000000", "00000064"
    default_via_peer = anywhere + anywhere + peer + weight + (fleet_state.fleet.router_id + port).replace("-", "")
    made = nsdb.nodes(topology.api(fleet_state).objects)
    assert made[f"{nsdb.ROOT}/state/{gateway.agent.host_id}/Port/{port}/routes/{default_via_peer}"].is_ephemeral


def legacy_nodes(pattern: str) -> tuple[dict[str, nsdb.Node], ...]:
    """Return the (recorded, generated) 2015.06 nodes whose paths match the pattern.

    The version suffix of table entries is removed, because the API does not show it.
    """
    return tuple(
        {re.sub(r",\d{10}$", "", path): node for path, node in tree.items() if re.fullmatch(f"{nsdb_legacy.ROOT}/({pattern})", path)}
        for tree in trees("2015.06-agents")
    )


def differences(real: Any, made: Any, name: str = "") -> set[str]:
    """Return the names of the fields that differ between a recorded and a generated object."""
    if not isinstance(real, dict) or not isinstance(made, dict):
        return set() if real == made else {name}
    return (real.keys() ^ made.keys()).union(*(differences(real[field], made[field], field) for field in real.keys() & made.keys()))


def test_every_legacy_node_is_a_real_one() -> None:
    real, made = legacy_nodes(".+")
    assert made.keys() <= real.keys()
    # The API does not show whether a MAC address was learned.
    assert [path for path, node in made.items() if node.is_ephemeral != real[path].is_ephemeral and "/mac_ports/" not in path] == []


def test_every_legacy_object_and_state_is_there() -> None:
    objects = "(hosts|tunnel_zones|bridges|routers|routes|ports|chains|rules|ip_addr_groups|neutron/(?!load)[^/]+)/[^/]+"
    children = ".+/(alive|(interfaces|vrnMappings/ports|memberships|dhcp|hosts|mac_ports|active|addrs)/[^/]+)"
    real, made = legacy_nodes(f"{objects}|{children}")
    assert made.keys() == real.keys()


def test_legacy_objects_have_the_real_fields() -> None:
    real, made = legacy_nodes(".+")
    found = defaultdict(set)
    for path, node in made.items():
        if node.data:
            found[path.split("/")[3]] |= differences(json.loads(real[path].data), json.loads(node.data))
    assert {kind: names for kind, names in found.items() if names} == LEGACY_LEFT_OUT
