# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""IPsec policies."""

from __future__ import annotations

from ..evidence import Evidence, subsystem
from . import ip_xfrm
from .ip_xfrm import Policy

_COMMAND = "underlay.ipsec"


__all__ = ["Policy", "build"]


@subsystem("ipsec", [_COMMAND], groups=["compute", "gateway"])
def build(evidence: Evidence) -> list[Policy]:
    """The policies for traffic, without those by which a key exchange daemon exempts its own sockets."""
    evidence.require_command(_COMMAND)
    return [policy for policy in evidence.read(_COMMAND, ip_xfrm.parse) if policy["direction"]]
