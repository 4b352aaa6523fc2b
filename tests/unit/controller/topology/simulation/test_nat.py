# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Static and dynamic NAT. Source: StaticForwardNatRule, DynamicForwardNatRule, ReverseNatRule and NatState."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    ECHO_REPLY,
    ECHO_REQUEST,
    ICMP,
    TCP,
    UDP,
    Flow,
    Packet,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation.nat import is_static
from msgspec.structs import replace

from tests.support.clouds.small_cloud import (
    DB,
    HOST_UNREACHABLE,
    MAC,
    OUTSIDE,
    PING_ID,
    UPLINK,
    UPSTREAM,
    WEB,
    WEB2,
    delivered,
    destination_of,
    drop_reason,
    dropping_rule,
    incoming,
    nat,
    ping,
    receivers,
    routed,
    rule,
    source_of,
    why_not_simulated,
)

FLOATING = "203.0.113.21"
GRE = {"protocol": 47, "source_port": 0, "destination_port": 0}
TIMESTAMP_REQUEST = 13  # a type of ICMP. A packet has the type as its source port, and the code as its destination port


def add_floating_ip(cloud):
    """Let router r translate statically between FLOATING and web."""
    cloud.filter_in("r", nat("dnat", WEB, destination=f"{FLOATING}/32"))
    cloud.filter_out("r", nat("snat", FLOATING, source=f"{WEB}/32"))


def add_snat(cloud):
    """Let router r translate what leaves by the uplink to the uplink's address, and drop what it cannot translate."""
    cloud.filter_in("r", rule("rev_snat", action="accept"))
    cloud.filter_out("r", nat("snat", UPLINK, (1024, 65535), out_ports=["uplink"]), rule("drop", out_ports=["uplink"]))


def add_port_forwarding(cloud):
    """Let router r forward connections for FLOATING to port 8080 of web."""
    cloud.filter_in("r", nat("dnat", WEB, (8080, 8080), destination=f"{FLOATING}/32"))
    cloud.filter_out("r", rule("rev_dnat", action="accept"))


def reply_from_outside(request):
    """Build the reply to a request that has left by the uplink."""
    return replace(delivered(request, "uplink").reply(), source_mac=MAC["upstream"])


def error_about(packet, reporter=None):
    """Build the "host unreachable" error that the packet's receiver, or a router on its path, sends back."""
    return Packet(MAC["unknown"], packet.source_mac, reporter or packet.destination, packet.source, ICMP, *HOST_UNREACHABLE, quoted=packet)


@pytest.mark.parametrize("headers", [{}, GRE], ids=["tcp", "gre"])
def test_static_nat_swaps_one_address_for_any_protocol_without_state(cloud, headers):
    add_floating_ip(cloud)
    sent = routed(OUTSIDE, **headers)
    request = cloud.send("web", sent)
    assert delivered(request, "uplink").flow == replace(sent.flow, source=FLOATING)
    assert delivered(cloud.send("uplink", incoming(FLOATING, **headers)), "web").flow == incoming(WEB, **headers).flow
    assert not request.state.bindings


@pytest.mark.parametrize(
    ("nat_rule", "expected"),
    [
        pytest.param(nat("snat", FLOATING), True, id="snat without ports"),
        pytest.param(nat("dnat", WEB), True, id="dnat without ports"),
        pytest.param(nat("snat", UPLINK, ports=(1024, 65535)), False, id="snat with ports"),
        pytest.param(rule("rev_snat"), False, id="reverse snat"),
    ],
)
def test_only_a_forward_rule_without_ports_is_static(cloud, nat_rule, expected):
    cloud.add_chain("nat", nat_rule)
    [loaded] = cloud.topology().rules.all()
    assert is_static(loaded) is expected


def test_static_nat_takes_the_first_address_of_a_range(cloud):
    cloud.filter_out("r", nat("snat", f"{FLOATING}-203.0.113.29"))
    outcome = cloud.send("web", routed())
    assert (delivered(outcome, "db").source, outcome.conditions) == (FLOATING, ())


def test_static_dnat_translates_the_source_that_an_error_quotes(cloud):
    add_floating_ip(cloud)
    left = delivered(cloud.send("web", routed(OUTSIDE)), "uplink")
    error = delivered(cloud.send("uplink", error_about(left)), "web")
    assert (error.destination, error.quoted.flow) == (WEB, routed(OUTSIDE).flow)


