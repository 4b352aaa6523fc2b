# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which packets a flow applies to.

A dump shows the packet that created each flow, but the kernel only compares the bits of the flow's mask. A flow out of a tunnel
matches little more than the tunnel's key and addresses, and carries everything that one peer sends to one port.
"""

from __future__ import absolute_import, division, print_function

__metaclass__ = type

_IPV4, _ARP, _IPV6 = 0x0800, 0x0806, 0x86DD
_LAYERS = {_IPV4: "IPv4", _ARP: "ARP", _IPV6: "IPv6"}
_ADDRESS_FIELDS = {"ARP": {"src": "sip", "dst": "tip"}}
_TRANSPORTS = {6: "TCP", 17: "UDP", 132: "SCTP"}
_EVERY_BIT, _NO_BIT = -1, 0


class Mask:
    """The mask of a parsed flow (see flow_parser.py), which says whether packets with other values take the flow too.

    Each method takes a side, "src" or "dst", and a value. A dump without masks has exact flows.
    `keys` and `masks` are by name. 5.x prints its masks in a list of their own, older releases below each key.
    """

    def __init__(self, flow):
        self._flow = flow
        self.keys = _by_name(flow["keys"] or ())
        self.masks = _by_name(flow["mask"] or flow["masks_per_key"] or ())
        # The mask of 5.x leaves out the keys that it ignores. Older dumps have a mask under each key, or none at all.
        self._unmasked_keys_are_exact = flow["mask"] is None

    @property
    def matches_any_ethertype(self):
        """Whether the flow carries IP and ARP alike."""
        return self.masks.get("EtherType", {}).get("type") == _NO_BIT

    def admits_mac(self, side, mac):
        """Whether packets with this MAC address may take the flow."""
        return self._admits("Ethernet", side, "Eth" + side.title(), mac)

    def admits_address(self, side, address):
        """Whether packets with this IP address, or ARP packets about it, may take the flow."""
        if self.matches_any_ethertype:
            return True
        layer = self._layer()
        if layer is None or (layer == "IPv6") != (":" in address):
            return False
        field = _ADDRESS_FIELDS.get(layer, {}).get(side, side)
        return self._admits(layer, field, "Network" + side.title(), address)

    def admits_port(self, side, port):
        """Whether TCP, UDP or SCTP packets with this port may take the flow."""
        if self.matches_any_ethertype:
            return True
        layer = self._layer()
        if layer not in ("IPv4", "IPv6"):
            return False
        protocol = self._printed(layer, "proto", "NetworkProto")
        if protocol is None or self._bits(layer, "proto") == _NO_BIT:
            return True
        return protocol in _TRANSPORTS and self._admits(_TRANSPORTS[protocol], side, side.title() + "Port", port)

    def _layer(self):
        return _LAYERS.get(self._printed("EtherType", "type", "EtherType"))

    def _admits(self, key, field, match_field, wanted):
        """Whether `wanted` equals the flow's value in every bit that the mask compares. True if the dump shows no value."""
        printed, bits = self._printed(key, field, match_field), self._bits(key, field)
        if printed is None or bits == _NO_BIT:
            return True
        return (_number(printed) ^ _number(wanted)) & bits == 0

    def _printed(self, key, field, match_field):
        """A value of the flow's first packet: `match_field` in 5.x, `field` of `key` before. None if the dump leaves it out."""
        if self._flow["match"]:
            return self._flow["match"].get(match_field)
        return self.keys.get(key, {}).get(field)

    def _bits(self, key, field):
        bits = self.masks.get(key, {}).get(field)
        if bits is not None:
            return _number(bits)
        return _EVERY_BIT if self._unmasked_keys_are_exact else _NO_BIT


def _by_name(keys):
    """Keys or masks by name. Those inside a VLAN tag replace those around it."""
    named = {}
    for key in keys:
        if key is not None:
            named.update(_by_name(key["keys"]) if key["key"] == "Encap" else {key["key"]: key})
    return named


def _number(value):
    """A port, or an IPv4, IPv6 or MAC address in its full form, as a number."""
    if not hasattr(value, "split"):
        return value
    if "." in value:
        return int("".join("%02x" % int(part) for part in value.split(".")), 16)
    parts = value.split(":")
    width = 2 if len(parts) == 6 else 4
    return int("".join(part.zfill(width) for part in parts), 16)
