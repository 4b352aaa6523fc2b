# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Virtual routers. Source: RouterBase, Router, RoutingTable and RouterMapper."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    ARP,
    ARP_REPLY,
    BROADCAST_MAC,
    ECHO_REPLY,
    ICMP,
    TCP,
    UDP,
    Packet,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
    StepKind,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation.router import own_addresses

from tests.support.clouds.small_cloud import (
    BACK_GATEWAY,
    DB,
    FRAGMENTATION_NEEDED,
    FRONT_GATEWAY,
    HOST_UNREACHABLE,
    MAC,
    NETWORK_UNREACHABLE,
    OUTSIDE,
    PING_ID,
    PROHIBITED,
    TIME_EXCEEDED,
    UPLINK,
    UPSTREAM,
    WEB,
    WEB2,
    arp,
    delivered,
    drop_reason,
    dropping_rule,
    icmp_error,
    incoming,
    ping,
    receivers,
    routed,
    rule,
    why_not_simulated,
)

LLDP = 0x88CC
BGP_PORT = 179


def taken_route(outcome):
    [route] = [step.route for step in outcome.steps if step.kind is StepKind.ROUTE]
    return route


def test_routing_rewrites_both_macs_and_lowers_the_ttl(cloud):
    assert delivered(cloud.send("web", routed()), "db") == routed(source_mac=MAC["r-back"], destination_mac=MAC["db"], ttl=63)


def test_a_tagged_frame_is_dropped(cloud):
    assert drop_reason(cloud.send("web", routed(vlan=7))) == "not ipv4"


def test_another_ether_type_is_dropped(cloud):
    assert drop_reason(cloud.send("web", routed(ether_type=LLDP))) == "not ipv4"


def test_a_disabled_router_answers_with_prohibited(cloud):
    cloud.routers["r"]["admin_up"] = False
    outcome = cloud.send("web", routed())
    assert (drop_reason(outcome), icmp_error(outcome)) == ("router down", PROHIBITED)


@pytest.mark.parametrize("mac", [MAC["unknown"], BROADCAST_MAC])
def test_only_a_packet_for_the_ports_mac_is_routed(cloud, mac):
    assert drop_reason(cloud.send("uplink", incoming(WEB, destination_mac=mac))) == "wrong mac"


@pytest.mark.parametrize("mac", [BROADCAST_MAC, MAC["uplink"]])
def test_arp_for_the_port_is_answered_before_the_chains(cloud, mac):
    cloud.filter_in("r", rule("drop"))
    answer = cloud.send("uplink", arp(UPLINK, source=UPSTREAM, source_mac=MAC["upstream"], destination_mac=mac)).answer
    assert delivered(answer, "uplink") == Packet(MAC["uplink"], MAC["upstream"], UPLINK, UPSTREAM, ARP_REPLY, ether_type=ARP)


@pytest.mark.parametrize(
    "packet",
    [arp(UPLINK, source=OUTSIDE), arp(FRONT_GATEWAY, source=UPSTREAM), arp(UPLINK, source=UPSTREAM, protocol=ARP_REPLY)],
    ids=["from another subnet", "for another port", "a reply"],
)
def test_other_arp_gets_no_answer(cloud, packet):
    assert drop_reason(cloud.send("uplink", packet)) == "arp ignored"


def test_arp_for_another_mac_gets_no_answer(cloud):
    assert drop_reason(cloud.send("uplink", arp(UPLINK, source=UPSTREAM, destination_mac=MAC["unknown"]))) == "wrong mac"


# Chains


@pytest.mark.parametrize("side", ["in", "out"])
@pytest.mark.parametrize(("action", "error"), [("reject", PROHIBITED), ("drop", None)])
def test_a_routers_chain_sends_an_error_only_for_reject(cloud, side, action, error):
    getattr(cloud, f"filter_{side}")("r", rule(action, protocol=TCP))
    outcome = cloud.send("web", routed())
    assert (dropping_rule(outcome), icmp_error(outcome)) == (f"r-{side}/1", error)


@pytest.mark.parametrize(
    ("side", "action", "error"), [("in", "drop", FRAGMENTATION_NEEDED), ("in", "reject", PROHIBITED), ("out", "drop", None)]
)
def test_only_an_inbound_drop_of_a_first_fragment_asks_for_smaller_packets(cloud, side, action, error):
    getattr(cloud, f"filter_{side}")("r", rule(action))
    assert icmp_error(cloud.send("web", routed(fragment="first"))) == error


def test_only_the_outbound_chain_knows_the_out_port(cloud):
    cloud.filter_in("r", rule("drop", out_ports=["r-back", "r-front-peer"]))
    cloud.filter_out("r", rule("drop", out_ports=["r-back"]))
    assert dropping_rule(cloud.send("web", routed())) == "r-out/1"


