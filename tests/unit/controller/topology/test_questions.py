# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test traces through the recorded Neutron cloud: the verdict, and the object responsible for it."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import (
    DHCP,
    METADATA,
    Endpoint,
    address,
    outside,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import Assumptions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, Reachability
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute.next_hop import next_hop

from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_cloud import rules, uuid

HTTP, SSH, POSTGRES, HTTPS, SMTP = (Service(6, port) for port in (80, 22, 5432, 443, 25))
SPECIAL = {"outside": outside(), "dhcp": DHCP, "metadata": METADATA}


def end(topology: Topology, name: str) -> Endpoint:
    if name[0].isdigit():
        return address(name)
    return SPECIAL.get(name) or traceroute.vm(topology, uuid(f"port:{name}"))


def ask(topology: Topology, source: str, destination: str, service: Service = PING, assumptions: Assumptions | None = None):
    return traceroute.ask(topology, Question(end(topology, source), end(topology, destination), service), assumptions)


@pytest.mark.parametrize(
    ("source", "destination", "service"),
    [
        ("web1", "db1", POSTGRES),
        ("tool1", "web1", SSH),
        ("outside", "web1", HTTP),
        ("tool1", "outside", PING),
        ("app1", "web1", HTTP),
        ("pub1", "web1", HTTP),
        ("tool1", "10.0.1.50", HTTP),
        ("db1", "192.168.50.7", HTTPS),
        ("web1", "10.0.1.1", PING),
        ("web1", "dhcp", PING),
        ("web1", "metadata", PING),
    ],
)
def test_what_the_healthy_cloud_allows(source, destination, service):
    answer = ask(recorded_cloud.topology(), source, destination, service)
    assert answer.verdict is Reachability.REACHES
    assert all(round_trip.explanation is None for round_trip in answer.round_trips)


@pytest.mark.parametrize(
    ("variant", "source", "destination", "service", "subject", "is_fault", "fix"),
    [
        (
            "healthy",
            "tool1",
            "db1",
            POSTGRES,
            "security group db",
            False,
            "--ingress --protocol tcp --dst-port 5432 --remote-ip 10.0.1.30/32",
        ),
        ("healthy", "db1", "web1", HTTP, "security group db", False, "--egress"),
        ("healthy", "app2", "outside", SMTP, "firewall", False, "firewall-show"),
        ("healthy", "outside", "app1", Service(6, 8080), "firewall", False, "firewall-show"),
        ("healthy", "outside", "tool1", PING, "port tool1", False, "floating ip create"),
        ("healthy", "tool1", "outside", Service(47), "router r-alpha", False, "a floating IP"),
        ("healthy", "db1", "10.0.1.100", HTTPS, "port web-vip", False, "gratuitous ARP reply"),
        ("healthy", "web1", "10.0.1.77", PING, "network alpha-web", False, ""),
        ("rule-missing", "outside", "web1", HTTP, "security group rule 9f1d", True, "midonet_object=9f1d"),
        ("rule-missing", "outside", "web1", HTTPS, "security group web", False, "--dst-port 443"),
        ("no-default-route", "tool1", "outside", PING, "router r-alpha", True, "dst 0.0.0.0/0 gw 203.0.113.1 port"),
        ("no-default-route", "outside", "web1", HTTP, "router r-alpha", True, "dst 0.0.0.0/0 gw 203.0.113.1 port"),
        ("router-interface-missing", "web1", "db1", POSTGRES, "router r-alpha", False, "router add subnet"),
        ("router-interface-missing", "db1", "outside", HTTPS, "network alpha-db", False, "router add subnet"),
        ("snat-disabled", "tool1", "outside", PING, "router r-alpha", False, "--enable-snat"),
        ("floating-ip-without-dnat", "outside", "web1", HTTP, "floating IP 203.0.113.21", True, "floating ip set"),
        ("dhcp-disabled", "web1", "dhcp", PING, "subnet alpha-web", False, "subnet set --dhcp"),
        ("blackhole-route", "web1", "db1", POSTGRES, "route 10.0.2.0/25", False, "delete route"),
        ("port-down", "web1", "db1", POSTGRES, "port db1", False, "port set --enable"),
        ("port-down", "db1", "dhcp", PING, "port db1", False, "port set --enable"),
        ("remote-group-stale", "web1", "db1", POSTGRES, "security group web", True, "midonet_repair=addresses"),
        ("router-down", "web1", "outside", PING, "router r-alpha", False, "router set --enable"),
        ("chains-by-hand", "tool1", "web1", Service(6, 81), "rule 93a4", False, "delete rule"),
        ("routes-by-hand", "tool1", "192.168.70.1", PING, "route 192.168.70.0/24 from 10.0.1.30/32", False, "delete route"),
    ],
)
def test_the_deciding_object(variant, source, destination, service, subject, is_fault, fix):
    topology = recorded_cloud.topology(variant)
    answer = ask(topology, source, destination, service)
    explanation = answer.round_trip.explanation
    assert answer.verdict is Reachability.BLOCKED
    assert str(explanation.subject).startswith(subject)
    assert explanation.is_fault is is_fault
    assert fix in explanation.fix
    narration = traceroute.narrate(topology, answer.round_trip)
    assert [line.text for line in (*narration.request, *narration.reply) if line.stops] == [explanation.text]


