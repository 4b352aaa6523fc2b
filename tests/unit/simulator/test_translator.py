# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Given a real Neutron's objects, the generator produces the same nodes as the real translator."""

from __future__ import annotations

import json
import lzma
import re
import uuid
from collections import defaultdict
from functools import cache
from typing import Any

import pytest
from formats import nsdb
from simulator import translator

from tests.support import RECORDED

FIELD = re.compile(r"^(\w+)(?::.*| \{\n(?:  .*\n)*\})$", re.MULTILINE)
REFERENCE = re.compile(r"msb: (\d+)\s+lsb: (\d+)")
UUID = re.compile(r"[0-9a-f-]{36}")
# The part of the real cloud that uses only features that the generator supports.
ROUTERS = ("r-beta", "r-services")
NETWORKS = ("app", "services")
GROUPS_WITH_OTHER_PROTOCOLS = ("web", "protos")
VM_WITH_ADDRESS_PAIR = "web2"
# The API does not list firewalls.
FIREWALL = {
    "id": "c78a6007-cfc6-4985-a8c2-f243d7560cb1",
    "add_router_ids": ["09726dfb-3587-4f72-9bf8-312f47d9f167"],
    "firewall_rule_list": [
        {"id": str(uuid.UUID(int=1)), "action": "deny", "protocol": "tcp", "destination_port": "22"},
        {"id": str(uuid.UUID(int=2)), "action": "allow"},
    ],
}
# Fields that are not compared, and why.
IGNORED = {
    "Port": {"tunnel_key", "vlan_id", "host_id", "interface_name"},  # a counter, a default, and the binding
    "Router": {"local_redirect_chain_id", "vpn_service_ids", "port_ids"},  # r-beta has a VPN
    "Rule": {"type"},  # the real rules of a firewall have none
    "NeutronPort": {"profile"},  # empty
}


def recording(name: str) -> Any:
    return json.loads(lzma.decompress((RECORDED / f"{name}.json.xz").read_bytes()))


@cache
def neutron() -> dict[str, list[dict[str, Any]]]:
    """Return the Neutron objects of the part of the real cloud that the generator supports."""
    listings = recording("neutron-real/healthy")["midonet"]
    networks = {network["id"]: network for network in listings["/neutron/networks"] if network["name"] in NETWORKS}
    routers = {router["id"]: router for router in listings["/neutron/routers"] if router["name"] in ROUTERS}
    groups = [group for group in listings["/neutron/security_groups"] if group["name"] not in GROUPS_WITH_OTHER_PROTOCOLS]

    def is_in_part(port: dict[str, Any]) -> bool:
        return port["network_id"] in networks or port["device_id"] in routers or port["name"] == VM_WITH_ADDRESS_PAIR

    return {
        "networks": list(networks.values()),
        "subnets": listings["/neutron/subnets"],
        "routers": list(routers.values()),
        "ports": list(filter(is_in_part, listings["/neutron/ports"])),
        "floating_ips": listings["/neutron/floating_ips"],
        "security_groups": groups,
        "firewalls": [FIREWALL],
    }


@cache
def trees() -> tuple[dict[str, str], dict[str, str]]:
    """Return (recorded tree, generated tree), each as node texts by path."""
    real = {path: node.get("text", "") for path, node in recording("nsdb-and-api/5.6.0-neutron-tree").items()}
    generated = nsdb.nodes({**translator.translate(neutron()), "neutron": neutron()})
    return real, {path: node.data.decode("latin-1") for path, node in generated.items()}


@cache
def references(text: str) -> list[str]:
    """Return the UUIDs in a text of protobuf."""
    return [str(uuid.UUID(int=int(upper) << 64 | int(lower))) for upper, lower in REFERENCE.findall(text)]


def objects(tree: dict[str, str], kind: str) -> dict[str, dict[str, list[str]]]:
    """Return the objects of one kind as {ID: {field name: texts}}."""
    found: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for path, text in tree.items():
        folder, _slash, identity = path.rpartition("/")
        if folder == f"{nsdb.ROOT}/models/{kind}":
            for field in FIELD.finditer(text):
                found[identity][field[1]].append(field[0])
    return found


