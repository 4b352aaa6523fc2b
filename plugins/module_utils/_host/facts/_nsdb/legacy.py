# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The API's lists from the nodes of MidoNet up to 2015.06, in which relations are children: bridges/ID/dhcp/SUBNET/hosts/MAC."""

from __future__ import annotations

from typing import Iterator

from ...parsers.nsdb_nodes import Node
from .nodes import Lists, Nodes, Record, View, condition, lists_by_parent, plain_list, renamed, split_network, table_lists

_DEVICE = {
    "name": "name",
    "adminStateUp": "adminStateUp",
    "inboundFilter": "inboundFilterId",
    "outboundFilter": "outboundFilterId",
    "loadBalancer": "loadBalancerId",
}
_PORT = {
    **_DEVICE,
    "device_id": "deviceId",
    "hostId": "hostId",
    "interfaceName": "interfaceName",
    "peerId": "peerId",
    "hwAddr": "portMac",
    "portAddr": "portAddress",
    "nwAddr": "networkAddress",
    "nwLength": "networkLength",
    "vlanId": "vlanId",
}
_PORT_TYPES = {"BridgePort": "Bridge", "RouterPort": "Router", "VxLanPort": "Vxlan"}
_CONDITION = {
    "conjunctionInv": "condInvert",
    "inPortIds": "inPorts",
    "inPortInv": "invInPorts",
    "outPortIds": "outPorts",
    "outPortInv": "invOutPorts",
    "ipAddrGroupIdSrc": "ipAddrGroupSrc",
    "invIpAddrGroupIdSrc": "invIpAddrGroupSrc",
    "ipAddrGroupIdDst": "ipAddrGroupDst",
    "invIpAddrGroupIdDst": "invIpAddrGroupDst",
    "etherType": "dlType",
    "ethSrc": "dlSrc",
    "ethSrcMask": "dlSrcMask",
    "ethDst": "dlDst",
    "nwTosInv": "invNwTos",
    "nwProtoInv": "invNwProto",
    "nwSrcIp": "nwSrc",
    "nwSrcInv": "invNwSrc",
    "nwDstIp": "nwDst",
    "nwDstInv": "invNwDst",
    "tpSrcInv": "invTpSrc",
    "tpDstInv": "invTpDst",
    "traversedDeviceInv": "invTraversedDevice",
}
_NAT_TARGET = {"nwStart": "addressFrom", "nwEnd": "addressTo", "tpStart": "portFrom", "tpEnd": "portTo"}
_RULE_FIELDS = frozenset(("at", "type", "action", "chainId", "condition", "jumpToChainID", "dnat", "natTargets"))
_NAT_PREFIXES = {"ForwardNat": "", "ReverseNat": "rev_"}


def _children(nodes: Nodes, kind: str, id_field: str) -> Iterator[tuple[str, Record]]:
    """The parent of each node, and its fields with its own name among them."""
    return ((node["at"][0], {**node, id_field: node["at"][-1]}) for node in nodes.of(kind))


def _hosts(nodes: Nodes) -> Lists:
    hosts = nodes.by_id("Host")
    alive = nodes.by_id("HostAlive")
    yield "/hosts", [{**node, "id": host, "alive": host in alive} for host, node in hosts.items()]
    yield from lists_by_parent("/hosts/{}/interfaces", hosts, ((node["at"][0], node) for node in nodes.of("Interface")))
    bindings = [(host, {**node, "interfaceName": node.get("localDeviceName")}) for host, node in _children(nodes, "Binding", "portId")]
    yield from lists_by_parent("/hosts/{}/ports", hosts, bindings)


def _zone_members(nodes: Nodes) -> Lists:
    members = ((zone, {**node, "ipAddress": node.get("ip")}) for zone, node in _children(nodes, "ZoneMember", "hostId"))
    return lists_by_parent("/tunnel_zones/{}/hosts", nodes.by_id("TunnelZone"), members)


def _device(node: Node) -> Record:
    return {"name": None, "tenantId": node.get("properties", {}).get("tenant_id"), **renamed(node, _DEVICE)}


def _ports(nodes: Nodes) -> Lists:
    active = nodes.by_id("PortActive")
    yield "/ports", [{**_port(node), "id": port, "active": port in active} for port, node in nodes.by_id("Port").items()]


def _port(node: Node) -> Record:
    kind = node.get("type", "")
    return {"type": _PORT_TYPES.get(kind, kind), "vifId": node.get("properties", {}).get("vif_id"), **renamed(node, _PORT)}


def _routes(nodes: Nodes) -> Lists:
    """The configured routes, and those of the routing table that BGP has learned."""
    routes = [(node.get("routerId", ""), {**_route(node), "id": route}) for route, node in nodes.by_id("Route").items()]
    routes += [(node["at"][0], _route(node)) for node in nodes.of("LearnedRoute") if node.get("learned")]
    return lists_by_parent("/routers/{}/routes", nodes.by_id("Router"), routes)


def _route(node: Node) -> Record:
    return {**node, "type": "Normal" if node.get("nextHop") == "PORT" else node.get("nextHop")}


