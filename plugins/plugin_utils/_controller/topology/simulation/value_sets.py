# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sets of values that rules and routes name. The simulator asks whether one holds a header; the symbolic engine takes it whole."""

from __future__ import annotations

from msgspec import Struct

from ...network.ip import contains
from ...network.packet import mac_number


class Prefix(Struct, frozen=True, gc=False):
    """A network in CIDR notation, or one address."""

    text: str

    def __contains__(self, address: object) -> bool:
        """Raises MalformedAddress."""
        return address is not None and contains(self.text, address)


class MaskedMac(Struct, frozen=True, gc=False):
    """A MAC address, with /mask if it has one."""

    text: str

    def __contains__(self, mac: object) -> bool:
        """Raises MalformedAddress."""
        if not isinstance(mac, str):
            return False
        wanted, _slash, mask = self.text.partition("/")
        return (mac_number(wanted) ^ mac_number(mac)) & mac_number(mask or "ffff.ffff.ffff") == 0


class PathsThrough(Struct, frozen=True, gc=False):
    """Every set of ports and devices that has this one."""

    device: str

    def __contains__(self, passed: object) -> bool:
        return isinstance(passed, set | frozenset) and self.device in passed


Values = Prefix | MaskedMac | PathsThrough | range | frozenset[object]