def stable_names(tree: dict[str, str]) -> dict[str, str]:
    """Map each ID to a name that is the same in both trees, because the two translators derive different IDs."""
    names = {identity: identity for identity in UUID.findall(json.dumps({**neutron(), "firewalls": []}))}
    for group in list(names):
        for direction in ("EGRESS", "INGRESS"):  # also of the groups outside the part
            names[translator._derived_id(f"OS_SG_{group}_{direction}")] = f'name: "OS_SG_{group}_{direction}"'
    for identity, chain in objects(tree, "Chain").items():
        [name] = chain["name"]
        names[identity] = name
        has_order = "OS_SG_" not in name
        for position, rule in enumerate(references("".join(chain["rule_ids"]))):
            names.setdefault(rule, f"rule {position if has_order else ''} of {name}")
    for identity, port in objects(tree, "Port").items():
        names.setdefault(identity, str(port["port_mac"]))
    for identity, route in objects(tree, "Route").items():
        names[identity] = str(route["dst_subnet"])
    for identity, group in objects(tree, "PortGroup").items():
        names[identity] = group["name"][0].replace(identity, "")
    return names


@cache
def names_in_trees() -> tuple[dict[str, str], ...]:
    return tuple(map(stable_names, trees()))


def comparable_objects(kind: str) -> tuple[set[tuple[str, ...]], ...]:
    """Return the (recorded, generated) objects of a kind, each as its sorted fields, with stable names in place of IDs."""
    return tuple(_described(tree, names, kind) for tree, names in zip(trees(), names_in_trees(), strict=True))


def _described(tree: dict[str, str], names: dict[str, str], kind: str) -> set[tuple[str, ...]]:
    ignored = IGNORED.get(kind, ())

    def renamed(text: str, own_id: str) -> str:
        return REFERENCE.sub(lambda found: names.get(references(found[0])[0], "another"), text.replace(own_id, ""))

    def has_meaning(name: str, text: str) -> bool:
        return name not in ignored and text != "condition {\n}"

    return {
        tuple(sorted(renamed(text, identity) for name, texts in fields.items() for text in texts if has_meaning(name, text)))
        for identity, fields in objects(tree, kind).items()
    }


@pytest.mark.parametrize("kind", ["Network", "Dhcp", "Router", "Port", "Route", "Chain", "Rule", "PortGroup", "NeutronPort"])
def test_each_generated_object_equals_a_real_one_in_all_fields_and_references(kind: str) -> None:
    real, generated = comparable_objects(kind)
    assert generated
    assert generated - real == set()


def test_the_members_of_an_address_group_are_real_ones() -> None:
    """The real group has more, because only a part of the cloud is translated."""
    real, generated = (objects(tree, "IPAddrGroup") for tree in trees())
    [group] = next(port["security_groups"] for port in neutron()["ports"] if port["name"] == "app1")
    members = set(generated[group]["ip_addr_ports"])
    assert members
    assert members <= set(real[group]["ip_addr_ports"])


def test_the_bridges_have_the_real_mac_and_arp_entries() -> None:
    """An entry is a node that is named KEY,VALUE,VERSION."""
    folders = tuple(f"{nsdb.ROOT}/tables/Network/{network['id']}/" for network in neutron()["networks"])
    real, generated = ({path for path in tree if path.startswith(folders) and "," in path} for tree in trees())
    assert real
    assert generated == real


def test_a_floating_ip_has_the_real_arp_entry() -> None:
    real, _generated = trees()
    floating_ip = "203.0.113.31"
    [entry] = [entry for entry in translator.translate(neutron())["ip_macs"] if entry["ip"] == floating_ip]
    assert f"{nsdb.ROOT}/tables/Network/{entry['bridgeId']}/ip4_mac_table/{entry['ip']},{entry['mac']},{nsdb.STATIC_VERSION}" in real
