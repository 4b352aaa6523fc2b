# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which traffic a trace simulates in the virtual topology, and how it interprets the result."""

from __future__ import annotations

from functools import cache

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import DHCP, METADATA, Endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.endpoints.expected import (
    PathSimulator,
    Traffic,
    build_question,
)
from msgspec.structs import replace

from tests.support.clouds.small_cloud import Cloud
from tests.support.traces.layout import FLOATING_IP, FOREIGN_IP, HTTP, IP_B, IP_C3, MAC_B
from tests.support.traces.measurements import a_to_b, simulation

ANY_TRAFFIC = Traffic(ANY)


def endpoint_b(**fields):
    """Return VM b as a trace has resolved it, with these fields changed."""
    return a_to_b().receiver.endpoint | fields


@cache
def empty_topology():
    return Cloud().topology()


def simulated_destination(traffic=ANY_TRAFFIC, **fields):
    """Return the destination that is simulated for endpoint_b(**fields)."""
    return build_question(empty_topology(), endpoint_b(), endpoint_b(**fields), traffic).destination


@pytest.mark.parametrize(("traced", "simulated"), [(ANY, PING), (Service(TCP), HTTP), (Service(UDP), Service(UDP, 53))], ids=str)
def test_a_ping_or_a_usual_port_is_assumed_for_what_is_not_known(traced, simulated):
    assert Traffic(traced).simulated == simulated
    assert Traffic(traced).is_assumed


@pytest.mark.parametrize("service", [PING, Service(TCP, 22), Service(47)], ids=str)
def test_a_complete_service_is_simulated_as_it_is(service):
    assert Traffic(service).simulated == service
    assert not Traffic(service).is_assumed


@pytest.mark.parametrize(
    ("verdict", "is_certain", "is_explained"),
    [("reaches", True, False), ("blocked", True, True), ("depends", False, True), ("unknown", False, False)],
)
def test_only_a_certain_or_possible_block_has_an_explanation(verdict, is_certain, is_explained):
    simulated = simulation(verdict)
    assert simulated.reaches == (verdict == "reaches")
    assert simulated.is_certain == is_certain
    assert bool(simulated.explanation) == is_explained


@pytest.mark.parametrize(
    ("verdict", "has_reply", "drops_request", "loses_reply"),
    [("blocked", False, True, False), ("blocked", True, False, True), ("unknown", False, False, False), ("unknown", True, False, False)],
)
def test_a_blocking_rule_stops_either_the_request_or_the_reply(verdict, has_reply, drops_request, loses_reply):
    """A simulation has a reply only if the request got through."""
    simulated = simulation(verdict, by_rule=True, has_reply=has_reply)
    assert simulated.rule_drops_request == drops_request
    assert simulated.loses_reply == loses_reply


def blocked_with_request(request):
    """Return a blocked simulation whose request has this outcome."""
    blocked = simulation("blocked")
    return replace(blocked, answer=replace(blocked.answer, round_trip=replace(blocked.answer.round_trip, request=request)))


def test_no_rule_drops_a_request_that_is_blocked_otherwise_or_was_never_sent():
    assert not simulation("blocked").rule_drops_request
    assert not blocked_with_request(None).rule_drops_request


def test_a_rule_that_drops_one_copy_of_a_flood_drops_the_request():
    without_rule = simulation("blocked").answer.round_trip.request
    by_rule = simulation("blocked", by_rule=True).answer.round_trip.request
    flood = replace(without_rule, terminations=without_rule.terminations + by_rule.terminations)
    assert blocked_with_request(flood).rule_drops_request


def test_dhcp_and_metadata_have_fixed_endpoints():
    assert simulated_destination(kind="dhcp") == DHCP
    assert simulated_destination(kind="metadata") == METADATA


def test_the_outside_has_the_address_that_was_named_or_else_the_one_that_was_seen():
    seen = Traffic(ANY, outside=FOREIGN_IP)
    assert simulated_destination(seen, kind="outside", addresses=[IP_C3]).address == IP_C3
    assert simulated_destination(seen, kind="outside", addresses=[]).address == FOREIGN_IP
    assert build_question(empty_topology(), endpoint_b(kind="outside", addresses=[]), endpoint_b(), seen).source.address == FOREIGN_IP


@pytest.mark.parametrize(("seen", "expected"), [(IP_B, IP_B), (FOREIGN_IP, FLOATING_IP)])
def test_the_address_that_was_seen_is_preferred_to_the_one_that_was_asked_for_if_the_endpoint_has_it(seen, expected):
    traffic = Traffic(ANY, target_address=seen)
    assert simulated_destination(traffic, kind="vm", asked=FLOATING_IP, floating=[FLOATING_IP]).target_address == expected
    assert simulated_destination(traffic, kind="address", asked=FLOATING_IP, floating=[FLOATING_IP]).address == expected


def test_a_plain_address_is_simulated_as_it_was_typed_only_if_it_resolved_to_none():
    assert simulated_destination(kind="address", asked=FOREIGN_IP, addresses=[IP_B]).address == IP_B
    assert simulated_destination(kind="address", asked=FOREIGN_IP, addresses=[]).address == FOREIGN_IP


def test_a_vm_that_neutron_does_not_know_has_the_traces_name_and_its_first_ipv4_address():
    assert simulated_destination(addresses=["2001:db8::1", IP_B]) == Endpoint("vm", "b", IP_B, "port-b", MAC_B)


def test_a_vm_that_neutron_knows_has_neutrons_name_and_only_the_destination_gets_the_target_address():
    cloud = Cloud()
    cloud.add_neutron_port("port-b", IP_B)
    question = build_question(cloud.topology(), endpoint_b(), endpoint_b(), Traffic(Service(TCP), target_address=IP_B))
    assert question.source.label == IP_B  # the port has no name
    assert question.source.target_address is None
    assert question.destination.target_address == IP_B
    assert question.service == HTTP


def test_each_kind_of_traffic_is_simulated_once():
    simulator = PathSimulator(empty_topology(), endpoint_b(), endpoint_b())
    assert simulator.simulate(Traffic(PING)) is simulator.simulate(Traffic(PING))
    assert simulator.simulate(Traffic(HTTP)).traffic == Traffic(HTTP)
