# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the flows of connections.py with the programs that run on real hosts."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from functools import reduce
from operator import or_
from pathlib import Path

from formats import flow_masks, netlink

from simulator import connections, devices
from simulator.model import BETWEEN_ROUNDS, Flow, Host

sys.path.append(str(Path(__file__).resolve().parents[3] / "roles/overlay/files"))

import ovs_netlink
import read_datapath
import sample_flows

_FLEET_BUDGET, _MIN_SAMPLE, _MAX_SAMPLE = 6000, 10, 200


def size_for(hosts: int) -> int:
    """Return how many conversations a run collects per host in a fleet of this size."""
    return min(max(_FLEET_BUDGET // hosts, _MIN_SAMPLE), _MAX_SAMPLE)


def flow_sample(host: Host, size: int) -> str:
    """Print overlay.flow_sample."""
    flows = list(_dump(host, 0))
    lines = sample_flows.sample_lines(flows, _uptime_ms(host, 0), size, ())
    return "\n".join([f"{len(lines)} of {len(flows)} flows", *lines, ""])


def tunnels(host: Host, round: int) -> str:
    """Print the tunnel totals of overlay.datapath."""
    now = (round - 1) * BETWEEN_ROUNDS
    flows = [read_datapath.read_flow(flow, set()) for flow in _dump(host, now)]
    lines = read_datapath.totals(flows, devices.datapath_ports(host), _uptime_ms(host, now) // 10 if flows else 0)
    return "\n".join(["### tunnels", *lines, ""])


def _uptime_ms(host: Host, time: float) -> int:
    return int(1000 * (host.uptime_s + time))


def _dump(host: Host, now: float) -> Iterator[dict[int, bytes]]:
    for flow, first, hits in connections.flows_at(host, now):
        keys, actions = _keys_and_actions(host, flow)
        fields = {
            "keys": [*keys, {"key": "TCPFlags", "flags": first.flags}],
            "mask": None,
            "actions": actions,
            "packets": len(hits),
            "bytes": sum(hit.size for hit in hits),
            "last_used_ms": _uptime_ms(host, hits[-1].time) if hits else 0,
            "later_tcp_flags": reduce(or_, (hit.flags for hit in hits), 0),
        }
        yield ovs_netlink.attributes(netlink.flow_attributes(fields))


def _keys_and_actions(host: Host, flow: Flow) -> tuple[list[flow_masks.Key], list[flow_masks.Key]]:
    """Describe a flow for the kernel. The number of the last port serves as its tunnel key."""
    overlay_port = 2 if host.tunnel_type == "vxlan" else 1
    output = [flow_masks.output(flow.out_port)]
    if flow.received is None:
        tunnel = {"key": "Tunnel", "tun_id": flow.out_port, "ipv4_src": flow.peer, "ipv4_dst": host.address}
        return [tunnel, {"key": "InPort", "port": overlay_port}], output
    keys = flow_masks.keys_of(flow.received)
    if flow.sent is None:
        return keys, []
    if flow.peer:
        output = flow_masks.into_tunnel(flow_masks.Tunnel(flow.out_port, host.address, flow.peer), overlay_port)
    rewrites = [{"action": "SetKey", "key": key} for key in flow_masks.keys_of(flow.sent) if key not in keys]
    return keys, rewrites + output
