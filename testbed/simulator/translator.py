# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Translate Neutron's objects into MidoNet's, as 5.x does. tests/unit/simulator/test_translator.py compares the two.

It covers what tenants.py creates: IPv4 subnets, VMs with port security, routers with SNAT, floating IPs, and firewalls for single ports.
A field in snake case is a reference that NSDB has and the API does not show.
"""

from __future__ import annotations

import uuid
from collections import defaultdict
from collections.abc import Mapping
from typing import Any

from formats.nsdb import ObjectIndex

from simulator.tenants import VM_OWNER, address_of

Row = dict[str, Any]

_ARP = 0x0806
_ETHER_TYPES = {"ipv4": 0x0800, "ipv6": 0x86DD}
_PROTOCOLS = {None: None, "icmp": 1, "tcp": 6, "udp": 17}
_METADATA = "169.254.169.254"
_ALL_FRAGMENTS = {"fragmentPolicy": "any"}
_DROP_BUT_ARP = {"type": "drop", "dlType": _ARP, "invDlType": True, **_ALL_FRAGMENTS}
_ACCEPT_REPLIES = {"type": "accept", "matchReturnFlow": True}
_REVERSE_SNAT = {"type": "rev_snat", "flowAction": "accept"}


def translate(neutron: Mapping[str, list[Row]]) -> dict[str, list[Row]]:
    """Translate Neutron's objects into those of a formats.rest.Api, by kind, leaving all ports unbound."""
    translator = _Translator(ObjectIndex(neutron))
    for network in neutron["networks"]:
        translator.add_network(network)
    for port in neutron["ports"]:
        if port["device_owner"] == VM_OWNER:
            translator.add_vm(port)
    for group in neutron["security_groups"]:
        translator.add_group(group)
    for router in neutron["routers"]:
        translator.add_router(router)
    for firewall in neutron["firewalls"]:
        translator.add_firewall(firewall)
    return dict(translator.objects)


def _derived_id(*words: object) -> str:
    return str(uuid.uuid5(uuid.NAMESPACE_OID, " ".join(map(str, words))))


def uplink_group(router: str, tenant: str) -> Row:
    """Return the stateful port group of a router's uplinks, with the ID that MidoNet derives."""
    identity = str(uuid.UUID(int=uuid.UUID(router).int ^ 0x3FB30E769F5001F1250C3C4FB09A6A18))
    return {"id": identity, "name": f"OS_PORT_GROUP_{identity}", "tenantId": tenant, "stateful": True}


def _split(prefix: str) -> tuple[str, int]:
    address, _slash, length = prefix.partition("/")
    return address, int(length or 32)


def _dhcp_key(subnet: Row) -> Row:
    address, length = _split(subnet["cidr"])
    return {"bridgeId": subnet["network_id"], "subnetPrefix": address, "subnetLength": length}


# ---- rules


def _from(prefix: str) -> Row:
    address, length = _split(prefix)
    return {"nwSrcAddress": address, "nwSrcLength": length}


def _to(prefix: str) -> Row:
    address, length = _split(prefix)
    return {"nwDstAddress": address, "nwDstLength": length}


def _only(port: int) -> Row:
    return {"start": port, "end": port}


def _nat(kind: str, address: str, first_port: int = 0, last_port: int = 0) -> Row:
    target = {"addressFrom": address, "addressTo": address, "portFrom": first_port, "portTo": last_port}
    return {"type": kind, "flowAction": "accept", "natTargets": [target]}


def _masquerade(port: Row) -> Row:
    return _nat("snat", port["portAddress"], 1024, 65535)


def _jump(chain_name: str) -> Row:
    return {"type": "jump", "jumpChainId": _derived_id(chain_name)}


def _anti_spoof_rules(port: Row) -> list[Row]:
    senders = [(fixed["ip_address"], port["mac_address"]) for fixed in port["fixed_ips"]]
    senders += [(pair["ip_address"], pair["mac_address"]) for pair in port["allowed_address_pairs"]]
    rules: list[Row] = [{"type": "return", "tpSrc": _only(68), "tpDst": _only(67)}]
    for prefix, mac in senders:
        rules.append({"type": "return", "dlType": _ARP, **_from(prefix)})
        rules.append({"type": "return", "dlSrc": mac, **_from(prefix)})
    rules.append({"type": "drop"})
    return [rule | _ALL_FRAGMENTS for rule in rules]


