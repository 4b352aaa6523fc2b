# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell an agent that plugs no interface into its datapath from single interfaces that it has missed."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Annotated

from ...grouping import group_by
from ..builders import fleet_fact
from ..entry import Built, HostEntry
from ..hosts import Host
from ..index import Fleet
from .bindings import Binding

# The last of the ports that an agent makes for itself, before it plugs any interface.
_VTEP_PORT = "tnvxlan-vtep"


class Plugging(HostEntry, kw_only=True):
    """The bound interfaces of one host that are ready for the datapath: its taps if it has several, and otherwise all of them."""

    plugged: Annotated[int | None, "Those that are in the datapath (count)."]
    waiting: Annotated[list[str] | None, "The names of all ready interfaces that are not."]
    vm_ports: Annotated[list[str], "The UUIDs of their ports, unless an uplink is among them and the whole host is affected."]
    lacks_own_port: Annotated[bool, "The datapath lacks tnvxlan-vtep, which the agent makes before it plugs any interface."]


@fleet_fact("plugging")
def build_plugging(fleet: Fleet, bindings: Iterable[Binding] | None) -> Built[Iterable[Plugging] | None]:
    """Count the bound interfaces that each agent has plugged into its datapath; null if no topology was read."""
    provenance = fleet.provenance_of(fleet.topology.bindings, "underlay.ip_link", "overlay.datapath")
    if bindings is None:
        return None, provenance
    by_host = group_by(filter(_is_ready, bindings), lambda binding: binding.host)
    return [_entry(fleet.by_name[host], ready) for host, ready in by_host.items()], provenance


def _is_ready(binding: Binding) -> bool:
    """Return whether only the agent is left to act: the interface is up, and no other bridge has taken it."""
    return bool(binding.admin_up and binding.carrier) and not binding.taken_by


def _entry(host: Host, ready: Sequence[Binding]) -> Plugging:
    if unknown := next((binding for binding in ready if binding.in_datapath is None), None):
        return Plugging(host=host.name, plugged=None, waiting=None, vm_ports=[], lacks_own_port=False, reason=unknown.reason)
    taps = [binding for binding in ready if binding.purpose == "vm"]
    judged = taps if len(taps) > 1 else ready
    waiting = [binding for binding in ready if not binding.in_datapath]
    is_only_taps = all(binding.purpose == "vm" for binding in waiting)
    return Plugging(
        host=host.name,
        plugged=sum(bool(binding.in_datapath) for binding in judged),
        waiting=sorted(binding.interface for binding in waiting),
        vm_ports=sorted(binding.key for binding in waiting) if is_only_taps else [],
        lacks_own_port=_VTEP_PORT not in (host.datapath_port_names or ()),
    )
