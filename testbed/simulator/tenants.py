# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A public cloud of 5.x, drawn from a seed: Neutron's objects, as MidoNet's API lists its copies of them.

Most tenants are tiny and a few are large. They use much the same private addresses, and each has security groups of its own. All shares
are assumed: none was counted in a real cloud. translator.py makes MidoNet's objects of the result.
"""

from __future__ import annotations

import itertools
import random
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from ipaddress import IPv4Network
from typing import Any, NamedTuple

from simulator import layout
from simulator.model import Fleet, Vm

Row = dict[str, Any]


class _Service(NamedTuple):
    protocol: str | None = None
    first_port: int | None = None
    last_port: int | None = None


PUBLIC = "198.18.0.0/15"
SHARED = "172.20.0.0/16"
VM_OWNER = "compute:nova"
_ANYWHERE = "0.0.0.0/0"
_OUTSIDE = IPv4Network("100.128.0.0/9")
_KINDS = ("networks", "subnets", "routers", "ports", "floating_ips", "security_groups", "firewalls")

_PARETO_SHAPE = 1.15
_MAX_VMS = 80
# Shares of the tenants.
_ON_SHARED_NETWORK = 0.25
_WITH_FIREWALL = 0.03
_WITH_LIMITED_EGRESS = 0.08
# Shares of the VMs.
_IN_DEFAULT_GROUP = 0.7
_WITH_FLOATING_IP = 1 / 3
_WITH_ADDRESS_PAIR = 0.02
# The share of the rules.
_WITH_UNUSUAL_PORTS = 1 / 7

# Each choice with its weight. A tenant has no more networks or further groups than VMs.
_NETWORK_COUNTS = {1: 50, 2: 35, 3: 15}
_GROUP_COUNTS = {1: 25, 2: 35, 3: 20, 4: 10, 5: 6, 6: 4}
_PRIVATE_RANGES = {"10.0.{}.0/24": 60, "192.168.{}.0/24": 30, "172.16.{}.0/24": 10}
_SOURCES = {"anywhere": 40, "outside": 32, "group": 19, "subnet": 8, "public": 1}
_OUTSIDE_PREFIX_LENGTHS = {32: 50, 28: 10, 24: 30, 16: 10}
_USUAL_SERVICES = {
    _Service("tcp", 22, 22): 25,
    _Service("tcp", 80, 80): 15,
    _Service("tcp", 443, 443): 15,
    _Service("icmp"): 15,
    _Service("tcp", 3306, 3306): 5,
    _Service("tcp", 3389, 3389): 5,
    _Service("tcp", 5432, 5432): 5,
    _Service("tcp", 8080, 8080): 5,
    _Service("tcp", 1, 65535): 4,
    _Service("udp", 53, 53): 3,
    _Service("udp", 1194, 1194): 3,
}
_LIMITED_EGRESS = (_Service("udp", 53, 53), _Service("tcp", 80, 80), _Service("tcp", 443, 443))
_DENIED_TCP_PORTS = (23, 25, 135, 445, 3389)
_GROUP_NAMES = ("web", "app", "db", "admin", "cache", "backup")


def populate(fleet: Fleet, ports: int) -> None:
    """Replace the compute hosts' VMs with tenants' VMs, adding tenants until Neutron has at least `ports` ports.

    With the same fleet, a larger cloud begins with the tenants of a smaller one. Raises ValueError for a legacy fleet.
    """
    if fleet.generation != "v5":
        raise ValueError("only a fleet of 5.x can have Neutron's tenants")
    cloud = _Cloud(fleet)
    names = (f"t{number}" for number in itertools.count())
    while len(cloud.neutron["ports"]) < ports:
        cloud.add_tenant(next(names))
    fleet.neutron = cloud.neutron
    _place_vms(fleet)
    fleet.announced += (PUBLIC,)
    for host in fleet.of("gateway"):
        for speaker in host.speakers:
            speaker.networks.append(PUBLIC)


def vm_ports(fleet: Fleet) -> list[Row]:
    """Return the Neutron ports of the tenants' VMs, which have names such as t7-web1."""
    return [port for port in fleet.neutron["ports"] if port["device_owner"] == VM_OWNER]