def test_the_route_is_looked_up_after_dnat(cloud):
    cloud.filter_in("r", rule("dnat", targets=[DB], target_ports=[[0, 0]], action="accept"))
    assert receivers(cloud.send("web", routed(OUTSIDE))) == ["db"]


def test_an_error_quotes_the_packet_as_it_entered_the_router(cloud):
    cloud.filter_in("r", rule("dnat", targets=[DB], target_ports=[[0, 0]], action="accept"))
    cloud.filter_out("r", rule("reject"))
    error = delivered(cloud.send("web", routed(OUTSIDE)).answer, "web")
    assert error == Packet(MAC["r-front"], MAC["web"], FRONT_GATEWAY, WEB, ICMP, *PROHIBITED, quoted=routed(OUTSIDE))


# Routes


def test_the_longest_destination_beats_a_lower_weight(cloud):
    longest = cloud.add_route(f"{DB}/32", port="uplink", gateway=UPSTREAM, weight=200)
    assert taken_route(cloud.send("web", routed())).id == longest["id"]


@pytest.mark.parametrize("weight", [99, 0, None])
def test_a_lower_weight_beats_a_longer_source(cloud, weight):
    """The other routes to this network have the default weight of 100."""
    cloud.add_route("10.0.2.0/24", source=f"{WEB}/32", type="blackhole")
    lightest = cloud.add_route("10.0.2.0/24", port="r-back", weight=weight)
    assert taken_route(cloud.send("web", routed())).id == lightest["id"]


def test_weight_zero_beats_weight_one(cloud):
    cloud.add_route(f"{DB}/32", type="blackhole", weight=1)
    lightest = cloud.add_route(f"{DB}/32", port="r-back", weight=0)
    assert taken_route(cloud.send("web", routed())).id == lightest["id"]


def test_a_route_for_another_source_yields_to_a_shorter_one(cloud):
    cloud.add_route(f"{DB}/32", source=f"{WEB2}/32", type="blackhole")
    assert receivers(cloud.send("web", routed())) == ["db"]


def test_a_destination_may_have_host_bits(cloud):
    cloud.add_route("10.0.2.1/25", type="blackhole", source=None)
    assert drop_reason(cloud.send("web", routed())) == "blackhole route"


def test_equal_routes_give_one_outcome_each(cloud):
    cloud.add_route("0.0.0.0/0", port="uplink", gateway="203.0.113.253")
    assert [outcome.conditions for outcome in cloud.outcomes("web", routed(OUTSIDE))] == [
        (f"the flow's hash picks the route via {gateway}", f"{gateway} answers ARP") for gateway in (UPSTREAM, "203.0.113.253")
    ]


def test_an_equal_route_without_a_gateway_is_named_by_its_port(cloud):
    cloud.add_route("10.0.2.0/24", port="uplink", gateway=UPSTREAM)
    assert cloud.outcomes("web", routed())[0].conditions == ("the flow's hash picks the route via r-back",)


def test_without_a_route_the_network_is_unreachable(cloud):
    cloud.routes.remove(cloud.default_route)
    outcome = cloud.send("web", routed(OUTSIDE))
    assert (drop_reason(outcome), icmp_error(outcome)) == ("no route", NETWORK_UNREACHABLE)


@pytest.mark.parametrize(("kind", "error"), [("blackhole", None), ("reject", PROHIBITED)])
def test_a_black_hole_is_silent_and_a_reject_route_is_not(cloud, kind, error):
    cloud.add_route(f"{DB}/32", type=kind)
    outcome = cloud.send("web", routed())
    assert (drop_reason(outcome), icmp_error(outcome)) == (f"{kind} route", error)


def test_a_nat64_route_is_not_simulated(cloud):
    cloud.add_route(f"{DB}/32", type="fip64")
    assert "a route for NAT64" in why_not_simulated(cloud.send("web", routed()))


@pytest.mark.parametrize("fields", [{"active": False}, {"host_id": None}], ids=["inactive", "unbound"])
@pytest.mark.parametrize("destination", [OUTSIDE, UPLINK])
def test_the_routes_of_an_unplugged_port_do_not_count(cloud, fields, destination):
    cloud.ports["uplink"] |= fields
    assert drop_reason(cloud.send("web", routed(destination))) == "no route"


def test_a_port_counts_as_active_if_the_api_does_not_say(cloud):
    cloud.ports["uplink"]["active"] = None
    assert receivers(cloud.send("web", routed(OUTSIDE))) == ["uplink"]


def test_agents_disagree_about_the_routes_of_a_disabled_port(cloud):
    """A running agent keeps the routes of a port that is disabled, while one that starts later never loads them."""
    cloud.ports["uplink"]["admin_up"] = False
    outcomes = cloud.outcomes("web", routed(OUTSIDE))
    assert {outcome.conditions[0]: drop_reason(outcome) for outcome in outcomes} == {
        "the agent has run since before the port was disabled": "port down",
        "the agent started after the port was disabled": "no route",
    }