def test_static_snat_translates_the_destination_that_an_error_quotes(cloud):
    add_floating_ip(cloud)
    arrived = delivered(cloud.send("uplink", incoming(FLOATING)), "web")
    error = delivered(cloud.send("web", error_about(arrived)), "uplink")
    assert (error.source, error.quoted.flow) == (FLOATING, incoming(FLOATING).flow)


def test_static_snat_of_a_whole_subnet_leaves_the_quoted_packet_alone(cloud):
    """The quoted address is translated only if the rule matches exactly that address."""
    cloud.filter_out("r", nat("snat", FLOATING, source="10.0.1.0/24"))
    arrived = incoming(WEB, source_mac=MAC["r-front"])
    error = delivered(cloud.send("web", error_about(arrived)), "uplink")
    assert (error.source, error.quoted) == (FLOATING, arrived)


@pytest.mark.parametrize(
    ("condition", "quoted_destination"),
    [({"quoted_destination": f"{WEB}/32"}, FLOATING), ({"quoted_source": f"{OUTSIDE}/32"}, WEB)],
    ids=["on its destination", "on its source"],
)
def test_dnat_that_matches_on_the_quoted_packet_leaves_the_outer_header_alone(cloud, condition, quoted_destination):
    cloud.filter_in("r", nat("dnat", FLOATING, **condition))
    arrived = incoming(WEB, source_mac=MAC["r-front"])
    error = delivered(cloud.send("web", error_about(arrived)), "uplink")
    assert error.destination == OUTSIDE
    assert (error.quoted.source, error.quoted.destination) == (OUTSIDE, quoted_destination)


def test_a_nat_rule_without_a_target_is_not_simulated(cloud):
    cloud.filter_out("r", rule("snat", action="accept"))
    assert "shows no target" in why_not_simulated(cloud.send("web", routed()))


@pytest.mark.parametrize("protocol", [TCP, UDP])
def test_dynamic_snat_is_undone_for_the_reply(cloud, protocol):
    add_snat(cloud)
    request = cloud.send("web", routed(OUTSIDE, protocol=protocol), snat_port=5000)
    left = delivered(request, "uplink")
    reply = delivered(cloud.send("uplink", reply_from_outside(request), request.state), "web")
    assert left.flow == Flow(protocol, UPLINK, 5000, OUTSIDE, 80)
    assert reply.flow == Flow(protocol, OUTSIDE, 80, WEB, 40000)


def test_dynamic_snat_picks_a_port_of_its_range(cloud):
    add_snat(cloud)
    assert 1024 <= delivered(cloud.send("web", routed(OUTSIDE, source_port=68)), "uplink").source_port <= 65535


def test_a_ping_keeps_its_type_and_identifier_through_dynamic_snat(cloud):
    add_snat(cloud)
    cloud.filter_out("uplink", rule("accept", source_ports=[ECHO_REQUEST, ECHO_REQUEST]), rule("drop"))
    request = cloud.send("web", ping(OUTSIDE))
    left = delivered(request, "uplink")
    reply = delivered(cloud.send("uplink", reply_from_outside(request), request.state), "web")
    assert source_of(left) == (UPLINK, ECHO_REQUEST)
    assert destination_of(reply) == (WEB, ECHO_REPLY)
    assert left.icmp_id == reply.icmp_id == PING_ID


@pytest.mark.parametrize("packet", [routed(OUTSIDE, **GRE), ping(OUTSIDE, source_port=TIMESTAMP_REQUEST)], ids=["gre", "icmp timestamp"])
def test_dynamic_nat_skips_what_has_no_port_or_identifier(cloud, packet):
    """The packet passes the SNAT rule untranslated, and meets the drop rule after it."""
    add_snat(cloud)
    assert dropping_rule(cloud.send("web", packet)) == "r-out/2"


def test_only_the_reply_of_the_connection_is_translated_back(cloud):
    """A packet that is not translated keeps the router's own address as its destination, and ends there."""
    add_snat(cloud)
    request = cloud.send("web", routed(OUTSIDE))
    stranger = replace(reply_from_outside(request), source_port=81)
    assert drop_reason(cloud.send("uplink", stranger, request.state)) == "for router"


def test_the_binding_of_a_ping_admits_no_other_icmp(cloud):
    add_snat(cloud)
    request = cloud.send("web", ping(OUTSIDE))
    timestamp = replace(reply_from_outside(request), source_port=TIMESTAMP_REQUEST)
    assert drop_reason(cloud.send("uplink", timestamp, request.state)) == "for router"


