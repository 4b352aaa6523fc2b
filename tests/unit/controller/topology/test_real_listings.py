# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the real API listings of both generations with ZooKeeper's tree and the agents' behaviour (tests/recorded/nsdb-and-api)."""

from __future__ import annotations

import json

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import audit, traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Reachability
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.endpoints.resolve import resolve_endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.expected import Traffic, build_question

from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_nsdb import recording

VERSIONS = ("5.6.0", "2015.06")
# The ZooKeeper node that holds each kind of object, by release and fact.
NODES = {
    "5.6.0": {fact: f"/midonet/zoom/0/models/{name}" for fact, name in {"ports": "Port", "chains": "Chain", "rules": "Rule"}.items()},
    "2015.06": {"ports": "/midonet/v1/ports", "chains": "/midonet/v1/chains", "rules": "/midonet/v1/rules"},
}
FLOATING_IP = "203.0.113.21"


def problems(listings: recorded_cloud.Listings) -> list[str]:
    """Return the sorted texts of the problems that affect a running VM."""
    return sorted(problem.text for problem in audit.problems(recorded_cloud.topology_of(listings)) if problem.vms)


def ping(version: str, source: str, destination: str) -> traceroute.Answer:
    topology = recorded_cloud.topology_of(recording(f"{version}-agents")["api"])
    ends = (resolve_endpoint(topology, name) for name in (source, destination))
    return traceroute.ask(topology, build_question(topology, *ends, Traffic(PING)))


@pytest.mark.parametrize("version", VERSIONS)
def test_no_port_chain_or_rule_of_zookeeper_is_lost(version):
    pair = recording(f"{version}-every-kind")
    topology = recorded_cloud.topology_of(pair["api"])
    paths = [path.rpartition("/") for path in pair["tree"]]
    for fact, node in NODES[version].items():
        assert {listed.id for listed in getattr(topology, fact).all()} == {name for parent, _slash, name in paths if parent == node}


@pytest.mark.parametrize("version", VERSIONS)
def test_a_working_cloud_has_only_its_true_problems(version):
    assert problems(recording(f"{version}-agents")["api"]) == [
        "DHCP on network net1 announces a route to 192.168.50.0/24 via 10.0.0.20, which no port has",
        "VMs on network net1 are told to fetch their metadata via 10.0.0.2, whose port dhcp-net1 is not active",
    ]


@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.parametrize("destination", ["web2", "db1", "198.51.100.200"])
def test_pings_that_the_real_agents_carried_reach(version, destination):
    answer = ping(version, "web1", destination)
    is_hidden = version == "2015.06" and destination == "198.51.100.200"  # the reply comes back through DNAT
    assert answer.verdict is (Reachability.UNKNOWN if is_hidden else Reachability.REACHES), answer.summary


def test_the_api_of_2015_06_hides_the_targets_of_dnat():
    pair = recording("2015.06-agents")
    [rule] = [rule for rule in recorded_cloud.topology_of(pair["api"]).rules.known if rule.type == "dnat"]
    stored = json.loads(pair["tree"][f"/midonet/v1/rules/{rule.id}"]["text"])["data"]
    assert (rule.targets, stored["natTargets"][0]["nwStart"]) == ([], "10.0.0.11")

    answer = ping("2015.06", "external", FLOATING_IP)
    assert answer.verdict is Reachability.UNKNOWN
    assert f"the API shows no target for NAT rule {rule.id}" in answer.summary


@pytest.mark.parametrize("version", VERSIONS)
@pytest.mark.parametrize("kind", ["dnat", "snat"])
def test_a_floating_ip_that_lost_a_rule_is_still_named(version, kind):
    listings = recording(f"{version}-agents")["api"]
    for path in [path for path in listings if path.endswith("/rules")]:
        listings[path] = [rule for rule in listings[path] if rule["type"] != kind or FLOATING_IP not in json.dumps(rule)]
    assert any(text.startswith(f"floating IP {FLOATING_IP} of port web1 has no {kind.upper()} rule") for text in problems(listings))


@pytest.mark.parametrize(
    ("lost", "fields"),
    [
        ("c06e1374", "src '!203.0.113.10/32' out-ports PORT type snat target 203.0.113.10:1-65535"),
        ("fbcdb116", "dst 203.0.113.10/32 in-ports PORT type rev_snat"),
    ],
)
def test_a_lost_snat_rule_is_added_in_its_place_before_5_0(lost, fields):
    listings = recording("2015.06-agents")["api"]
    [(path, rule)] = [(path, rule) for path in listings if path.endswith("/rules") for rule in listings[path] if lost in rule["id"]]
    listings[path].remove(rule)
    [port] = rule["inPorts"] or rule["outPorts"]
    fields = f"{fields.replace('PORT', port)} fragment-policy {rule['fragmentPolicy']}"
    command = f"`midonet-cli -e chain {rule['chainId']} add rule {fields} action accept pos {rule['position']}`"
    assert any(command in problem.fix for problem in audit.problems(recorded_cloud.topology_of(listings)))
