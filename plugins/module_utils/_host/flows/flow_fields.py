# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The endpoints of a parsed flow, independent of the dump's layout."""

from __future__ import absolute_import, division, print_function

from .masks import Mask
from .totals import Row

__metaclass__ = type

_TRANSPORT = ("TCP", "UDP", "SCTP")
_PROTOCOLS_WITH_PORTS = (6, 17, 132)


class View:
    """The endpoints of a flow's packets on arrival, before its actions rewrite them.

    Sets of values: source, destination (inner addresses; of ARP sender and target), source_mac, destination_mac (of Ethernet),
    source_port, destination_port (TCP, UDP, SCTP), tunnel_keys (that it arrives with or is sent with), peers, outputs.
    Single values or None: in_port, ethertype, tunnel_source.
    These are the values of the flow's first packet; `mask` says which others take it too.
    """

    def __init__(self, flow):
        self.source, self.destination = set(), set()
        self.source_mac, self.destination_mac = set(), set()
        self.source_port, self.destination_port = set(), set()
        self.tunnel_keys, self.peers, self.outputs = set(), set(), set()
        self.in_port = self.ethertype = self.tunnel_source = None
        self.mask = Mask(flow)
        self._read_keys(flow["keys"] or ())
        if flow["match"]:
            self._read_match(flow["match"])
        for action in flow["actions"] or ():
            if action["action"] == "Output":
                self.outputs.add(action["port"])
            elif action["action"] == "SetKey" and action["key"]["key"] == "Tunnel":
                self._add(self.tunnel_keys, action["key"], "tun_id")
                self._add(self.peers, action["key"], "ipv4_dst")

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
                self._add_pair(key, "src", "dst", self.source, self.destination)
            elif name == "ARP":
                self._add_pair(key, "sip", "tip", self.source, self.destination)
            elif name == "Ethernet":
                self._add_pair(key, "src", "dst", self.source_mac, self.destination_mac)
            elif name in _TRANSPORT:
                self._add_pair(key, "src", "dst", self.source_port, self.destination_port)
            elif name == "Tunnel":
                self._add(self.tunnel_keys, key, "tun_id")
                self.tunnel_source = key.get("ipv4_src")

    def _read_match(self, match):
        self.in_port = match.get("InputPortNumber")
        self.ethertype = match.get("EtherType")
        self.tunnel_source = match.get("TunnelSrc")
        self._add(self.tunnel_keys, match, "TunnelKey")
        self._add_pair(match, "NetworkSrc", "NetworkDst", self.source, self.destination)
        self._add_pair(match, "EthSrc", "EthDst", self.source_mac, self.destination_mac)
        # The ICMP type and code use the same fields.
        if match.get("NetworkProto") in _PROTOCOLS_WITH_PORTS and match.get("EtherType") != 0x0806:
            self._add_pair(match, "SrcPort", "DstPort", self.source_port, self.destination_port)

    @staticmethod
    def _add(values, fields, name):
        if fields.get(name) is not None:
            values.add(fields[name])

    def _add_pair(self, fields, first, second, source, destination):
        self._add(source, fields, first)
        self._add(destination, fields, second)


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
