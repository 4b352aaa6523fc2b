# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the connectivity test found on each host without a tunnel, and on the way out of the cloud."""

from __future__ import annotations

from typing import Annotated

from .....module_utils._host.connectivity.results import PROBE, START, Connectivity, Outside, is_answered
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet

NOT_RUN = "needs the connectivity test, which did not run"


class ProbedAgent(HostEntry, kw_only=True):
    plugged: Annotated[bool | None, "The agent added both test ports to the datapath."] = None
    plugged_ms: Annotated[float | None, "How long that took for the first, in milliseconds; null if it was not seen."] = None
    answers_arp: Annotated[bool | None, "The virtual router answered ARP on both ports."] = None
    arp_ms: Annotated[float | None, "How long that took on the first, in milliseconds."] = None
    address: Annotated[str | None, "The address that DHCP should offer."] = None
    offered: Annotated[str | None, "The address that it offered; empty without an offer."] = None
    mtu: Annotated[int | None, "The MTU that it offered, in bytes; 0 for none."] = None
    dhcp_ms: Annotated[float | None, "How long the offer took, in milliseconds."] = None
    forwards: Annotated[bool | None, "A datagram was routed from one port to the other, and back."] = None
    forward_ms: Annotated[float | None, "Its round trip, in milliseconds."] = None


class WayOut(HostEntry, kw_only=True):
    address: Annotated[str | None, "The endpoint's address on the external network."] = None
    target: Annotated[str | None, "What it probed."] = None
    gateway_answers: Annotated[bool | None, "The edge router answered ARP."] = None
    answered: Annotated[bool | None, "The target answered."] = None
    answer_ms: Annotated[float | None, "The round trip, in milliseconds."] = None


@fleet_fact("probed_agents")
def build_probed_agents(fleet: Fleet) -> Built[list[ProbedAgent] | None]:
    """How each agent served its two ports in the connectivity test; null without a test."""
    hosts = _hosts_in_test(fleet)
    if not hosts:
        return None, about("not_applicable", NOT_RUN)
    return list(map(_probed_agent, hosts)), about(evidence=[START, PROBE])


@fleet_fact("ways_out")
def build_ways_out(fleet: Fleet) -> Built[list[WayOut] | None]:
    """The connectivity test's probe through the gateways; null without midonet_external_address."""
    for host in _hosts_in_test(fleet):
        test = host.facts["connectivity"]
        if test and test["outside"]:
            return [_way_out(host, test, test["outside"])], about(evidence=[START, PROBE])
    return None, about("not_applicable", "needs a connectivity test with midonet_external_address")


def _hosts_in_test(fleet: Fleet) -> list[Host]:
    return [host for host in fleet.agents if "connectivity" in host.about and host.state("connectivity") != "not_applicable"]


def _probed_agent(host: Host) -> ProbedAgent:
    test = host.facts["connectivity"]
    if test is None:
        return ProbedAgent(host=host.name, reason=host.why("connectivity"))
    first, second = test["endpoints"][:2]
    local = next((probe for probe in test["probes"] or () if probe["address"] == first["address"]), None)
    forward_ms = local["times"]["routed_udp_ms"] if local else None
    # Silence means nothing if the other endpoint may have ended.
    was_tried = local is not None and test["batches"] is not None
    return ProbedAgent(
        host=host.name,
        plugged=all(endpoint["plugged_ms"] is not None or endpoint["arp_ms"] is not None for endpoint in (first, second)),
        plugged_ms=first["plugged_ms"],
        answers_arp=is_answered(test),
        arp_ms=first["arp_ms"],
        address=first["address"],
        offered=first["offered"] or "",
        mtu=first["mtu"] or 0,
        dhcp_ms=first["dhcp_ms"],
        forwards=forward_ms is not None if was_tried else None,
        forward_ms=forward_ms,
        reason=None if was_tried else why_unfinished(host),
    )


def why_unfinished(host: Host) -> str:
    return host.reason("connectivity") or "a test endpoint ended before the test did"


def _way_out(host: Host, test: Connectivity, outside: Outside) -> WayOut:
    if outside["target"] is None:
        return WayOut(host=host.name, reason=outside["error"] or why_unfinished(host))
    endpoint = test["endpoints"][-1]
    return WayOut(
        host=host.name,
        address=endpoint["address"],
        target=outside["target"],
        gateway_answers=endpoint["arp_ms"] is not None,
        answered=outside["answer_ms"] is not None,
        answer_ms=outside["answer_ms"],
    )
