# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses of all interfaces."""

from __future__ import annotations

from ..parsers import ip_addr
from ._context import Evidence


class Address(ip_addr.Address):
    """An address of an interface."""


_COMMAND = "underlay.ip_addr"

COMMANDS = (_COMMAND,)
GROUPS = ()


def build(evidence: Evidence) -> list[Address]:
    """The addresses as `ip addr` lists them. Every host has one, so empty output means unknown."""
    return evidence.read(_COMMAND, ip_addr.parse, empty_is_known=False)
