# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which traffic a trace simulates in the virtual topology, and how it interprets the result."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import DHCP, METADATA, Endpoint
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import TCP, UDP
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import ANY, PING, Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.trace.expected import (
    PathSimulator,
    Traffic,
    build_question,
)
from msgspec.structs import replace

from tests.support.clouds.small_cloud import Cloud
from tests.support.traces.measurements import C3, FLOATING, HTTP, MAC_B, REMOTE, B, expectation, forward


def end(**fields):
    return forward().receiver.endpoint | {"role": ""} | fields


def receiver(traffic=None, **fields):
    return build_question(Cloud().topology(), end(), end(**fields), traffic or Traffic(ANY)).destination


def test_a_ping_or_a_usual_port_stands_in_for_what_is_not_known():
    traffic = [Traffic(service) for service in (ANY, Service(TCP), Service(UDP), PING, Service(TCP, 22), Service(47))]
    assert [one.simulated for one in traffic] == [PING, HTTP, Service(UDP, 53), PING, Service(TCP, 22), Service(47)]
    assert [one.is_assumed for one in traffic] == [True] * 3 + [False] * 3


def test_only_a_block_has_an_explanation():
    verdicts = [expectation(verdict) for verdict in ("reaches", "blocked", "depends", "unknown")]
    assert [(one.reaches, one.is_certain, bool(one.explanation)) for one in verdicts] == [
        (True, True, False),
        (False, True, True),
        (False, False, True),
        (False, False, False),
    ]


def test_a_block_is_of_the_request_or_of_the_reply():
    cases = [expectation(verdict, rule=True, reply=reply) for verdict in ("blocked", "unknown") for reply in (False, True)]
    assert [(one.rule_drops_request, one.loses_reply) for one in cases] == [(True, False), (False, True), (False, False), (False, False)]
    plain = expectation("blocked")
    unsent = replace(plain, answer=replace(plain.answer, round_trip=replace(plain.answer.round_trip, request=None)))
    assert (plain.rule_drops_request, unsent.rule_drops_request) == (False, False)


def test_the_address_that_was_seen_is_preferred_to_the_one_that_was_asked_for():
    assert (receiver(kind="dhcp"), receiver(kind="metadata")) == (DHCP, METADATA)
    assert [receiver(Traffic(ANY, outside=REMOTE), kind="outside", addresses=named).address for named in ([], [C3])] == [REMOTE, C3]
    for kind, field in (("vm", "target_address"), ("address", "address")):
        found = [receiver(Traffic(ANY, target_address=seen), kind=kind, asked=FLOATING, floating=[FLOATING]) for seen in (B, REMOTE)]
        assert [getattr(one, field) for one in found] == [B, FLOATING]
    assert [receiver(kind="address", asked=REMOTE, addresses=own).address for own in ([B], [])] == [B, REMOTE]


def test_a_vm_is_known_by_neutron_or_else_by_the_trace():
    assert receiver(addresses=["2001:db8::1", B]) == Endpoint("vm", "b", B, "port-b", MAC_B)
    cloud = Cloud()
    cloud.add_neutron_port("port-b", B)
    question = build_question(cloud.topology(), end(), end(), Traffic(Service(TCP), target_address=B))
    assert (question.source.label, question.source.target_address, question.destination.target_address, question.service) == (
        B,
        None,
        B,
        HTTP,
    )
    assert build_question(cloud.topology(), end(kind="outside", addresses=[]), end(), Traffic(ANY, outside=REMOTE)).source.address == REMOTE


def test_each_kind_of_traffic_is_simulated_once():
    simulator = PathSimulator(Cloud().topology(), end(), end())
    assert simulator.simulate(Traffic(PING)) is simulator.simulate(Traffic(PING))
    assert simulator.simulate(Traffic(HTTP)).traffic == Traffic(HTTP)


def test_a_rule_that_drops_one_copy_of_a_flood_drops_the_request():
    plain, by_rule = expectation("blocked"), expectation("blocked", rule=True)
    trip = plain.answer.round_trip
    flood = replace(trip.request, terminations=trip.request.terminations + by_rule.answer.round_trip.request.terminations)
    assert replace(plain, answer=replace(plain.answer, round_trip=replace(trip, request=flood))).rule_drops_request
