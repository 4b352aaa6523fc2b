# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test ARP, request and reply between two endpoints, and their narration."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import DHCP, METADATA, Endpoint, address
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP, TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import Assumptions
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.traceroute import narrate
from msgspec.structs import replace

from tests.support.clouds.small_cloud import BACK_GATEWAY, DB, FRONT_GATEWAY, MAC, UPLINK, WEB, WEB2, rule
from tests.support.clouds.small_neutron_cloud import FLOATING, OUTSIDE, UUID, NeutronCloud, nat


def story(cloud, *question, **options):
    narration = narrate(cloud.topology(), cloud.ask(*question, **options).round_trip)
    return [line.text for line in narration.request], [line.text for line in narration.reply]


def without_entries(*names):
    cloud = NeutronCloud()
    for name in names:
        cloud.remove_from_tables(name)
    return cloud


def test_the_summary_names_the_traffic_and_the_leg_that_fails():
    cloud = NeutronCloud()
    assert cloud.ask("web", "db").summary == "the virtual topology lets web reach db on tcp/80"
    assert cloud.ask("web", "db", Service()).summary == "the virtual topology lets web reach db with icmp"
    cloud.filter_in("db", rule("drop"))
    answer = cloud.ask("web", "db")
    assert answer.summary.startswith("web cannot reach db on tcp/80: the reply is lost, because ")
    assert (answer.round_trip.arrival.port, "reply" in cloud.ask("db", "web").summary) == ("db", False)


def test_the_request_has_the_headers_of_its_service():
    packets = [
        NeutronCloud().ask("web", "db", service).round_trip.arrival.packet
        for service in (PING, Service(TCP, 22), Service(UDP, 53), Service(47))
    ]
    assert [(one.protocol, one.source_port, one.destination_port) for one in packets] == [
        (ICMP, 8, 0),
        (TCP, 49152, 22),
        (UDP, 49152, 53),
        (47, 0, 0),
    ]


def test_missing_api_data_gives_an_unknown_verdict():
    cloud = NeutronCloud()
    web = Endpoint("vm", "web", WEB, "web", MAC["web"])
    for source, destination, reason in (
        (replace(web, kind="address"), "db", "the source must be a VM"),
        (replace(web, mac=None), DHCP, "does not tell the MAC"),
        (replace(web, address=None), "db", "does not tell the MAC"),
        (web, Endpoint("vm", "db", None, "db"), "does not tell an IPv4 address of db"),
        (web, address("nonsense"), "is not an address"),
    ):
        answer = cloud.ask(source, destination)
        assert (answer.verdict.value, "was not simulated" in answer.summary, reason in answer.summary) == ("unknown", True, True)
    for name, label in (("r.routes", "a router's routes"), ("ports", "the list of ports")):
        cloud.unread = {name}
        assert f"{label} could not be read" in cloud.ask("web", "db").summary


def test_traffic_from_outside_enters_by_each_active_uplink():
    cloud = NeutronCloud()
    assert cloud.verdict(OUTSIDE, "web") == "reaches"
    assert "enters by" not in str(cloud.ask(OUTSIDE, "web").round_trip.conditions)
    cloud.add_router_port("second", "r", "192.0.2.1", host_id="gw2", interface="eth2", active=True)
    cloud.filter_in("second", rule("drop"))
    answer = cloud.ask(OUTSIDE, "web")
    assert (answer.verdict.value, " if it enters by " in answer.summary) == ("depends", True)
    cloud.unread.add("second-in.rules")
    assert cloud.verdict(OUTSIDE, "web") == "unknown"
    cloud.filter_in("uplink", rule("drop"))
    assert cloud.verdict(OUTSIDE, "web") == "depends"
    cloud.ports["second"]["active"] = False
    assert cloud.verdict(OUTSIDE, "web") == "blocked"
    cloud.ports["uplink"]["active"] = False
    assert story(cloud, OUTSIDE, "web") == (["no uplink of router r is active"], [])
    cloud.ports["uplink"]["host_id"] = cloud.ports["second"]["host_id"] = None
    assert "no virtual router has an uplink" in cloud.why(OUTSIDE, "web")


