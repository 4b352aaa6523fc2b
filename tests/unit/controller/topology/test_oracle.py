# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The simulation against what a real agent did. ORACLE_DIR names another folder in the form of neutron-topology-5.6.0."""

from __future__ import annotations

import json
from functools import cache
from ipaddress import IPv4Network
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ARP, ICMP, IPV4, IPV6, TCP, UDP, Packet
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.simulation import (
    Assumptions,
    Disposition,
    DropReason,
    SimulatedPath,
    State,
    StepKind,
    simulate,
)
from msgspec.structs import replace

from tests.support.clouds import recorded_cloud

RECORDING = json.loads((recorded_cloud.ORACLE / "packets.json").read_text())
CASES = {case["id"]: case for case in RECORDING["packets"]}
ETHER_TYPES = {"ipv4": IPV4, "arp": ARP, "ipv6": IPV6}
TUNNEL_MTU = 1450  # of the recording's agent, which caps what DHCP announces
# The drop reasons that have a different name in the recording.
REASONS = {"ipv6 at a router": DropReason.NOT_IPV4}

Headers = dict[str, Any]


def to_packet(headers: Headers) -> Packet:
    return Packet(
        source_mac=headers.get("eth_src", ""),
        destination_mac=headers.get("eth_dst", ""),
        source=headers["src"],
        destination=headers["dst"],
        ether_type=ETHER_TYPES[headers.get("type", "ipv4")],
        protocol=headers.get("arp_op", headers.get("protocol")),
        source_port=headers.get("icmp_type", headers.get("src_port", 0)),
        destination_port=headers.get("icmp_code", headers.get("dst_port", 0)),
        icmp_id=headers.get("icmp_id", 0),
        ttl=headers.get("ttl", 64),
        tos=headers.get("tos", 0),
        vlan=headers.get("vlan"),
        fragment=headers.get("fragment"),
        quoted=to_packet(headers["quoted"]) if headers.get("quoted") else None,
        dhcp=headers.get("dhcp"),
        dhcp_requested=next((value for name, value in headers.items() if "request" in name), None),
    )


def to_headers(packet: Packet, like: Headers) -> Headers:
    """Convert a packet to the recording's format, with only the fields that the recording has."""
    headers: Headers = {
        "eth_src": packet.source_mac,
        "eth_dst": packet.destination_mac,
        "type": next(name for name, number in ETHER_TYPES.items() if number == packet.ether_type),
        "src": packet.source,
        "dst": packet.destination,
        "protocol": packet.protocol,
        "arp_op": packet.protocol,
        "ttl": packet.ttl,
        "icmp_id": packet.icmp_id,
        "fragment": packet.fragment,
        "dhcp": packet.dhcp,
        "quoted": packet.quoted and to_headers(packet.quoted, like.get("quoted") or {}),
        "dhcp_answer": packet.dhcp_answer and dhcp_settings(packet, like.get("dhcp_answer") or {}),
    }
    if packet.protocol == ICMP:
        headers |= {"icmp_type": packet.source_port, "icmp_code": packet.destination_port}
    elif packet.protocol in (TCP, UDP):
        headers |= {"src_port": packet.source_port, "dst_port": packet.destination_port}
    return {name: headers.get(name) for name in like}


def dhcp_settings(packet: Packet, like: Headers) -> Headers:
    answer = packet.dhcp_answer
    assert answer
    settings = {
        "address": answer.address,
        "mask": str(IPv4Network((0, answer.prefix_length)).netmask),
        "router": answer.router,
        "server": answer.server,
        "dns": list(answer.dns_servers),
        "mtu": min(answer.mtu or TUNNEL_MTU, TUNNEL_MTU),
        "lease_s": 86400,
        "routes": [f"{destination} via {gateway}" for destination, gateway in answer.routes],
    }
    return {name: settings.get(name) for name in like}


@cache
def outcomes_of(case_id: str) -> list[SimulatedPath]:
    """Simulate a recorded case, using the real agent's choice of SNAT port and the recorded ARP replies."""
    case = CASES[case_id]
    real = case["real"]
    assumptions = Assumptions(arp_answers=RECORDING["answer_arp"], agent_metadata=False)
    if real.get("source_port_chosen_by_nat"):
        assumptions = replace(assumptions, snat_port=real["delivered"][0]["packet"]["src_port"])
    state = closest(case["reply_to"]).state if case.get("reply_to") else State()
    topology = recorded_cloud.topology(case["topology"], recorded_cloud.ORACLE)
    return simulate(topology, case["in_port"], to_packet(case["packet"]), state, assumptions)


