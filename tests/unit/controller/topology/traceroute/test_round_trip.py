# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test ARP, request and reply between two endpoints, on the topology of small_cloud.py."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import DHCP, METADATA, Endpoint, address
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    ARP_REQUEST,
    BROADCAST_MAC,
    CLIENT_PORT,
    ECHO_REQUEST,
    ICMP,
    REMOTE_MAC,
    SCTP,
    TCP,
    UDP,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import Assumptions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import narrate
from msgspec.structs import replace

from tests.support.clouds.small_cloud import BACK_GATEWAY, DB, FRAGMENTATION_NEEDED, FRONT_GATEWAY, MAC, UPLINK, WEB, WEB2, nat, rule
from tests.support.clouds.small_neutron_cloud import FLOATING, OUTSIDE, UUID, NeutronCloud

GRE = 47
UNUSED = "10.0.1.99"  # on the network of web
AUDITED = "the text of a problem that the audit has found"
WEB_VM = Endpoint("vm", "web", WEB, "web", MAC["web"])
WEB2_VM = Endpoint("vm", "web2", WEB2, "web2", MAC["web2"])
DB_VM = Endpoint("vm", "db", DB, "db", MAC["db"])


@pytest.fixture
def cloud():
    return NeutronCloud()


def narration_of(cloud, *question, **options):
    return narrate(cloud.topology(), cloud.ask(*question, **options).round_trip)


def texts(lines):
    return [line.text for line in lines]


def forget_mac_entry(cloud, port):
    """Remove a port from its bridge's MAC table, so that frames for it are flooded."""
    cloud.table_entries = [entry for entry in cloud.table_entries if entry.get("port") != port]


def add_port_before_web2(cloud):
    """Add the bound port "third" to network front, so that it gets the first copy of a flood."""
    cloud.ports = {"third": cloud.ports["web2"] | {"id": "third"}} | cloud.ports


# ---- the request and the summary


@pytest.mark.parametrize(("service", "traffic"), [(Service(TCP, 80), "on tcp/80"), (ANY, "with icmp")])
def test_the_summary_names_the_traffic(cloud, service, traffic):
    assert cloud.ask("web", "db", service).summary == f"the virtual topology lets web reach db {traffic}"


def test_the_summary_mentions_the_reply_only_if_the_request_arrived(cloud):
    """A port's inbound chain filters what its VM sends, so db receives but cannot send."""
    cloud.filter_in("db", rule("drop"))
    to_db = cloud.ask("web", "db")
    assert to_db.round_trip.arrival.port == "db"
    assert to_db.summary.startswith("web cannot reach db on tcp/80: the reply is lost, because ")
    assert "reply" not in cloud.ask("db", "web").summary


@pytest.mark.parametrize(
    ("service", "protocol", "ports"),
    [
        pytest.param(PING, ICMP, (ECHO_REQUEST, 0), id="ping"),
        pytest.param(ANY, ICMP, (ECHO_REQUEST, 0), id="no protocol"),
        pytest.param(Service(TCP, 22), TCP, (CLIENT_PORT, 22), id="tcp"),
        pytest.param(Service(TCP), TCP, (CLIENT_PORT, 0), id="no port"),
        pytest.param(Service(UDP, 53), UDP, (CLIENT_PORT, 53), id="udp"),
        pytest.param(Service(GRE), GRE, (0, 0), id="gre"),
        pytest.param(Service(SCTP, 9, client_port=0), SCTP, (0, 9), id="client port"),
        pytest.param(Service(ICMP, icmp=FRAGMENTATION_NEEDED), ICMP, FRAGMENTATION_NEEDED, id="type and code"),
        pytest.param(Service(UDP, 53, fragment="first"), UDP, (CLIENT_PORT, 53), id="first fragment"),
        pytest.param(Service(ICMP, fragment="later"), ICMP, (0, 0), id="later fragment"),
    ],
)
def test_the_request_has_the_headers_of_its_service(cloud, service, protocol, ports):
    packet = cloud.ask("web", "db", service).round_trip.arrival.packet
    assert packet.protocol == protocol
    assert (packet.source_port, packet.destination_port) == ports
    assert packet.fragment == service.fragment