def test_a_subnet_without_a_gateway_blocks_routed_traffic():
    cloud = NeutronCloud()
    cloud.add_subnet(gateway=None)
    explanation = cloud.ask("web", "db").round_trip.explanation
    assert (explanation.text, "--gateway ADDRESS subnet-front" in explanation.fix) == ("network front gives its VMs no gateway", True)


def test_a_flooded_arp_request_is_answered_by_whoever_has_the_address():
    cloud = without_entries("web2")
    assert cloud.verdict("web", "web2") == cloud.verdict("web", address(WEB2)) == "reaches"
    assert cloud.why("web", address("10.0.1.99")) == "no active port of network front has the address 10.0.1.99"
    assert cloud.verdict("web", Endpoint("vm", "web2", WEB2, "web2", MAC["web2"], target_address="10.0.1.99")) == "blocked"
    cloud.add_problem("audited", "10.0.1.99/32")
    assert cloud.why("web", address("10.0.1.99")) == "audited"
    del cloud.neutron_ports[1]
    assert cloud.verdict("web", Endpoint("vm", "web2", WEB2, "web2", MAC["web2"])) == "reaches"
    assert cloud.why("web", address("10.0.1.99")) == "the topology does not tell who answers ARP for 10.0.1.99"


def test_a_dropped_arp_request_is_blamed_only_at_the_sender_or_the_goal():
    for port, attach in (("web2", NeutronCloud.filter_out), ("web", NeutronCloud.filter_in)):
        cloud = without_entries("web2")
        attach(cloud, port, rule("drop"))
        trip = cloud.ask("web", "web2").round_trip
        assert (trip.request.steps[0].packet.protocol, trip.explanation.subject.kind) == (1, "rule")
    cloud = without_entries("web2")
    cloud.filter_out("web2", rule("drop"))
    cloud.add_subnet(prefix="10.0.1.11/32", gateway="10.0.1.99")
    assert cloud.why("web", "web2") == "no active port of network front has the address 10.0.1.99"


def test_a_flood_misses_an_unbound_port():
    cloud = without_entries("web2", "db")
    cloud.ports["web2"]["host_id"] = None
    cloud.add_port("third", "front", host_id="compute1", interface="tap3")
    cloud.add_neutron_port("third", "10.0.1.13")
    assert cloud.ask("web", "web2").round_trip.explanation.subject.id == "web2"
    assert cloud.why("web", address("10.0.1.99")).startswith("no active port")
    cloud.filter_in("web", rule("drop"))
    assert cloud.ask("web", "web2").round_trip.explanation.subject.kind == "rule"


def test_a_vm_ignores_frames_for_another_mac_unless_it_may_have_more():
    for fields, verdict in (({}, "blocked"), ({"address_pairs": ["10.0.1.99"]}, "reaches"), ({"port_security": False}, "reaches")):
        cloud = NeutronCloud()
        cloud.neutron_ports[1].update(mac=MAC["unknown"], **fields)
        assert cloud.verdict("web", "web2") == verdict
    cloud.neutron_ports[1]["port_security"] = True
    assert cloud.why("web", "web2") == f"the frame reaches port web2 addressed to {MAC['web2']}, which is not its MAC address"
    assert "goes to port web2 instead" in cloud.why("web", address(WEB2))
    cloud.add_problem("audited", f"{WEB2}/32")
    assert cloud.why("web", "web2") == "audited"


def test_the_outside_is_behind_an_uplink_or_a_port_that_is_not_neutrons():
    cloud = NeutronCloud()
    assert cloud.verdict("web", OUTSIDE) == cloud.verdict("web", address(OUTSIDE.address)) == "reaches"
    cloud.add_route("198.51.100.0/24", port="r-back", gateway=DB)
    assert "goes to port db instead" in cloud.why("web", OUTSIDE)
    del cloud.neutron_ports[2]
    assert cloud.ask("web", OUTSIDE).round_trip.arrival.port == cloud.ask("web", address(DB)).round_trip.arrival.port == "db"


