# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All outcomes of a packet, and the packets that MidoNet generates. Source: PacketWorkflow and ConnTrackState."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    ECHO_REQUEST,
    ICMP,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
    SimulatedPath,
    State,
    Termination,
    simulate,
)

from tests.support.clouds.small_cloud import (
    DB,
    FRONT_GATEWAY,
    NETWORK_UNREACHABLE,
    OUTSIDE,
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
    switched,
    why_not_simulated,
)


def test_an_unknown_port_is_not_simulated(cloud):
    assert why_not_simulated(cloud.send("nowhere", switched())) == "port nowhere is not in the list of ports"


@pytest.mark.parametrize(("ports", "unsimulated"), [(64, 0), (65, 1), (5000, 1)])
def test_outcomes_beyond_64_stand_as_one_that_is_not_simulated(cloud, ports, unsimulated):
    """Each port that DNAT may pick is one outcome."""
    cloud.filter_in("r", rule("dnat", targets=[DB], target_ports=[[1, ports]], action="accept"))
    dispositions = [outcome.disposition for outcome in cloud.outcomes("web", routed())]
    assert dispositions == [Disposition.DELIVERED] * 64 + [Disposition.NOT_SIMULATED] * unsimulated


def test_state_and_assumptions_are_optional(cloud):
    [outcome] = simulate(cloud.topology(), "web", routed(OUTSIDE))
    assert receivers(outcome) == ["uplink"]


def test_the_callers_state_is_not_changed(cloud):
    state = State()
    cloud.filter_out("r", rule("snat", forward_flow=True, targets=[UPLINK], target_ports=[[1024, 65535]], action="accept"))
    assert cloud.send("web", routed(OUTSIDE), state).state != state
    assert state == State()


def test_a_reply_counts_only_at_the_device_where_the_request_left(cloud):
    cloud.filter_in("web", rule("accept", return_flow=True))
    cloud.filter_out("web", rule("accept", return_flow=True), rule("drop"))
    request = cloud.send("web", routed())
    # It has the headers of db's reply, but enters at the uplink.
    spoofed = incoming(WEB, source=DB, source_port=80, destination_port=40000)
    assert dropping_rule(cloud.send("uplink", spoofed, request.state)) == "web-out/2"


@pytest.mark.parametrize("packet", [ping(FRONT_GATEWAY), routed(ttl=1)], ids=["ping reply", "icmp error"])
def test_a_generated_packet_passes_filters_as_return_traffic(cloud, packet):
    cloud.filter_out("web", rule("drop", return_flow=True))
    assert dropping_rule(cloud.send("web", packet).answer) == "web-out/1"


def test_a_generated_arp_reply_is_no_return_traffic(cloud):
    cloud.filter_out("web", rule("drop", return_flow=True))
    assert receivers(cloud.send("web", arp(WEB2)).answer) == ["web"]


def test_the_conditions_of_a_generated_packet_belong_to_the_outcome(cloud):
    """The router answers the ping, and only that answer needs the upstream router's MAC address."""
    request = incoming(UPLINK, protocol=ICMP, source_port=ECHO_REQUEST, destination_port=0)
    assert cloud.send("uplink", request).conditions == (f"{UPSTREAM} answers ARP",)


@pytest.fixture
def behind_snat(cloud):
    """Apply dynamic SNAT on r to outbound packets, and forward them to a second router that has no route for them."""
    cloud.add_router("edge")
    cloud.add_router_port("to-edge", "r", "192.0.2.2")
    cloud.add_router_port("to-r", "edge", "192.0.2.1")
    cloud.link("to-edge", "to-r")
    cloud.default_route |= {"port": "to-edge", "gateway": "192.0.2.1"}
    cloud.filter_in("r", rule("rev_snat", action="accept"))
    cloud.filter_out("r", rule("snat", out_ports=["to-edge"], targets=["192.0.2.2"], target_ports=[[1024, 65535]], action="accept"))
    return cloud


def test_a_generated_error_returns_through_dynamic_snat(behind_snat):
    outcome = behind_snat.send("web", routed(OUTSIDE))
    assert icmp_error(outcome) == NETWORK_UNREACHABLE
    assert delivered(outcome.answer, "web").quoted.flow == routed(OUTSIDE).flow


@pytest.mark.parametrize(("ttl", "reason"), [(2, "ttl"), (64, "next hop off link")])
def test_an_icmp_error_is_lost_if_the_drop_discards_the_snat_binding(behind_snat, ttl, reason):
    """The agent keeps no state for these two kinds of drop, so router r cannot translate the error back to web."""
    behind_snat.add_router_port("edge-uplink", "edge", "192.0.3.1", host_id="gw1", interface="eth2")
    behind_snat.add_route("0.0.0.0/0", router="edge", port="edge-uplink")
    outcome = behind_snat.send("web", routed(OUTSIDE, ttl=ttl))
    assert drop_reason(outcome) == reason
    assert outcome.state.bindings == {}
    assert drop_reason(outcome.answer) == "for router"


def test_a_drop_that_discards_its_snat_binding_keeps_those_of_earlier_packets(behind_snat):
    earlier = behind_snat.send("web", routed(OUTSIDE, destination_port=443)).state
    behind_snat.add_route("0.0.0.0/0", router="edge", type="blackhole")
    assert behind_snat.send("web", routed(OUTSIDE), earlier).state.bindings == earlier.bindings != {}


@pytest.mark.parametrize(
    ("copies", "overall"),
    [
        (["dropped", "not simulated", "answered", "delivered"], "delivered"),
        (["dropped", "not simulated", "answered"], "answered"),
        (["dropped", "not simulated"], "not simulated"),
        (["dropped", "dropped"], "dropped"),
    ],
)
def test_a_flooded_packet_is_dropped_only_if_all_copies_are(copies, overall):
    terminations = tuple(Termination(Disposition(copy), switched(), "front") for copy in copies)
    assert SimulatedPath((), terminations, None, (), State()).disposition is Disposition(overall)
