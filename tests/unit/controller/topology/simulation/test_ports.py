# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Port ingress and egress. Source: Port, RouterPort, InAndOutFilters and Simulator."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import (
    IPV6,
    TCP,
    Flow,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Disposition,
    StepKind,
)

from tests.support.clouds.small_cloud import (
    DB,
    FRONT_GATEWAY,
    MAC,
    PROHIBITED,
    UPLINK,
    WEB,
    delivered,
    drop_reason,
    dropping_rule,
    icmp_error,
    receivers,
    routed,
    rule,
    switched,
    why_not_simulated,
)


def test_a_bound_port_delivers_the_packet_unchanged(cloud):
    assert delivered(cloud.send("web", switched()), "web2") == switched()


def test_the_steps_name_each_port_with_its_device(cloud):
    steps = [(step.kind.value, step.device, step.port) for step in cloud.send("web", routed()).steps]
    assert steps == [
        ("into port", "front", "web"),
        ("out of port", "front", "r-front-peer"),
        ("into port", "r", "r-front"),
        ("route", "r", None),
        ("out of port", "r", "r-back"),
        ("into port", "back", "r-back-peer"),
        ("out of port", "back", "db"),
    ]


def test_the_inbound_chain_filters_what_the_vm_sends(cloud):
    cloud.filter_in("web", rule("drop"))
    outcome = cloud.send("web", switched())
    assert (dropping_rule(outcome), outcome.terminations[0].port) == ("web-in/1", "web")
    assert receivers(cloud.send("web2", switched().reply())) == ["web"]


def test_the_outbound_chain_filters_what_the_vm_receives(cloud):
    cloud.filter_out("web2", rule("drop"))
    outcome = cloud.send("web", switched())
    assert (dropping_rule(outcome), outcome.terminations[0].port) == ("web2-out/1", "web2")
    assert receivers(cloud.send("web2", switched().reply())) == ["web"]


@pytest.mark.parametrize("port", ["web", "web2"])
def test_a_disabled_bridge_port_drops_silently(cloud, port):
    cloud.ports[port]["admin_up"] = False
    outcome = cloud.send("web", switched())
    assert (drop_reason(outcome), outcome.terminations[0].port, outcome.answer) == ("port down", port, None)


def test_a_port_of_unknown_state_counts_as_enabled(cloud):
    cloud.ports["web"]["admin_up"] = None
    assert receivers(cloud.send("web", switched())) == ["web2"]


def test_the_error_from_a_disabled_router_port_is_lost_at_that_port(cloud):
    cloud.ports["r-front"]["admin_up"] = False
    outcome = cloud.send("web", routed())
    assert (drop_reason(outcome), drop_reason(outcome.answer)) == ("port down", "port down")


@pytest.mark.parametrize(("action", "error"), [("reject", PROHIBITED), ("drop", None)])
def test_a_router_port_sends_an_error_only_for_reject(cloud, action, error):
    cloud.filter_in("r-front", rule(action))
    outcome = cloud.send("web", routed())
    assert (dropping_rule(outcome), icmp_error(outcome)) == ("r-front-in/1", error)


def test_the_error_from_an_out_port_is_addressed_to_that_ports_mac_and_so_flooded(cloud):
    """RouterPort.sendIcmpProhibited takes the headers after routing."""
    cloud.filter_out("r-back", rule("reject"))
    answer = cloud.send("web", routed()).answer
    error = answer.terminations[0].packet
    assert (error.source, error.destination_mac) == (FRONT_GATEWAY, MAC["r-back"])
    assert (error.source_port, error.destination_port) == PROHIBITED
    assert receivers(answer) == ["web", "web2"]


def test_reject_on_a_bridge_port_is_a_plain_drop(cloud):
    cloud.ports["web"]["address"] = WEB  # so that only the port's kind prevents an error
    cloud.filter_in("web", rule("reject"))
    outcome = cloud.send("web", switched())
    assert (dropping_rule(outcome), outcome.answer) == ("web-in/1", None)


@pytest.mark.parametrize("field", ["host_id", "interface"])
def test_a_port_that_is_neither_bound_nor_linked_drops(cloud, field):
    cloud.ports["web2"][field] = None
    assert drop_reason(cloud.send("web", switched())) == "port unplugged"


def test_ipv6_crosses_a_bridge(cloud):
    assert receivers(cloud.send("web", switched(ether_type=IPV6, source="fd00::11", destination="fd00::12"))) == ["web2"]


