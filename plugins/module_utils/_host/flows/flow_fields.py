# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Extract the addresses, ports and tunnel endpoints of a parsed flow, whatever the dump's layout."""

from __future__ import absolute_import, division, print_function

from .masks import Mask
from .totals import Row

__metaclass__ = type

_TRANSPORT = ("TCP", "UDP", "SCTP")
_PROTOCOLS_WITH_PORTS = (6, 17, 132)  # TCP, UDP, SCTP
_ETHERTYPE_ARP = 0x0806


class FlowEndpoints:
    """The endpoints of a flow's packets on arrival, before its actions rewrite them.

    The values are those of the packet that created the flow.

    Attributes:
        printed_values: The values in the dump, as a set of (kind, side, value). The side is "src" or "dst". The kinds are "address" (inner
            IP addresses, or ARP's sender and target), "mac" (Ethernet), "port" (TCP, UDP, SCTP), "tunnel_key" (received or sent), "in_port"
            and "out_port".
        peers: The set of tunnel addresses that the flow sends to.
        outputs: The set of datapath ports that it outputs to.
        in_port: The ingress datapath port, or None.
        ethertype: The EtherType as a number, or None.
        protocol: The IP protocol as a number, or None.
        tunnel_source: The tunnel address that the packets come from, or None.
        mask: The flow's Mask, which decides which other packets match too.
    """

    def __init__(self, flow):
        """Collect the addresses, ports and tunnel keys from the match and the actions of a flow from flow_parser.flows()."""
        self.printed_values = set()
        self.peers = set()
        self.outputs = set()
        self.in_port = self.ethertype = self.protocol = self.tunnel_source = None
        self.mask = Mask(flow)
        self._read_keys(flow["keys"] or ())
        if flow["match"]:
            self._read_match(flow["match"])
        self.printed_values.add(("in_port", "src", self.in_port))
        for action in flow["actions"] or ():
            if action["action"] == "Output":
                self.outputs.add(action["port"])
                self.printed_values.add(("out_port", "dst", action["port"]))
            elif action["action"] == "SetKey" and action["key"]["key"] == "Tunnel":
                self.printed_values.add(("tunnel_key", "dst", action["key"]["tun_id"]))
                self.peers.add(action["key"]["ipv4_dst"])

    def _read_keys(self, keys):
        """Collect the endpoints from the kernel flow keys that MidoNet prints before 5.x, including those in a VLAN tag ("Encap")."""
        for key in keys:
            name = key["key"]
            if name == "InPort" and self.in_port is None:
                self.in_port = key["port"]
            elif name == "EtherType":
                self.ethertype = key["type"]
            elif name == "Encap":
                self._read_keys(key["keys"])
            elif name in ("IPv4", "IPv6"):
                self.protocol = key.get("proto")
                self._add_source_and_destination("address", key, "src", "dst")
            elif name == "ARP":
                self._add_source_and_destination("address", key, "sip", "tip")
            elif name == "Ethernet":
                self._add_source_and_destination("mac", key, "src", "dst")
            elif name in _TRANSPORT:
                self._add_source_and_destination("port", key, "src", "dst")
            elif name == "Tunnel":
                self.printed_values.add(("tunnel_key", "src", key["tun_id"]))
                self.tunnel_source = key.get("ipv4_src")

    def _read_match(self, match):
        """Collect the endpoints from the fields of a FlowMatch, which is how MidoNet 5.x prints a flow's match."""
        self.in_port = match.get("InputPortNumber")
        self.ethertype = match.get("EtherType")
        self.tunnel_source = match.get("TunnelSrc")
        self.printed_values.add(("tunnel_key", "src", match.get("TunnelKey")))
        self._add_source_and_destination("address", match, "NetworkSrc", "NetworkDst")
        self._add_source_and_destination("mac", match, "EthSrc", "EthDst")
        # FlowMatch reuses the port fields for the ICMP type and code, and NetworkProto for the ARP operation.
        self.protocol = None if self.ethertype == _ETHERTYPE_ARP else match.get("NetworkProto")
        if self.protocol in _PROTOCOLS_WITH_PORTS:
            self._add_source_and_destination("port", match, "SrcPort", "DstPort")

    def _add_source_and_destination(self, kind, fields, source_field, destination_field):
        """Add the source and destination values in the dict `fields` to `printed_values`, under a kind such as "mac" or "port"."""
        self.printed_values.add((kind, "src", fields.get(source_field)))
        self.printed_values.add((kind, "dst", fields.get(destination_field)))


def flow_to_row(flow, endpoints):
    """Convert a parsed flow and its FlowEndpoints to a totals.Row for summing.

    A flow without actions counts as a drop only if all its lines were understood, because an unparsed line might be an action.
    """
    packets = flow["packets"] or 0
    last_used_ms = flow["last_used_ms"]
    return Row(
        tunnel_source=endpoints.tunnel_source,
        in_port=endpoints.in_port,
        ethertype=None if endpoints.mask.matches_any_ethertype else endpoints.ethertype,
        peers=sorted(endpoints.peers),
        outputs=sorted(endpoints.outputs, key=str),
        dropped=flow["actions"] == [] and not flow["unknown"],
        packets=packets,
        size=flow["bytes"] or 0,
        never_used=last_used_ms == 0 or (last_used_ms is None and packets == 0),
    )
