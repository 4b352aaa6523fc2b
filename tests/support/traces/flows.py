# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The datapath flows of a round trip. By default each has counted ten pings of 98 bytes between two samples.

on c1: sent_flow           --> tunnel -->  on c2: arrived_flow
on c1: arrived_reply_flow  <-- tunnel <--  on c2: sent_reply_flow
"""

from __future__ import annotations

from typing import Any, NamedTuple

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.packet import ICMP

from tests.support.traces.layout import IP_A, IP_B, IP_C1, IP_C2, TAP_A, TAP_B, TUNNEL_PORT

Flow = dict[str, Any]

# The fields of a flow that matches any address. All VMs on the sending host share such a flow.
ANY_ADDRESS = {"sources": [], "destinations": []}
# The fields of a flow that drops its packets.
DROPPING = {"out_ports": [], "tunnel_to": []}


def flow(source: str, destination: str, in_port: int, out_ports: list[int], **fields: Any) -> Flow:
    """Build a flow as the facts have it. `more` counts the packets between two samples, and `packets` those of its whole life."""
    usual = {
        "protocol": ICMP,
        "from_mac": None,
        "to_mac": None,
        "from_port": None,
        "to_port": None,
        "arp": False,
        "tunnel_from": None,
        "tunnel_to": [],
        "tunnel_keys": [],
        "packets": 50,
        "more": 5,
        "mean_bytes": 98,
        "active": True,
    }
    return {"sources": [source], "destinations": [destination], "in_port": in_port, "out_ports": out_ports, **usual, **fields}


class HostFlow(NamedTuple):
    """A flow on the host of VM "a" or "b"."""

    vm: str
    flow: Flow


def _counted(vm: str, usual: Flow, count: int, size: int, lifetime_packets: int | None = None, **fields: Any) -> HostFlow:
    """Give a flow its counters. By default it is older than the first sample, so it has missed no packets."""
    packets = count + 100 if lifetime_packets is None else lifetime_packets
    return HostFlow(vm, usual | {"more": count, "packets": packets, "mean_bytes": size} | fields)


def sent_flow(count: int = 10, size: int = 98, **fields: Any) -> HostFlow:
    """Build the flow on c1 that takes a's requests from its tap into the tunnel."""
    return _counted("a", flow(IP_A, IP_B, TAP_A, [TUNNEL_PORT], tunnel_to=[IP_C2]), count, size, **fields)


def arrived_flow(count: int = 10, size: int = 98, **fields: Any) -> HostFlow:
    """Build the flow on c2 that takes a's requests from the tunnel to b's tap."""
    return _counted("b", flow(IP_A, IP_B, TUNNEL_PORT, [TAP_B], tunnel_from=IP_C1), count, size, **fields)


def sent_reply_flow(count: int = 10, size: int = 98, **fields: Any) -> HostFlow:
    """Build the flow on c2 that takes b's replies from its tap into the tunnel."""
    return _counted("b", flow(IP_B, IP_A, TAP_B, [TUNNEL_PORT], tunnel_to=[IP_C1]), count, size, **fields)


def arrived_reply_flow(count: int = 10, size: int = 98, **fields: Any) -> HostFlow:
    """Build the flow on c1 that takes b's replies from the tunnel to a's tap."""
    return _counted("a", flow(IP_B, IP_A, TUNNEL_PORT, [TAP_A], tunnel_from=IP_C2), count, size, **fields)


def request_flows(count: int = 10, size: int = 98, **fields: Any) -> list[HostFlow]:
    """Build both flows of requests that get from a to b."""
    return [sent_flow(count, size, **fields), arrived_flow(count, size, **fields)]


def reply_flows(count: int = 10, size: int = 98, **fields: Any) -> list[HostFlow]:
    """Build both flows of replies that get from b to a."""
    return [sent_reply_flow(count, size, **fields), arrived_reply_flow(count, size, **fields)]