@pytest.mark.parametrize(
    ("source", "destination", "reason"),
    [
        (replace(WEB_VM, kind="address"), "db", "the source must be a VM"),
        (replace(WEB_VM, mac=None), DHCP, "does not tell the MAC"),
        (replace(WEB_VM, address=None), "db", "does not tell the MAC"),
        (WEB_VM, Endpoint("vm", "db", None, "db"), "does not tell an IPv4 address of db"),
        (WEB_VM, address("nonsense"), "is not an address"),
    ],
)
def test_an_incomplete_endpoint_gives_an_unknown_verdict(cloud, source, destination, reason):
    answer = cloud.ask(source, destination)
    assert answer.verdict.value == "unknown"
    assert "was not simulated" in answer.summary
    assert reason in answer.summary


@pytest.mark.parametrize(("unread", "label"), [("r.routes", "a router's routes"), ("ports", "the list of ports")])
def test_the_summary_names_a_list_that_could_not_be_read(cloud, unread, label):
    cloud.unread = {unread}
    assert f"{label} could not be read" in cloud.ask("web", "db").summary


@pytest.mark.parametrize(
    ("service", "verdict"),
    [
        pytest.param(Service(ICMP, icmp=FRAGMENTATION_NEEDED), "reaches", id="an ICMP error needs none"),
        pytest.param(Service(UDP, fragment="later"), "reaches", id="a later fragment needs none"),
        pytest.param(Service(ICMP, icmp=(ECHO_REQUEST, 0)), "blocked", id="a ping needs one"),
    ],
)
def test_a_receiver_that_may_not_send_is_reached_only_by_traffic_that_needs_no_reply(cloud, service, verdict):
    cloud.filter_in("db", rule("drop"))
    assert cloud.verdict("web", "db", service) == verdict
    assert cloud.verdict("db", "web", service) == "blocked"


# ---- uplinks


def add_uplink_that_drops(cloud):
    cloud.add_router_port("second", "r", "192.0.2.1", host_id="gw2", interface="eth2", active=True)
    cloud.filter_in("second", rule("drop"))


def test_with_one_uplink_the_verdict_has_no_condition_about_the_way_in(cloud):
    answer = cloud.ask(OUTSIDE, "web")
    assert answer.verdict.value == "reaches"
    assert "enters by" not in str(answer.round_trip.conditions)


def test_the_verdict_depends_on_the_uplink_if_one_of_two_drops(cloud):
    add_uplink_that_drops(cloud)
    answer = cloud.ask(OUTSIDE, "web")
    assert answer.verdict.value == "depends"
    assert " if it enters by " in answer.summary


@pytest.mark.parametrize(
    ("action", "is_second_active", "verdict"), [("accept", True, "unknown"), ("drop", True, "depends"), ("drop", False, "blocked")]
)
def test_an_uplink_whose_filter_was_not_read_counts_only_while_it_is_active(cloud, action, is_second_active, verdict):
    """`action` is what the first uplink does. The filter of the second is unknown."""
    cloud.filter_in("uplink", rule(action))
    add_uplink_that_drops(cloud)
    cloud.unread.add("second-in.rules")
    cloud.ports["second"]["active"] = is_second_active
    assert cloud.verdict(OUTSIDE, "web") == verdict


def test_nothing_enters_if_all_uplinks_are_inactive(cloud):
    add_uplink_that_drops(cloud)
    cloud.ports["uplink"]["active"] = cloud.ports["second"]["active"] = False
    narration = narration_of(cloud, OUTSIDE, "web")
    assert texts(narration.request) == ["no uplink of router r is active"]
    assert texts(narration.reply) == []