def test_agents_disagree_about_a_deleted_chain():
    answer = ask(recorded_cloud.topology("chain-deleted"), "tool1", "vpn1")
    assert answer.verdict is Reachability.DEPENDS
    assert "if the agent started after the chain was deleted: security group web has lost a chain" in answer.summary


def test_a_deleted_chain_is_noticed_without_the_rules_of_the_ports_that_use_it():
    bodies = recorded_cloud.listings("chain-deleted")
    for name in ("web1", "web2", "lb"):
        del bodies[f"/chains/{recorded_cloud.topology().ports[uuid(f'port:{name}')].out_filter}/rules"]
    assert ask(recorded_cloud.topology_of(bodies), "tool1", "vpn1").verdict is Reachability.DEPENDS


def test_steps_show_each_rewrite():
    topology = recorded_cloud.topology()
    narration = traceroute.narrate(topology, ask(topology, "app1", "web1", HTTP).round_trip)
    assert [(str(line.device), line.headers) for line in narration.request if line.headers] == [
        ("network beta-net", "tcp 10.0.1.11:49152 > 203.0.113.21:80"),
        ("router r-beta", "tcp 203.0.113.31:49152 > 203.0.113.21:80"),
        ("router r-alpha", "tcp 203.0.113.31:49152 > 10.0.1.11:80"),
        ("network alpha-web", "tcp 203.0.113.31:49152 > 10.0.1.11:80"),
    ]
    assert any(line.text.startswith("security group web lets it in: tcp") for line in narration.request)


def test_each_pool_member_and_uplink_is_a_journey():
    topology = recorded_cloud.topology()
    members = {round_trip.arrival.port for round_trip in ask(topology, "tool1", "10.0.1.50", HTTP).round_trips}
    uplinks = {round_trip.arrival.port for round_trip in ask(topology, "tool1", "outside").round_trips}
    assert members == {uuid("port:web1"), uuid("port:web2")}
    assert uplinks == {uuid("port:uplink:gw1"), uuid("port:uplink:gw2")}


def test_a_reply_from_another_address_does_not_count():
    bodies = recorded_cloud.listings()
    for chain in ("OS_FLOAT_SNAT_EXACT_", "OS_FLOAT_SNAT_"):
        rules(bodies, chain + uuid("router:r-alpha")).clear()
    answer = ask(recorded_cloud.topology_of(bodies), "outside", "web1", HTTP)
    assert answer.verdict is Reachability.BLOCKED
    assert "the reply is lost, because floating IP 203.0.113.21 of port web1 has no SNAT rule" in answer.summary


def test_metadata_without_the_agents_proxy_needs_the_dhcp_port():
    bodies = recorded_cloud.listings()
    next(port for port in bodies["/ports"] if port["id"] == uuid("port:dhcp:alpha-web"))["hostId"] = None
    bodies[f"/bridges/{uuid('net:alpha-web')}/dhcp"][0]["opt121Routes"] = []
    topology = recorded_cloud.topology_of(bodies)
    assert ask(topology, "web1", "metadata", assumptions=Assumptions(agent_metadata=True)).verdict is Reachability.REACHES
    assert ask(topology, "web1", "metadata", assumptions=Assumptions(agent_metadata=False)).verdict is Reachability.BLOCKED
    assert ask(topology, "web1", "metadata").verdict is Reachability.DEPENDS