def test_a_router_port_drops_ipv6_before_its_chain(cloud):
    cloud.filter_in("r-front", rule("drop"))
    outcome = cloud.send("web", routed("fd00::12", ether_type=IPV6, source="fd00::11"))
    assert (drop_reason(outcome), outcome.terminations[0].port) == ("not ipv4", "r-front")


def test_a_frame_for_a_router_ports_own_mac_enters_that_port_again(cloud):
    """A wrong ARP entry makes the router send the packet to itself, until the agent's limit of devices ends the loop."""
    cloud.table_entries.append({"bridge": "back", "mac": MAC["r-back"], "address": "10.0.2.99"})
    outcome = cloud.send("web", routed("10.0.2.99"))
    entered = [step.port for step in outcome.steps if step.kind is StepKind.INTO_PORT]
    assert drop_reason(outcome) == "too many devices"
    assert entered == ["web", "r-front", *["r-back"] * 10]  # the twelfth device is entered, and cannot be left


@pytest.mark.parametrize(
    ("port", "fields", "packet", "reason"),
    [("web2", {"insertions": 1}, switched(), "a service insertion"), ("r-front-peer", {"vlan": 7}, routed(), "r-front-peer has a VLAN")],
    ids=["service insertion", "tagged link"],
)
def test_service_insertion_and_tagged_links_are_not_simulated(cloud, port, fields, packet, reason):
    cloud.ports[port] |= fields
    assert reason in why_not_simulated(cloud.send("web", packet))


def test_a_vlan_on_a_bound_port_changes_nothing(cloud):
    cloud.ports["web2"]["vlan"] = 7
    assert receivers(cloud.send("web", switched())) == ["web2"]


def test_a_device_that_is_not_listed_is_not_simulated(cloud):
    del cloud.bridges["front"]
    assert "device front" in why_not_simulated(cloud.send("web", switched()))


def test_an_unread_list_is_named(cloud):
    cloud.unread.add("r.routes")
    outcome = cloud.send("web", routed())
    assert outcome.disposition is Disposition.NOT_SIMULATED
    assert "(r.routes)" in outcome.terminations[0].detail


def test_a_malformed_address_in_a_listing_is_not_simulated(cloud):
    cloud.add_route("10.0.2/x")
    assert "'10.0.2/x' in place of an address" in why_not_simulated(cloud.send("web", routed()))


# Connection tracking. Source: ConnTrackState.


def admit_only_replies(cloud, port="web"):
    """Filter a port like a security group without ingress rules."""
    cloud.filter_in(port, rule("accept", return_flow=True))
    cloud.filter_out(port, rule("accept", return_flow=True), rule("drop"))


def test_a_reply_passes_with_the_state_of_its_request(cloud):
    admit_only_replies(cloud)
    request = cloud.send("web", routed())
    reply = delivered(request, "db").reply()
    assert receivers(cloud.send("db", reply, request.state)) == ["web"]
    assert dropping_rule(cloud.send("db", reply)) == "web-out/2"


def test_another_port_number_is_another_connection(cloud):
    admit_only_replies(cloud)
    request = cloud.send("web", switched())
    assert dropping_rule(cloud.send("web2", switched(source_port=40001).reply(), request.state)) == "web-out/2"


def test_the_reply_is_expected_at_the_last_bridge_with_the_translated_addresses(cloud):
    admit_only_replies(cloud)
    cloud.filter_out("r", rule("snat", targets=[UPLINK], target_ports=[[0, 0]], action="accept"))
    assert cloud.send("web", routed()).state.connections == {("back", Flow(TCP, DB, 80, UPLINK, 40000))}


def test_a_connection_is_tracked_only_if_a_rule_asks_for_the_direction(cloud):
    assert not cloud.send("web", switched()).state.connections


def test_a_reply_opens_no_connection(cloud):
    admit_only_replies(cloud)
    request = cloud.send("web", switched())
    assert cloud.send("web2", switched().reply(), request.state).state.connections == request.state.connections


def test_a_dropped_request_opens_no_connection(cloud):
    admit_only_replies(cloud)
    admit_only_replies(cloud, "web2")
    assert not cloud.send("web", switched()).state.connections


def test_gre_is_not_tracked(cloud):
    admit_only_replies(cloud)
    assert not cloud.send("web", switched(protocol=47, source_port=0, destination_port=0)).state.connections