def test_nothing_enters_if_no_uplink_is_bound(cloud):
    cloud.ports["uplink"] |= {"host_id": None, "active": False}
    assert "no virtual router has an uplink" in cloud.explain(OUTSIDE, "web").text


@pytest.mark.parametrize("destination", [OUTSIDE, address(OUTSIDE.address)], ids=["as the outside", "as an address"])
def test_an_outside_address_is_reached_at_the_uplink(cloud, destination):
    assert cloud.verdict("web", destination) == "reaches"


def test_a_vm_is_not_mistaken_for_the_outside(cloud):
    """The route sends the outside's address to db."""
    cloud.add_route("198.51.100.0/24", port="r-back", gateway=DB)
    assert "goes to port db instead" in cloud.explain("web", OUTSIDE).text


@pytest.mark.parametrize("destination", [OUTSIDE, address(DB)], ids=["the outside", "its own address"])
def test_a_port_that_neutron_does_not_know_may_lead_anywhere(cloud, destination):
    """The route sends the outside's address to db."""
    cloud.add_route("198.51.100.0/24", port="r-back", gateway=DB)
    cloud.remove_neutron_port("db")
    assert cloud.ask("web", destination).round_trip.arrival.port == "db"


def test_the_outside_replies_from_a_placeholder_mac(cloud):
    reply = cloud.ask("web", OUTSIDE).round_trip.reply
    assert reply.steps[0].packet.source_mac == REMOTE_MAC == "02:00:00:00:00:01"


# ---- ARP and floods


@pytest.mark.parametrize("destination", ["web2", address(WEB2)], ids=["as a VM", "as an address"])
def test_a_flooded_arp_request_is_answered_by_the_vm_that_has_the_address(cloud, destination):
    cloud.remove_from_tables("web2")
    assert cloud.verdict("web", destination) == "reaches"


def test_nobody_answers_arp_for_an_unused_address(cloud):
    cloud.remove_from_tables("web2")
    assert cloud.explain("web", address(UNUSED)).text == f"no active port of network front has the address {UNUSED}"
    assert cloud.verdict("web", replace(WEB2_VM, target_address=UNUSED)) == "blocked"


def test_unanswered_arp_is_blamed_on_a_problem_with_that_address(cloud):
    cloud.add_problem(AUDITED, f"{UNUSED}/32")
    assert cloud.explain("web", address(UNUSED)).text == AUDITED


def test_a_vm_that_neutron_does_not_know_answers_arp_for_the_address_that_the_user_gave(cloud):
    cloud.remove_from_tables("web2")
    cloud.remove_neutron_port("web2")
    assert cloud.verdict("web", WEB2_VM) == "reaches"
    assert cloud.explain("web", address(UNUSED)).text == f"the topology does not tell who answers ARP for {UNUSED}"


def test_a_port_that_neutron_does_not_know_may_answer_arp_for_any_address(cloud):
    cloud.add_port("third", "front", host_id="compute1", interface="tap3")
    assert cloud.verdict("web", address(UNUSED)) == "unknown"


def test_arp_is_unanswered_on_a_network_without_other_ports(cloud):
    """The VM db is the only one on network back, and asks for a gateway that nobody has."""
    cloud.add_subnet("back", "10.0.2.0/24", gateway="10.0.2.99")
    assert cloud.explain("db", "web").text == "no active port of network back has the address 10.0.2.99"


@pytest.mark.parametrize(("port", "add_filter"), [("web", NeutronCloud.filter_in), ("web2", NeutronCloud.filter_out)])
def test_a_rule_that_drops_arp_at_the_sender_or_the_receiver_is_blamed(cloud, port, add_filter):
    cloud.remove_from_tables("web2")
    add_filter(cloud, port, rule("drop"))
    trip = cloud.ask("web", "web2").round_trip
    assert trip.request.steps[0].packet.protocol == ARP_REQUEST
    assert trip.explanation.subject.kind == "rule"