def test_a_router_answers_for_its_own_address_but_not_for_a_vm():
    cloud = NeutronCloud()
    assert story(cloud, "web", address(FRONT_GATEWAY), PING)[0][-1] == "MidoNet answers it itself"
    assert cloud.verdict("web", address(FRONT_GATEWAY), PING) == "reaches"
    assert cloud.verdict("web", Endpoint("vm", "db", DB, "db", MAC["db"], target_address=FRONT_GATEWAY), PING) == "blocked"
    cloud.add_router("far")
    cloud.add_router_port("far-port", "far", "192.0.2.77")
    assert "instead" in cloud.why("web", address("192.0.2.77"))


def test_metadata_is_served_by_the_agent_or_not_throughout_a_round_trip():
    cloud = NeutronCloud()
    served = cloud.ask("web", METADATA, PING, Assumptions(agent_metadata=True))
    assert served.summary == "the virtual topology lets web reach the metadata service"
    assert story(cloud, "web", METADATA, assumptions=Assumptions(agent_metadata=True))[0][-1] == "the agent hands it to its metadata proxy"
    assert cloud.verdict("web", METADATA, assumptions=Assumptions(agent_metadata=False)) == "blocked"
    cloud.add_subnet(routes=[{"destination": "169.254.169.254/32", "gateway": "0.0.0.0"}])
    assert [len(trip.conditions) for trip in cloud.ask("web", METADATA).round_trips] == [1, 1]


def test_dhcp_must_offer_one_of_the_vms_addresses():
    cloud = NeutronCloud()
    assert cloud.why("web", DHCP) == f"network front has no enabled DHCP entry for {MAC['web']}"
    cloud.add_problem("audited", "0.0.0.0/0")
    assert cloud.why("web", DHCP) == "audited"
    cloud.add_dhcp(dns_servers=["10.0.0.53"], routes=[{"destination": "10.9.0.0/16", "gateway": "10.0.1.9"}])
    assert cloud.ask("web", DHCP).summary == "the virtual topology lets web reach DHCP"
    assert f"offers {WEB}/24, gateway {FRONT_GATEWAY}, DNS 10.0.0.53, route 10.9.0.0/16 via 10.0.1.9" in story(cloud, "web", DHCP)[1]
    cloud.add_dhcp(lease="10.0.1.50")
    assert cloud.ask("web", DHCP).round_trip.explanation.is_fault
    assert cloud.verdict(Endpoint("vm", "web", None, "web", MAC["web"]), DHCP) == "reaches"
    cloud.neutron_ports[0]["addresses"].append("10.0.1.50")
    assert cloud.verdict("web", DHCP) == "reaches"
    del cloud.neutron_ports[0]
    assert [cloud.verdict(Endpoint("vm", "web", own, "web", MAC["web"]), DHCP) for own in (WEB, "10.0.1.50")] == ["blocked", "reaches"]


def test_a_dropped_dhcp_request_or_offer_is_blamed_on_its_rule():
    for attach, has_offer in ((NeutronCloud.filter_in, False), (NeutronCloud.filter_out, True)):
        cloud = NeutronCloud()
        cloud.add_dhcp(lease=WEB if has_offer else None)
        attach(cloud, "web", rule("drop"))
        trip = cloud.ask("web", DHCP).round_trip
        assert (trip.explanation.subject.kind, trip.reply is not None) == ("rule", has_offer)


def test_a_receiver_needs_an_active_port_and_a_next_hop():
    cloud = NeutronCloud()
    cloud.ports["db"]["active"] = None
    for wrong in ({"vms": ["web"]}, {"subject": ("router", "r")}):
        cloud.add_problem("another", "10.0.2.99", **{"vms": ["db"]} | wrong)
    cloud.add_problem("for the real gateway or a neighbour", BACK_GATEWAY, WEB, vms=["db", "web2"])
    assert cloud.verdict("web", "db") == cloud.verdict("web", "web2") == "reaches"
    cloud.add_subnet("back", "10.0.2.0/24", "10.0.2.99")
    assert cloud.verdict("web", "db") == "reaches"
    cloud.add_problem("wrong gateway", "10.0.2.99", vms=["db"])
    assert cloud.why("web", "db") == "wrong gateway"
    cloud.ports["web2"]["active"] = False
    assert cloud.why("web", "web2").startswith("port web2 is not active")