# Packets for the router itself


@pytest.mark.parametrize("address", [FRONT_GATEWAY, BACK_GATEWAY])
def test_the_router_answers_a_ping_to_any_of_its_ports(cloud, address):
    answer = cloud.send("web", ping(address, ttl=1)).answer
    assert delivered(answer, "web") == Packet(MAC["r-front"], MAC["web"], address, WEB, ICMP, ECHO_REPLY, 0, icmp_id=PING_ID)


def test_a_ping_to_the_router_passes_its_inbound_chain(cloud):
    cloud.filter_in("r", rule("drop"))
    assert dropping_rule(cloud.send("web", ping(FRONT_GATEWAY))) == "r-in/1"


def test_the_routers_ping_reply_passes_only_its_outbound_chain(cloud):
    cloud.filter_in("r", rule("drop", source=FRONT_GATEWAY))
    cloud.filter_out("r", rule("reject", source=FRONT_GATEWAY, out_ports=["r-front"]))
    answer = cloud.send("web", ping(FRONT_GATEWAY)).answer
    assert (dropping_rule(answer), answer.answer) == ("r-out/1", None)


def test_the_routers_ping_reply_needs_a_normal_route(cloud):
    cloud.add_route(f"{WEB}/32", type="reject")
    assert drop_reason(cloud.send("web", ping(FRONT_GATEWAY)).answer) == "no route"


def test_anything_but_a_ping_to_the_router_is_dropped_silently(cloud):
    outcome = cloud.send("web", routed(FRONT_GATEWAY))
    assert (drop_reason(outcome), outcome.answer) == ("for router", None)


def test_a_normal_route_to_the_ports_own_address_is_local(cloud):
    """The API of 2015.06 lists local routes as normal ones."""
    for route in cloud.routes:
        route["type"] = "normal"
    assert cloud.send("web", ping(FRONT_GATEWAY)).disposition is Disposition.ANSWERED


def test_without_its_local_route_a_port_answers_no_ping(cloud):
    cloud.routes = [route for route in cloud.routes if route["type"] != "local"]
    assert drop_reason(cloud.send("web", ping(BACK_GATEWAY))) == "for router"


def test_a_load_balancers_port_has_the_address_of_its_neutron_port(cloud):
    cloud.add_neutron_port("r-back-peer", "10.0.2.50", kind="neutron:LOADBALANCERV2")
    cloud.add_neutron_port("r-front-peer", "10.0.1.50", kind="network:router_interface")
    assert own_addresses(cloud.topology(), cloud.topology().ports["r-back"]) == [BACK_GATEWAY, "10.0.2.50"]
    assert own_addresses(cloud.topology(), cloud.topology().ports["r-front"]) == [FRONT_GATEWAY]


@pytest.mark.parametrize("field", ["source_port", "destination_port"])
def test_bgp_on_an_uplink_is_not_simulated(cloud, field):
    assert "BGP" in why_not_simulated(cloud.send("uplink", incoming(UPLINK, **{field: BGP_PORT})))


def test_port_179_is_not_bgp_on_an_inner_port_or_with_udp(cloud):
    assert drop_reason(cloud.send("web", routed(FRONT_GATEWAY, destination_port=BGP_PORT))) == "for router"
    assert drop_reason(cloud.send("uplink", incoming(UPLINK, protocol=UDP, destination_port=BGP_PORT))) == "for router"


# TTL


@pytest.mark.parametrize("ttl", [0, 1])
def test_a_ttl_of_one_or_less_is_exceeded(cloud, ttl):
    outcome = cloud.send("web", routed(ttl=ttl))
    assert (drop_reason(outcome), icmp_error(outcome)) == ("ttl", TIME_EXCEEDED)


def test_time_exceeded_quotes_the_packet_as_it_was_before_dnat(cloud):
    cloud.filter_in("r", rule("dnat", targets=[DB], target_ports=[[0, 0]], action="accept"))
    outcome = cloud.send("web", routed(OUTSIDE, ttl=1))
    assert (outcome.terminations[0].packet.destination, icmp_error(outcome)) == (DB, TIME_EXCEEDED)
    assert delivered(outcome.answer, "web").quoted == routed(OUTSIDE, ttl=1)


def test_a_ttl_of_two_is_enough(cloud):
    assert delivered(cloud.send("web", routed(ttl=2)), "db").ttl == 1


@pytest.mark.parametrize("port", ["r-front", "r-back"])
def test_the_ttl_is_kept_to_and_from_a_service_container(cloud, port):
    cloud.ports[port]["container"] = "vpn"
    assert delivered(cloud.send("web", routed(ttl=1)), "db").ttl == 1


