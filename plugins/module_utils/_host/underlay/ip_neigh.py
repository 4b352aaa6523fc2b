# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the neighbour table from `ip -4 neigh show` (iproute2 3.x to 6.x, and busybox).

Example input:
    10.0.0.1 dev eth0 lladdr 52:54:00:aa:bb:cc REACHABLE
    10.0.0.9 dev eth0  FAILED
    10.0.0.200 proxy
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, subsystem
from ..parsing.lines import each_line
from ..parsing.parsed import Parsed


class Neighbour(TypedDict):
    """One entry of the neighbour table."""

    address: Annotated[str, "The neighbour's IPv4 address."]
    link: Annotated[str | None, "The interface it is reached through."]
    mac: Annotated[str | None, "Its MAC address in lower case; null while it is not resolved."]
    state: Annotated[str | None, "REACHABLE, STALE, DELAY, PROBE (all three normal ageing), PERMANENT, NOARP, INCOMPLETE, FAILED."]


_COMMAND = "underlay.ip_neigh"
_STATES = frozenset("INCOMPLETE REACHABLE STALE DELAY PROBE FAILED NOARP PERMANENT NONE".split())
_GROUP_MAC_PREFIXES = ("01:00:5e:", "ff:ff:ff:")
_ADDRESS = re.compile(r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,41}")


def parse(text: str) -> Parsed[list[Neighbour]]:
    """Parse `ip neigh show` into a list of entries, in the order printed."""
    return each_line(text, _parse_neighbour)


def _parse_neighbour(line: str) -> Neighbour | None:
    """Parse a line such as "10.0.0.1 dev eth0 lladdr 52:54:00:aa:bb:cc REACHABLE", or return None if it is not an entry.

    An entry is an address followed by a device, a state, or just the word "proxy".
    """
    address, *words = line.split()
    if not _ADDRESS.fullmatch(address):
        return None
    word_after = dict(zip(words, words[1:]))
    states = [word for word in words if word in _STATES]
    if "dev" not in word_after and not states and words != ["proxy"]:
        return None
    state = states[-1] if states else None
    return Neighbour(address=address, link=word_after.get("dev"), mac=word_after.get("lladdr", "").lower() or None, state=state)


@subsystem("neighbours", [_COMMAND])
def build(evidence: Evidence) -> list[Neighbour]:
    """List the host's neighbour table, which may be empty, without the kernel's own entries for lo, multicast and broadcast.

    Raises:
        Missing: `ip neigh` gave no usable output.
    """
    return [neighbour for neighbour in evidence.read(_COMMAND, parse) if not _is_implicit(neighbour)]


def _is_implicit(neighbour: Neighbour) -> bool:
    return neighbour["state"] == "NOARP" and (neighbour["link"] == "lo" or (neighbour["mac"] or "").startswith(_GROUP_MAC_PREFIXES))