def test_the_reply_takes_the_receivers_own_next_hop():
    cloud = NeutronCloud()
    cloud.add_router("other")
    cloud.add_router_port("other-back", "other", "10.0.2.2", bridge="back")
    cloud.add_subnet("back", "10.0.2.0/24", "10.0.2.2")
    assert cloud.why("web", "db") == "router other has no route to 10.0.1.0/24"


def test_a_reply_must_come_from_the_target_address():
    cloud = NeutronCloud()
    cloud.filter_out("r", nat("snat", "10.0.2.50", source=f"{DB}/32"))
    assert cloud.why("web", "db").startswith(f"router r translates {DB} to 10.0.2.50 in traffic that must keep its addresses")


def test_the_narration_follows_the_packet_and_stops_on_the_leg_that_fails():
    cloud = NeutronCloud()
    request, reply = story(cloud, "web", "db")
    assert request == ["enters at port web", "takes the route to 10.0.2.0/24", "carries it", "is delivered to port db on compute1"]
    assert reply[0] == "enters at port db"
    cloud.filter_out("web", rule("drop"))
    narration = narrate(cloud.topology(), cloud.ask("web", "db").round_trip)
    assert [line.device.id for line in narration.reply if line.stops] == ["front"]
    assert not any(line.stops for line in narration.request)


def test_only_the_flooded_copy_that_arrives_is_narrated():
    cloud = NeutronCloud()
    cloud.table_entries = [entry for entry in cloud.table_entries if entry.get("port") != "web2"]
    cloud.ports = {"third": cloud.ports["web2"] | {"id": "third"}} | cloud.ports
    for port in ("third", "web2"):
        cloud.filter_out(port, rule("accept"))
    request = story(cloud, "web", "web2")[0]
    assert [text.split(":")[0] for text in request[1:]] == [
        "floods it to all bound ports",
        "chain web2-out lets it pass",
        "is delivered to port web2 on compute1",
    ]


def test_each_kind_of_nat_has_its_words():
    cloud = NeutronCloud()
    cloud.filter_in("r", nat("dnat", WEB, destination=f"{FLOATING}/32"), rule("rev_snat", action="accept", destination=f"{UPLINK}/32"))
    cloud.filter_out("r", nat("snat", FLOATING, source=f"{WEB}/32"), nat("snat", UPLINK, (1024, 65535), source=f"{WEB2}/32"))
    request, reply = story(cloud, OUTSIDE, address(FLOATING))
    assert (f"DNAT of {FLOATING} becomes {WEB}" in request, f"SNAT makes the source {FLOATING}" in reply) == (True, True)
    cloud.add_floating_ip()
    request, reply = story(cloud, OUTSIDE, "web")
    assert (f"floating IP {FLOATING} becomes {WEB}" in request, f"the source becomes floating IP {FLOATING}" in reply) == (True, True)
    cloud.neutron["floating_ips"][0]["address"] = UPLINK
    request, reply = story(cloud, "web2", OUTSIDE)
    assert (f"SNAT makes the source {UPLINK}" in request, "undoes the NAT of the request" in reply) == (True, True)


def test_only_rules_that_an_operator_would_look_for_are_narrated():
    def narrated(chain_name, *rules):
        cloud = NeutronCloud()
        cloud.filter_out("web2", *rules)
        cloud.chain_names["web2-out"] = chain_name
        return " ".join(story(cloud, "web", "web2")[0][1:-1])

    assert " lets it in: " in narrated(f"OS_SG_{UUID}_INGRESS", rule("accept"))
    assert " lets it out: " in narrated(f"OS_SG_{UUID}_EGRESS", rule("return"))
    assert narrated(f"OS_PORT_{UUID}_OUTBOUND", rule("accept")) == narrated("own", rule("drop")) == ""
    cloud = NeutronCloud()
    cloud.filter_in("web", rule("accept", return_flow=True))
    cloud.filter_out("web", rule("accept", return_flow=True))
    assert "passes as the reply of a known connection" in story(cloud, "web", "web2")[1]


