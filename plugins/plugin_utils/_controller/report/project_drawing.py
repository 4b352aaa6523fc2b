# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Arrange a project's networks, routers and VMs as the trees that drawing.html.j2 shows.

A tree starts at an edge router, and each device is the child of its neighbour that is nearest to the outside. A tree cannot show a link
that closes a loop, so each router also lists its interfaces.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ..grouping import group_by
from ..texts import sentence
from ..texts.plain import natural
from ..topology.explain import names
from ..topology.model import Bridge, Device, PoolMember, Port, Router, Topology, Vip, is_neutron_service_port

Kind = Literal["network", "router", "balancer", "vm", "port"]
Broken = Mapping[str, str]  # a description of each fault, by the UUID of a port, VM, network, router or floating IP

_MAX_DEPTH = 8  # levels of devices in one tree; a deeper device starts a new tree
_MAX_EXCERPT_NODES = 4  # not counting the devices that lead to them
KIND_NAMES = {"network": "network", "router": "router", "balancer": "load balancer", "vm": "VM", "port": "port without a VM"}


class Mark(Struct, frozen=True, array_like=True):
    """A note on a node: it has a fault ("fail"), is "affected" by one elsewhere, or carries no traffic, which may be intended ("off")."""

    status: Literal["fail", "affected", "off"]
    text: str


class Node(Struct, frozen=True):
    """A device or a VM's port in a drawing.

    Attributes:
        addresses: A port's fixed addresses, or a network's subnets.
        details: Further lines of text, such as a router's interfaces.
        floating: The floating IPs of a port, or of a router's VIPs.
        is_foreign: Whether the device belongs to another project.
        ports: The project's ports on a network, with or without a VM.
        children: The devices below this one in the tree.
    """

    kind: Kind
    id: str
    name: str
    marks: Sequence[Mark]
    addresses: Sequence[str] = ()
    details: Sequence[str] = ()
    floating: Sequence[str] = ()
    is_foreign: bool = False
    ports: Sequence[Node] = ()
    children: Sequence[Node] = ()

    @property
    def is_broken(self) -> bool:
        return any(mark.status != "off" for mark in self.marks)


class Drawing(Struct, frozen=True):
    """The network drawing of one project.

    Attributes:
        project: The project's ID, or "" for the objects that have no project.
        trees: The root node of each tree.
        unused_floating: The project's floating IPs that are not associated with a port.
        is_partial: The topology was not read completely, so the project may have more objects.
    """

    project: str
    title: str
    trees: Sequence[Node]
    unused_floating: Sequence[str]
    is_partial: bool

    def nodes(self) -> Iterator[Node]:
        """Yield every device and port in the drawing, breadth first."""
        pending = deque(self.trees)
        while pending:
            node = pending.popleft()
            pending += [*node.ports, *node.children]
            yield node

    def excerpt(self, uuids: Sequence[str]) -> Drawing:
        """Reduce the drawing to the first few of these objects and of its broken routers, with the devices that lead to them."""
        drawn = {node.id for node in self.nodes()}
        wanted = [uuid for uuid in dict.fromkeys(uuids) if uuid in drawn][:_MAX_EXCERPT_NODES]
        wanted += [node.id for node in self.nodes() if node.kind == "router" and node.is_broken][:_MAX_EXCERPT_NODES]

        def prune(nodes: Iterable[Node]) -> list[Node]:
            pruned = (replace(node, details=(), ports=prune(node.ports), children=prune(node.children)) for node in nodes)
            return [node for node in pruned if node.id in wanted or node.ports or node.children]

        return replace(self, trees=prune(self.trees), unused_floating=(), is_partial=False)