def test_a_rule_that_drops_arp_for_somebody_else_is_not_blamed(cloud):
    """With a subnet of one address, web asks for its gateway and not for web2."""
    cloud.remove_from_tables("web2")
    cloud.filter_out("web2", rule("drop"))
    cloud.add_subnet(prefix=f"{WEB}/32", gateway=UNUSED)
    assert cloud.explain("web", "web2").text == f"no active port of network front has the address {UNUSED}"


@pytest.fixture
def web2_unbound(cloud):
    """Return the cloud with web2 unbound and missing from the tables, and with another VM that a flood can reach."""
    cloud.remove_from_tables("web2")
    cloud.ports["web2"]["host_id"] = None
    cloud.add_port("third", "front", host_id="compute1", interface="tap3")
    cloud.add_neutron_port("third", "10.0.1.13")
    return cloud


def test_an_unbound_port_is_blamed_only_for_a_flood_that_was_meant_for_it(web2_unbound):
    assert web2_unbound.explain("web", "web2").subject.id == "web2"
    assert web2_unbound.explain("web", address(UNUSED)).text.startswith("no active port")


def test_a_drop_at_the_sender_is_blamed_before_an_unbound_receiver(web2_unbound):
    web2_unbound.filter_in("web", rule("drop"))
    assert web2_unbound.explain("web", "web2").subject.kind == "rule"


def test_a_flood_is_explained_by_its_copy_for_the_receiver(cloud):
    cloud.remove_from_tables("web2")
    add_port_before_web2(cloud)
    cloud.filter_out("web2", rule("drop"))
    assert cloud.explain("web", "web2").subject.id == "web2-out/1"


def test_a_flood_on_another_network_does_not_blame_an_unbound_port(cloud):
    """The gateway of web is web2, so the frame is flooded on network front and never reaches the network of the unbound db."""
    cloud.ports["db"]["host_id"] = None
    forget_mac_entry(cloud, "web2")
    cloud.add_subnet(gateway=WEB2)
    assert "goes to port web2 instead" in cloud.explain("web", "db").text


@pytest.mark.parametrize(
    ("fields", "verdict"),
    [({}, "blocked"), ({"address_pairs": [UNUSED]}, "reaches"), ({"port_security": False}, "reaches")],
    ids=["plain", "allowed address pair", "no port security"],
)
def test_a_vm_ignores_frames_for_another_mac_unless_it_may_have_several(cloud, fields, verdict):
    """Neutron gives web2 a new MAC address, while the bridge's tables still have the old one."""
    cloud.neutron_port("web2").update(mac=MAC["unknown"], **fields)
    assert cloud.verdict("web", "web2") == verdict


def test_a_frame_for_another_mac_is_explained(cloud):
    cloud.neutron_port("web2").update(mac=MAC["unknown"], port_security=True)
    assert cloud.explain("web", "web2").text == f"the frame reaches port web2 addressed to {MAC['web2']}, which is not its MAC address"
    assert "goes to port web2 instead" in cloud.explain("web", address(WEB2)).text


def test_a_frame_for_another_mac_is_blamed_on_a_problem_with_that_address(cloud):
    cloud.neutron_port("web2").update(mac=MAC["unknown"], port_security=True)
    cloud.add_problem(AUDITED, f"{WEB2}/32")
    assert cloud.explain("web", "web2").text == AUDITED


def test_a_vm_accepts_a_broadcast_frame(cloud):
    cloud.remove_from_tables("db")
    cloud.neutron_port("db")["addresses"] = []
    cloud.table_entries.append({"bridge": "back", "address": DB, "mac": BROADCAST_MAC})
    assert cloud.ask("web", DB_VM).round_trip.arrival.port == "db"


# ---- routers, metadata and DHCP