def test_arp_is_unanswered_on_a_network_without_other_ports():
    cloud = NeutronCloud()
    cloud.add_subnet("back", "10.0.2.0/24", "10.0.2.99")
    assert cloud.why("db", "web") == "no active port of network back has the address 10.0.2.99"


def test_one_port_that_neutron_does_not_know_may_answer_arp():
    cloud = NeutronCloud()
    cloud.add_port("third", "front", host_id="compute1", interface="tap3")
    assert cloud.verdict("web", address("10.0.1.99")) == "unknown"


def test_of_a_flood_the_copy_for_the_goal_decides():
    cloud = without_entries("web2")
    cloud.ports = {"third": cloud.ports["web2"] | {"id": "third"}} | cloud.ports
    cloud.filter_out("web2", rule("drop"))
    assert cloud.ask("web", "web2").round_trip.explanation.subject.id == "web2-out/1"


def test_a_lost_reply_is_explained_with_the_sender_as_its_goal():
    cloud = NeutronCloud()
    cloud.routes = [route for route in cloud.routes if route["destination"] != "10.0.1.0/24"]
    assert cloud.why("web", "db") == "router r has no route to 10.0.1.0/24"


def test_a_flood_on_another_network_does_not_blame_an_unbound_port():
    cloud = NeutronCloud()
    cloud.ports["db"]["host_id"] = None
    cloud.table_entries = [entry for entry in cloud.table_entries if entry.get("port") != "web2"]
    cloud.add_subnet(gateway=WEB2)
    assert "goes to port web2 instead" in cloud.why("web", "db")


def test_a_vm_takes_a_broadcast_frame():
    cloud = without_entries("db")
    cloud.neutron_ports[2]["addresses"] = []
    cloud.table_entries.append(cloud.table_entries[-1] | {"bridge": "back", "address": DB, "mac": "ff:ff:ff:ff:ff:ff"})
    assert cloud.ask("web", Endpoint("vm", "db", DB, "db", MAC["db"])).round_trip.arrival.port == "db"


def test_the_outside_replies_with_its_own_mac():
    trip = NeutronCloud().ask("web", OUTSIDE).round_trip
    assert trip.reply.steps[0].packet.source_mac == "02:00:00:00:00:01"


def test_a_service_without_protocol_or_port_is_a_ping_or_port_zero():
    packets = [NeutronCloud().ask("web", "db", service).round_trip.arrival.packet for service in (Service(), Service(TCP))]
    assert [(one.protocol, one.destination_port) for one in packets] == [(ICMP, 0), (TCP, 0)]


def test_the_request_has_the_client_port_type_and_fragment_of_its_service():
    for service, expected in (
        (Service(132, 9, client_port=0), (0, 9, None)),
        (Service(ICMP, icmp=(3, 4)), (3, 4, None)),
        (Service(UDP, 53, fragment="first"), (49152, 53, "first")),
        (Service(ICMP, fragment="later"), (0, 0, "later")),
    ):
        packet = NeutronCloud().ask("web", "db", service).round_trip.arrival.packet
        assert (packet.source_port, packet.destination_port, packet.fragment) == expected


def test_only_delivery_counts_for_fragments_and_icmp_other_than_pings():
    cloud = NeutronCloud()
    cloud.filter_in("db", rule("drop"))
    for service in (Service(ICMP, icmp=(3, 4)), Service(UDP, fragment="later")):
        assert (cloud.verdict("web", "db", service), cloud.verdict("db", "web", service)) == ("reaches", "blocked")
    assert cloud.verdict("web", "db", Service(ICMP, icmp=(8, 0))) == "blocked"