# The next hop


@pytest.mark.parametrize(("gateway", "destination"), [(DB, OUTSIDE), (None, DB)])
def test_the_next_hop_is_the_gateway_or_else_the_destination(cloud, gateway, destination):
    cloud.add_route(f"{destination}/32", port="r-back", gateway=gateway)
    packet = delivered(cloud.send("web", routed(destination)), "db")
    assert (packet.destination, packet.destination_mac) == (destination, MAC["db"])


def test_a_linked_router_is_the_next_hop_whatever_the_gateway(cloud):
    cloud.add_router("edge")
    cloud.add_router_port("to-edge", "r", "169.254.255.2")
    cloud.add_router_port("to-r", "edge", "169.254.255.1")
    cloud.link("to-edge", "to-r")
    cloud.add_route(f"{OUTSIDE}/32", port="to-edge", gateway="192.0.2.99")
    cloud.add_route(f"{OUTSIDE}/32", router="edge", type="blackhole")
    outcome = cloud.send("web", routed(OUTSIDE))
    assert (drop_reason(outcome), outcome.terminations[0].device) == ("blackhole route", "edge")


def test_an_uplinks_neighbour_is_assumed_to_answer_arp(cloud):
    outcome = cloud.send("web", routed(OUTSIDE))
    assert (receivers(outcome), outcome.conditions) == (["uplink"], (f"{UPSTREAM} answers ARP",))


def test_a_known_arp_answer_gives_the_mac_without_a_condition(cloud):
    outcome = cloud.send("web", routed(OUTSIDE), arp_answers={"uplink": {UPSTREAM: MAC["upstream"]}})
    assert (delivered(outcome, "uplink").destination_mac, outcome.conditions) == (MAC["upstream"], ())


@pytest.mark.parametrize(("destination", "next_hop"), [(OUTSIDE, UPSTREAM), ("10.0.2.99", "10.0.2.99")])
def test_without_an_arp_answer_the_packet_is_dropped_silently(cloud, destination, next_hop):
    outcome = cloud.send("web", routed(destination), arp_answers={})
    assert (drop_reason(outcome), outcome.terminations[0].detail, outcome.answer) == ("no arp answer", next_hop, None)


@pytest.mark.parametrize(("gateway", "error"), [("192.0.2.99", NETWORK_UNREACHABLE), (None, HOST_UNREACHABLE)])
def test_a_next_hop_outside_the_uplinks_subnet_is_unreachable(cloud, gateway, error):
    """The uplink is in 203.0.113.0/24. Without a gateway, the next hop is the destination itself."""
    cloud.default_route["gateway"] = gateway
    outcome = cloud.send("web", routed(OUTSIDE))
    assert (drop_reason(outcome), icmp_error(outcome)) == ("next hop off link", error)


def test_the_bridge_learns_the_port_of_an_arp_answer(cloud):
    """Otherwise the packet would be flooded, and reach port third too."""
    cloud.remove_from_tables("db")
    cloud.add_port("third", "back", host_id="compute2", interface="tap3")
    assert receivers(cloud.send("web", routed(), arp_answers={"db": {DB: MAC["db"]}})) == ["db"]


@pytest.mark.parametrize(("fixed", "pairs"), [(DB, []), ("10.0.2.12", ["10.0.2.0/28"])], ids=["fixed address", "address pair"])
def test_the_holder_of_a_neutron_port_is_assumed_to_answer_arp(cloud, fixed, pairs):
    cloud.remove_from_tables("db")
    cloud.add_neutron_port("db", fixed, address_pairs=pairs)
    outcome = cloud.send("web", routed())
    assert (delivered(outcome, "db").destination_mac, outcome.conditions) == (MAC["db"], (f"{DB} answers ARP",))


@pytest.mark.parametrize("field", ["active", "admin_up"])
def test_an_inactive_or_disabled_port_answers_no_arp(cloud, field):
    cloud.remove_from_tables("db")
    cloud.add_neutron_port("db", DB)
    cloud.ports["db"][field] = False
    assert drop_reason(cloud.send("web", routed())) == "no arp answer"


def test_an_address_that_neutron_gave_to_nobody_is_assumed_to_be_unused(cloud):
    cloud.add_neutron_port("db", DB)
    outcome = cloud.send("web", routed("10.0.2.99"))
    assert (drop_reason(outcome), outcome.conditions) == ("no arp answer", ("nobody uses 10.0.2.99 without Neutron's knowledge",))


def test_arp_towards_a_port_that_neutron_does_not_know_is_not_simulated(cloud):
    """Without a Neutron port for db, it is unknown which addresses db answers for."""
    assert "asks for 10.0.2.99 by ARP" in why_not_simulated(cloud.send("web", routed("10.0.2.99")))
