# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise the connectivity test's local ports, egress probe and timings, and find the leftovers of earlier tests."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from datetime import UTC, datetime
from itertools import chain
from statistics import median
from typing import Annotated, Any

from msgspec import Struct
from msgspec.structs import asdict

from .....module_utils._host.connectivity.results import PROBE, START, Connectivity, Endpoint, Outside, is_answered
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from .gateways import NO_EXTERNAL_TEST, GatewayPair
from .paths import NOT_RUN, ProbedPath, why_unfinished


class ProbedAgent(HostEntry, kw_only=True):
    """The results of one agent's two test ports."""

    plugged: Annotated[bool | None, "The agent added both test ports to the datapath."] = None
    answers_arp: Annotated[bool | None, "The virtual router answered ARP on both ports."] = None
    endpoint: Annotated[Endpoint | None, "The first of them. DHCP should offer it its address."] = None
    offered: Annotated[str | None, "The address that DHCP offered; empty without an offer."] = None
    mtu: Annotated[int | None, "The MTU that it offered, in bytes; 0 for none."] = None
    forwards: Annotated[bool | None, "A datagram was routed from one port to the other, and back."] = None
    forward_ms: Annotated[float | None, "Its round trip, in milliseconds."] = None


class EgressProbe(HostEntry, kw_only=True):
    """The result of probing an external address from a test port."""

    address: Annotated[str | None, "The endpoint's address on the external network."] = None
    target: Annotated[str | None, "What it probed."] = None
    gateway_answers: Annotated[bool | None, "The edge router answered ARP."] = None
    answered: Annotated[bool | None, "The target answered."] = None
    answer_ms: Annotated[float | None, "The round trip, in milliseconds."] = None
    opened: Annotated[int | None, "Connections that were spread over the gateways (count)."] = None
    lost: Annotated[int | None, "Those that got no answer (count)."] = None
    is_erratic: Annotated[bool | None, "Other connections were lost when the test was repeated."] = None
    paths: Annotated[str | None, "The gateways of requests and replies, with the replies delivered: gw1/gw2 9 of 12."] = None


@fleet_fact("probed_agents")
def build_probed_agents(fleet: Fleet) -> Built[list[ProbedAgent] | None]:
    """List how each agent served its two ports in the connectivity test; null without a test."""
    hosts = _hosts_in_test(fleet)
    if not hosts:
        return None, about("not_applicable", NOT_RUN)
    return list(map(_probed_agent, hosts)), about(evidence=[START, PROBE])


@fleet_fact("ways_out")
def build_egress_probes(fleet: Fleet, gateway_pairs: list[GatewayPair] | None) -> Built[list[EgressProbe] | None]:
    """Summarise the connectivity test's probe through the gateways; null without midonet_external_address."""
    for host in _hosts_in_test(fleet):
        test = host.facts["connectivity"]
        if test and test["outside"]:
            return [_egress_probe(host, test, test["outside"], gateway_pairs or [])], about(evidence=[START, PROBE])
    return None, about("not_applicable", NO_EXTERNAL_TEST)


def _hosts_in_test(fleet: Fleet) -> list[Host]:
    """Return the agent hosts on which the connectivity test was attempted, whether or not it produced results."""
    return [host for host in fleet.agents if "connectivity" in host.about and host.collection_state("connectivity") != "not_applicable"]


def _probed_agent(host: Host) -> ProbedAgent:
    """Build the entry that shows whether the agent plugged in its two test ports, answered ARP and DHCP, and routed between them.

    An ARP reply also proves that a port was plugged in.
    """
    test = host.facts["connectivity"]
    if test is None:
        return ProbedAgent(host=host.name, reason=host.why_missing("connectivity"))
    first, second = test["endpoints"][:2]
    # The probe between the host's own two ports is the one that is addressed to the first port.
    local_probe = next((probe for probe in test["probes"] or () if probe["address"] == first["address"]), None)
    forward_ms = local_probe["times"]["routed_udp_ms"] if local_probe else None
    # An endpoint that did not report its received datagrams may have exited early, and then a missing reply proves nothing.
    has_final_report = test["batches"] is not None
    was_tried = local_probe is not None and has_final_report
    return ProbedAgent(
        host=host.name,
        plugged=all(endpoint["plugged_ms"] is not None or endpoint["arp_ms"] is not None for endpoint in (first, second)),
        answers_arp=is_answered(test),
        endpoint=first,
        offered=first["offered"] or "",
        mtu=first["mtu"] or 0,
        forwards=(forward_ms is not None) if was_tried else None,
        forward_ms=forward_ms,
        reason=None if was_tried else why_unfinished(host),
    )