class Drawings:
    """A builder of project drawings for one topology. It draws whatever was read, and never raises."""

    def __init__(self, topology: Topology, broken: Broken, affected: Broken | None = None) -> None:
        """Index the topology once for all drawings. `broken` has the labels of faulty objects, and `affected` those of affected ports."""
        self._topology = topology
        self._fault_by_uuid = broken
        self._effect_by_port = affected or {}
        devices: list[Router | Bridge] = [*topology.routers.with_stubs(), *topology.bridges.with_stubs()]
        self._devices = {device.id: device for device in devices}
        self._devices_by_project = group_by(self._devices.values(), _project_of)
        ports = list(filter(self._is_for_a_vm, topology.ports.values()))
        self._ports_by_project = group_by(ports, lambda port: port.project)
        self._ports_by_vm = group_by(ports, lambda port: port.server)
        self._floating_by_project = group_by(topology.neutron.floating_ips.values(), lambda floating: floating.project)
        self._vips_by_router = group_by(topology.vips.values(), lambda vip: topology.pool_routers.get(vip.pool_id))
        self._members_by_pool = group_by(topology.pool_members.values(), lambda member: member.pool_id)
        self._neighbours = {device.id: _neighbours(device) for device in self._devices.values()}
        self._upstream_device = self._spanning_trees(topology.uplinks, among=set(self._devices), max_depth=len(self._devices))

    def projects(self) -> list[str]:
        """Return the sorted IDs of the projects that have a device or a port."""
        return sorted({*self._devices_by_project, *self._ports_by_project})

    def draw_project(self, project: str | None) -> Drawing:
        """Build the drawing for a project ID, or for the objects without a project if the ID is None or empty."""
        project = project or ""
        ports = group_by(self._ports_by_project.get(project, ()), lambda port: port.device_id)
        parents = self._arrange_in_trees(self._devices_to_draw(project, ports))
        children = group_by(parents, parents.get)

        def tree(device_id: str) -> Node:
            """Build a device's node, with the project's ports on it and all the devices below it."""
            device = self._devices[device_id]
            node = self._router_node(device, parents) if isinstance(device, Router) else self._network_node(device)
            return replace(
                node,
                is_foreign=_project_of(device) != project,
                ports=_sorted_for_display(map(self._port_node, ports.get(device_id, ()))),
                children=_sorted_for_display(map(tree, children.get(device_id, ()))),
            )

        unused = [floating.address for floating in self._floating_by_project.get(project, ()) if not floating.port_id]
        trees = list(map(tree, children.get("", ())))  # a root has the parent ""
        return Drawing(project, self._title(project), trees, sorted(unused, key=natural), self._is_partial())

    def _title(self, project: str) -> str:
        """Return the project's display name, or a placeholder for the objects without a project."""
        return names.project(project, self._topology.directory.projects.get(project)) or "without a project"

    def _is_partial(self) -> bool:
        """Return whether ports, devices or Neutron's objects may be missing because the topology was not read completely."""
        topology = self._topology
        is_intact = all(objects.is_intact for objects in (topology.ports, topology.bridges, topology.routers))
        return topology.is_partial_read or topology.neutron_copy_failed or not is_intact

    def _is_for_a_vm(self, port: Port) -> bool:
        """Return whether a port is meant for a VM: a bridge port that is bound to a host or known to Neutron.

        Links to other devices and Neutron's own service ports, such as DHCP ports, are excluded.
        """
        neutron_port = self._topology.neutron.ports.get(port.id)
        is_in_use = port.is_bound or neutron_port is not None
        return port.kind == "bridge" and is_in_use and not port.peer_id and not is_neutron_service_port(neutron_port)

    # Choosing and arranging the devices

    def _devices_to_draw(self, project: str, networks_in_use: Iterable[str]) -> set[str]:
        """Return the IDs of the project's devices, the networks that its VMs and routers use, and all devices from there to an uplink.

        `networks_in_use` are the IDs of the networks on which the project has ports.
        """
        project_devices = self._devices_by_project.get(project, ())
        pending = [*(device.id for device in project_devices), *networks_in_use]
        for device in project_devices:
            if isinstance(device, Router):
                pending += [neighbour for neighbour in self._neighbours[device.id] if neighbour in self._topology.bridges]
        drawn: set[str] = set()
        while pending:
            device_id = pending.pop()
            if device_id and device_id not in drawn:
                drawn.add(device_id)
                pending.append(self._upstream_device.get(device_id, ""))
        return drawn

    def _arrange_in_trees(self, devices: set[str]) -> dict[str, str]:
        """Arrange devices in trees rooted nearest to the outside, and return {device ID: parent's ID, or "" for a root}."""
        parents: dict[str, str] = {}
        unplaced = set(devices)
        for root in sorted(devices, key=self._outermost_first):
            if root in unplaced:
                tree = self._spanning_trees([root], among=unplaced, max_depth=_MAX_DEPTH)
                unplaced.difference_update(tree)
                parents.update(tree)
        return parents

    def _outermost_first(self, device: str) -> tuple[object, ...]:
        """Return a sort key that orders device IDs from the outside inwards, and then by name.

        The order is: routers with an uplink, external networks, other routers, other networks, and the rest.
        """
        topology = self._topology
        label = names.device(topology, device)
        is_external = device in topology.neutron.external_networks
        priorities = (device in topology.uplinks, is_external, label.kind == "router", label.kind == "network")
        return *(not applies for applies in priorities), natural(label.name), device  # False sorts first

    def _spanning_trees(self, roots: Iterable[str], among: set[str], max_depth: int) -> dict[str, str]:
        """Search breadth first from `roots`, and return {device ID: parent's ID, or "" for a root} for the devices reached.

        The search visits only the devices in `among`, down to `max_depth` levels including the roots.
        """
        parents = dict.fromkeys(roots, "")
        pending = deque((root, 1) for root in parents)
        while pending:
            device, depth = pending.popleft()
            for neighbour in sorted(self._neighbours[device] & among):
                if neighbour not in parents and depth < max_depth:
                    parents[neighbour] = device
                    pending.append((neighbour, depth + 1))
        return parents

    # Building the nodes

    def _network_node(self, bridge: Bridge) -> Node:
        """Build a network's node, showing Neutron's subnets, or else the bridge's DHCP subnets."""
        neutron_prefixes = [subnet.prefix for subnet in self._topology.neutron.subnets_by_network.get(bridge.id, ())]
        prefixes = neutron_prefixes or [subnet.network for subnet in bridge.subnets.known]
        return Node("network", bridge.id, names.device(self._topology, bridge.id).name, self._device_marks(bridge), sorted(prefixes))

    def _router_node(self, router: Router, drawn: Collection[str]) -> Node:
        """Build the node for a router or load balancer, listing its uplinks, its links to the devices in `drawn`, and its VIPs."""
        label = names.device(self._topology, router.id)
        ports = [port for port in router.ports.known if port.is_uplink or (port.peer and port.peer.device_id in drawn)]
        vips = self._vips_by_router.get(router.id, [])
        details = [*sorted(map(self._describe_interface, ports), key=natural), *map(self._describe_vip, vips)]
        marks = self._device_marks(router)
        for port in ports:
            marks += self._interface_marks(port)
        kind: Kind = "balancer" if label.kind == "load balancer" else "router"
        return Node(kind, router.id, label.name, marks, details=details, floating=self._floating_of_vips(router, vips))

    def _describe_interface(self, port: Port) -> str:
        """Describe a router port by its address and the linked device, or by its name if it has no peer, as with an uplink."""
        if port.peer is None:
            return str(names.port(self._topology, port.id))
        device = port.peer.device.name or port.peer.device_id
        return sentence(t"{port.address} on {device}", t"link to {device}")

    def _describe_vip(self, vip: Vip) -> str:
        """Describe a load balancer's VIP and its pool members, noting if the VIP is administratively down."""
        members = sorted(map(_describe_member, self._members_by_pool.get(vip.pool_id or "", ())), key=natural)
        address = f"{vip.address}:{vip.port}"
        text = sentence(t"balances {address} to {', '.join(members)}", t"balances {address} to no member")
        return text if vip.admin_up else f"{text} (down)"

    def _floating_of_vips(self, router: Router, vips: Sequence[Vip]) -> list[str]:
        """Return the floating IPs that point to these VIPs of a router.

        The floating IP's port must be on a network attached to the router, because a project may use an address on several networks.
        """
        if not vips:
            return []
        vip_locations = {(network, vip.address) for vip in vips for network in self._neighbours[router.id]}
        addresses = []
        for floating in self._floating_by_project.get(_project_of(router), ()):
            port = self._topology.neutron.ports.get(floating.port_id or "")
            if port and (port.network_id, floating.fixed_address) in vip_locations:
                addresses.append(floating.address)
        return addresses

    def _port_node(self, port: Port) -> Node:
        """Build the node for a VM's port, with its addresses, its faults, and the networks of the VM's other ports."""
        topology = self._topology
        siblings = [other for other in self._ports_by_vm[port.server] if other is not port] if port.server else []
        details = sorted({f"also on {names.device(topology, other.device_id).name}" for other in siblings})
        floating = topology.neutron.floating_ips_by_port.get(port.id, ())
        marks = [*self._fault_marks(port.id, port.server, *(address.id for address in floating)), *self._port_state_marks(port)]
        if port.id in self._effect_by_port:
            marks.append(Mark("affected", self._effect_by_port[port.id]))
        kind: Kind = "vm" if port.server or port.is_bound else "port"
        return Node(kind, port.id, self._port_name(port), marks, self._addresses(port), details, [address.address for address in floating])

    def _port_name(self, port: Port) -> str:
        """Return a port's label: the VM's name, or else the port's name, address, interface or UUID.

        The project is left out, because it is in the drawing's title.
        """
        neutron_port = self._topology.neutron.ports.get(port.id)
        port_name = neutron_port.name if neutron_port else None
        candidates = (self._topology.owner(port.id).server_name, port_name, *self._addresses(port), port.interface)
        return next(filter(None, candidates), port.id)

    def _addresses(self, port: Port) -> list[str]:
        """Return a port's fixed IPs from Neutron, or from the bridge's DHCP entries if Neutron does not know the port."""
        neutron_port = self._topology.neutron.ports.get(port.id)
        if neutron_port:
            return neutron_port.addresses or []
        return [entry.address for entry in self._topology.addresses_by_port.get(port.id, ())]

    # Marks

    def _fault_marks(self, *uuids: str | None) -> list[Mark]:
        """Return a "fail" mark for each distinct fault reported for these objects."""
        texts = [self._fault_by_uuid[uuid] for uuid in uuids if uuid and uuid in self._fault_by_uuid]
        return [Mark("fail", text) for text in dict.fromkeys(texts)]

    def _device_marks(self, device: Device) -> list[Mark]:
        """Return the marks for a router's or bridge's faults, and for being administratively down."""
        disabled = [Mark("off", "disabled")] if device.admin_up is False else []
        return [*self._fault_marks(device.id), *disabled]

    def _interface_marks(self, port: Port) -> list[Mark]:
        """Return the marks for a router port and its peer, each prefixed with the interface because they appear on the router's node."""
        ends = [port, port.peer] if port.peer else [port]
        marks = []
        for end in ends:
            marks += self._fault_marks(end.id)
            marks += self._port_state_marks(end)
        return [Mark(mark.status, f"{self._describe_interface(port)}: {mark.text}") for mark in dict.fromkeys(marks)]

    def _port_state_marks(self, port: Port) -> list[Mark]:
        """Return a single mark that explains why the port is down, or an empty list if it is not.

        An inactive port is only "off", not a fault, because the topology cannot distinguish a stopped VM from a lost tap interface.
        """
        host = self._topology.hosts.get(port.host_id or "")
        if host and host.alive is False:
            return [Mark("fail", f"agent on {names.host(self._topology, host.id)} is down")]
        if not port.admin_up:
            return [Mark("off", "disabled")]
        if port.is_bound and not port.is_active:
            return [Mark("off", "port inactive")]
        if port.server and not port.is_bound:
            return [Mark("off", "not bound to a host")]
        return []


def _neighbours(device: Device) -> set[str]:
    """Return the IDs of the devices linked to this one, as far as its ports were read."""
    return {port.peer.device_id for port in device.ports.known if port.peer}


def _project_of(device: Device) -> str:
    """Return the ID of the device's project, or "" if it has none.

    A load balancer's router has no project itself, so it takes the project of the VIP's port, to which it is linked.
    """
    if device.project:
        return device.project
    if isinstance(device, Router) and device.balancer_id:
        for port in device.ports.known:
            if port.peer and port.peer.project:
                return port.peer.project
    return ""


def _describe_member(member: PoolMember) -> str:
    """Format a pool member as "address:port", noting if it is disabled or inactive."""
    text = f"{member.address}:{member.port}"
    return text if member.admin_up and member.status != "inactive" else f"{text} (down)"


def _sorted_for_display(nodes: Iterable[Node]) -> list[Node]:
    """Sort nodes by name, but put broken nodes first, because the page collapses the end of a long list."""
    return sorted(nodes, key=lambda node: (not node.is_broken, natural(node.name), node.id))
