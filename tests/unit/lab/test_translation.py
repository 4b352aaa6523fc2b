# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lab translates Neutron objects as a real cluster did, and its topology allows the same traffic as the lab itself."""

from __future__ import annotations

import json
import socket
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
from tests.support.lab import RunningAgents

SSH = Service(socket.IPPROTO_TCP, 22)
REAL = listings()
CHAIN_NAMES = {chain["id"]: chain["name"] for chain in REAL["/chains"]}
_IDENTITY = ("id", "chainId", "position", "uri", "jumpChainId", "jumpChainName")


def comparable(chain: list[dict[str, Any]], names: dict[str, str]) -> list[dict[str, Any]]:
    """Blank the rules' IDs, and add the name of the chain that each rule jumps to."""
    jumps = [names.get(rule.get("jumpChainId", "")) for rule in chain]
    return [{**rule, **dict.fromkeys(_IDENTITY), "jump": jump} for rule, jump in zip(chain, jumps, strict=True)]


def served(chains: dict[str, Any]) -> dict[str, list[dict[str, Any]]]:
    """Return the rules that the lab's API serves for these chains, by the chain's name."""
    api = rest.Api("v5", translation.listed(chains))
    names = {translation.chain_id(name): name for name in CHAIN_NAMES.values()}
    return {name: comparable(json.loads(api.respond(f"chains/{translation.chain_id(name)}/rules")[2]), names) for name in chains}


def recorded(chains: dict[str, Any]) -> dict[str, list[dict[str, Any]]]:
    """Return the rules that the real cluster had in the chains of the same names."""
    return {name: comparable(rules(REAL, name), CHAIN_NAMES) for name in chains}


@pytest.mark.parametrize("name", ["web1", "web2", "vpn1", "db1"])
def test_a_port_gets_the_chains_that_the_real_cluster_made(name: str) -> None:
    chains = translation.port_chains(next(port for port in REAL["/neutron/ports"] if port["name"] == name))
    assert served(chains) == recorded(chains)


@pytest.mark.parametrize("name", ["web", "db"])
def test_a_security_group_gets_the_chains_that_the_real_cluster_made(name: str) -> None:
    chains = translation.group_chains(next(group for group in REAL["/neutron/security_groups"] if group["id"] == uuid(f"sg:{name}")))
    assert served(chains) == recorded(chains)


def test_a_router_gets_the_chains_that_the_real_cluster_made() -> None:
    router, gateway_address = uuid("router:r-alpha"), "203.0.113.10"
    gateway = next(port["id"] for port in REAL["/ports"] if port.get("portAddress") == gateway_address)
    floating = [floating for floating in REAL["/neutron/floating_ips"] if floating["router_id"] == router]
    floating.sort(key=lambda floating: floating["floating_ip_address"], reverse=True)  # the newest rule comes first
    chains = translation.router_chains(router, gateway, gateway_address, floating)
    real = recorded(chains)
    for name in (f"OS_PRE_ROUTING_{router}", f"OS_POST_ROUTING_{router}"):
        real[name] = [rule for rule in real[name] if not rule["inPorts"]]  # the lab has no rules by input port
    assert served(chains) == real


def simulated(topology: dict[str, Any]) -> Any:
    """Return the lab's topology as a run would read it from the API."""
    api = rest.Api(topology["generation"], nsdb_objects.of(topology, RunningAgents()))
    texts = "".join(collect(api) for collect in (printer.lists, printer.subnets, printer.rules, printer.neutron_copy))
    responses = [response.splitlines() for response in texts.split("### ") if response.startswith("/")]
    return topology_of({lines[0]: lines[-1] for lines in responses if " 200 " in lines[1]})


@pytest.mark.parametrize("generation", ["legacy", "v5"])
@pytest.mark.parametrize(
    ("receivers_port", "blocked"),
    [
        pytest.param({}, set(), id="no security group"),
        pytest.param(policy.group(["in:tcp/22:10.0.0.0/24", "out:any"]), {"ping", "ssh from outside"}, id="only ssh from its subnet"),
        pytest.param({**policy.group(["in:tcp/22", "in:icmp"]), "lost": [0]}, {"ssh", "ssh from outside"}, id="the ssh rule is lost"),
        pytest.param({"state": "down"}, {"ssh", "ping", "ssh from outside"}, id="down"),
    ],
)
def test_the_simulation_blocks_what_the_lab_blocks(generation: str, receivers_port: dict[str, Any], blocked: set[str]) -> None:
    lab = load("default", generation).topology()
    lab["vm_ports"][1].update(receivers_port)
    topology = simulated(lab)
    sender, receiver = (traceroute.vm(topology, vm["port"]) for vm in lab["vm_ports"][:2])
    questions = {
        "ssh": Question(sender, receiver, SSH),
        "ping": Question(sender, receiver),
        "ssh from outside": Question(outside(), receiver, SSH),
        "the sender's way out": Question(sender, outside()),
        "the sender's DHCP": Question(sender, DHCP),
    }
    verdicts = {name: traceroute.ask(topology, question).verdict for name, question in questions.items()}
    assert verdicts == {name: Reachability.BLOCKED if name in blocked else Reachability.REACHES for name in questions}
