# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The duties that MidoNet, Neutron or a tenant has placed on hosts, other than those of gateways."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cached_property

from ...diagnosis.impact import Impact
from ...fleet.agent import metadata
from ...fleet.index import Fleet
from ...grouping import group_by
from ...model import Vm
from ...network.ip import host_of
from ...topology import service_health, vteps
from ...topology.explain import names
from ...topology.model import Container, Host, Port
from ...topology.running_vms import RunningVms
from .duty import Duty, Users, host_name
from .exits import Exits

_RESTART = "it is interrupted until it has started there"


class Placement:
    """A builder of the duties of all hosts. The methods raise NotSimulated if the topology lacks a part that they need."""

    def __init__(self, fleet: Fleet, impact: Impact, fitness: Mapping[str, bool | None]) -> None:
        """Prepare the builder. `fitness` is as for Exits."""
        self._fleet = fleet
        self._topology = fleet.topology
        self._impact = impact
        self._fitness = fitness
        self._vms_by_network = group_by(impact.running_vms, lambda vm: vm.network_id)

    def builders(self) -> dict[str, Callable[[], Iterable[Duty]]]:
        """Return the function that finds each kind of duty, by the kind's name."""
        return {
            "the gateways": self._gateways,
            "the service containers": self._containers,
            "the health monitors": self._version_1_monitors,
            "the flooding proxies": self._flooding_proxies,
            "the trunks": self._trunks,
            "the ports of Neutron's agents": self._neutron_agents,
            "the VMs that forward for others": self._forwarding_vms,
            "the FIP64 translators": self._fip64,
            "Nova's metadata servers": self._metadata_servers,
            "the hosts that route for others": self._underlay_routers,
        }

    @cached_property
    def _exits(self) -> Exits:
        return Exits(self._fleet, self._impact, self._fitness)

    def _gateways(self) -> Iterator[Duty]:
        return self._exits.duties()

    # What MidoNet moves by itself

    def _containers(self) -> Iterator[Duty]:
        """Yield the VPNs, version 2 health monitors and BGP speakers. The cluster moves them to a live host with a weight and room."""
        if self._topology.is_before_5:
            return
        idle = {port.id for port in self._topology.leftover_speaker_ports}
        placed = [container for container in self._topology.containers.all() if container.host_id and container.port_id not in idle]
        counts = Counter(container.host_id for container in placed)
        spares, possible = self._spares(self._topology.hosts.values(), lambda host: _takes_container(host, counts[host.id]))
        lacks_weights = any(_takes_container(host, 0) is None for host in self._topology.hosts.values())
        vpn_users = {vpn.subject.id: self._vms_on(vpn.vm_ports) for vpn in service_health.vpns(self._topology)} if placed else {}
        for container in placed:
            name, users = self._describe(container, vpn_users)
            yield Duty(
                name=name,
                users=users,
                hosts=[host_name(self._fleet, container.host_id)],
                spares=spares,
                possible_spares=possible,
                handover=_RESTART,
                needs_cluster=True,
                caveat="this record lacks the container weights" if lacks_weights else "",
                doubt="it is not known whether the uplinks' own daemons take over its sessions" if container.kind == "quagga" else "",
            )

    def _describe(self, container: Container, vpn_users: Mapping[str, list[Vm]]) -> tuple[str, Users]:
        """Return the name and the users of a container."""
        router = self._topology.port(container.port_id).device_id
        place = names.device(self._topology, router)
        match container.kind:
            case "ipsec":
                return f"the VPN of {place}", {"vpns": vpn_users.get(container.id, [])}
            case "quagga":
                return f"the BGP speaker of {place}", self._exits.users_behind(router)
            case "haproxy":
                return self._monitor_name(router), {"balancers": []}
        return f"the {container.kind} container of {place}", {}

    def _monitor_name(self, router: str) -> str:
        balancer = self._balancers.get(self._topology.routers.resolve(router).balancer_id or "")
        return f"the health monitor of {balancer or names.device(self._topology, router)}"

    @cached_property
    def _balancers(self) -> dict[str, names.NamedObject]:
        return {balancer.subject.id: balancer.subject for balancer in service_health.balancers(self._topology)}

    def _version_1_monitors(self) -> Iterator[Duty]:
        """Yield the monitors that run on whichever agent holds a latch in ZooKeeper."""
        spares, possible = self._spares(self._topology.hosts.values(), lambda _host: True)
        for port in self._active_ports("monitor"):
            name, hosts = self._monitor_name(port.device_id), self._hosts_of([port])
            yield Duty(name=name, users={"balancers": []}, hosts=hosts, spares=spares, possible_spares=possible, handover=_RESTART)

    def _flooding_proxies(self) -> Iterator[Duty]:
        """Yield the flooding proxy of each bound VTEP. The cluster draws another from the live members of its tunnel zone."""
        topology = self._topology
        for vtep in (vtep for vtep in topology.vteps.values() if vteps.ports_to(topology, vtep)):
            zone = topology.zones.resolve(vtep.zone_id or "")
            members = [topology.hosts.resolve(member.host_id) for member in zone.members.all()]
            spares, possible = self._spares(members, lambda host: host.flooding_proxy_weight != 0)
            yield Duty(
                name=f"the flooding proxy of {vtep}",
                users={"vteps": self._vms_on(port.id for port in vteps.ports_beside(topology, vtep))},
                hosts=[host_name(self._fleet, zone.flooding_proxy)] if zone.flooding_proxy else possible,
                spares=spares,
                possible_spares=possible,
                handover="its servers' broadcasts and routed packets are lost until then",
                needs_cluster=True,
            )

    def _spares(self, hosts: Iterable[Host], is_eligible: Callable[[Host], bool | None]) -> tuple[set[str], set[str]]:
        """Return the names of the agents that can take over a service, and of those that may."""
        spares, possible = set(), set()
        for host in hosts:
            name = host_name(self._fleet, host.id)
            conditions = (host.alive, is_eligible(host), self._fitness.get(name, True))
            if all(conditions):
                spares.add(name)
            if False not in conditions:
                possible.add(name)
        return spares, possible

    # What stays where it is

    def _trunks(self) -> Iterator[Duty]:
        """Yield the trunks. Of several, the physical switches block all but one, so the cloud cannot tell whether another works."""
        for bridge, ports in group_by(self._active_ports("trunk"), lambda port: port.device_id).items():
            vms = [vm for vm in self._impact.running_vms if any(trunk.port == ports[0].id for trunk in vm.trunks)]
            name, hosts = f"the trunk of {names.device(self._topology, bridge)}", self._hosts_of(ports)
            yield Duty(name=name, users={"connections": vms}, hosts=hosts, possible_spares=hosts)

    def _neutron_agents(self) -> Iterator[Duty]:
        """Yield the ports of Neutron's DHCP agents, and of its other services on networks."""
        dhcp_hosts = {network: self._hosts_of(ports) for network, ports in group_by(self._active_ports("dhcp"), _device_of).items()}
        for hosts, networks in group_by(dhcp_hosts, dhcp_hosts.__getitem__).items():
            yield Duty(
                name=f"Neutron's DHCP agent for {names.listing(names.device(self._topology, network) for network in networks)}",
                users={"metadata": [vm for network in networks for vm in self._vms_by_network.get(network, ())]},
                hosts=hosts,
                spares=[host for host in hosts if self._fitness.get(host, True)],
                doubt="MidoNet answers DHCP itself, but it is not known whether the VMs get DNS or metadata from there",
                is_only_for_users=True,
            )
        for port in self._active_ports("segment"):
            if port.id in self._topology.neutron.ports and port.kind == "bridge":
                name = f"the service of Neutron on {names.port(self._topology, port.id)}"
                users: Users = {"connections": self._vms_by_network.get(port.device_id, [])}
                yield Duty(name=name, users=users, hosts=self._hosts_of([port]), doubt="what it does is not modelled")

    def _forwarding_vms(self) -> Iterator[Duty]:
        """Yield the VMs that are a router's next hop, or a service that is inserted before other VMs."""
        topology = self._topology
        for router, ports in self._next_hop_vms().items():
            networks = {port.peer.device_id for port in topology.routers[router].ports.known if port.peer}
            forwarders = names.listing(names.port(topology, port.id).name for port in ports)
            yield Duty(
                name=f"the forwarding for {names.device(topology, router)} by {forwarders}",
                users={"connections": [vm for network in sorted(networks) for vm in self._vms_by_network.get(network, ())]},
                hosts=self._hosts_of(ports),
                doubt="what a VM forwards for others is not modelled",
                is_only_for_users=True,
            )
        protected = self._vms_on(port.id for port in topology.ports.values() if port.insertions)
        for port in (port for port in self._active_ports("vm") if port.served_insertions):
            name, doubt = f"the inserted service {names.port(topology, port.id).name}", "whether traffic then bypasses it is not modelled"
            yield Duty(name=name, users={"insertion": protected}, hosts=self._hosts_of([port]), doubt=doubt, is_only_for_users=True)

    def _next_hop_vms(self) -> dict[str, list[Port]]:
        """Return the ports of the VMs that have, or may take over, the next hop of a route, by the UUID of its router."""
        topology = self._topology
        routers_by_hop = defaultdict(set)
        for route in topology.routes.all():
            port = topology.ports.get(route.port_id or "")
            if route.gateway and port and port.peer:
                routers_by_hop[port.peer.device_id, route.gateway].add(route.router_id)
        ports: dict[str, list[Port]] = defaultdict(list)
        for port_id, entries in RunningVms(topology).by_port.items():
            port, neutron_port = topology.ports[port_id], topology.neutron.ports.get(port_id)
            shared = (neutron_port.address_pairs if neutron_port else None) or ()
            addresses = {*(entry.address for entry in entries), *(address.removesuffix("/32") for address in shared)}
            for router in sorted({router for address in addresses for router in routers_by_hop.get((port.device_id, address), ())}):
                ports[router].append(port)
        return ports

    def _fip64(self) -> Iterator[Duty]:
        if vms := self._impact.users_of("fip64"):
            hosts = self._hosts_of(port for ports in self._topology.uplinks.values() for port in ports)
            yield Duty(name="FIP64", users={"fip64": vms}, hosts=hosts, doubt="its translation is not modelled")

    # What needs the machine, and not its agent

    def _metadata_servers(self) -> Iterator[Duty]:
        fleet = self._fleet
        servers = {host.name: metadata.nova_server(host) for host in fleet.in_group("compute")}
        for server, clients in group_by(servers, servers.__getitem__).items():
            address = host_of(server or "")
            if owner := fleet.by_name.get(fleet.resolve_host(address) or ""):
                is_virtual = any(own["address"] == address and own["prefix_length"] == 32 for own in owner.addresses)
                yield Duty(
                    name=f"Nova's metadata API at {server}",
                    users={"metadata": [vm for client in clients for vm in self._impact.vms_on_host(client)]},
                    hosts=[owner.name],
                    service="host",
                    doubt="it is not known whether that address moves to another host" if is_virtual else "",
                    is_only_for_users=True,
                )

    def _underlay_routers(self) -> Iterator[Duty]:
        fleet = self._fleet
        hops = {(fleet.name_by_address(route["gateway"] or ""), host.name) for host in fleet.hosts for route in host.routes}
        for router, pairs in group_by(sorted(pair for pair in hops if pair[0] not in ("", pair[1])), lambda pair: pair[0]).items():
            clients = [client for _router, client in pairs]
            yield Duty(
                name=f"the routing for {names.listing(clients)}",
                users={"tunnels": [vm for client in clients for vm in self._impact.vms_on_host(client)]},
                hosts=[router],
                service="host",
                doubt="what passes through a host's own routing is not modelled",
            )

    # Helpers

    def _active_ports(self, role: str) -> list[Port]:
        return [port for port in self._topology.ports.values() if port.role == role and port.is_active and port.host_id]

    def _hosts_of(self, ports: Iterable[Port]) -> frozenset[str]:
        return frozenset(host_name(self._fleet, port.host_id) for port in ports)

    def _vms_on(self, ports: Iterable[str]) -> list[Vm]:
        vms = filter(None, map(self._impact.by_port.get, ports))
        return [vm for vm in vms if vm.attachment != "stopped"]


def _device_of(port: Port) -> str:
    return port.device_id


def _takes_container(host: Host, running: int) -> bool | None:
    """Return whether the cluster may give a host one more container (its ContainerScheduler); None if the record does not tell.

    An agent registers without any weight, which means 1, and the API writes all of them. So a record that has only the other weight
    was made without reading this one.
    """
    if host.container_weight is None:
        return host.flooding_proxy_weight is None or None
    return host.container_weight > 0 and not 0 <= (-1 if host.container_limit is None else host.container_limit) <= running