@pytest.mark.parametrize(("enabled", "gateway"), [(True, "10.0.1.20"), (False, "10.0.1.1")])
def test_the_router_option_of_a_lease_counts_only_while_dhcp_is_enabled(enabled, gateway):
    bodies = recorded_cloud.listings()
    dhcp = f"/bridges/{uuid('net:alpha-web')}/dhcp"
    bodies[dhcp][0] |= {"enabled": enabled, "opt121Routes": []}
    for lease in bodies[f"{dhcp}/10.0.1.0_24/hosts"]:
        lease["extraDhcpOpts"] = [{"optName": "router", "optValue": "10.0.1.20"}]
    topology = recorded_cloud.topology_of(bodies)
    assert next_hop(topology, end(topology, "web1"), "192.0.2.7") == gateway


INGRESS = f"OS_SG_{uuid('sg:db')}_INGRESS"


def cut_listing(bodies):
    chain = next(chain["id"] for chain in bodies["/chains"] if chain["name"] == INGRESS)
    bodies[f"/chains/{chain}/rules"] = recorded_cloud.as_output({"": bodies[f"/chains/{chain}/rules"]}).split("\n")[-2][:-300]


def unread_routes(bodies):
    del bodies[f"/routers/{uuid('router:r-alpha')}/routes"]


def unknown_rule_type(bodies):
    rules(bodies, INGRESS)[0]["type"] = "l2_transform"


def unknown_condition(bodies):
    rules(bodies, INGRESS)[0]["matchPhaseOfTheMoon"] = True


def malformed_address(bodies):
    rules(bodies, INGRESS)[0] |= {"nwSrcAddress": "10.0.0.300", "nwSrcLength": 8}


def dangling_peer(bodies):
    bodies["/ports"] = [port for port in bodies["/ports"] if port.get("portAddress") != "10.0.2.1"]


def unread_group(bodies):
    del bodies[f"/ip_addr_groups/{uuid('sg:web')}/ip_addrs"]


@pytest.mark.parametrize(
    "damage", [cut_listing, unread_routes, unknown_rule_type, unknown_condition, malformed_address, dangling_peer, unread_group]
)
def test_what_cannot_be_simulated_is_never_allowed(damage):
    bodies = recorded_cloud.listings()
    damage(bodies)
    answer = ask(recorded_cloud.topology_of(bodies), "web1", "db1", POSTGRES)
    assert answer.verdict is Reachability.UNKNOWN
    assert "was not simulated: " in answer.summary


def test_a_loop_of_jumps_ends():
    bodies = recorded_cloud.listings()
    ingress = rules(bodies, INGRESS)
    ingress.insert(0, {"id": "1", "type": "jump", "position": 0, "jumpChainId": ingress[0]["chainId"]})
    assert ask(recorded_cloud.topology_of(bodies), "web1", "db1", POSTGRES).verdict is Reachability.REACHES


def test_a_loop_of_routes_ends():
    bodies = recorded_cloud.listings()
    edge = bodies[f"/routers/{uuid('router:edge')}/routes"]
    edge.append({**edge[0], "dstNetworkAddr": "192.0.2.0", "nextHopGateway": "203.0.113.10"})
    answer = ask(recorded_cloud.topology_of(bodies), "web1", "outside")
    assert answer.verdict is Reachability.BLOCKED
    assert "circles" in answer.summary


def test_values_cannot_break_out_of_a_command():
    bodies = recorded_cloud.listings("blackhole-route")
    for route in bodies[f"/routers/{uuid('router:r-alpha')}/routes"]:
        route["id"] = "a` b"
    fix = ask(recorded_cloud.topology_of(bodies), "web1", "db1", POSTGRES).round_trip.explanation.fix
    assert fix.count("`") == 2
    assert """delete route 'a'"'"' b'`""" in fix
