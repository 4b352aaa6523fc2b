# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A problem, and the VMs behind each object."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from enum import Enum
from functools import cached_property

from msgspec import Struct

from ...model import Function
from ...network.ip import contains
from ..explain.drops import DropExplanation
from ..explain.names import NamedObject
from ..model import NeutronPort, Port, Topology, group_by
from ..relations import subnet_of
from ..running_vms import has_running_vm


class Kind(Enum):
    MISSING_CHAIN = "missing_chain"  # or another object that agents need to load a device
    NOT_MADE = "not_made"  # Neutron asked for it, and MidoNet lacks it or has something else
    TOO_OPEN = "too_open"  # MidoNet lets more pass than Neutron asked for
    DRIFT = "drift"  # MidoNet differs from Neutron, and no running VM is the worse for it
    LEFTOVER = "leftover"  # MidoNet always leaves it behind
    BROKEN = "broken"  # something that Neutron did not ask for stops what it promised
    DISABLED = "disabled"
    DEAD_END = "dead_end"
    CHOICE = "choice"  # a tenant's
    NOT_SIMULATED = "not_simulated"
    NOT_COMPUTED = "not_computed"  # a whole promise, or all of them


class Problem(Struct, frozen=True):
    """Something that is wrong with one object.

    text       a clause that names the object
    fix        whole sentences, with commands in backticks
    vms        UUIDs of the ports of the running VMs that it hurts
    place      UUID of the device at which packets meet it; empty: any
    prefixes   it sends packets from or to these networks astray; empty if the simulation names it directly
    nodes      UUIDs of the objects whose last change may have brought it about
    suspect    UUID of the rule, group or port, if it is a fault only where it changes what passes a VM's filter
    function   what its VMs lose, if they lose anything
    far_side   for a broken link, UUID of the device at its other end, where packets meet it too
    example    the command that traces one connection which it concerns; may be empty
    """

    kind: Kind
    subject: NamedObject
    text: str
    fix: str
    vms: Sequence[str]
    place: str = ""
    prefixes: Sequence[str | None] = ()
    nodes: Sequence[str | None] = ()
    suspect: str | None = None
    function: Function = "connections"
    far_side: str = ""
    example: str = ""

    def is_met_at(self, places: Collection[str | None]) -> bool:
        """Whether packets that pass these devices can hit the problem. `prefixes` are not enough: tenants reuse private addresses."""
        return not self.place or self.place in places or self.far_side in places

    @classmethod
    def of(cls, explanation: DropExplanation, vms: Sequence[str], otherwise: Kind = Kind.NOT_MADE) -> Problem:
        """The problem for an explained drop. Its kind is NOT_MADE if MidoNet is at fault, else `otherwise`."""
        kind = Kind.NOT_MADE if explanation.is_fault else otherwise
        return cls(kind, explanation.subject, explanation.text, explanation.fix, vms, nodes=explanation.nodes)