def test_a_subnet_without_a_gateway_blocks_routed_traffic(cloud):
    cloud.add_subnet(gateway=None)
    explanation = cloud.explain("web", "db")
    assert explanation.text == "network front gives its VMs no gateway"
    assert "--gateway ADDRESS subnet-front" in explanation.fix


def test_a_router_answers_a_ping_to_its_own_address(cloud):
    assert cloud.verdict("web", address(FRONT_GATEWAY), PING) == "reaches"
    assert narration_of(cloud, "web", address(FRONT_GATEWAY), PING).request[-1].text == "MidoNet answers it itself"


def test_a_routers_answer_does_not_count_as_reaching_a_vm(cloud):
    assert cloud.verdict("web", replace(DB_VM, target_address=FRONT_GATEWAY), PING) == "blocked"


def test_the_address_of_an_unconnected_router_is_not_reached_at_the_uplink(cloud):
    """The default route takes the packet to the uplink, although the address belongs to router far."""
    cloud.add_router("far")
    cloud.add_router_port("far-port", "far", "192.0.2.77")
    assert "instead" in cloud.explain("web", address("192.0.2.77")).text


def test_metadata_is_reached_if_the_agent_serves_it(cloud):
    served = Assumptions(agent_metadata=True)
    assert cloud.ask("web", METADATA, PING, served).summary == "the virtual topology lets web reach the metadata service"
    assert narration_of(cloud, "web", METADATA, assumptions=served).request[-1].text == "the agent hands it to its metadata proxy"


def test_metadata_is_blocked_if_nothing_serves_it(cloud):
    assert cloud.verdict("web", METADATA, assumptions=Assumptions(agent_metadata=False)) == "blocked"


def test_arp_and_request_share_one_assumption_about_the_agents_metadata_proxy(cloud):
    """An on-link route makes web ask for the address by ARP first. Separate assumptions would give contradictory round trips."""
    cloud.add_subnet(routes=[{"destination": "169.254.169.254/32", "gateway": "0.0.0.0"}])
    served, not_served = cloud.ask("web", METADATA).round_trips
    assert len(served.conditions) == len(not_served.conditions) == 1


def test_dhcp_fails_without_an_entry_for_the_vm(cloud):
    assert cloud.explain("web", DHCP).text == f"network front has no enabled DHCP entry for {MAC['web']}"


def test_unanswered_dhcp_is_blamed_on_a_problem_of_the_audit(cloud):
    cloud.add_problem(AUDITED, "0.0.0.0/0")
    assert cloud.explain("web", DHCP).text == AUDITED


def test_a_dhcp_offer_is_narrated_with_its_settings(cloud):
    cloud.add_dhcp(dns_servers=["10.0.0.53"], routes=[{"destination": "10.9.0.0/16", "gateway": "10.0.1.9"}])
    assert cloud.ask("web", DHCP).summary == "the virtual topology lets web reach DHCP"
    offer = f"offers {WEB}/24, gateway {FRONT_GATEWAY}, DNS 10.0.0.53, route 10.9.0.0/16 via 10.0.1.9"
    assert offer in texts(narration_of(cloud, "web", DHCP).reply)


def test_an_offer_of_an_address_that_the_vm_does_not_have_is_a_fault(cloud):
    cloud.add_dhcp(lease=UNUSED)
    assert cloud.explain("web", DHCP).is_fault


def test_any_offer_suits_a_vm_whose_address_is_unknown(cloud):
    cloud.add_dhcp(lease=UNUSED)
    assert cloud.verdict(replace(WEB_VM, address=None), DHCP) == "reaches"


def test_dhcp_may_offer_the_vms_second_address(cloud):
    cloud.add_dhcp(lease="10.0.1.50")
    cloud.neutron_port("web")["addresses"].append("10.0.1.50")
    assert cloud.verdict("web", DHCP) == "reaches"


