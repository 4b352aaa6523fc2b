# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab translates Neutron objects as a real cluster did, and its topology allows the same traffic as the lab itself."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import DHCP, outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, Reachability
from formats import rest
from lab.fleet import load
from simulator.printers import rest as printer
from standin import nsdb_objects, policy, translation

from tests.support.clouds.recorded_cloud import listings, rules, topology_of, uuid
from tests.unit.lab.test_stand_ins import State

REAL = listings()
CHAIN_NAMES = {chain["id"]: chain["name"] for chain in REAL["/chains"]}
_IDENTITY = ("id", "chainId", "position", "uri", "jumpChainId", "jumpChainName")


def comparable(chain: list[dict[str, Any]], names: dict[str, str]) -> list[dict[str, Any]]:
    """Blank the rules' IDs, and add the name of the chain that each rule jumps to."""
    jumps = [names.get(rule.get("jumpChainId", "")) for rule in chain]
    return [{**rule, **dict.fromkeys(_IDENTITY), "jump": jump} for rule, jump in zip(chain, jumps, strict=True)]


def served(chains: dict[str, Any]) -> dict[str, list[dict[str, Any]]]:
    api = rest.Api("v5", translation.listed(chains))
    names = {translation.chain_id(name): name for name in CHAIN_NAMES.values()}
    return {name: comparable(json.loads(api.respond(f"chains/{translation.chain_id(name)}/rules")[2]), names) for name in chains}


def recorded(chains: dict[str, Any]) -> dict[str, list[dict[str, Any]]]:
    return {name: comparable(rules(REAL, name), CHAIN_NAMES) for name in chains}


@pytest.mark.parametrize("name", ["web1", "web2", "vpn1", "db1"])
def test_the_chains_of_a_port(name: str) -> None:
    chains = translation.port_chains(next(port for port in REAL["/neutron/ports"] if port["name"] == name))
    assert served(chains) == recorded(chains)


@pytest.mark.parametrize("name", ["web", "db"])
def test_the_chains_of_a_security_group(name: str) -> None:
    chains = translation.group_chains(next(group for group in REAL["/neutron/security_groups"] if group["id"] == uuid(f"sg:{name}")))
    assert served(chains) == recorded(chains)


def test_the_chains_of_a_router() -> None:
    router = uuid("router:r-alpha")
    gateway = next(port["id"] for port in REAL["/ports"] if port.get("portAddress") == "203.0.113.10")
    floating = [floating for floating in REAL["/neutron/floating_ips"] if floating["router_id"] == router]
    floating.sort(key=lambda floating: floating["floating_ip_address"], reverse=True)  # the newest rule comes first
    chains = translation.router_chains(router, gateway, "203.0.113.10", floating)
    real = recorded(chains)
    for name in (f"OS_PRE_ROUTING_{router}", f"OS_POST_ROUTING_{router}"):
        real[name] = [rule for rule in real[name] if not rule["inPorts"]]
    assert served(chains) == real


def simulated(topology: dict[str, Any]) -> Any:
    """Return the lab's topology as a run would read it from the API."""
    api = rest.Api(topology["generation"], nsdb_objects.of(topology, State()))
    texts = "".join(collect(api) for collect in (printer.lists, printer.subnets, printer.rules, printer.neutron_copy))
    responses = [response.splitlines() for response in texts.split("### ") if response.startswith("/")]
    return topology_of({lines[0]: lines[-1] for lines in responses if " 200 " in lines[1]})


@pytest.mark.parametrize("generation", ["legacy", "v5"])
@pytest.mark.parametrize(
    ("change", "ssh", "ping", "from_outside"),
    [
        ({}, True, True, True),
        (policy.group(["in:tcp/22:10.0.0.0/24", "out:any"]), True, False, False),
        ({**policy.group(["in:tcp/22", "in:icmp"]), "lost": [0]}, False, True, False),
        ({"state": "down"}, False, False, False),
    ],
)
def test_the_simulation_agrees_with_what_the_lab_enforces(
    generation: str, change: dict[str, Any], ssh: bool, ping: bool, from_outside: bool
) -> None:
    lab = load("default", generation).topology()
    lab["vm_ports"][1].update(change)
    topology = simulated(lab)
    sender, receiver = (traceroute.vm(topology, vm["port"]) for vm in lab["vm_ports"][:2])
    questions = [
        Question(sender, receiver, Service(6, 22)),
        Question(sender, receiver),
        Question(outside(), receiver, Service(6, 22)),
        Question(sender, outside()),
        Question(sender, DHCP),
    ]
    expected = [Reachability.REACHES if passes else Reachability.BLOCKED for passes in (ssh, ping, from_outside, True, True)]
    assert [traceroute.ask(topology, question).verdict for question in questions] == expected
