# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide which packets a wildcarded flow matches.

A dump shows the packet that created each flow, but the kernel only compares the bits of the flow's mask. A flow from a tunnel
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
    """The mask of a parsed flow, which decides whether packets other than the one shown in the dump match the flow too.

    MidoNet 5.x prints its masks in a list of their own, and older releases below each key. In a dump without masks, all flows are exact.

    Attributes:
        keys: The flow's keys by name, such as "IPv4"; empty in 5.x.
        masks: The masks by the name of their key.
    """

    def __init__(self, flow):
        """Index the keys and masks of a flow from flow_parser.flows()."""
        self._flow = flow
        self.keys = _by_name(flow["keys"] or ())
        self.masks = _by_name(flow["mask"] or flow["masks_per_key"] or ())
        # The mask of 5.x leaves out the keys that it ignores. Older dumps have a mask under each key, or none at all.
        self._unmasked_keys_are_exact = flow["mask"] is None

    @property
    def matches_any_ethertype(self):
        """Whether the EtherType is wildcarded, so that the flow carries IP and ARP alike."""
        return self.masks.get("EtherType", {}).get("type") == _NO_BIT

    def admits_mac(self, side, mac):
        """Return whether packets with this MAC address on the given side ("src" or "dst") can match the flow."""
        return self._matches_under_mask("Ethernet", side, match_field="Eth" + side.title(), wanted=mac)

    def admits_address(self, side, address):
        """Return whether IP or ARP packets with this address on the given side ("src" or "dst") can match the flow.

        An IPv6 address must have all eight groups.
        """
        if self.matches_any_ethertype:
            return True
        layer = self._network_layer()
        if layer is None:
            return False
        is_ipv6_address = ":" in address
        if is_ipv6_address != (layer == "IPv6"):
            return False
        # ARP keys call their addresses "sip" and "tip".
        field = _ADDRESS_FIELDS.get(layer, {}).get(side, side)
        return self._matches_under_mask(layer, field, match_field="Network" + side.title(), wanted=address)

    def admits_port(self, side, port):
        """Return whether TCP, UDP or SCTP packets with this port on the given side ("src" or "dst") can match the flow.

        A flow that ignores the EtherType or the IP protocol matches every port.
        """
        if self.matches_any_ethertype:
            return True
        layer = self._network_layer()
        if layer not in ("IPv4", "IPv6"):
            return False
        protocol = self._flow_value(layer, "proto", match_field="NetworkProto")
        if protocol is None or self._mask_bits(layer, "proto") == _NO_BIT:
            return True
        if protocol not in _TRANSPORTS:
            return False
        return self._matches_under_mask(_TRANSPORTS[protocol], side, match_field=side.title() + "Port", wanted=port)

    def _network_layer(self):
        """Return "IPv4", "IPv6" or "ARP" according to the flow's EtherType, or None for any other EtherType."""
        return _LAYERS.get(self._flow_value(key="EtherType", field="type", match_field="EtherType"))

    def _matches_under_mask(self, key, field, match_field, wanted):
        """Return whether `wanted` equals the flow's value in every bit that the mask compares; True if the dump shows no value.

        `key` and `field` name the value in the kernel's flow keys, such as "TCP" and "src". `match_field` is its name in the FlowMatch of
        MidoNet 5.x, such as "SrcPort".
        """
        flow_value = self._flow_value(key, field, match_field)
        bits = self._mask_bits(key, field)
        if flow_value is None or bits == _NO_BIT:
            return True
        return (_to_integer(flow_value) ^ _to_integer(wanted)) & bits == 0

    def _flow_value(self, key, field, match_field):
        """Return a header field of the packet that created the flow, or None if the dump omits it.

        MidoNet 5.x prints the value as `match_field` in a FlowMatch, and older releases as `field` in the flow key named `key`.
        """
        if self._flow["match"]:
            return self._flow["match"].get(match_field)
        return self.keys.get(key, {}).get(field)

    def _mask_bits(self, key, field):
        """Return the bits that the kernel compares in one field of a flow key, as an integer.

        If no mask is printed for the field, it is an exact match before MidoNet 5.x, and a wildcard in 5.x.
        """
        bits = self.masks.get(key, {}).get(field)
        if bits is not None:
            return _to_integer(bits)
        return _EVERY_BIT if self._unmasked_keys_are_exact else _NO_BIT


def _by_name(keys):
    """Index parsed flow keys or masks by name; those inside a VLAN tag ("Encap") replace the outer ones."""
    keys_by_name = {}
    for key in keys:
        if key is None:  # no mask was printed for this key
            continue
        if key["key"] == "Encap":
            keys_by_name.update(_by_name(key["keys"]))
        else:
            keys_by_name[key["key"]] = key
    return keys_by_name


def _to_integer(value):
    """Convert an IPv4, uncompressed IPv6 or MAC address to an integer; return a number, such as a port, unchanged."""
    if not hasattr(value, "split"):  # not a string, of which Python 2 has two types
        return value
    if "." in value:
        return int("".join("%02x" % int(part) for part in value.split(".")), 16)
    parts = value.split(":")
    width = 2 if len(parts) == 6 else 4  # a MAC address has six groups, an IPv6 address eight
    return int("".join(part.zfill(width) for part in parts), 16)
