# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hardware VTEPs: switches that connect physical servers to virtual bridges."""

from __future__ import annotations

from collections.abc import Iterable

from .....module_utils._host.facts.topology import Vtep
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet


@fleet_fact("vteps")
def build_vteps(fleet: Fleet) -> Built[Iterable[Vtep] | None]:
    """Hardware VTEPs; null if the cloud may have some, and the API did not list them."""
    shared = fleet.shared("topology.rest")
    vteps = fleet.topology["vteps"]
    if vteps is not None:
        return vteps, about(shared=shared)
    # Only the API knows whether it can connect to a switch, and another host may have read NSDB.
    for host in fleet.in_group("api"):
        listed = host.facts["topology"]
        if fleet.has_read_nsdb and listed and listed["vteps"] is not None:
            return listed["vteps"], about(shared=[{"host": host.name, "item": "topology.rest"}])
    zones = fleet.topology["zones"]
    if zones is None:
        return None, about("unknown", fleet.topology_reason, shared=shared)
    if any(str(zone["type"]).lower() == "vtep" for zone in zones):
        return None, about("unknown", "the REST API did not list the hardware VTEPs", shared=shared)
    return [], about(shared=shared)
