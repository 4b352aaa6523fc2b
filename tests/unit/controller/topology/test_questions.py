# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test traces through the recorded Neutron cloud: the verdict, and the object responsible for it."""

from __future__ import annotations

import json

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import (
    DHCP,
    METADATA,
    Endpoint,
    address,
    outside,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import Assumptions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import Question, Reachability
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute.next_hop import next_hop

from tests.support.clouds import recorded_cloud
from tests.support.clouds.recorded_cloud import chain_id, ingress_chain, midonet_port, parse, prepend_rule, rules, uuid

HTTP, SSH, POSTGRES, HTTPS, SMTP = (Service(TCP, port) for port in (80, 22, 5432, 443, 25))
GRE = Service(47)
VIP = "10.0.1.50"  # its pool has web1 and web2
DB_INGRESS = ingress_chain("db")
SPECIAL = {"outside": outside(), "dhcp": DHCP, "metadata": METADATA}


def endpoint(topology: Topology, name: str) -> Endpoint:
    """Return the endpoint for an address, a VM's name, or one of outside, dhcp and metadata."""
    if name[0].isdigit():
        return address(name)
    return SPECIAL.get(name) or traceroute.vm(topology, uuid(f"port:{name}"))


def ask(topology: Topology, source: str, destination: str, service: Service = PING, assumptions: Assumptions | None = None):
    return traceroute.ask(topology, Question(endpoint(topology, source), endpoint(topology, destination), service), assumptions)


@pytest.mark.parametrize(
    ("source", "destination", "service"),
    [
        ("web1", "db1", POSTGRES),
        ("tool1", "web1", SSH),
        ("outside", "web1", HTTP),  # at its floating IP
        ("tool1", "outside", PING),  # through SNAT
        ("app1", "web1", HTTP),  # from another project
        ("pub1", "web1", HTTP),  # from the external network
        ("tool1", VIP, HTTP),
        ("db1", "192.168.50.7", HTTPS),  # r-alpha routes this network to the VM vpn1
        ("web1", "10.0.1.1", PING),  # its router
        ("web1", "dhcp", PING),
        ("web1", "metadata", PING),
    ],
)
def test_the_healthy_cloud_carries_what_its_tenants_allow(source, destination, service):
    answer = ask(recorded_cloud.topology(), source, destination, service)
    assert answer.verdict is Reachability.REACHES
    assert all(round_trip.explanation is None for round_trip in answer.round_trips)


@pytest.mark.parametrize(
    ("variant", "source", "destination", "service", "blamed", "nature", "fix"),
    [
        (
            "healthy",
            "tool1",
            "db1",
            POSTGRES,
            "security group db",
            "choice",
            "--ingress --protocol tcp --dst-port 5432 --remote-ip 10.0.1.30/32",
        ),
        ("healthy", "db1", "web1", HTTP, "security group db", "choice", "--egress"),
        ("healthy", "app2", "outside", SMTP, "firewall", "choice", "firewall-show"),
        ("healthy", "outside", "app1", Service(TCP, 8080), "firewall", "choice", "firewall-show"),
        ("healthy", "outside", "tool1", PING, "port tool1", "choice", "floating ip create"),
        ("healthy", "tool1", "outside", GRE, "router r-alpha", "choice", "a floating IP"),
        ("healthy", "db1", "10.0.1.100", HTTPS, "port web-vip", "choice", "gratuitous ARP reply"),
        ("healthy", "web1", "10.0.1.77", PING, "network alpha-web", "choice", ""),
        ("rule-missing", "outside", "web1", HTTP, "security group rule 9f1d", "fault", "midonet_object=9f1d"),
        ("rule-missing", "outside", "web1", HTTPS, "security group web", "choice", "--dst-port 443"),
        ("no-default-route", "tool1", "outside", PING, "router r-alpha", "fault", "dst 0.0.0.0/0 gw 203.0.113.1 port"),
        ("no-default-route", "outside", "web1", HTTP, "router r-alpha", "fault", "dst 0.0.0.0/0 gw 203.0.113.1 port"),
        ("router-interface-missing", "web1", "db1", POSTGRES, "router r-alpha", "choice", "router add subnet"),
        ("router-interface-missing", "db1", "outside", HTTPS, "network alpha-db", "choice", "router add subnet"),
        ("snat-disabled", "tool1", "outside", PING, "router r-alpha", "choice", "--enable-snat"),
        ("floating-ip-without-dnat", "outside", "web1", HTTP, "floating IP 203.0.113.21", "fault", "floating ip set"),
        ("dhcp-disabled", "web1", "dhcp", PING, "subnet alpha-web", "choice", "subnet set --dhcp"),
        ("blackhole-route", "web1", "db1", POSTGRES, "route 10.0.2.0/25", "choice", "delete route"),
        ("port-down", "web1", "db1", POSTGRES, "port db1", "choice", "port set --enable"),
        ("port-down", "db1", "dhcp", PING, "port db1", "choice", "port set --enable"),
        ("remote-group-stale", "web1", "db1", POSTGRES, "security group web", "fault", "midonet_repair=addresses"),
        ("router-down", "web1", "outside", PING, "router r-alpha", "choice", "router set --enable"),
        ("chains-by-hand", "tool1", "web1", Service(TCP, 81), "rule 93a4", "choice", "delete rule"),
        ("routes-by-hand", "tool1", "192.168.70.1", PING, "route 192.168.70.0/24 from 10.0.1.30/32", "choice", "delete route"),
    ],
    ids=[
        "no ingress rule admits tool1",
        "no egress rule lets db1 out",
        "the firewall of r-beta stops SMTP going out",
        "the firewall of r-beta stops port 8080 coming in",
        "tool1 has no floating IP",
        "SNAT cannot translate GRE",
        "the address is reserved by an unbound port",
        "nobody has the address",
        "MidoNet has lost Neutron's rule for port 80",
        "Neutron never had a rule for port 443",
        "no default route for the request",
        "no default route for the reply",
        "the receiver's network was detached in Neutron",
        "the sender's network was detached in Neutron",
        "SNAT is disabled",
        "the DNAT rule of web1 is lost",
        "DHCP is disabled",
        "a black hole covers db1",
        "the receiver's port is disabled",
        "the DHCP client's port is disabled",
        "the address group of web lacks web1",
        "the router is disabled",
        "a hand-made rule",
        "a hand-made route for tool1 alone",
    ],
)
def test_a_blocked_trace_names_the_deciding_object_and_its_fix(variant, source, destination, service, blamed, nature, fix):
    """`variant` is a recorded state of the cloud. The object blocks by a fault, or by somebody's choice."""
    topology = recorded_cloud.topology(variant)
    answer = ask(topology, source, destination, service)
    explanation = answer.round_trip.explanation
    assert answer.verdict is Reachability.BLOCKED
    assert str(explanation.subject).startswith(blamed)
    assert explanation.is_fault is (nature == "fault")
    assert fix in explanation.fix
    narration = traceroute.narrate(topology, answer.round_trip)
    [stop] = [line for line in (*narration.request, *narration.reply) if line.stops]
    assert stop.text == explanation.text


def test_agents_disagree_about_a_deleted_chain():
    """The deleted chain belongs to other ports, but an agent that starts later cannot load their network, which tool1 is on too."""
    answer = ask(recorded_cloud.topology("chain-deleted"), "tool1", "vpn1")
    assert answer.verdict is Reachability.DEPENDS
    assert "if the agent started after the chain was deleted: security group web has lost a chain" in answer.summary


def test_a_deleted_chain_is_noticed_without_the_rules_of_the_ports_that_use_it():
    """The chain of security group web is deleted. The filters that jump to it are not on the path, and were not read."""
    bodies = recorded_cloud.listings("chain-deleted")
    for name in ("web1", "web2", "lb"):
        del bodies[f"/chains/{recorded_cloud.topology().ports[uuid(f'port:{name}')].out_filter}/rules"]
    assert ask(parse(bodies), "tool1", "vpn1").verdict is Reachability.DEPENDS


def test_the_narration_shows_the_headers_after_each_nat():
    """app1 and web1 both have 10.0.1.11, in different projects. The floating IP of app1 is 203.0.113.31, and that of web1 203.0.113.21."""
    topology = recorded_cloud.topology()
    narration = traceroute.narrate(topology, ask(topology, "app1", "web1", HTTP).round_trip)
    assert [(str(line.device), line.headers) for line in narration.request if line.headers] == [
        ("network beta-net", "tcp 10.0.1.11:49152 > 203.0.113.21:80"),
        ("router r-beta", "tcp 203.0.113.31:49152 > 203.0.113.21:80"),
        ("router r-alpha", "tcp 203.0.113.31:49152 > 10.0.1.11:80"),
        ("network alpha-web", "tcp 203.0.113.31:49152 > 10.0.1.11:80"),
    ]
    assert any(line.text.startswith("security group web lets it in: tcp") for line in narration.request)


@pytest.mark.parametrize(
    ("destination", "service", "receivers"), [(VIP, HTTP, ["web1", "web2"]), ("outside", PING, ["uplink:gw1", "uplink:gw2"])]
)
def test_each_pool_member_and_each_uplink_gets_a_round_trip(destination, service, receivers):
    answer = ask(recorded_cloud.topology(), "tool1", destination, service)
    assert {round_trip.arrival.port for round_trip in answer.round_trips} == {uuid(f"port:{name}") for name in receivers}


def test_a_floating_ip_without_its_snat_rule_loses_the_reply():
    bodies = recorded_cloud.listings()
    for chain in ("OS_FLOAT_SNAT_EXACT_", "OS_FLOAT_SNAT_"):
        rules(bodies, chain + uuid("router:r-alpha")).clear()
    answer = ask(parse(bodies), "outside", "web1", HTTP)
    assert answer.verdict is Reachability.BLOCKED
    assert "the reply is lost, because floating IP 203.0.113.21 of port web1 has no SNAT rule" in answer.summary


@pytest.mark.parametrize(
    ("agent_serves_metadata", "verdict"), [(True, Reachability.REACHES), (False, Reachability.BLOCKED), (None, Reachability.DEPENDS)]
)
def test_with_the_dhcp_port_unbound_metadata_needs_the_agents_proxy(agent_serves_metadata, verdict):
    bodies = recorded_cloud.listings()
    midonet_port(bodies, "dhcp:alpha-web")["hostId"] = None
    bodies[f"/bridges/{uuid('net:alpha-web')}/dhcp"][0]["opt121Routes"] = []
    answer = ask(parse(bodies), "web1", "metadata", assumptions=Assumptions(agent_metadata=agent_serves_metadata))
    assert answer.verdict is verdict


@pytest.mark.parametrize(("enabled", "gateway"), [(True, "10.0.1.20"), (False, "10.0.1.1")])
def test_the_router_option_of_a_lease_counts_only_while_dhcp_is_enabled(enabled, gateway):
    """10.0.1.1 is the subnet's own gateway."""
    bodies = recorded_cloud.listings()
    dhcp = f"/bridges/{uuid('net:alpha-web')}/dhcp"
    bodies[dhcp][0] |= {"enabled": enabled, "opt121Routes": []}
    for lease in bodies[f"{dhcp}/10.0.1.0_24/hosts"]:
        lease["extraDhcpOpts"] = [{"optName": "router", "optValue": "10.0.1.20"}]
    topology = parse(bodies)
    assert next_hop(topology, endpoint(topology, "web1"), "192.0.2.7") == gateway


def cut_listing(bodies):
    path = f"/chains/{chain_id(bodies, DB_INGRESS)}/rules"
    bodies[path] = json.dumps(bodies[path])[:-300]


def unread_routes(bodies):
    del bodies[f"/routers/{uuid('router:r-alpha')}/routes"]


def unknown_rule_type(bodies):
    rules(bodies, DB_INGRESS)[0]["type"] = "l2_transform"


def unknown_condition(bodies):
    rules(bodies, DB_INGRESS)[0]["matchPhaseOfTheMoon"] = True


def malformed_address(bodies):
    rules(bodies, DB_INGRESS)[0] |= {"nwSrcAddress": "10.0.0.300", "nwSrcLength": 8}


def dangling_peer(bodies):
    bodies["/ports"] = [port for port in bodies["/ports"] if port.get("portAddress") != "10.0.2.1"]


def unread_group(bodies):
    del bodies[f"/ip_addr_groups/{uuid('sg:web')}/ip_addrs"]


@pytest.mark.parametrize(
    "damage", [cut_listing, unread_routes, unknown_rule_type, unknown_condition, malformed_address, dangling_peer, unread_group]
)
def test_a_path_that_cannot_be_simulated_is_unknown_and_not_allowed(damage):
    bodies = recorded_cloud.listings()
    damage(bodies)
    answer = ask(recorded_cloud.topology_of(bodies), "web1", "db1", POSTGRES)
    assert answer.verdict is Reachability.UNKNOWN
    assert "was not simulated: " in answer.summary


def test_a_chain_that_jumps_to_itself_still_admits_the_connection():
    bodies = recorded_cloud.listings()
    prepend_rule(bodies, DB_INGRESS, type="jump", jumpChainId=chain_id(bodies, DB_INGRESS))
    assert ask(parse(bodies), "web1", "db1", POSTGRES).verdict is Reachability.REACHES


def test_a_routing_loop_is_reported():
    """The edge router sends the outside address back to the gateway port of r-alpha."""
    bodies = recorded_cloud.listings()
    edge = bodies[f"/routers/{uuid('router:edge')}/routes"]
    edge.append({**edge[0], "dstNetworkAddr": "192.0.2.0", "nextHopGateway": "203.0.113.10"})
    answer = ask(parse(bodies), "web1", "outside")
    assert answer.verdict is Reachability.BLOCKED
    assert "circles" in answer.summary


def test_an_id_with_a_backtick_cannot_break_out_of_the_printed_command():
    bodies = recorded_cloud.listings("blackhole-route")
    for route in bodies[f"/routers/{uuid('router:r-alpha')}/routes"]:
        route["id"] = "a` b"
    fix = ask(parse(bodies), "web1", "db1", POSTGRES).round_trip.explanation.fix
    assert fix.count("`") == 2
    assert """delete route 'a'"'"' b'`""" in fix
