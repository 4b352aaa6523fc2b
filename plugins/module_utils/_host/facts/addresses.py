# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses of all interfaces."""

from __future__ import annotations

from typing import List, Tuple

from ..parsers import ip_addr
from ._context import Evidence


class Address(ip_addr.Address):
    """An address of an interface."""


ITEMS: Tuple[str, ...] = ("underlay.ip_addr",)
GROUPS: Tuple[str, ...] = ()


def build(evidence: Evidence) -> List[ip_addr.Address]:
    """One object per address."""
    return evidence.read("underlay.ip_addr", ip_addr.parse, empty_is_known=False)