class Cloud:
    """The topology, with the running VMs on it."""

    def __init__(self, topology: Topology) -> None:
        self.topology = topology
        self.running = [port for port in topology.ports.values() if has_running_vm(topology, port)]
        self._running_ids = {port.id for port in self.running}
        self._on_bridge = group_by(self.running, lambda port: port.device_id)
        self.gateway_ports = {router.id: router.gateway_port_id for router in topology.neutron.routers.values()}
        self.floating_ips = {floating.address: floating for floating in topology.neutron.floating_ips.values()}
        self.static_nat: dict[str, set[tuple[str, str | None, str | None]]] = {}  # by router; a cache

    def among(self, port_ids: Iterable[str | None]) -> list[str]:
        """Those of these ports that have a running VM."""
        return [port_id for port_id in port_ids if port_id and port_id in self._running_ids]

    def on(self, bridge: str | None) -> list[str]:
        """The UUIDs of the ports with a running VM on a bridge."""
        return [port.id for port in self._on_bridge.get(bridge or "", ())]

    def affected_by(self, device: str) -> list[str]:
        """The VMs whose path to the outside leads through a bridge or router.

        Behind an external network lie the routers that have a gateway on it. Raises NotSimulated.
        """
        reached = {device: None}
        pending = [device]
        while pending:
            inner = [further for further in self._inner_devices(pending.pop()) if further not in reached]
            reached.update(dict.fromkeys(inner))
            pending += inner
        return [vm for bridge in reached for vm in self.on(bridge)]

    def _inner_devices(self, device: str) -> list[str]:
        """The linked devices that lie further from the outside."""
        inner = []
        # Also match the gateway by its network: while Neutron replaces a gateway, MidoNet may still have the old port.
        gateway = self.topology.neutron.ports.get(self.gateway_ports.get(device) or "")
        for port in self.topology.device(device).ports.all():
            peer = port.peer
            if peer is None:
                continue
            is_their_gateway = port.id == self.gateway_ports.get(peer.device_id)
            is_own_network = peer.kind == "bridge" and peer.id != self.gateway_ports.get(device)
            is_own_network = is_own_network and not (gateway and gateway.network_id == peer.device_id)
            if is_their_gateway or is_own_network:
                inner.append(peer.device_id)
        return inner

    def upstream_address(self, gateway: Port) -> str | None:
        """The next hop of a router's default route: the gateway of the external subnet that its port is in."""
        peer = gateway.peer
        subnet = subnet_of(self.topology, peer.device_id, gateway.address) if peer else None
        return subnet.gateway if subnet else None

    def using_snat(self, router: str) -> list[str]:
        """The VMs behind a router that have no floating IP. Raises NotSimulated."""
        return [vm for vm in self.affected_by(router) if vm not in self.topology.neutron.floating_ips_by_port]

    @cached_property
    def wanted_gateways(self) -> dict[tuple[str | None, str | None], str | None]:
        """The gateway address of each Neutron subnet with DHCP, by (network UUID, prefix)."""
        subnets = self.topology.neutron.subnets.values()
        return {(subnet.network_id, subnet.prefix): subnet.gateway for subnet in subnets if subnet.dhcp is not False}

    def in_subnet(self, bridge: str | None, prefix: str | None) -> list[NeutronPort]:
        """Neutron's ports of the running VMs in a subnet. Raises MalformedAddress."""
        ports = filter(None, map(self.topology.neutron.ports.get, self.on(bridge)))
        return [port for port in ports if any(contains(str(prefix), address) for address in port.addresses or ())]

    @cached_property
    def _neutron_ports_on(self) -> dict[str, list[NeutronPort]]:
        return group_by(self.topology.neutron.ports.values(), lambda port: port.network_id)

    def neutron_ports_on(self, bridge: str | None) -> list[NeutronPort]:
        return self._neutron_ports_on.get(bridge or "", [])

    def why_nobody_answers(self, bridge: str, address: str) -> str:
        """Why an address on a Neutron network is dead, as a clause; empty if somebody has it, or may have it.

        Raises NotSimulated or MalformedAddress.
        """
        topology = self.topology
        if topology.bridges.resolve(bridge).router_port_with(address):
            return ""
        bound = {port.id for port in topology.device(bridge).ports.all() if port.is_active}
        # A physical network or a VTEP is bound to this bridge, or it is not Neutron's.
        if not self.neutron_ports_on(bridge) or not bound <= topology.neutron.ports.keys():
            return ""
        holders = [port for port in self.neutron_ports_on(bridge) if port.may_use(address)]
        if topology.ports.malformed.intersection(port.id for port in holders):
            return ""
        if not holders:
            return "which no port has"
        if any(map(self._is_present, holders)):
            return ""
        return f"whose port {holders[0].name or holders[0].id} is not active"

    def _is_present(self, holder: NeutronPort) -> bool:
        port = self.topology.ports.get(holder.id)
        return holder.kind == "network:remote_site" or bool(port and (port.is_active or port.peer_id))