def drop_port_names(fleet: Fleet) -> None:
    """Remove the names of the VMs' ports, as Nova sets none.

    Only libvirt then knows the names of a VM (web1) and its project (t7).
    """
    for port in vm_ports(fleet):
        port["name"] = ""


def delete_vms(fleet: Fleet, count: int) -> None:
    """Delete `count` of the tenants' VMs at random, or raise ValueError if there are fewer."""
    for port in random.Random(f"deleted {fleet.seed}").sample(vm_ports(fleet), count):
        delete_port(fleet, port)


def delete_port(fleet: Fleet, port: Row) -> None:
    """Delete a VM with its port and its floating IP. Its address stays in the lists of its groups, without a port ID."""
    release_floating_ips(fleet, port)
    fleet.neutron["ports"].remove(port)
    fleet.left_addresses += [(group, address_of(port)) for group in port["security_groups"]]
    for host in fleet.of("compute"):
        host.vms = [vm for vm in host.vms if vm.port != port["id"]]


def floating_ips_of(fleet: Fleet, port: Row) -> list[Row]:
    """Return the floating IPs that are associated with a port."""
    return [floating for floating in fleet.neutron["floating_ips"] if floating["port_id"] == port["id"]]


def release_floating_ips(fleet: Fleet, port: Row) -> None:
    """Delete a port's floating IPs, and the ports that hold their addresses."""
    for floating in floating_ips_of(fleet, port):
        fleet.neutron["floating_ips"].remove(floating)
        fleet.neutron["ports"] = [other for other in fleet.neutron["ports"] if other["device_id"] != floating["id"]]


def address_of(port: Row) -> str:
    """Return a Neutron port's first fixed IP address."""
    return str(port["fixed_ips"][0]["ip_address"])


def _place_vms(fleet: Fleet) -> None:
    hosts = fleet.of("compute")
    examples = {host.name: host.vms[0] for host in hosts}
    for host in hosts:
        host.vms = []
    for port, host in zip(vm_ports(fleet), itertools.cycle(hosts)):
        example = examples[host.name]
        tap = f"tap{port['id'][:11]}"
        vm = Vm(port["id"], tap, address_of(port), rx=replace(example.rx), tx=replace(example.tx), is_of_tenant=True)
        vm.uuid, vm.project = port["device_id"], port["tenant_id"]
        vm.project_name, vm.name = port["name"].split("-", 1)
        host.vms.append(vm)


class _Tenant(NamedTuple):
    name: str
    project: str


@dataclass
class _Network:
    id: str
    subnet_id: str
    cidr: str
    free_addresses: Iterator[str]  # the first is the gateway's
    router_id: str = ""