def _bgp(nodes: Nodes) -> Lists:
    statuses = nodes.by_id("BgpStatus")
    peers = [
        (node.get("portId", ""), {**node, "id": peer, "status": statuses.get(peer, {}).get("bgpStatus", "DOWN")})
        for peer, node in nodes.by_id("BgpPeer").items()
    ]
    router_ports = [port for port, node in nodes.by_id("Port").items() if "nwAddr" in node]
    yield from lists_by_parent("/ports/{}/bgps", router_ports, peers)
    networks = ((node.get("bgpId", ""), {**node, "id": network}) for network, node in nodes.by_id("BgpNetwork").items())
    yield from lists_by_parent("/bgps/{}/ad_routes", nodes.by_id("BgpPeer"), networks)


def _dhcp(nodes: Nodes) -> Lists:
    yield from lists_by_parent("/bridges/{}/dhcp", nodes.by_id("Network"), ((node["at"][0], _subnet(node)) for node in nodes.of("Dhcp")))
    leases = ((_subnet_path(node), {**node, "macAddr": node.get("mac"), "ipAddr": node.get("ip")}) for node in nodes.of("Lease"))
    yield from lists_by_parent("{}/hosts", map(_subnet_path, nodes.of("Dhcp")), leases)


def _subnet_path(node: Node) -> str:
    bridge, subnet = node["at"][:2]
    return f"/bridges/{bridge}/dhcp/{subnet.replace('/', '_')}"


def _subnet(node: Node) -> Record:
    routes = [
        {"gatewayAddr": route.get("gateway"), **split_network(route.get("rtDstSubnet"), "destinationPrefix", "destinationLength")}
        for route in node.get("opt121Routes", ())
    ]
    return {**node, "opt121Routes": routes, **split_network(node["at"][1], "subnetPrefix", "subnetLength")}


def _tables(nodes: Nodes) -> Lists:
    return table_lists(nodes, nodes.of("MacEntry") + nodes.of("VlanMacEntry"))


def _group_members(nodes: Nodes) -> Lists:
    yield from lists_by_parent("/ip_addr_groups/{}/ip_addrs", nodes.by_id("IPAddrGroup"), _children(nodes, "GroupAddress", "addr"))
    yield from lists_by_parent("/port_groups/{}/ports", nodes.by_id("PortGroup"), _children(nodes, "GroupPort", "portId"))


def _trace(node: Node) -> Record:
    return {**node, "enabled": "enabledRule" in node}


def _rules(nodes: Nodes) -> Lists:
    for chain, node in nodes.by_id("RuleList").items():
        rules = nodes.listed_by("Chain", chain, "Rule", node.get("ruleList", ()))
        if rules is not None:
            yield f"/chains/{chain}/rules", [_rule(rule, position) for position, rule in enumerate(rules, 1)]


def _rule(node: Node, position: int) -> Record:
    kind = node.get("type")
    record = {"id": node["at"][0], "position": position, "type": kind, "jumpChainId": node.get("jumpToChainID")}
    record.update(condition(node.get("condition", {}), _CONDITION))
    record.update(dict.fromkeys(node.keys() - _RULE_FIELDS, True))
    if kind == "Literal":
        record["type"] = node.get("action")
    if kind in _NAT_PREFIXES:
        record["type"] = _NAT_PREFIXES[kind] + ("dnat" if node.get("dnat") else "snat")
        record["flowAction"] = node.get("action")
        record["natTargets"] = [renamed(target, _NAT_TARGET) for target in node.get("natTargets", ())]
    return record


def _security_groups(nodes: Nodes) -> Lists:
    """A group's node keeps the rules that it was created with. The current ones have nodes of their own."""
    groups = nodes.by_id("SecurityGroup")
    rules = ((node.get("security_group_id", ""), {**node, "id": rule}) for rule, node in nodes.by_id("SecurityGroupRule").items())
    by_group = dict(lists_by_parent("{}", groups, rules))
    yield "/neutron/security_groups", [{**node, "id": group, "security_group_rules": by_group[group]} for group, node in groups.items()]


VIEWS = (
    View(_hosts, ("Host", "HostAlive", "Interface", "Binding")),
    plain_list("/tunnel_zones", "TunnelZone", lambda node: {**node, "type": node.get("@type")}),
    View(_zone_members, ("TunnelZone", "ZoneMember")),
    View(_ports, ("Port", "PortActive")),
    plain_list("/bridges", "Network", _device),
    plain_list("/routers", "Router", _device),
    View(_routes, ("Router", "Route", "LearnedRoute")),
    View(_bgp, ("Port", "BgpPeer", "BgpStatus", "BgpNetwork")),
    View(_dhcp, ("Network", "Dhcp", "Lease")),
    View(_tables, ("Network", "MacEntry", "VlanMacEntry", "ArpEntry")),
    View(_group_members, ("IPAddrGroup", "GroupAddress", "PortGroup", "GroupPort")),
    plain_list("/load_balancers", "LoadBalancer", dict),
    plain_list("/pools", "Pool", dict),
    plain_list("/vips", "Vip", dict),
    plain_list("/pool_members", "PoolMember", dict),
    plain_list("/traces", "TraceRequest", _trace),
    plain_list("/chains", "Chain", _device),
    View(_rules, ()),
    plain_list("/neutron/networks", "NeutronNetwork", dict),
    plain_list("/neutron/subnets", "NeutronSubnet", dict),
    plain_list("/neutron/routers", "NeutronRouter", dict),
    plain_list("/neutron/ports", "NeutronPort", dict),
    plain_list("/neutron/floating_ips", "FloatingIp", dict),
    View(_security_groups, ("SecurityGroup", "SecurityGroupRule")),
)