@pytest.mark.parametrize(("own_address", "verdict"), [(WEB, "blocked"), ("10.0.1.50", "reaches")])
def test_without_a_neutron_port_dhcp_must_offer_the_address_that_the_user_gave(cloud, own_address, verdict):
    cloud.add_dhcp(lease="10.0.1.50")
    cloud.remove_neutron_port("web")
    assert cloud.verdict(replace(WEB_VM, address=own_address), DHCP) == verdict


def test_a_dropped_dhcp_request_is_blamed_on_its_rule(cloud):
    cloud.add_dhcp(lease=None)  # with an entry, the agent would answer before the filter
    cloud.filter_in("web", rule("drop"))
    trip = cloud.ask("web", DHCP).round_trip
    assert trip.explanation.subject.kind == "rule"
    assert trip.reply is None


def test_a_dropped_dhcp_offer_is_blamed_on_its_rule(cloud):
    cloud.add_dhcp()
    cloud.filter_out("web", rule("drop"))
    trip = cloud.ask("web", DHCP).round_trip
    assert trip.explanation.subject.kind == "rule"
    assert trip.reply is not None


# ---- the reply


def test_a_receiver_whose_port_is_inactive_is_not_reached(cloud):
    cloud.ports["web2"]["active"] = False
    assert cloud.explain("web", "web2").text.startswith("port web2 is not active")


def test_a_receiver_whose_port_has_no_known_state_counts_as_active(cloud):
    cloud.ports["db"]["active"] = None
    assert cloud.verdict("web", "db") == "reaches"


def test_a_problem_with_the_receivers_gateway_blocks_the_reply(cloud):
    cloud.add_subnet("back", "10.0.2.0/24", gateway="10.0.2.99")
    cloud.add_problem(AUDITED, "10.0.2.99", vms=["db"])
    assert cloud.explain("web", "db").text == AUDITED


@pytest.mark.parametrize("gateway", [None, "10.0.2.99"], ids=["the router", "another gateway"])
@pytest.mark.parametrize("receiver", ["db", "web2"])
def test_problems_of_other_vms_objects_or_addresses_do_not_block_the_reply(cloud, receiver, gateway):
    if gateway:
        cloud.add_subnet("back", "10.0.2.0/24", gateway)
    cloud.add_problem("of another VM", "10.0.2.99", vms=["web"])
    cloud.add_problem("of a router, not of a subnet", "10.0.2.99", vms=["db"], subject=("router", "r"))
    cloud.add_problem("of the router's address, or a neighbour's", BACK_GATEWAY, WEB, vms=["db", "web2"])
    assert cloud.verdict("web", receiver) == "reaches"


def test_the_reply_takes_the_receivers_own_next_hop(cloud):
    cloud.add_router("other")
    cloud.add_router_port("other-back", "other", "10.0.2.2", bridge="back")
    cloud.add_subnet("back", "10.0.2.0/24", gateway="10.0.2.2")
    assert cloud.explain("web", "db").text == "router other has no route to 10.0.1.0/24"


def test_a_reply_must_come_from_the_target_address(cloud):
    cloud.filter_out("r", nat("snat", "10.0.2.50", source=f"{DB}/32"))
    assert cloud.explain("web", "db").text.startswith(f"router r translates {DB} to 10.0.2.50 in traffic that must keep its addresses")


def test_a_reply_without_a_route_is_explained_with_the_senders_subnet(cloud):
    cloud.remove_routes("10.0.1.0/24")
    assert cloud.explain("web", "db").text == "router r has no route to 10.0.1.0/24"


# ---- the narration


def test_the_narration_follows_the_request_and_then_the_reply(cloud):
    narration = narration_of(cloud, "web", "db")
    assert texts(narration.request) == [
        "enters at port web",
        "takes the route to 10.0.2.0/24",
        "carries it",
        "is delivered to port db on compute1",
    ]
    assert narration.reply[0].text == "enters at port db"


def test_the_narration_marks_only_the_device_where_the_reply_is_lost(cloud):
    cloud.filter_out("web", rule("drop"))
    narration = narration_of(cloud, "web", "db")
    assert [line.device.id for line in narration.reply if line.stops] == ["front"]
    assert not any(line.stops for line in narration.request)