class _Cloud:
    """A builder that collects Neutron's objects by kind in `neutron`, starting with the operator's public and shared networks."""

    def __init__(self, fleet: Fleet) -> None:
        self.neutron: dict[str, list[Row]] = {kind: [] for kind in _KINDS}
        self._rng = random.Random(f"tenants {fleet.seed}")
        self._macs: set[str] = set()
        self._public_addresses: list[str] = []
        operator = _Tenant("shared", fleet.tenant_id)
        self._public = self._add_network(operator, "public", PUBLIC)
        self._shared = self._add_network(operator, "shared", SHARED)
        self._add_router(operator, [self._public], id=fleet.router_id, name=fleet.router_name)
        self._add_gateway(self._add_router(operator, [self._shared]))

    def add_tenant(self, name: str) -> None:
        tenant = _Tenant(name, layout.identity(self._rng).replace("-", ""))
        size = min(int(self._rng.paretovariate(_PARETO_SHAPE)), _MAX_VMS)
        networks = [self._shared] if self._happens(_ON_SHARED_NETWORK) else self._add_own_networks(tenant, size)
        default, *further = self._add_groups(tenant, size, networks)
        for number in range(size):
            role = further[number % len(further)]
            groups = [role, default] if self._happens(_IN_DEFAULT_GROUP) else [role]
            self._add_vm(tenant, f"{name}-{role['name']}{number // len(further) + 1}", self._rng.choice(networks), groups)

    def _happens(self, share: float) -> bool:
        return self._rng.random() < share

    def _draw[Choice](self, weights: Mapping[Choice, int]) -> Choice:
        return self._rng.choices(list(weights), list(weights.values()))[0]

    def _add(self, kind: str, project: str, **fields: object) -> Row:
        row = {"id": layout.identity(self._rng), "tenant_id": project, **fields}
        self.neutron[kind].append(row)
        return row

    # ---- networks and routers

    def _add_own_networks(self, tenant: _Tenant, size: int) -> list[_Network]:
        private_range = self._draw(_PRIVATE_RANGES)
        count = min(self._draw(_NETWORK_COUNTS), size)
        networks = [self._add_network(tenant, f"{tenant.name}-net{number + 1}", private_range.format(number)) for number in range(count)]
        router = self._add_router(tenant, networks)
        self._add_gateway(router)
        if self._happens(_WITH_FIREWALL):
            self._add_firewall(tenant, router)
        return networks

    def _add_network(self, tenant: _Tenant, name: str, cidr: str) -> _Network:
        addresses = IPv4Network(cidr)
        network = self._add("networks", tenant.project, name=name, shared=cidr == SHARED, status="ACTIVE", admin_state_up=True)
        network["router:external"] = cidr == PUBLIC
        subnet = self._add(
            "subnets", tenant.project, name=name, shared=network["shared"], network_id=network["id"], cidr=cidr, ip_version=4,
            gateway_ip=str(addresses[1]), allocation_pools=[{"start": str(addresses[2]), "end": str(addresses[-2])}],
            dns_nameservers=[], host_routes=[], enable_dhcp=cidr != PUBLIC,
        )  # fmt: skip
        return _Network(network["id"], subnet["id"], cidr, map(str, addresses.hosts()))

    def _add_router(self, tenant: _Tenant, networks: list[_Network], **fields: object) -> Row:
        router = self._add("routers", tenant.project, name=f"{tenant.name}-router", status="ACTIVE", admin_state_up=True, routes=[])
        router.update(gw_port_id=None, external_gateway_info=None, **fields)
        for network in networks:
            network.router_id = router["id"]
            self._add_port(tenant.project, network, "network:router_interface", router["id"])
        return router

    def _add_gateway(self, router: Row) -> None:
        router["gw_port_id"] = self._add_public_port("network:router_gateway", router["id"])["id"]
        router["external_gateway_info"] = {"network_id": self._public.id, "enable_snat": True}

    def _add_firewall(self, tenant: _Tenant, router: Row) -> None:
        ports = self._rng.sample(_DENIED_TCP_PORTS, self._rng.randint(1, 3))
        denials = [{"action": "deny", "protocol": "tcp", "destination_port": str(port)} for port in ports]
        rules = [{"id": layout.identity(self._rng), "enabled": True, **rule} for rule in (*denials, {"action": "allow"})]
        name = f"{tenant.name}-firewall"
        self._add("firewalls", tenant.project, name=name, admin_state_up=True, firewall_rule_list=rules, add_router_ids=[router["id"]])

    # ---- ports

    def _draw_id_and_mac(self) -> tuple[str, str]:
        """Draw a port ID whose MAC address is unused, and return both.

        The MAC address is derived from six digits of the ID, so collisions occur among thousands of ports.
        """
        while True:
            identity = layout.identity(self._rng)
            mac = Vm(identity, tap="").mac
            if mac not in self._macs:
                self._macs.add(mac)
                return identity, mac

    def _add_port(self, project: str, network: _Network, owner: str, device: str) -> Row:
        identity, mac = self._draw_id_and_mac()
        fixed_ip = {"ip_address": next(network.free_addresses), "subnet_id": network.subnet_id}
        return self._add(
            "ports", project, id=identity, name="", status="ACTIVE", admin_state_up=True, network_id=network.id, mac_address=mac,
            fixed_ips=[fixed_ip], device_owner=owner, device_id=device, port_security_enabled=False, security_groups=[],
            allowed_address_pairs=[], extra_dhcp_opts=[], **{"binding:host_id": ""},
        )  # fmt: skip

    def _add_public_port(self, owner: str, device: str) -> Row:
        """Add a port on the public network, which Neutron assigns to no project."""
        port = self._add_port("", self._public, owner, device)
        self._public_addresses.append(address_of(port))
        return port

    def _add_vm(self, tenant: _Tenant, name: str, network: _Network, groups: list[Row]) -> None:
        vm_id = layout.identity(self._rng)
        port = self._add_port(tenant.project, network, VM_OWNER, vm_id)
        port.update(name=name, port_security_enabled=True, security_groups=[group["id"] for group in groups])
        if self._happens(_WITH_ADDRESS_PAIR):
            port["allowed_address_pairs"] = [{"ip_address": f"{next(network.free_addresses)}/32", "mac_address": port["mac_address"]}]
        if self._happens(_WITH_FLOATING_IP):
            self._add_floating_ip(port, network.router_id)

    def _add_floating_ip(self, port: Row, router: str) -> None:
        floating = self._add("floating_ips", port["tenant_id"], router_id=router, port_id=port["id"], fixed_ip_address=address_of(port))
        holder = self._add_public_port("network:floatingip", floating["id"])
        floating.update(floating_ip_address=address_of(holder), floating_network_id=self._public.id)

    # ---- security groups

    def _add_groups(self, tenant: _Tenant, size: int, networks: list[_Network]) -> list[Row]:
        """Add a tenant's security groups and return them, with the default group first."""
        names = ("default", *_GROUP_NAMES[: min(self._draw(_GROUP_COUNTS), size)])
        groups = [self._add("security_groups", tenant.project, name=name, description=name, security_group_rules=[]) for name in names]
        limits_egress = self._happens(_WITH_LIMITED_EGRESS)
        for group in groups:
            self._add_egress_rules(group, limits_egress)
        default, *further = groups
        for version in ("ipv4", "ipv6"):
            self._add_rule(default, "ingress", _Service(), ethertype=version, remote_group_id=default["id"])
        for group in further:
            # Neutron refuses a rule that the group already has.
            drawn = dict.fromkeys((self._draw_service(), self._draw_source(groups, networks)) for _ in range(self._rng.randint(1, 8)))
            for service, (prefix, remote_group) in drawn:
                self._add_rule(group, "ingress", service, remote_ip_prefix=prefix, remote_group_id=remote_group)
        return groups

    def _add_egress_rules(self, group: Row, is_limited: bool) -> None:
        if is_limited:
            for service in _LIMITED_EGRESS:
                self._add_rule(group, "egress", service, remote_ip_prefix=_ANYWHERE)
            return
        for version in ("ipv4", "ipv6"):
            self._add_rule(group, "egress", _Service(), ethertype=version)

    def _add_rule(self, group: Row, direction: str, service: _Service, **fields: object) -> None:
        group["security_group_rules"].append({
            "id": layout.identity(self._rng), "tenant_id": group["tenant_id"], "security_group_id": group["id"], "direction": direction,
            "ethertype": "ipv4", "protocol": service.protocol, "port_range_min": service.first_port, "port_range_max": service.last_port,
            "remote_ip_prefix": None, "remote_group_id": None, **fields,
        })  # fmt: skip

    def _draw_service(self) -> _Service:
        if not self._happens(_WITH_UNUSUAL_PORTS):
            return self._draw(_USUAL_SERVICES)
        first = self._rng.randint(1024, 60000)
        further_ports = self._draw({0: 70, 10: 20, 1000: 10})
        return _Service(self._draw({"tcp": 80, "udp": 20}), first, first + further_ports)

    def _draw_source(self, groups: list[Row], networks: list[_Network]) -> tuple[str | None, str | None]:
        """Draw a rule's (remote prefix, remote group ID), one of which is None."""
        source = self._draw(_SOURCES)
        if source == "group":
            return None, self._rng.choice(groups)["id"]
        if source == "subnet":
            return self._rng.choice(networks).cidr, None
        if source == "public":
            return f"{self._rng.choice(self._public_addresses)}/32", None
        if source == "outside":
            address = _OUTSIDE[self._rng.randrange(_OUTSIDE.num_addresses)]
            return str(IPv4Network((address, self._draw(_OUTSIDE_PREFIX_LENGTHS)), strict=False)), None
        return _ANYWHERE, None
