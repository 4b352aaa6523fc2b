# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Addresses of all interfaces."""

from __future__ import annotations

from ..evidence import Evidence, subsystem
from . import ip_addr


class Address(ip_addr.Address):
    """An address of an interface."""


_COMMAND = "underlay.ip_addr"


@subsystem("addresses", [_COMMAND])
def build(evidence: Evidence) -> list[Address]:
    """The addresses as `ip addr` lists them. Every host has one, so empty output means unknown."""
    return evidence.read(_COMMAND, ip_addr.parse, empty_is_known=False)
