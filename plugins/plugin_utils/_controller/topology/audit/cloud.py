# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The types that all inspections share: Problem for their results, and Cloud for finding the affected VMs."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from enum import Enum
from functools import cached_property

from msgspec import Struct

from ...grouping import group_by
from ...model import Function
from ...network.ip import contains
from ..explain.drops import DropExplanation
from ..explain.names import NamedObject
from ..model import NeutronPort, Port, Topology
from ..relations import is_from_neutron, ports_in_scope, subnet_of
from ..running_vms import has_running_vm


class Kind(Enum):
    """The category of a problem."""

    MISSING_CHAIN = "missing_chain"  # a chain or another object that agents need to load a device is gone
    NOT_MADE = "not_made"  # an object that Neutron configured is missing or different in MidoNet
    TOO_OPEN = "too_open"  # MidoNet allows more traffic than Neutron does
    DRIFT = "drift"  # MidoNet differs from Neutron, but no running VM is affected
    LEFTOVER = "leftover"  # an object that MidoNet never cleans up
    BROKEN = "broken"  # an object that does not come from Neutron blocks intended traffic
    DISABLED = "disabled"
    DEAD_END = "dead_end"
    CHOICE = "choice"  # a tenant's deliberate configuration
    NOT_SIMULATED = "not_simulated"
    NOT_COMPUTED = "not_computed"  # an entire intent, or every intent, could not be verified


DEFAULT_FUNCTIONS: frozenset[Function] = frozenset(["connections"])