def _group_rules(rule: Row) -> list[Row]:
    """Translate a security group rule.

    A rule with ports becomes two, because only a packet's first fragment has ports.
    """
    group_field, match_prefix = ("ipAddrGroupSrc", _from) if rule["direction"] == "ingress" else ("ipAddrGroupDst", _to)
    accept: Row = {"type": "accept", "dlType": _ETHER_TYPES[rule["ethertype"]], "nwProto": _PROTOCOLS[rule["protocol"]]}
    accept[group_field] = rule["remote_group_id"]
    if rule["remote_ip_prefix"]:
        accept |= match_prefix(rule["remote_ip_prefix"])
    if rule["port_range_min"] is None:
        return [{**accept, "id": rule["id"], **_ALL_FRAGMENTS}]
    ports = {"start": rule["port_range_min"], "end": rule["port_range_max"]}
    later_fragments = {**accept, "id": _derived_id(rule["id"], "nonheader"), "fragmentPolicy": "nonheader"}
    return [{**accept, "id": rule["id"], "tpDst": ports, "fragmentPolicy": "header"}, later_fragments]


def _firewall_rule(rule: Row) -> Row:
    action = "return" if rule["action"] == "allow" else "drop"
    ports = _only(int(rule["destination_port"])) if "destination_port" in rule else None
    return {"id": rule["id"], "type": action, "nwProto": _PROTOCOLS[rule.get("protocol")], "tpDst": ports}


class _RouterChains:
    """A router's rules by kind of chain, to which each feature adds its own."""

    def __init__(self, router_id: str) -> None:
        self._router_id = router_id
        before_snat = ("FLOAT_NAT64", "SKIP_SNAT", "FLOAT_SNAT_EXACT", "FLOAT_SNAT")
        self.rules: dict[str, list[Row]] = {kind: [] for kind in ("PRE_ROUTING", "FORWARD", *before_snat)}
        self.rules["POST_ROUTING"] = [_jump(self.name(kind)) for kind in before_snat]
        self.rules["SKIP_SNAT"].append({"type": "accept", "condInvert": True, "matchNwDstRewritten": True, **_ALL_FRAGMENTS})

    def name(self, kind: str) -> str:
        return f"OS_{kind}_{self._router_id}"

    def add_snat(self, gateway: Row) -> None:
        address = gateway["portAddress"]
        leaves_untranslated = {"outPorts": [gateway["id"]], **_from(address), "invNwSrc": True}
        self.rules["PRE_ROUTING"] += [
            {**_REVERSE_SNAT, **_to(address)},
            {"type": "drop", **_to(address), "nwProto": _PROTOCOLS["icmp"], "invNwProto": True},
        ]
        self.rules["POST_ROUTING"] += [
            {**_masquerade(gateway), **leaves_untranslated},
            {**_masquerade(gateway), "matchNwDstRewritten": True, **_ALL_FRAGMENTS},
            {"type": "drop", **leaves_untranslated, **_ALL_FRAGMENTS},
        ]
        self._add_skip_rules(gateway, _ALL_FRAGMENTS)

    def add_floating_ip(self, gateway: Row, floating: Row) -> None:
        public, fixed = floating["floating_ip_address"], floating["fixed_ip_address"]
        common = {"fip_port_id": floating["port_id"], **_ALL_FRAGMENTS}
        snat = {**_nat("snat", public), **_from(fixed), **common}
        self.rules["PRE_ROUTING"].insert(0, {**_nat("dnat", fixed), **_to(public), **common})
        self.rules["FLOAT_SNAT_EXACT"].insert(0, {**snat, "outPorts": [gateway["id"]]})
        self.rules["FLOAT_SNAT"].insert(0, snat)
        self._add_skip_rules(gateway, common)

    def _add_skip_rules(self, gateway: Row, common: Row) -> None:
        self.rules["SKIP_SNAT"].insert(0, {"type": "return", "outPorts": [gateway["id"]], **common})
        self.rules["SKIP_SNAT"].append({"type": "accept", "inPorts": [gateway["id"]], **common})

    def add_hairpin(self, interface: Row) -> None:
        """Add SNAT for packets that are routed back into their own subnet, so that replies also pass through the router."""
        enters = {"inPorts": [interface["id"]]}
        turns_back = {**enters, "outPorts": [interface["id"]], **_to(_METADATA), "invNwDst": True}
        self.rules["PRE_ROUTING"].append({**_REVERSE_SNAT, **enters, **_to(interface["portAddress"]), "matchReturnFlow": True})
        self.rules["POST_ROUTING"].append({**_masquerade(interface), **turns_back, "matchForwardFlow": True})

    def add_firewall(self, firewall: Row, interface_group: str) -> None:
        passes_no_interface = {
            "inPortGroup": interface_group,
            "invInPortGroup": True,
            "outPortGroup": interface_group,
            "invOutPortGroup": True,
        }
        self.rules["FORWARD"].append(
            {**_jump(f"OS_FW_FORWARD_{firewall['id']}"), **passes_no_interface, "condInvert": True, **_ALL_FRAGMENTS}
        )