def test_only_the_flooded_copy_for_the_receiver_is_narrated(cloud):
    forget_mac_entry(cloud, "web2")
    add_port_before_web2(cloud)
    cloud.filter_out("third", rule("accept"))
    cloud.filter_out("web2", rule("accept"))
    _entry, flood, chain, delivery = texts(narration_of(cloud, "web", "web2").request)
    assert flood == "floods it to all bound ports"
    assert chain.startswith("chain web2-out lets it pass")
    assert delivery == "is delivered to port web2 on compute1"


@pytest.fixture
def with_nat(cloud):
    """Return the cloud with static NAT between FLOATING and web, and dynamic SNAT for web2."""
    cloud.filter_in("r", nat("dnat", WEB, destination=f"{FLOATING}/32"), rule("rev_snat", action="accept", destination=f"{UPLINK}/32"))
    cloud.filter_out("r", nat("snat", FLOATING, source=f"{WEB}/32"), nat("snat", UPLINK, (1024, 65535), source=f"{WEB2}/32"))
    return cloud


def test_static_nat_that_neutron_does_not_know_is_narrated_as_dnat_and_snat(with_nat):
    narration = narration_of(with_nat, OUTSIDE, address(FLOATING))
    assert f"DNAT of {FLOATING} becomes {WEB}" in texts(narration.request)
    assert f"SNAT makes the source {FLOATING}" in texts(narration.reply)


def test_static_nat_that_neutron_knows_is_narrated_as_a_floating_ip(with_nat):
    with_nat.add_floating_ip()
    narration = narration_of(with_nat, OUTSIDE, "web")
    assert f"floating IP {FLOATING} becomes {WEB}" in texts(narration.request)
    assert f"the source becomes floating IP {FLOATING}" in texts(narration.reply)


def test_dynamic_snat_is_not_narrated_as_a_floating_ip_even_if_one_has_its_address(with_nat):
    with_nat.add_floating_ip()
    with_nat.neutron["floating_ips"][0]["address"] = UPLINK
    narration = narration_of(with_nat, "web2", OUTSIDE)
    assert f"SNAT makes the source {UPLINK}" in texts(narration.request)
    assert "undoes the NAT of the request" in texts(narration.reply)


def narrated_rules(cloud, chain_name, action):
    """Give web2 a filter of one rule, and return the lines of the narration between the request's entry and its end."""
    cloud.filter_out("web2", rule(action))
    cloud.chain_names["web2-out"] = chain_name
    return texts(narration_of(cloud, "web", "web2").request[1:-1])


@pytest.mark.parametrize(
    ("chain_name", "action", "phrase"),
    [(f"OS_SG_{UUID}_INGRESS", "accept", " lets it in: "), (f"OS_SG_{UUID}_EGRESS", "return", " lets it out: ")],
    ids=["ingress", "egress"],
)
def test_the_security_group_rule_that_admits_the_packet_is_narrated(cloud, chain_name, action, phrase):
    assert phrase in " ".join(narrated_rules(cloud, chain_name, action))


@pytest.mark.parametrize(
    ("chain_name", "action"),
    [(f"OS_PORT_{UUID}_OUTBOUND", "accept"), ("own", "drop")],
    ids=["a fixed rule of Neutron's ports", "a drop, which the last line explains"],
)
def test_a_rule_that_the_operator_would_not_look_for_gets_no_line(cloud, chain_name, action):
    assert narrated_rules(cloud, chain_name, action) == []


def test_a_tracked_reply_is_narrated_as_such(cloud):
    cloud.filter_in("web", rule("accept", return_flow=True))
    cloud.filter_out("web", rule("accept", return_flow=True))
    assert "passes as the reply of a known connection" in texts(narration_of(cloud, "web", "web2").reply)
