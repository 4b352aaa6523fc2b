# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A project's networks, routers and servers, as trees that drawing.html.j2 shows.

A tree begins at an edge router, and each device hangs on its neighbour that is nearest to the outside. A router lists all of its
interfaces, so a link that closes a loop is not lost.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from ..texts import t
from ..texts.plain import natural
from ..topology.explain import names
from ..topology.model import Bridge, Device, PoolMember, Port, Router, Topology, Vip, group_by, is_neutrons_own

Kind = Literal["network", "router", "balancer", "vm", "port"]
Broken = Mapping[str, str]  # what is wrong, by the UUID of a port, server, network, router or floating IP

_DEEPEST = 8  # devices below each other; the next begins a tree of its own


class Mark(Struct, frozen=True, array_like=True):
    """A note on a node. The status "off" means that it carries no traffic, which its owner may intend."""

    status: Literal["fail", "off"]
    text: str


class Node(Struct, frozen=True):
    """A device, or one port of a server.

    addresses   a port's fixed addresses, or a network's subnets
    details     further lines, such as a router's interfaces
    floating    its floating IPs
    is_foreign  it belongs to another project
    ports       of a network: the project's servers, and its ports without one
    children    the devices that hang on it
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
        return any(mark.status == "fail" for mark in self.marks)


class Drawing(Struct, frozen=True):
    """One project's trees. project: its ID; empty for objects without one. is_partial: the project may have more than was read."""

    project: str
    title: str
    trees: Sequence[Node]
    unused_floating: Sequence[str]
    is_partial: bool

    def nodes(self) -> Iterator[Node]:
        pending = deque(self.trees)
        while pending:
            node = pending.popleft()
            pending += [*node.ports, *node.children]
            yield node


