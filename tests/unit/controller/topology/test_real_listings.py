# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the real API listings of both generations with ZooKeeper's tree and the agents' behaviour (tests/recorded/nsdb-and-api)."""

from __future__ import annotations

import json
from functools import cache
from pathlib import PurePosixPath

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Reachability

from tests.support.clouds import recorded_cloud
from tests.support.clouds.real_neutron import ask
from tests.support.clouds.recorded_nsdb import recording

VERSIONS = ("5.6.0", "2015.06")
# The ZooKeeper node that holds each kind of object, by release.
NODES = {
    "5.6.0": {fact: f"/midonet/zoom/0/models/{name}" for fact, name in {"ports": "Port", "chains": "Chain", "rules": "Rule"}.items()},
    "2015.06": {"ports": "/midonet/v1/ports", "chains": "/midonet/v1/chains", "rules": "/midonet/v1/rules"},
}
FLOATING_IP = "203.0.113.21"
OUTSIDE = "198.51.100.200"


def problems(listings: recorded_cloud.Listings) -> list[str]:
    """Return the sorted texts of the problems that affect a running VM."""
    return sorted(problem.text for problem in audit.problems(recorded_cloud.parse(listings)) if problem.vms)


@cache
def working_cloud(version: str) -> Topology:
    return recorded_cloud.topology_of(recording(f"{version}-agents")["api"])


@pytest.mark.parametrize("version", VERSIONS)
def test_the_api_lists_every_port_chain_and_rule_that_zookeeper_has(version):
    recorded = recording(f"{version}-every-kind")
    topology = recorded_cloud.topology_of(recorded["api"])
    nodes = [PurePosixPath(path) for path in recorded["tree"]]
    for kind, parent in NODES[version].items():
        in_zookeeper = {node.name for node in nodes if str(node.parent) == parent}
        in_api = {listed.id for listed in getattr(topology, kind).all()}
        assert in_api == in_zookeeper, kind


@pytest.mark.parametrize("version", VERSIONS)
def test_a_working_cloud_has_only_its_true_problems(version):
    """The recorded cloud really had these two: no port has 10.0.0.20, and no DHCP agent ran behind 10.0.0.2."""
    assert problems(recording(f"{version}-agents")["api"]) == [
        "DHCP on network net1 announces a route to 192.168.50.0/24 via 10.0.0.20, which no port has",
        "VMs on network net1 are told to fetch their metadata via 10.0.0.2, whose port dhcp-net1 is not active",
    ]


@pytest.mark.parametrize(
    ("version", "destination", "verdict"),
    [
        ("5.6.0", "web2", Reachability.REACHES),
        ("5.6.0", "db1", Reachability.REACHES),
        ("5.6.0", OUTSIDE, Reachability.REACHES),
        ("2015.06", "web2", Reachability.REACHES),
        ("2015.06", "db1", Reachability.REACHES),
        ("2015.06", OUTSIDE, Reachability.UNKNOWN),  # the reply comes back through DNAT, whose target this API hides
    ],
)
def test_a_ping_that_the_real_agents_carried_is_not_simulated_as_blocked(version, destination, verdict):
    answer = ask(working_cloud(version), "web1", destination, "icmp")
    assert answer.verdict is verdict, answer.summary


def test_the_api_of_2015_06_hides_the_targets_of_dnat():
    topology = working_cloud("2015.06")
    [rule] = [rule for rule in topology.rules.known if rule.type == "dnat"]
    in_zookeeper = json.loads(recording("2015.06-agents")["tree"][f"/midonet/v1/rules/{rule.id}"]["text"])["data"]
    assert in_zookeeper["natTargets"][0]["nwStart"] == "10.0.0.11"
    assert rule.targets == []

    answer = ask(topology, "external", FLOATING_IP, "icmp")
    assert answer.verdict is Reachability.UNKNOWN
    assert f"the API shows no target for NAT rule {rule.id}" in answer.summary


@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.parametrize("kind", ["dnat", "snat"])
def test_a_floating_ip_without_its_dnat_or_snat_rule_is_reported(version, kind):
    listings = recording(f"{version}-agents")["api"]
    for path in [path for path in listings if path.endswith("/rules")]:
        listings[path] = [rule for rule in listings[path] if rule["type"] != kind or FLOATING_IP not in json.dumps(rule)]
    assert any(text.startswith(f"floating IP {FLOATING_IP} of port web1 has no {kind.upper()} rule") for text in problems(listings))


def remove_rule(listings: recorded_cloud.Listings, id_prefix: str) -> dict:
    """Remove the rule whose ID begins like this from its chain, and return it."""
    chains = [rules for path, rules in listings.items() if path.endswith("/rules")]
    [(chain, rule)] = [(chain, rule) for chain in chains for rule in chain if rule["id"].startswith(id_prefix)]
    chain.remove(rule)
    return rule


@pytest.mark.parametrize(
    ("rule_id", "arguments"),
    [
        pytest.param("c06e1374", "src '!203.0.113.10/32' out-ports {port} type snat target 203.0.113.10:1-65535", id="snat"),
        pytest.param("fbcdb116", "dst 203.0.113.10/32 in-ports {port} type rev_snat", id="reverse snat"),
    ],
)
def test_before_5_0_the_fix_adds_a_lost_snat_rule_at_its_old_position(rule_id, arguments):
    listings = recording("2015.06-agents")["api"]
    rule = remove_rule(listings, rule_id)
    [port] = rule["inPorts"] or rule["outPorts"]
    command = (
        f"`midonet-cli -e chain {rule['chainId']} add rule {arguments.format(port=port)} "
        f"fragment-policy {rule['fragmentPolicy']} action accept pos {rule['position']}`"
    )
    assert any(command in problem.fix for problem in audit.problems(recorded_cloud.parse(listings)))
