# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn a dump of mm-dpctl back into the kernel's attributes, so that the hosts' program can take its sample from it."""

from __future__ import annotations

from typing import Any

import ovs_netlink
import sample_flows
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.flows import flow_parser
from formats import flow_masks, netlink

_FIELDS = ("InputPortNumber", "EthSrc", "EthDst", "EtherType", "NetworkSrc", "NetworkDst", "NetworkProto")


def sample_of(dump: str, size: int = 200, addresses: tuple[str, ...] = (), age_s: int = 0) -> str:
    """Return what overlay.flow_sample would have printed `age_s` seconds after the last packet in the dump.

    The only difference is that mm-dpctl does not show which flows began with a SYN.
    """
    flows = flow_parser.flows(dump)
    now_ms = max(flow["last_used_ms"] for flow in flows) + 1000 * age_s
    with_keys = ({**flow, "keys": flow["keys"] or _keys_of(flow["match"]), "mask": None} for flow in flows)
    lines = sample_flows.sample_lines(map(ovs_netlink.attributes, map(netlink.flow_attributes, with_keys)), now_ms, size, addresses)
    return "\n".join([f"{len(lines)} of {len(flows)} flows", *lines, ""])


def _keys_of(match: dict[str, Any]) -> list[flow_masks.Key]:
    """Reconstruct the datapath keys from a FlowMatch of 5.x."""
    tunnel = flow_masks.Tunnel(match["TunnelKey"], match["TunnelSrc"], match["TunnelDst"]) if "TunnelSrc" in match else None
    ports = (match["SrcPort"], match["DstPort"]) if "SrcPort" in match else None
    packet = flow_masks.Packet(*map(match.get, _FIELDS), ports, match.get("NetworkTTL", 0), tunnel)
    return flow_masks.keys_of(packet)
