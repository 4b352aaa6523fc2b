# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Report what each router peering lacks, and the errors of the loop through which a host passes its packets."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Annotated

from msgspec import Struct

from ...network.ip import MalformedAddress
from ...topology import peering
from ...topology.explain import changes, names
from ...topology.explain.drops import DropExplanation
from ...topology.features import networks_using
from ...topology.model import NotSimulated, Port, Topology
from ...topology.running_vms import has_running_vm
from ...topology.simulation.ports import why_not_simulated
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.tunnels import is_in_datapath
from ..underlay.hops.link_losses import Loss, count_loss

_MAX_NAMED_VMS = 5
_LOOP_PORT = "tnvxlan-recirc"


class PeeringState(Struct, kw_only=True):
    """The result of one test of a router peering."""

    name: Annotated[str, "The peering, by its router and its VNI."]
    key: Annotated[str, "UUID of its router's port with the VNI."]
    problem: Annotated[str | None, "What is wrong; empty if nothing is, null if that is unknown."] = ""
    fix: Annotated[str, "What to do about it."] = ""
    nodes: Annotated[str, "UUIDs of the objects that show it, with spaces between them."] = ""
    changed: Annotated[str, "When and by whom they were last changed, as a clause; empty if NSDB does not tell."] = ""
    vm_ports: Annotated[list[str], "UUIDs of the ports of the running VMs that use the peering."]
    vms: Annotated[str, "The first of them, as a phrase."]
    reason: Annotated[str | None, "Why it is unknown."] = None


class RecirculationPort(HostEntry, kw_only=True):
    """The datapath port through which a host loops the packets of a peering, to wrap or unwrap them."""

    name: Annotated[str, "Name of the port."] = _LOOP_PORT
    present: Annotated[bool | None, "Whether the datapath has it."]
    loss: Annotated[Loss | None, "What it lost between the samples; null without a second sample."]


@fleet_fact("peering_tunnels")
def build_peering_tunnels(fleet: Fleet) -> Built[Iterable[PeeringState] | None]:
    """List whether the outer packets of each router peering get to the far site and back; null if the ports were not read."""
    return _test_each(fleet, peering.explain_lost_tunnel)


@fleet_fact("peering_tables")
def build_peering_tables(fleet: Fleet) -> Built[Iterable[PeeringState] | None]:
    """List whether each router peering knows all MAC addresses of the far site; null if the ports were not read."""
    return _test_each(fleet, peering.explain_missing_entries)


@fleet_fact("recirculation_ports")
def build_recirculation_ports(fleet: Fleet) -> Built[Iterable[RecirculationPort]]:
    """List the port of each agent's loop for peered sites; empty unless the cloud has a router peering."""
    hosts = fleet.agents if _peering_ports(fleet.topology) else []
    return list(map(_loop_port, hosts)), about(evidence=["overlay.datapath"])


def _loop_port(host: Host) -> RecirculationPort:
    present = is_in_datapath(host, _LOOP_PORT)
    port = host.tunnel_ports.get(_LOOP_PORT)
    reason = host.why_missing("datapath") if present is None else None
    return RecirculationPort(host=host.name, present=present, loss=count_loss(port["delta"]) if port else None, reason=reason)


def _peering_ports(topology: Topology) -> list[Port]:
    return [port for port in topology.router_ports if port.vni and port.tunnel_address and port.peer_id]


def _test_each(fleet: Fleet, explain: Callable[[Topology, Port], DropExplanation | None]) -> Built[list[PeeringState] | None]:
    topology = fleet.topology
    shared = fleet.topology_evidence("topology.rules")
    if not topology.ports.was_read:
        return None, about("unknown", topology.origin.reason, shared=shared)
    return [_test(topology, port, explain) for port in _peering_ports(topology)], about(shared=shared)


def _test(topology: Topology, port: Port, explain: Callable[[Topology, Port], DropExplanation | None]) -> PeeringState:
    networks = map(topology.bridges.resolve, networks_using(topology, port))
    vm_ports = [vm.id for network in networks for vm in network.ports.known if has_running_vm(vm)]
    state = PeeringState(
        name=f"the peering of {names.device(topology, port.device_id)} in VNI {port.vni}",
        key=port.id,
        vm_ports=vm_ports,
        vms=names.listing((names.port(topology, vm).name for vm in vm_ports), _MAX_NAMED_VMS),
    )
    try:
        explanation = explain(topology, port)
    except (NotSimulated, MalformedAddress) as error:
        state.problem, state.reason = None, why_not_simulated(error)
        return state
    if explanation:
        state.problem, state.fix = explanation.text, explanation.fix
        state.nodes = " ".join(filter(None, explanation.nodes))
        state.changed = changes.last_change(topology, explanation.nodes, explanation.text)
    return state