# ---- objects


class _Translator:
    def __init__(self, neutron: ObjectIndex) -> None:
        self.objects: dict[str, list[Row]] = defaultdict(list)
        self._neutron = neutron
        self._subnets: dict[str, Row] = {subnet["id"]: subnet for subnet in neutron.all("subnets")}
        self._firewalls_by_router = {router: firewall for firewall in neutron.all("firewalls") for router in firewall["add_router_ids"]}
        self._ports_by_group = defaultdict(list)
        for port in neutron.all("ports"):
            for group in port["security_groups"]:
                self._ports_by_group[group].append(port)

    def _subnet_of(self, port: Row) -> Row:
        return self._subnets[port["fixed_ips"][0]["subnet_id"]]

    def _add_chain(self, name: str, rules: list[Row], revision: int = 0, **fields: object) -> str:
        """Add a chain with its rules, and return its ID.

        A rule keeps its ID when other rules are added or removed. A new revision changes the generated IDs, as updating a port does.
        """
        chain = _derived_id(name)
        self.objects["chains"].append({"id": chain, "name": name, **fields})
        for position, rule in enumerate(rules, start=1):
            self.objects["rules"].append(
                {"id": _derived_id(name, revision, rule), "chainId": chain, "position": position, "fragmentPolicy": None, **rule}
            )
        return chain

    def add_network(self, network: Row) -> None:
        self.objects["bridges"].append({"id": network["id"], "name": network["name"], "tenantId": network["tenant_id"]})
        for subnet in self._neutron.having("subnets", "network_id", network["id"]):
            gateway = subnet["gateway_ip"]
            self.objects["subnets"].append(
                {**_dhcp_key(subnet), "defaultGateway": gateway, "serverAddr": gateway, "enabled": subnet["enable_dhcp"]}
            )

    def _add_bridge_port(self, port: Row, **fields: object) -> None:
        bridge, mac = port["network_id"], port["mac_address"]
        tunnel_key = len(self.objects["ports"]) + 1
        self.objects["ports"].append({"id": port["id"], "type": "Bridge", "deviceId": bridge, "tunnelKey": tunnel_key, **fields})
        self.objects["mac_ports"].append({"bridgeId": bridge, "macAddr": mac, "portId": port["id"], "vlanId": 0})
        self.objects["ip_macs"].append({"bridgeId": bridge, "ip": address_of(port), "mac": mac})

    def add_vm(self, port: Row) -> None:
        name = f"OS_PORT_{port['id']}"
        revision = port.get("revision_number", 0)
        # Of all jumps, only this one is noted in the chain that it leads to.
        anti_spoof = {"id": _derived_id(name, "jump"), **_jump(f"{name}_ANTI_SPOOF")}
        self._add_chain(f"{name}_ANTI_SPOOF", _anti_spoof_rules(port), revision, jump_rule_ids=[anti_spoof["id"]])
        egress = [_jump(f"OS_SG_{group}_EGRESS") for group in port["security_groups"]]
        ingress = [_jump(f"OS_SG_{group}_INGRESS") for group in port["security_groups"]]
        inbound = self._add_chain(f"{name}_INBOUND", [anti_spoof, _ACCEPT_REPLIES, *egress, _DROP_BUT_ARP], revision)
        outbound = self._add_chain(f"{name}_OUTBOUND", [_ACCEPT_REPLIES, *ingress, _DROP_BUT_ARP], revision)
        self._add_bridge_port(port, inboundFilterId=inbound, outboundFilterId=outbound)
        self.objects["dhcp_hosts"].append({**_dhcp_key(self._subnet_of(port)), "macAddr": port["mac_address"], "ipAddr": address_of(port)})

    def add_group(self, group: Row) -> None:
        identity = group["id"]
        rules: dict[str, list[Row]] = {"egress": [], "ingress": []}
        for rule in group["security_group_rules"]:
            rules[rule["direction"]] += _group_rules(rule)
        members = [{"ipAddress": address_of(port), "portIds": [port["id"]]} for port in self._ports_by_group[identity]]
        self.objects["ip_addrs"] += [{"ipAddrGroupId": identity, "addr": member["ipAddress"]} for member in members]
        self.objects["ip_addr_groups"].append({
            "id": identity, "name": group["name"], "ipAddrPorts": members,
            "inboundChainId": self._add_chain(f"OS_SG_{identity}_EGRESS", rules["egress"]),
            "outboundChainId": self._add_chain(f"OS_SG_{identity}_INGRESS", rules["ingress"]),
        })  # fmt: skip

    def add_firewall(self, firewall: Row) -> None:
        rules = map(_firewall_rule, firewall["firewall_rule_list"])
        self._add_chain(f"OS_FW_FORWARD_{firewall['id']}", [_ACCEPT_REPLIES, *rules, {"type": "drop"}])

    def add_router(self, router: Row) -> None:
        identity = router["id"]
        chains = _RouterChains(identity)
        interface_group = self._add_port_groups(router)
        for port in self._neutron.having("ports", "id", router["gw_port_id"]):
            self._add_gateway(port, chains)
        for port in self._neutron.having("ports", "device_id", identity):
            if port["device_owner"] == "network:router_interface":
                self._add_interface(port, chains, interface_group)
        if identity in self._firewalls_by_router:
            chains.add_firewall(self._firewalls_by_router[identity], interface_group)
        chain_ids = {kind: self._add_chain(chains.name(kind), rules) for kind, rules in chains.rules.items()}
        self.objects["routers"].append({
            "id": identity, "name": router["name"], "tenantId": router["tenant_id"], "asNumber": -1,
            "inboundFilterId": chain_ids["PRE_ROUTING"], "outboundFilterId": chain_ids["POST_ROUTING"], "forwardChainId": chain_ids["FORWARD"],
        })  # fmt: skip

    def _add_port_groups(self, router: Row) -> str:
        """Add port groups for the router's uplinks and for its interfaces, and return the ID of the latter."""
        interfaces = _derived_id(router["id"], "interfaces")
        self.objects["port_groups"] += [
            uplink_group(router["id"], router["tenant_id"]),
            {"id": interfaces, "name": f"OS_PORT_GROUP_ROUTER_INTF_{router['id']}", "tenantId": router["tenant_id"], "stateful": False},
        ]
        return interfaces

    def _add_gateway(self, port: Row, chains: _RouterChains) -> None:
        subnet = self._subnet_of(port)
        gateway = self._link_router(port)
        self._add_route(gateway, subnet["cidr"])
        self._add_route(gateway, "0.0.0.0/0", nextHopGateway=subnet["gateway_ip"], gateway_dhcp_id=subnet["id"])
        chains.add_snat(gateway)
        for floating in self._neutron.having("floating_ips", "router_id", port["device_id"]):
            chains.add_floating_ip(gateway, floating)
            self.objects["ip_macs"].append(
                {"bridgeId": port["network_id"], "ip": floating["floating_ip_address"], "mac": port["mac_address"]}
            )

    def _add_interface(self, port: Row, chains: _RouterChains, group: str) -> None:
        interface = self._link_router(port, dhcp_id=self._subnet_of(port)["id"])
        self._add_route(interface, interface["portSubnet"][0])
        self.objects["group_ports"].append({"portGroupId": group, "portId": interface["id"]})
        chains.add_hairpin(interface)

    def _link_router(self, port: Row, **fields: object) -> Row:
        """Link a router to a bridge, with the Neutron port as the bridge's end, and return the router's end."""
        address = address_of(port)
        network, length = _split(self._subnet_of(port)["cidr"])
        peer = {
            "id": _derived_id(port["id"], "peer"), "type": "Router", "deviceId": port["device_id"], "peerId": port["id"],
            "portAddress": address, "portMac": port["mac_address"], "portSubnet": [f"{address}/{length}"],
            "networkAddress": network, "networkLength": length, **fields,
        }  # fmt: skip
        self.objects["ports"].append(peer)
        self._add_bridge_port(port, peerId=peer["id"])
        self._add_route(peer, address, type="Local")
        return peer

    def _add_route(self, port: Row, destination: str, **fields: object) -> None:
        address, length = _split(destination)
        self.objects["routes"].append({
            "id": _derived_id(port["id"], destination), "routerId": port["deviceId"], "type": "Normal", "srcNetworkAddr": "0.0.0.0",
            "dstNetworkAddr": address, "dstNetworkLength": length, "nextHopPort": port["id"], "weight": 100, "learned": False, **fields,
        })  # fmt: skip
