# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What guests answered to the ARP probes of vm.arp."""

from __future__ import annotations

import re
from typing import NamedTuple

_RESULT = re.compile(r"^(\S+) ([0-9.]+) sent ([0-9]{1,9}) taken ([0-9]{1,19}) answer (?:none|([0-9a-f:]{17}))$", re.MULTILINE)


class ArpProbe(NamedTuple):
    """taken: frames of any kind that the guest read meanwhile. mac: the one that it answered with; None without an answer."""

    tap: str
    address: str
    sent: int
    taken: int
    mac: str | None


def parse_arp_probes(text: str) -> list[ArpProbe]:
    """Lines that are cut or malformed are left out, so that they count as no probe and not as silence."""
    return [ArpProbe(tap, address, int(sent), int(taken), mac or None) for tap, address, sent, taken, mac in _RESULT.findall(text)]
