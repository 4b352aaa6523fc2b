# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A large cloud of 5.x: tenants as Neutron's translator makes them, after tests/recorded/neutron-real.

Each tenant has 40 of Neutron's ports: 32 VMs in two security groups, 6 floating IPs, and a router's interface and gateway. The gateways
share one public network behind the fleet's edge router.
"""

from __future__ import annotations

import ipaddress
import random
import uuid
from collections import defaultdict
from dataclasses import replace
from typing import Any, NamedTuple

from simulator import layout
from simulator.model import Fleet, Host, Vm

Row = dict[str, Any]

VMS, FLOATING_IPS = 32, 6
PORTS = VMS + FLOATING_IPS + 2
PUBLIC = ipaddress.ip_network("198.18.0.0/15")
_PRIVATE = ipaddress.ip_network("10.0.0.0/24")
_FIRST_VM = 10
_IPV4, _IPV6, _ARP = 0x0800, 0x86DD, 0x0806
_ICMP, _TCP = 1, 6
_ANY = {"fragmentPolicy": "any"}
_ONLY_ARP = {"type": "drop", "dlType": _ARP, "invDlType": True, **_ANY}
_REPLIES = {"type": "accept", "matchReturnFlow": True}
# The TCP ports that each group admits, and the group that they are open to, if not to all.
_GROUPS = {"web": ((22, 80), None), "db": ((22, 5432), "web")}


def populate(fleet: Fleet, ports: int) -> None:
    """Replace the compute hosts' VMs by those of as many tenants as it takes to have so many ports."""
    if fleet.generation != "v5":
        raise ValueError("only a fleet of 5.x can have Neutron's tenants")
    chance = random.Random(f"tenants {fleet.seed}")
    hosts = fleet.of("compute")
    examples = [host.vms[0] for host in hosts]
    for host in hosts:
        host.vms = []
    count = -(-ports // PORTS) * VMS
    # A VM's MAC address is made of the first six digits of its port.
    for number, digits in enumerate(chance.sample(range(16**6), count)):
        tenant, place = divmod(number, VMS)
        port = f"{digits:06x}{layout.identity(chance)[6:]}"
        example = examples[number % len(hosts)]
        vm = Vm(port, f"tap{port[:11]}", str(_PRIVATE[_FIRST_VM + place]), rx=replace(example.rx), tx=replace(example.tx), tenant=tenant)
        hosts[number % len(hosts)].vms.append(vm)
    fleet.announced += (str(PUBLIC),)
    for host in fleet.of("gateway"):
        for speaker in host.speakers:
            speaker.networks.append(str(PUBLIC))


class Machine(NamedTuple):
    host: Host
    vm: Vm
    port: Row  # what the fleet knows of the port: its binding and its state


class _Network(NamedTuple):
    id: str
    subnet_id: str
    cidr: ipaddress.IPv4Network | ipaddress.IPv6Network
    tenant: str


def _derived(*words: object) -> str:
    return str(uuid.uuid5(uuid.NAMESPACE_OID, " ".join(map(str, words))))


def _from(address: object, length: int = 32) -> Row:
    return {"nwSrcAddress": str(address), "nwSrcLength": length}


def _to(address: object) -> Row:
    return {"nwDstAddress": str(address), "nwDstLength": 32}


def _only(number: int) -> Row:
    return {"start": number, "end": number}


def _nat(kind: str, address: str, first_port: int = 0, last_port: int = 0) -> Row:
    target = {"addressFrom": address, "addressTo": address, "portFrom": first_port, "portTo": last_port}
    return {"type": kind, "flowAction": "accept", "natTargets": [target]}


def _jump(chain: str) -> Row:
    return {"type": "jump", "jumpChainId": chain}


class Cloud:
    """`things` are MidoNet's objects by kind, and `neutron` is its copy of Neutron's."""

    def __init__(self, fleet: Fleet, machines: list[Machine]) -> None:
        self.things: dict[str, list[Row]] = defaultdict(list)
        self.neutron: dict[str, list[Row]] = defaultdict(list)
        self._public_addresses = map(str, PUBLIC.hosts())
        self._public = self._network("public", PUBLIC, fleet.tenant_id)
        self._router_port(fleet.router_id, self._public, next(self._public_addresses), "router_interface")
        self._router_copy(fleet.router_id, fleet.router_name, fleet.tenant_id, None)
        by_tenant = defaultdict(list)
        for machine in machines:
            by_tenant[machine.vm.tenant].append(machine)
        for number, own in sorted(by_tenant.items()):
            self._tenant(f"t{number}", sorted(own, key=lambda machine: machine.vm.address))

    def _tenant(self, name: str, machines: list[Machine]) -> None:
        network = self._network(f"{name}-net", _PRIVATE, _derived(name).replace("-", ""))
        members = {"web": machines[::2], "db": machines[1::2]}
        for group, own in members.items():
            identity = self._group(network.tenant, group, own)
            for number, machine in enumerate(own, start=1):
                self._vm(f"{name}-{group}{number}", network, identity, machine)
        self._router(f"{name}-router", network, [machine.vm for machine in members["web"][:FLOATING_IPS]])

    def _chain(self, name: str, rules: list[Row]) -> str:
        identity = _derived(name)
        self.things["chains"].append({"id": identity, "name": name})
        for position, rule in enumerate(rules, start=1):
            self.things["rules"].append({"id": _derived(name, position), "chainId": identity, "position": position, "fragmentPolicy": None, **rule})
        return identity

    # ---- networks and their ports

    def _network(self, name: str, cidr: ipaddress.IPv4Network | ipaddress.IPv6Network, tenant: str) -> _Network:
        network = _Network(_derived(name), _derived(name, "subnet"), cidr, tenant)
        gateway, is_public = str(cidr[1]), cidr == PUBLIC
        common = {"name": name, "tenant_id": tenant, "shared": False}
        self.things["bridges"].append({"id": network.id, "name": name, "tenantId": tenant})
        self.things["subnets"].append({**self._subnet(network), "defaultGateway": gateway, "serverAddr": gateway, "enabled": not is_public})
        self.neutron["networks"].append({"id": network.id, **common, "status": "ACTIVE", "admin_state_up": True, "router:external": is_public})
        self.neutron["subnets"].append({
            "id": network.subnet_id, **common, "network_id": network.id, "cidr": str(cidr), "ip_version": 4, "gateway_ip": gateway,
            "allocation_pools": [{"start": str(cidr[2]), "end": str(cidr[-2])}], "dns_nameservers": [], "host_routes": [], "enable_dhcp": not is_public,
        })  # fmt: skip
        return network

    @staticmethod
    def _subnet(network: _Network) -> Row:
        return {"bridgeId": network.id, "subnetPrefix": str(network.cidr.network_address), "subnetLength": network.cidr.prefixlen}

    def _port_copy(self, network: _Network, identity: str, address: str, mac: str, more: Row) -> None:
        self.neutron["ports"].append({
            "id": identity, "name": "", "status": "ACTIVE", "network_id": network.id, "admin_state_up": True, "mac_address": mac,
            "fixed_ips": [{"ip_address": address, "subnet_id": network.subnet_id}], "tenant_id": network.tenant, "security_groups": [],
            "binding:host_id": "", "port_security_enabled": False, "allowed_address_pairs": [], "extra_dhcp_opts": [], **more,
        })  # fmt: skip

    def _bridge_port(self, network: _Network, port: Row, address: str, mac: str) -> None:
        self.things["ports"].append({**port, "type": "Bridge", "deviceId": network.id, "tunnelKey": len(self.things["ports"]) + 1})
        self.things["mac_ports"].append({"bridgeId": network.id, "macAddr": mac, "portId": port["id"], "vlanId": 0})
        self.things["ip_macs"].append({"bridgeId": network.id, "ip": address, "mac": mac})

    def _new_mac(self) -> str:
        return layout.mac(0xFB, len(self.neutron["ports"]))

    def _vm(self, name: str, network: _Network, group: str, machine: Machine) -> None:
        vm = machine.vm
        anti_spoof = self._chain(f"OS_PORT_{vm.port}_ANTI_SPOOF", [
            {"type": "return", "tpSrc": _only(68), "tpDst": _only(67), **_ANY},
            {"type": "return", "dlType": _ARP, **_from(vm.address), **_ANY},
            {"type": "return", "dlSrc": vm.mac, **_from(vm.address), **_ANY},
            {"type": "drop", **_ANY},
        ])  # fmt: skip
        egress, ingress = (_jump(_derived(f"OS_SG_{group}_{way}")) for way in ("EGRESS", "INGRESS"))
        filters = {
            "inboundFilterId": self._chain(f"OS_PORT_{vm.port}_INBOUND", [_jump(anti_spoof), _REPLIES, egress, _ONLY_ARP]),
            "outboundFilterId": self._chain(f"OS_PORT_{vm.port}_OUTBOUND", [_REPLIES, ingress, _ONLY_ARP]),
        }
        self._bridge_port(network, machine.port | filters, vm.address, vm.mac)
        self.things["dhcp_hosts"].append({**self._subnet(network), "macAddr": vm.mac, "ipAddr": vm.address})
        self._port_copy(network, vm.port, vm.address, vm.mac, {
            "name": name, "device_owner": "compute:nova", "device_id": _derived(name), "binding:host_id": machine.host.name,
            "admin_state_up": vm.port_admin_up, "security_groups": [group], "port_security_enabled": True,
        })  # fmt: skip

    # ---- security groups

    def _group(self, tenant: str, name: str, members: list[Machine]) -> str:
        identity = _derived(tenant, name)
        tcp_ports, remote_name = _GROUPS[name]
        remote = remote_name and _derived(tenant, remote_name)
        copies, egress, ingress = [], [], []
        for version, ether_type in (("ipv4", _IPV4), ("ipv6", _IPV6)):
            rule = _derived(identity, version)
            copies.append({"id": rule, "direction": "egress", "ethertype": version})
            egress.append({"id": rule, "type": "accept", "dlType": ether_type, **_ANY})
        for port in tcp_ports:
            rule = _derived(identity, port)
            copies.append({
                "id": rule, "direction": "ingress", "ethertype": "ipv4", "protocol": "tcp", "port_range_min": port, "port_range_max": port,
                "remote_group_id": remote,
            })  # fmt: skip
            tcp = {"type": "accept", "dlType": _IPV4, "nwProto": _TCP, "ipAddrGroupSrc": remote}
            ingress += [{"id": rule, **tcp, "tpDst": _only(port), "fragmentPolicy": "header"}, {**tcp, "fragmentPolicy": "nonheader"}]
        self.things["ip_addr_groups"].append({
            "id": identity, "name": name, "ipAddrPorts": [{"ipAddress": one.vm.address, "portIds": [one.vm.port]} for one in members],
            "inboundChainId": self._chain(f"OS_SG_{identity}_EGRESS", egress), "outboundChainId": self._chain(f"OS_SG_{identity}_INGRESS", ingress),
        })  # fmt: skip
        self.things["ip_addrs"] += [{"ipAddrGroupId": identity, "addr": one.vm.address} for one in members]
        rules = [{**copy, "security_group_id": identity, "tenant_id": tenant} for copy in copies]
        self.neutron["security_groups"].append({"id": identity, "name": name, "description": name, "tenant_id": tenant, "security_group_rules": rules})
        return identity

    # ---- routers

    def _router_port(self, router: str, network: _Network, address: str, owner: str) -> Row:
        """Link a router to a network. Neutron's port is the bridge's end."""
        identity, peer, mac = _derived(router, network.id), _derived(router, network.id, "peer"), self._new_mac()
        subnet, length = str(network.cidr.network_address), network.cidr.prefixlen
        port = {
            "id": identity, "type": "Router", "deviceId": router, "peerId": peer, "portAddress": address, "portMac": mac,
            "portSubnet": [f"{address}/{length}"], "networkAddress": subnet, "networkLength": length,
        }  # fmt: skip
        self.things["ports"].append(port)
        self._bridge_port(network, {"id": peer, "peerId": identity}, address, mac)
        self._port_copy(network, peer, address, mac, {"device_owner": f"network:{owner}", "device_id": router})
        self._route(port, "Normal", subnet, length)
        self._route(port, "Local", address, 32)
        return port

    def _route(self, port: Row, kind: str, destination: str, length: int, gateway: str | None = None) -> None:
        self.things["routes"].append({
            "id": _derived(port["id"], destination), "routerId": port["deviceId"], "type": kind, "srcNetworkAddr": "0.0.0.0", "dstNetworkAddr": destination,
            "dstNetworkLength": length, "nextHopPort": port["id"], "nextHopGateway": gateway, "weight": 100, "learned": False,
        })  # fmt: skip

    def _router_copy(self, identity: str, name: str, tenant: str, gateway_port: str | None) -> None:
        self.neutron["routers"].append({
            "id": identity, "name": name, "status": "ACTIVE", "routes": [], "tenant_id": tenant, "admin_state_up": True, "gw_port_id": gateway_port,
            "external_gateway_info": gateway_port and {"network_id": self._public.id, "enable_snat": True},
        })  # fmt: skip

    def _router(self, name: str, network: _Network, exposed: list[Vm]) -> None:
        router = _derived(name)
        inner = self._router_port(router, network, str(network.cidr[1]), "router_interface")
        gateway = self._router_port(router, self._public, next(self._public_addresses), "router_gateway")
        self._route(gateway, "Normal", "0.0.0.0", 0, str(PUBLIC[1]))
        floating = {self._floating_ip(gateway, network.tenant, vm): vm.address for vm in exposed}
        self.things["routers"].append({
            "id": router, "name": name, "tenantId": network.tenant, "asNumber": -1,
            "inboundFilterId": self._pre_routing(inner, gateway, floating), "outboundFilterId": self._post_routing(inner, gateway, floating),
            "forwardChainId": self._chain(f"OS_FORWARD_{router}", []),
        })  # fmt: skip
        self._router_copy(router, name, network.tenant, gateway["peerId"])

    def _floating_ip(self, gateway: Row, tenant: str, vm: Vm) -> str:
        identity, address = _derived(vm.port, "floating"), next(self._public_addresses)
        self.things["ip_macs"].append({"bridgeId": self._public.id, "ip": address, "mac": gateway["portMac"]})
        self._port_copy(self._public, _derived(identity), address, self._new_mac(), {"device_owner": "network:floatingip", "device_id": identity})
        self.neutron["floating_ips"].append({
            "id": identity, "floating_ip_address": address, "floating_network_id": self._public.id, "router_id": gateway["deviceId"],
            "port_id": vm.port, "fixed_ip_address": vm.address, "tenant_id": tenant,
        })  # fmt: skip
        return address

    def _pre_routing(self, inner: Row, gateway: Row, floating: dict[str, str]) -> str:
        """`floating` has the fixed address of each floating one."""
        reverse = {"type": "rev_snat", "flowAction": "accept"}
        return self._chain(f"OS_PRE_ROUTING_{gateway['deviceId']}", [
            *({**_nat("dnat", fixed), **_to(public), **_ANY} for public, fixed in floating.items()),
            {**reverse, **_to(gateway["portAddress"])},
            {"type": "drop", **_to(gateway["portAddress"]), "nwProto": _ICMP, "invNwProto": True},
            {**reverse, **_to(inner["portAddress"]), "matchReturnFlow": True, "inPorts": [inner["id"]]},
        ])  # fmt: skip

    def _post_routing(self, inner: Row, gateway: Row, floating: dict[str, str]) -> str:
        router, leaves = gateway["deviceId"], {"outPorts": [gateway["id"]]}
        snats = [{**_nat("snat", public), **_from(fixed), **_ANY} for public, fixed in floating.items()]
        # The gateway and each floating IP add the same pair of rules.
        pairs = len(floating) + 1
        skip = [
            *[{"type": "return", **leaves, **_ANY}] * pairs,
            {"type": "accept", "condInvert": True, "matchNwDstRewritten": True, **_ANY},
            *[{"type": "accept", "inPorts": [gateway["id"]], **_ANY}] * pairs,
        ]
        masquerade = _nat("snat", gateway["portAddress"], 1024, 65535)
        leaves_untranslated = {**leaves, **_from(gateway["portAddress"]), "invNwSrc": True}
        turns_back = {"matchForwardFlow": True, "inPorts": [inner["id"]], "outPorts": [inner["id"]], **_to("169.254.169.254"), "invNwDst": True}
        return self._chain(f"OS_POST_ROUTING_{router}", [
            _jump(self._chain(f"OS_FLOAT_NAT64_{router}", [])),
            _jump(self._chain(f"OS_SKIP_SNAT_{router}", skip)),
            _jump(self._chain(f"OS_FLOAT_SNAT_EXACT_{router}", [rule | leaves for rule in snats])),
            _jump(self._chain(f"OS_FLOAT_SNAT_{router}", snats)),
            {**masquerade, **leaves_untranslated},
            {**masquerade, "matchNwDstRewritten": True, **_ANY},
            {"type": "drop", **leaves_untranslated, **_ANY},
            {**_nat("snat", inner["portAddress"], 1024, 65535), **turns_back},
        ])  # fmt: skip
