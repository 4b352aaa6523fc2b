# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hardware VTEPs: switches that connect physical servers to virtual bridges."""

from __future__ import annotations

from typing import Annotated, TypedDict

from .....module_utils._host.facts.topology import Vtep
from ..entry import Lists, about
from ..index import Fleet


class VtepFacts(TypedDict):
    vteps: Annotated[list[Vtep] | None, "Hardware VTEPs; null if the cloud may have some, and the API did not list them."]


def build(fleet: Fleet) -> Lists:
    shared = fleet.shared("topology.rest")
    vteps = fleet.topology["vteps"]
    if vteps is not None:
        return {"vteps": (vteps, about(shared=shared))}
    zones = fleet.topology["zones"]
    if zones is None:
        return {"vteps": (None, about("unknown", fleet.topology_reason, shared=shared))}
    if any(str(zone["type"]).lower() == "vtep" for zone in zones):
        return {"vteps": (None, about("unknown", "the REST API did not list the hardware VTEPs", shared=shared))}
    return {"vteps": ([], about(shared=shared))}
