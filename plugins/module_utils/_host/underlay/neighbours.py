# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The IPv4 neighbour table."""

from __future__ import annotations

from ..evidence import Evidence, subsystem
from . import ip_neigh


class Neighbour(ip_neigh.Neighbour):
    """An entry of the IPv4 neighbour table."""


_COMMAND = "underlay.ip_neigh"


@subsystem("neighbours", [_COMMAND])
def build(evidence: Evidence) -> list[Neighbour]:
    """The entries as `ip neigh` lists them. An empty table is a valid result."""
    return [Neighbour(**neighbour) for neighbour in evidence.read(_COMMAND, ip_neigh.parse)]
