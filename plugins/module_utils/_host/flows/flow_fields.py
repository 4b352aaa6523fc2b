# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The endpoints of a parsed flow, independent of the dump's layout."""

from __future__ import absolute_import, division, print_function

from .masks import Mask
from .totals import Row

__metaclass__ = type

_TRANSPORT = ("TCP", "UDP", "SCTP")
_PROTOCOLS_WITH_PORTS = (6, 17, 132)


class FlowEndpoints:
    """The endpoints of a flow's packets on arrival, before its actions rewrite them.

    shown: a set of (kind, side, value), where the side is "src" or "dst". The kinds are address (inner addresses; of ARP sender and
    target), mac (of Ethernet), port (TCP, UDP, SCTP), tunnel_key (that it arrives with or is sent with), in_port and out_port.
    Sets of values: peers, outputs.
    Single values or None: in_port, ethertype, tunnel_source.
    These are the values of the flow's first packet; `mask` says which others take it too.
    """

    def __init__(self, flow):
        self.shown, self.peers, self.outputs = set(), set(), set()
        self.in_port = self.ethertype = self.tunnel_source = None
        self.mask = Mask(flow)
        self._read_keys(flow["keys"] or ())
        if flow["match"]:
            self._read_match(flow["match"])
        self.shown.add(("in_port", "src", self.in_port))
        for action in flow["actions"] or ():
            if action["action"] == "Output":
                self.outputs.add(action["port"])
                self.shown.add(("out_port", "dst", action["port"]))
            elif action["action"] == "SetKey" and action["key"]["key"] == "Tunnel":
                self.shown.add(("tunnel_key", "dst", action["key"]["tun_id"]))
                self.peers.add(action["key"]["ipv4_dst"])

    def _read_keys(self, keys):
        for key in keys:
            name = key["key"]
            if name == "InPort" and self.in_port is None:
                self.in_port = key["port"]
            elif name == "EtherType":
                self.ethertype = key["type"]
            elif name == "Encap":
                self._read_keys(key["keys"])
            elif name in ("IPv4", "IPv6"):
                self._add_pair("address", key, "src", "dst")
            elif name == "ARP":
                self._add_pair("address", key, "sip", "tip")
            elif name == "Ethernet":
                self._add_pair("mac", key, "src", "dst")
            elif name in _TRANSPORT:
                self._add_pair("port", key, "src", "dst")
            elif name == "Tunnel":
                self.shown.add(("tunnel_key", "src", key["tun_id"]))
                self.tunnel_source = key.get("ipv4_src")

    def _read_match(self, match):
        self.in_port = match.get("InputPortNumber")
        self.ethertype = match.get("EtherType")
        self.tunnel_source = match.get("TunnelSrc")
        self.shown.add(("tunnel_key", "src", match.get("TunnelKey")))
        self._add_pair("address", match, "NetworkSrc", "NetworkDst")
        self._add_pair("mac", match, "EthSrc", "EthDst")
        # The ICMP type and code use the same fields.
        if match.get("NetworkProto") in _PROTOCOLS_WITH_PORTS and match.get("EtherType") != 0x0806:
            self._add_pair("port", match, "SrcPort", "DstPort")

    def _add_pair(self, kind, fields, source, destination):
        self.shown.add((kind, "src", fields.get(source)))
        self.shown.add((kind, "dst", fields.get(destination)))


def row(flow, view):
    """The flow as a row for totals.Tally."""
    packets = flow["packets"] or 0
    used = flow["last_used_ms"]
    return Row(
        tunnel_source=view.tunnel_source,
        in_port=view.in_port,
        ethertype=None if view.mask.matches_any_ethertype else view.ethertype,
        peers=sorted(view.peers),
        outputs=sorted(view.outputs, key=str),
        dropped=flow["actions"] == [] and not flow["unknown"],
        packets=packets,
        size=flow["bytes"] or 0,
        never_used=used == 0 or (used is None and packets == 0),
    )