def test_a_binding_belongs_to_the_device_that_made_it(cloud):
    """The bridge translates the request, so the router's reverse rule finds no binding for the reply."""
    cloud.filter_out("front", nat("snat", UPLINK, (1024, 65535)))
    cloud.filter_in("r", rule("rev_snat", action="accept"))
    request = cloud.send("web", routed(OUTSIDE))
    assert drop_reason(cloud.send("uplink", reply_from_outside(request), request.state)) == "for router"


def test_a_second_connection_keeps_the_binding_of_the_first(cloud):
    add_snat(cloud)
    first = cloud.send("web", routed(OUTSIDE))
    second = cloud.send("web", routed(OUTSIDE, destination_port=443), first.state)
    assert receivers(cloud.send("uplink", reply_from_outside(first), second.state)) == ["web"]


def test_reverse_snat_and_dynamic_dnat_count_as_rewriting_the_destination(cloud):
    add_snat(cloud)
    cloud.filter_in("r", nat("dnat", WEB, (8080, 8080), destination=f"{FLOATING}/32"), rule("rev_snat", action="accept"))
    cloud.filter_out("r-front", rule("accept", destination_rewritten=True), rule("drop"))
    request = cloud.send("web", routed(OUTSIDE))
    assert receivers(cloud.send("uplink", reply_from_outside(request), request.state)) == ["web"]
    assert receivers(cloud.send("uplink", incoming(FLOATING))) == ["web"]
    assert dropping_rule(cloud.send("uplink", incoming(WEB))) == "r-front-out/2"


@pytest.mark.parametrize("reporter", [OUTSIDE, UPSTREAM], ids=["from the receiver", "from a router"])
@pytest.mark.parametrize("sent", [routed(OUTSIDE), ping(OUTSIDE)], ids=["tcp", "ping"])
def test_an_icmp_error_returns_through_dynamic_snat(cloud, sent, reporter):
    add_snat(cloud)
    request = cloud.send("web", sent)
    error = delivered(cloud.send("uplink", error_about(delivered(request, "uplink"), reporter), request.state), "web")
    assert (error.source, error.destination) == (reporter, WEB)
    assert (error.source_port, error.destination_port) == HOST_UNREACHABLE
    assert (source_of(error.quoted), destination_of(error.quoted)) == (source_of(sent), destination_of(sent))


def test_dynamic_dnat_is_undone_for_the_reply(cloud):
    add_port_forwarding(cloud)
    request = cloud.send("uplink", incoming(FLOATING))
    arrived = delivered(request, "web")
    reply = delivered(cloud.send("web", arrived.reply(), request.state), "uplink")
    assert arrived.flow == Flow(TCP, OUTSIDE, 40000, WEB, 8080)
    assert reply.flow == Flow(TCP, FLOATING, 80, OUTSIDE, 40000)


@pytest.mark.parametrize(("reporter", "seen_as"), [(WEB, FLOATING), (WEB2, WEB2)], ids=["from the receiver", "from a router"])
def test_an_icmp_error_through_dynamic_dnat_changes_its_source_only_if_that_was_translated(cloud, reporter, seen_as):
    add_port_forwarding(cloud)
    request = cloud.send("uplink", incoming(FLOATING))
    error = delivered(cloud.send("web", error_about(delivered(request, "web"), reporter), request.state), "uplink")
    assert error.source == seen_as
    assert (error.source_port, error.destination_port) == HOST_UNREACHABLE
    assert error.quoted.flow == incoming(FLOATING).flow


def test_each_target_and_port_of_dynamic_dnat_is_an_outcome(cloud):
    """Targets and port ranges are paired: web has the ports 81 and 82, and db only 83."""
    cloud.filter_in("r", rule("dnat", targets=[WEB, f"{DB}-{DB}"], target_ports=[[81, 82], [83, 0]], action="accept"))
    outcomes = cloud.outcomes("uplink", incoming(FLOATING))
    assert {destination_of(outcome.deliveries[0].packet): outcome.conditions for outcome in outcomes} == {
        (WEB, 81): (f"NAT picks {WEB}", "DNAT picks port 81"),
        (WEB, 82): (f"NAT picks {WEB}", "DNAT picks port 82"),
        (DB, 83): (f"NAT picks {DB}",),
    }