def deliveries(outcome: SimulatedPath | None, real: list[Headers]) -> list[Headers]:
    like = real[0]["packet"] if real else {}
    terminations = outcome.deliveries if outcome else []
    return by_port([{"port": termination.port, "packet": to_headers(termination.packet, like)} for termination in terminations])


def by_port(delivered: list[Headers]) -> list[Headers]:
    return sorted(delivered, key=lambda delivery: delivery["port"])


def simulated(outcome: SimulatedPath, real: Headers) -> Headers:
    """Return an outcome's disposition, headers and deciding rule, in the format of expected()."""
    # A DHCP answer that a disabled port loses was recorded as a drop.
    is_lost_answer = outcome.disposition is Disposition.ANSWERED and outcome.answer and outcome.answer.disposition is Disposition.DROPPED
    last = outcome.answer if is_lost_answer and outcome.answer and real["outcome"] == "dropped" else outcome
    termination = last.terminations[0]
    is_single_drop = last.disposition is Disposition.DROPPED and not real.get("flooded")
    return {
        "outcome": last.disposition.value,
        "delivered": deliveries(outcome, real["delivered"]),
        "answers": deliveries(outcome.answer, real["answers"]),
        "rule": termination.rule.id if termination.rule and is_single_drop else None,
    }


def expected(real: Headers) -> Headers:
    """Return what the real agent did with a packet: its disposition, the delivered headers and the deciding rule."""
    return {
        "outcome": real["outcome"],
        "delivered": by_port(real["delivered"]),
        "answers": by_port(real["answers"]),
        "rule": None if real.get("flooded") else real.get("dropped", {}).get("rule"),
    }


def closest(case_id: str) -> SimulatedPath:
    """Return the simulated outcome that equals the real agent's, or the first one if none does."""
    real, outcomes = CASES[case_id]["real"], outcomes_of(case_id)
    return next((outcome for outcome in outcomes if simulated(outcome, real) == expected(real)), outcomes[0])


@pytest.mark.parametrize("case_id", CASES)
def test_a_simulated_outcome_has_the_real_agents_disposition_headers_and_deciding_rule(case_id):
    real = CASES[case_id]["real"]
    assert simulated(closest(case_id), real) == expected(real)


def depends_on_the_agent(outcome: SimulatedPath) -> bool:
    """Return whether an outcome has a condition such as "the agent started after the chain was deleted"."""
    return any(condition.startswith("the agent ") for condition in outcome.conditions)


@pytest.mark.parametrize("case_id", CASES)
def test_the_outcomes_differ_only_where_the_real_agent_had_a_choice(case_id):
    """Otherwise the test above would pass with a list of all imaginable outcomes."""
    real, outcomes = CASES[case_id]["real"], outcomes_of(case_id)
    dispositions = {outcome.disposition for outcome in outcomes}
    agent_had_a_choice = real.get("one_of_equal_routes") or real.get("one_of_pool_members") or all(map(depends_on_the_agent, outcomes))
    assert len(dispositions) == 1 or agent_had_a_choice
    if real["outcome"] == "dropped":
        deliveries_without_a_condition = [item for item in outcomes if item.disposition is Disposition.DELIVERED and not item.conditions]
        assert deliveries_without_a_condition == []


def ports_passed(outcome: SimulatedPath) -> list[str]:
    """Return the ports on a packet's path in the recording's notation: "in PORT" and "out PORT"."""
    directions = {StepKind.INTO_PORT: "in", StepKind.OUT_OF_PORT: "out"}
    return [f"{directions[step.kind]} {step.port}" for step in outcome.steps if step.kind in directions]


@pytest.mark.skipif(recorded_cloud.ORACLE != recorded_cloud.RECORDED, reason="other recordings have other words for reasons")
@pytest.mark.parametrize("case_id", CASES)
def test_the_drop_reason_rules_and_ports_are_those_of_the_real_agents_trace(case_id):
    real, outcome = CASES[case_id]["real"], closest(case_id)
    if real["outcome"] == "dropped":
        dropped = outcome.answer if outcome.disposition is Disposition.ANSWERED else outcome
        reason = real["dropped"]["reason"]
        assert dropped.terminations[0].reason is (REASONS.get(reason) or DropReason(reason))
    if real["rules_matched"] and not real.get("flooded"):
        assert [step.rule.id for step in outcome.steps if step.rule] == real["rules_matched"]
        assert ports_passed(outcome) == real["ports_passed"]
