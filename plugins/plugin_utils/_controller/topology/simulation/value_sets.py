# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sets of values that rules and routes match on. The simulator tests membership, and the symbolic engine uses the whole set."""

from __future__ import annotations

from msgspec import Struct

from ...network.ip import contains
from ...network.packet import mac_number


class Prefix(Struct, frozen=True, gc=False):
    """A network in CIDR notation, or one address."""

    text: str

    def __contains__(self, address: object) -> bool:
        """Return whether an address is in this network, or raise MalformedAddress if parsing fails."""
        return address is not None and contains(self.text, address)


class MaskedMac(Struct, frozen=True, gc=False):
    """A MAC address with an optional mask, such as "01:00:00:00:00:00/ff00.0000.0000"."""

    text: str

    def __contains__(self, mac: object) -> bool:
        """Return whether a MAC address equals this one in all bits of the mask, or raise MalformedAddress if parsing fails."""
        if not isinstance(mac, str):
            return False
        wanted, _slash, mask = self.text.partition("/")
        differing_bits = mac_number(wanted) ^ mac_number(mac)
        return (differing_bits & mac_number(mask or "ffff.ffff.ffff")) == 0


class PathsThrough(Struct, frozen=True, gc=False):
    """The set of all paths that traverse the port or device with this UUID."""

    device: str

    def __contains__(self, passed: object) -> bool:
        """Return whether a path, given as the set of port and device UUIDs that a packet has passed, includes this device."""
        return isinstance(passed, set | frozenset) and self.device in passed


Values = Prefix | MaskedMac | PathsThrough | range | frozenset[object]
