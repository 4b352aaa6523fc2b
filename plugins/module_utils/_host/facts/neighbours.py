# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The IPv4 neighbour table."""

from __future__ import annotations

from typing import Any, Dict, List, Tuple

from ..parsers import ip_neigh
from ._context import Evidence


class Neighbour(ip_neigh.Neighbour):
    """An entry of the IPv4 neighbour table."""


ITEMS: Tuple[str, ...] = ("underlay.ip_neigh",)
GROUPS: Tuple[str, ...] = ()


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object per neighbour. An empty table is a valid result."""
    return [dict(neighbour) for neighbour in evidence.read("underlay.ip_neigh", ip_neigh.parse)]