class Problem(Struct, frozen=True):
    """A problem with one object of the topology.

    Attributes:
        text: A clause that describes the problem and names the object.
        fix: Advice in whole sentences, with commands in backticks.
        vms: The port UUIDs of the affected running VMs.
        place: The UUID of the device at which packets hit the problem, or "" for any device.
        prefixes: The networks whose traffic is misdirected, in either direction. Empty if the simulation names the object directly.
        nodes: The UUIDs of the objects whose last change may have caused the problem.
        suspect: The UUID of the rule, group or port, if the problem only counts as a fault when it changes what a VM's filter passes.
        functions: The cloud functions that the VMs lose, if they lose anything.
        far_side: For a broken link, the UUID of the device at the other end, where packets hit the problem too.
        example: A command that traces one affected connection, or "".
        sender: The port UUID of the VM whose connection showed the problem, or "".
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
    functions: frozenset[Function] = DEFAULT_FUNCTIONS
    far_side: str = ""
    example: str = ""
    sender: str = ""

    def is_met_at(self, device_ids: Collection[str | None]) -> bool:
        """Return whether a packet that crosses the devices with these UUIDs can hit the problem.

        Matching on `prefixes` alone is not enough, because tenants reuse private addresses.
        """
        applies_at_any_device = not self.place
        # `place` is the device with the problem. For a broken link, `far_side` is the device at the other end.
        return applies_at_any_device or self.place in device_ids or self.far_side in device_ids

    @classmethod
    def of(cls, explanation: DropExplanation, vms: Sequence[str], kind_if_configured: Kind = Kind.NOT_MADE) -> Problem:
        """Convert the explanation of a packet drop into a problem.

        Args:
            vms: The port UUIDs of the affected VMs.
            kind_if_configured: The kind to use if the drop is configured. If MidoNet deviates from Neutron, the kind is always NOT_MADE.
        """
        kind = Kind.NOT_MADE if explanation.is_fault else kind_if_configured
        return cls(kind, explanation.subject, explanation.text, explanation.fix, vms, nodes=explanation.nodes)


class Cloud:
    """A topology with indexes for finding the running VMs that a problem affects. A VM is identified by its port's UUID.

    Attributes:
        running: The ports that have a running VM.
        gateway_ports: The UUID of each Neutron router's gateway port, or None, by router UUID.
        floating_ips: Neutron's floating IPs by address.
        static_nat: A cache of the static NAT rules by router UUID, which routers.py fills.
    """

    def __init__(self, topology: Topology) -> None:
        self.topology = topology
        self.running = [port for port in topology.ports.values() if has_running_vm(port)]
        self._running_ids = {port.id for port in self.running}
        self._on_bridge = group_by(self.running, lambda port: port.device_id)
        self.gateway_ports = {router.id: router.gateway_port_id for router in topology.neutron.routers.values()}
        self.floating_ips = {floating.address: floating for floating in topology.neutron.floating_ips.values()}
        self.static_nat: dict[str, set[tuple[str, str | None, str | None]]] = {}

    def vms_among(self, port_ids: Iterable[str | None]) -> list[str]:
        """Filter port UUIDs, keeping the ports that have a running VM."""
        return [port_id for port_id in port_ids if port_id and port_id in self._running_ids]

    def vms_on(self, bridge: str | None) -> list[str]:
        """Return the port UUIDs of the running VMs on a bridge."""
        return [port.id for port in self._on_bridge.get(bridge or "", ())]

    def vms_behind(self, device: str) -> list[str]:
        """Return the port UUIDs of the running VMs whose path out of the cloud crosses a bridge or router.

        For an external network, this includes the VMs behind every router that has its gateway there.

        Raises:
            NotSimulated: A required part of the topology was not read.
        """
        reached = {device: None}  # an ordered set
        pending = [device]
        while pending:
            downstream = [neighbour for neighbour in self._downstream_devices(pending.pop()) if neighbour not in reached]
            reached.update(dict.fromkeys(downstream))
            pending += downstream
        return [vm for bridge in reached for vm in self.vms_on(bridge)]

    def _downstream_devices(self, device: str) -> list[str]:
        """Return the UUIDs of the devices that are one link further from the outside than `device`.

        For a network, these are the routers that have their gateway on it. For a router, they are its networks, except its gateway's.
        """
        downstream = []
        # Also match the gateway by its network: while Neutron replaces a gateway, MidoNet may still have the old port.
        upstream_port = self._upstream_port(device)
        gateway = self.topology.neutron.ports.get(upstream_port or "")
        for port in ports_in_scope(self.topology, device):
            peer = port.peer
            if peer is None:
                continue
            is_gateway_of_peer = port.id == self._upstream_port(peer.device_id)
            is_internal_network = peer.kind == "bridge" and peer.id != upstream_port
            is_internal_network = is_internal_network and not (gateway and gateway.network_id == peer.device_id)
            if is_gateway_of_peer or is_internal_network:
                downstream.append(peer.device_id)
        return downstream

    def _upstream_port(self, device: str) -> str | None:
        """Return the UUID of the port that a router's gateway is linked to. Without Neutron, the default route tells the gateway."""
        if is_from_neutron(self.topology, device) or device not in self.topology.routers:
            return self.gateway_ports.get(device)
        routes = self.topology.routers[device].routes.known
        gateways = (self.topology.ports.get(route.port_id or "") for route in routes if route.destination == "0.0.0.0/0")
        return next((port.peer_id for port in gateways if port), None)

    def upstream_address(self, gateway: Port) -> str | None:
        """Return the correct next hop for a router's default route: the external subnet's gateway address, or None if unknown.

        Args:
            gateway: The router's port on the external network.
        """
        peer = gateway.peer
        subnet = subnet_of(self.topology, peer.device_id, gateway.address) if peer else None
        return subnet.gateway if subnet else None

    def vms_using_snat(self, router: str) -> list[str]:
        """Return the port UUIDs of the running VMs behind a router that depend on SNAT because they have no floating IP.

        Raises:
            NotSimulated: A required part of the topology was not read.
        """
        return [vm for vm in self.vms_behind(router) if vm not in self.topology.neutron.floating_ips_by_port]

    @cached_property
    def neutron_subnet_gateways(self) -> dict[tuple[str | None, str | None], str | None]:
        """The gateway address of each Neutron subnet with DHCP, by (network UUID, prefix)."""
        subnets = self.topology.neutron.subnets.values()
        return {(subnet.network_id, subnet.prefix): subnet.gateway for subnet in subnets if subnet.dhcp is not False}

    def vm_ports_in_subnet(self, bridge: str | None, prefix: str | None) -> list[NeutronPort]:
        """Return the Neutron ports of the running VMs on a bridge that have an address in `prefix`.

        Raises:
            MalformedAddress: An address or prefix cannot be parsed.
        """
        ports = filter(None, map(self.topology.neutron.ports.get, self.vms_on(bridge)))
        return [port for port in ports if any(contains(str(prefix), address) for address in port.addresses or ())]

    @cached_property
    def _neutron_ports_by_network(self) -> dict[str, list[NeutronPort]]:
        return group_by(self.topology.neutron.ports.values(), lambda port: port.network_id)

    def neutron_ports_on(self, bridge: str | None) -> list[NeutronPort]:
        """Return all Neutron ports on a bridge, whether or not they are active."""
        return self._neutron_ports_by_network.get(bridge or "", [])

    def why_nobody_answers(self, bridge: str, address: str) -> str:
        """Explain why no port on a Neutron network answers for an address.

        Returns:
            A clause to follow the address, such as "which no port has". Empty if the address is in use, or if that cannot be ruled out.

        Raises:
            NotSimulated: A required part of the topology was not read.
            MalformedAddress: An address or prefix cannot be parsed.
        """
        topology = self.topology
        if topology.bridges.resolve(bridge).router_port_with(address):
            return ""
        active_ids = {port.id for port in topology.device(bridge).ports.all() if port.is_active}
        # Neutron does not know every address if the bridge is not Neutron's, or has a physical network or VTEP bound to it.
        if not self.neutron_ports_on(bridge) or not active_ids <= topology.neutron.ports.keys():
            return ""
        holders = [port for port in self.neutron_ports_on(bridge) if port.may_use(address)]
        if topology.ports.malformed.intersection(port.id for port in holders):
            return ""
        if not holders:
            return "which no port has"
        if any(map(self._can_answer, holders)):
            return ""
        return f"whose port {holders[0].name or holders[0].id} is not active"

    def _can_answer(self, neutron_port: NeutronPort) -> bool:
        """Return whether a Neutron port can answer packets: it is active or linked in MidoNet, or represents a remote site."""
        port = self.topology.ports.get(neutron_port.id)
        return neutron_port.kind == "network:remote_site" or bool(port and (port.is_active or port.peer_id))