def _egress_probe(host: Host, test: Connectivity, outside: Outside, pairs: list[GatewayPair]) -> EgressProbe:
    """Build the entry for a host's probe of an external target, which it sends from its last test endpoint.

    Args:
        outside: The probe's results. Without a target, the entry has only the reason why there are none.
        pairs: The reply counts for each combination of outbound and return gateway.
    """
    if outside["target"] is None:
        return EgressProbe(host=host.name, reason=outside["error"] or why_unfinished(host))
    endpoint = test["endpoints"][-1]
    return EgressProbe(
        host=host.name,
        address=endpoint["address"],
        target=outside["target"],
        gateway_answers=endpoint["arp_ms"] is not None,
        answered=outside["answer_ms"] is not None,
        answer_ms=outside["answer_ms"],
        opened=len(outside["answered"]) + len(outside["lost"]),
        lost=len(outside["lost"]),
        is_erratic=outside["is_erratic"],
        paths=", ".join(sorted(f"{pair.host}/{pair.peer} {pair.delivered} of {pair.replies}" for pair in pairs)),
    )


# --- how long the steps took


_STEP_LABELS = {
    "plugged_ms": "port",
    "arp_ms": "ARP",
    "dhcp_ms": "DHCP",
    "forward_ms": "on one host",
    "ping_ms": "ping",
    "tcp_ms": "TCP",
    "udp_ms": "UDP",
    "routed_ping_ms": "routed ping",
    "routed_tcp_ms": "routed TCP",
    "routed_udp_ms": "routed UDP",
    "full_size_ms": "full size",
    "bulk_ms": "20 kB",
    "reply_ms": "flow state",
    "answer_ms": "outside",
}


class StepTimes(Struct, kw_only=True):
    """The duration of each step of the connectivity test."""

    steps: Annotated[str | None, "Each step that succeeded anywhere, with its median and longest time in milliseconds: ARP 3/12, …"] = None
    reason: Annotated[str | None, "Why no host has results; else null."] = None


@fleet_fact("test_times")
def build_test_times(
    probed_agents: list[ProbedAgent] | None, probed_paths: Iterable[ProbedPath] | None, ways_out: list[EgressProbe] | None
) -> Built[list[StepTimes] | None]:
    """Summarise the median and longest time of each step of the connectivity test in one entry; null without a test."""
    if not probed_agents:
        return None, about("not_applicable", NOT_RUN)
    source = about(evidence=[START, PROBE])
    if probed_paths is None:  # the test was attempted, but no host has results
        return [StepTimes(reason=probed_agents[0].reason)], source
    round_trips = filter(None, (path.times for path in probed_paths))
    endpoints = filter(None, (agent.endpoint for agent in probed_agents))
    by_step = _times_by_step(chain(endpoints, map(asdict, probed_agents), round_trips, map(asdict, ways_out or ())))
    steps = [f"{label} {median(by_step[key]):.0f}/{max(by_step[key]):.0f}" for key, label in _STEP_LABELS.items() if key in by_step]
    return [StepTimes(steps=", ".join(steps))], source


def _times_by_step(entries: Iterable[Mapping[str, Any]]) -> dict[str, list[float]]:
    """Group the times (in milliseconds) in connectivity test results by step, such as "arp_ms". Other keys are ignored."""
    by_step: dict[str, list[float]] = defaultdict(list)
    for entry in entries:
        for key in _STEP_LABELS:
            if entry.get(key) is not None:
                by_step[key].append(entry[key])
    return by_step


# --- the objects of tests that are still in MidoNet


_CHAIN_NAME = re.compile(r"(midonet-diagnostics-[0-9a-f]{7})-until-([0-9]{8}T[0-9]{6}Z)-filter")


class ProbeNetwork(Struct, kw_only=True):
    """A virtual network that a connectivity test created."""

    name: Annotated[str, "The prefix of its objects' names."]
    expired_s: Annotated[float | None, "Seconds since it should have been removed; negative while its test may be running."] = None


@fleet_fact("test_networks")
def build_test_networks(fleet: Fleet) -> Built[list[ProbeNetwork] | None]:
    """List the virtual networks of other connectivity tests, running or killed; null if the API did not list its chains."""
    shared = fleet.topology_evidence("topology.rest")
    if fleet.topology.is_partial_read:
        return None, about("unknown", fleet.topology.origin.reason, shared=shared)
    if not fleet.topology.chains.was_read:
        return None, about("not_applicable", f"{fleet.topology.origin.source_name} did not list its chains", shared=shared)
    now_s = fleet.topology_reader_time_s
    networks = []
    for test_chain in fleet.topology.test_chains:
        if match := _CHAIN_NAME.fullmatch(test_chain.name or ""):
            name, expiry = match.groups()
            networks.append(ProbeNetwork(name=name, expired_s=_seconds_since(expiry, now_s)))
    if fleet.test_hosts:  # the list predates this run's own test, which cleans up expired networks
        networks = [network for network in networks if (network.expired_s or 0) <= 0]
    return networks, about(shared=shared)


def _seconds_since(timestamp: str, now_s: float | None) -> float | None:
    """Return the seconds from a timestamp such as "20240131T120000Z" to the Unix time now_s; None if it is invalid or now_s is None."""
    try:
        expiry = datetime.strptime(timestamp, "%Y%m%dT%H%M%SZ").replace(tzinfo=UTC)
    except ValueError:
        return None
    return None if now_s is None else now_s - expiry.timestamp()