class Drawings:
    """Draws the projects of one topology, as far as it was read. Never raises."""

    def __init__(self, topology: Topology, broken: Broken) -> None:
        self._topology = topology
        self._broken = broken
        devices: list[Router | Bridge] = [*topology.routers.with_stubs(), *topology.bridges.with_stubs()]
        self._devices = {device.id: device for device in devices}
        self._devices_by_project = group_by(self._devices.values(), _owner)
        ports = list(filter(self._is_for_a_vm, topology.ports.values()))
        self._ports_by_project = group_by(ports, lambda port: port.project)
        self._ports_by_vm = group_by(ports, lambda port: port.server)
        self._floating_by_project = group_by(topology.neutron.floating_ips.values(), lambda floating: floating.project)
        self._vips_by_router = group_by(topology.vips.values(), lambda vip: topology.pool_routers.get(vip.pool_id))
        self._members_by_pool = group_by(topology.pool_members.values(), lambda member: member.pool_id)
        self._neighbours = {device.id: _neighbours(device) for device in self._devices.values()}
        self._upstream_device = self._parents(topology.uplinks, among=set(self._devices), deepest=len(self._devices))

    def projects(self) -> list[str]:
        """The IDs of the projects that have a device or a port."""
        return sorted({*self._devices_by_project, *self._ports_by_project})

    def of(self, project: str | None) -> Drawing:
        project = project or ""
        ports = group_by(self._ports_by_project.get(project, ()), lambda port: port.device_id)
        parents = self._forest(self._devices_to_draw(project, ports))
        children = group_by(parents, parents.get)

        def tree(device_id: str) -> Node:
            device = self._devices[device_id]
            node = self._router(device, parents) if isinstance(device, Router) else self._network(device)
            return replace(
                node,
                is_foreign=_owner(device) != project,
                ports=_by_name(map(self._port, ports.get(device_id, ()))),
                children=_by_name(map(tree, children.get(device_id, ()))),
            )

        unused = [floating.address for floating in self._floating_by_project.get(project, ()) if not floating.port_id]
        trees = list(map(tree, children.get("", ())))
        return Drawing(project, self._title(project), trees, sorted(unused, key=natural), self._is_partial())

    def _title(self, project: str) -> str:
        return names.owner(self._topology.directory.owner(None, project)) or t("drawing.no_project")

    def _is_partial(self) -> bool:
        topology = self._topology
        is_intact = all(objects.is_intact for objects in (topology.ports, topology.bridges, topology.routers))
        return topology.is_part or topology.neutron_copy_failed or not is_intact

    def _is_for_a_vm(self, port: Port) -> bool:
        neutron_port = self._topology.neutron.ports.get(port.id)
        is_in_use = port.is_bound or neutron_port is not None
        return port.kind == "bridge" and is_in_use and not port.peer_id and not is_neutrons_own(neutron_port)

    # Which devices, and where

    def _devices_to_draw(self, project: str, networks_in_use: Iterable[str]) -> set[str]:
        """The IDs of the project's devices, the networks that its servers and routers use, and the devices from there to the outside."""
        own = self._devices_by_project.get(project, ())
        routers = [device for device in own if isinstance(device, Router)]
        attached = [neighbour for router in routers for neighbour in self._neighbours[router.id] if neighbour in self._topology.bridges]
        pending = [*(device.id for device in own), *networks_in_use, *attached]
        drawn: set[str] = set()
        while pending:
            device_id = pending.pop()
            if device_id and device_id not in drawn:
                drawn.add(device_id)
                pending.append(self._upstream_device.get(device_id, ""))
        return drawn

    def _forest(self, devices: set[str]) -> dict[str, str]:
        """The parent of each device; empty for a root."""
        parents: dict[str, str] = {}
        unplaced = set(devices)
        for root in sorted(devices, key=self._outermost_first):
            if root in unplaced:
                tree = self._parents([root], among=unplaced, deepest=_DEEPEST)
                unplaced.difference_update(tree)
                parents.update(tree)
        return parents

    def _outermost_first(self, device: str) -> tuple[object, ...]:
        """A sort key: routers with an uplink, external networks, other routers, other networks, and then the rest; each by name."""
        topology = self._topology
        named = names.device(topology, device)
        is_external = device in topology.neutron.external_networks
        return device not in topology.uplinks, not is_external, named.kind != "router", named.kind != "network", natural(named.name), device

    def _parents(self, roots: Iterable[str], among: set[str], deepest: int) -> dict[str, str]:
        """The parent of each device that a breadth-first search reaches within `deepest` levels; empty for a root."""
        parents = dict.fromkeys(roots, "")
        pending = deque((root, 1) for root in parents)
        while pending:
            device, depth = pending.popleft()
            for neighbour in sorted(self._neighbours[device] & among):
                if neighbour not in parents and depth < deepest:
                    parents[neighbour] = device
                    pending.append((neighbour, depth + 1))
        return parents

    # What each node says

    def _network(self, bridge: Bridge) -> Node:
        of_neutron = [subnet.prefix for subnet in self._topology.neutron.subnets_by_network.get(bridge.id, ())]
        prefixes = of_neutron or [subnet.network for subnet in bridge.subnets.known]
        return Node("network", bridge.id, names.device(self._topology, bridge.id).name, self._device_marks(bridge), sorted(prefixes))

    def _router(self, router: Router, drawn: Collection[str]) -> Node:
        named = names.device(self._topology, router.id)
        ports = [port for port in router.ports.known if port.is_uplink or (port.peer and port.peer.device_id in drawn)]
        vips = self._vips_by_router.get(router.id, [])
        details = [*sorted(map(self._interface, ports), key=natural), *map(self._vip, vips)]
        marks = [*self._device_marks(router), *(mark for port in ports for mark in self._interface_marks(port))]
        kind: Kind = "balancer" if named.kind == "load balancer" else "router"
        return Node(kind, router.id, named.name, marks, details=details, floating=self._floating_of_vips(router, vips))

    def _interface(self, port: Port) -> str:
        if port.peer is None:
            return str(names.port(self._topology, port.id))
        return t("drawing.interface", address=port.address, device=port.peer.device.name or port.peer.device_id)

    def _vip(self, vip: Vip) -> str:
        members = sorted(map(_member, self._members_by_pool.get(vip.pool_id or "", ())), key=natural)
        text = t("drawing.vip", address=f"{vip.address}:{vip.port}", members=", ".join(members))
        return text if vip.admin_up else t("drawing.down", what=text)

    def _floating_of_vips(self, router: Router, vips: Sequence[Vip]) -> list[str]:
        """The floating IPs of these VIPs. The network must match too, because a project may use an address on several networks."""
        places = {(network, vip.address) for vip in vips for network in self._neighbours[router.id]}
        found = []
        for floating in self._floating_by_project.get(_owner(router), ()) if vips else ():
            port = self._topology.neutron.ports.get(floating.port_id or "")
            if port and (port.network_id, floating.fixed_address) in places:
                found.append(floating.address)
        return found

    def _port(self, port: Port) -> Node:
        topology = self._topology
        siblings = [other for other in self._ports_by_vm[port.server] if other is not port] if port.server else []
        details = sorted({t("drawing.also_on", network=names.device(topology, other.device_id).name) for other in siblings})
        floating = topology.neutron.floating_ips_by_port.get(port.id, ())
        marks = [*self._faults(port.id, port.server, *(address.id for address in floating)), *self._port_state(port)]
        kind: Kind = "vm" if port.server or port.is_bound else "port"
        return Node(kind, port.id, self._name(port), marks, self._addresses(port), details, [address.address for address in floating])

    def _name(self, port: Port) -> str:
        """The server's name, else the port's name, address, interface or UUID. The project is in the drawing's title."""
        neutron_port = self._topology.neutron.ports.get(port.id)
        port_name = neutron_port.name if neutron_port else None
        candidates = (self._topology.owner(port.id).server_name, port_name, *self._addresses(port), port.interface)
        return next(filter(None, candidates), port.id)

    def _addresses(self, port: Port) -> list[str]:
        neutron_port = self._topology.neutron.ports.get(port.id)
        if neutron_port:
            return neutron_port.addresses or []
        leases = self._topology.bridges.resolve(port.device_id).leases_by_port.get(port.id, ())
        return [lease.address for lease in leases if lease.address]

    # Marks

    def _faults(self, *uuids: str | None) -> list[Mark]:
        texts = [self._broken[uuid] for uuid in uuids if uuid and uuid in self._broken]
        return [Mark("fail", text) for text in dict.fromkeys(texts)]

    def _device_marks(self, device: Device) -> list[Mark]:
        disabled = [Mark("off", t("drawing.disabled"))] if device.admin_up is False else []
        return [*self._faults(device.id), *disabled]

    def _interface_marks(self, port: Port) -> list[Mark]:
        ends = [port, port.peer] if port.peer else [port]
        marks = [mark for end in ends for mark in (*self._faults(end.id), *self._port_state(end))]
        return [Mark(mark.status, f"{self._interface(port)}: {mark.text}") for mark in dict.fromkeys(marks)]

    def _port_state(self, port: Port) -> list[Mark]:
        """At most one mark for why the port is down. Inactive is only "off": the topology cannot tell a stopped server from a lost tap."""
        host = self._topology.hosts.get(port.host_id or "")
        if host and host.alive is False:
            return [Mark("fail", t("drawing.agent_down", host=names.host(self._topology, host.id)))]
        if not port.admin_up:
            return [Mark("off", t("drawing.disabled"))]
        if port.is_bound and not port.is_active:
            return [Mark("off", t("drawing.inactive"))]
        if port.server and not port.is_bound:
            return [Mark("off", t("drawing.unbound"))]
        return []


def _neighbours(device: Device) -> set[str]:
    return {port.peer.device_id for port in device.ports.known if port.peer}


def _owner(device: Device) -> str:
    """The ID of the device's project, or "". A load balancer's router has none, so that of its VIP's port is used."""
    if device.project or not isinstance(device, Router) or not device.balancer_id:
        return device.project or ""
    return next((port.peer.project for port in device.ports.known if port.peer and port.peer.project), "")


def _member(member: PoolMember) -> str:
    text = f"{member.address}:{member.port}"
    return text if member.admin_up and member.status != "inactive" else t("drawing.down", what=text)


def _by_name(nodes: Iterable[Node]) -> list[Node]:
    """Sort by name, but put broken nodes first, because a long list is folded."""
    return sorted(nodes, key=lambda node: (not node.is_broken, natural(node.name), node.id))
