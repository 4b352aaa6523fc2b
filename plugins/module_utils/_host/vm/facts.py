# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The guests of a compute host, from libvirt's files."""

from __future__ import annotations

from typing import TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, NotApplicable, subsystem
from . import libvirt
from .libvirt import Domain, Interface

__all__ = ["Domain", "Interface", "Libvirt", "build"]


class Libvirt(TypedDict):
    """libvirt's guests. Only root can read them."""

    version: Annotated[str | None, "The installed daemon's version; null if it is not on the host's path."]
    domains: Annotated[list[Domain], "The domains that run or are defined here."]


_LIBVIRT = "vm.libvirt"


@subsystem("libvirt", [_LIBVIRT], groups=["compute"])
def build(evidence: Evidence) -> Libvirt:
    evidence.require_command(_LIBVIRT)
    listing = evidence.read(_LIBVIRT, libvirt.parse, empty_is_known=False)
    if listing["installed"] is False:
        raise NotApplicable("libvirt is not installed")
    return Libvirt(version=listing["version"], domains=listing["domains"])
