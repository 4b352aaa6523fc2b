# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hardware VTEPs: switches that connect physical servers to virtual bridges."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from ...topology.model import Vtep
from ...topology.model.export import as_data, data_type
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet

if TYPE_CHECKING:
    VtepEntry = dict[str, Any]
else:
    VtepEntry = data_type(Vtep)


@fleet_fact("vteps")
def build_vteps(fleet: Fleet) -> Built[Iterable[VtepEntry] | None]:
    """Hardware VTEPs; null if the cloud may have some, and the API did not list them."""
    shared = fleet.shared("topology.rest")
    vteps = fleet.topology.vteps
    if vteps.was_read:
        host = fleet.topology.origin.vteps_host
        return as_data(vteps.known), about(shared=[{"host": host, "item": "topology.rest"}] if host else shared)
    zones = fleet.topology.zones
    if not zones.was_read:
        return None, about("unknown", fleet.topology.origin.reason, shared=shared)
    if any(str(zone.type).lower() == "vtep" for zone in zones.values()):
        return None, about("unknown", "the REST API did not list the hardware VTEPs", shared=shared)
    return [], about(shared=shared)
