# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The API's lists from the nodes of MidoNet 5.x. The field names are those of topology.proto, commons.proto and neutron.proto."""

from __future__ import annotations

import contextlib
import ipaddress
from typing import Iterator

from ...parsers.nsdb_nodes import Node
from .nodes import Lists, Nodes, Record, View, condition, lists_by_parent, plain_list, renamed, split_network, table_lists

_DEVICE = {
    "name": "name",
    "tenant_id": "tenantId",
    "admin_state_up": "adminStateUp",
    "inbound_filter_id": "inboundFilterId",
    "outbound_filter_id": "outboundFilterId",
    "as_number": "asNumber",
    "load_balancer_id": "loadBalancerId",
    "local_redirect_chain_id": "localRedirectChainId",
    "forward_chain_id": "forwardChainId",
}
_PORT = {
    **_DEVICE,
    "network_id": "deviceId",
    "router_id": "deviceId",
    "host_id": "hostId",
    "interface_name": "interfaceName",
    "peer_id": "peerId",
    "vif_id": "vifId",
    "port_mac": "portMac",
    "port_address": "portAddress",
    "vlan_id": "vlanId",
    "tunnel_key": "tunnelKey",
    "service_container_id": "serviceContainerId",
    "insertion_ids": "insertionIds",
    "vni": "rtrPortVni",
}
_ROUTE = {"next_hop_port_id": "nextHopPort", "next_hop_gateway": "nextHopGateway", "weight": "weight"}
_BGP_PEER = {
    "as_number": "asNumber",
    "address": "address",
    "keep_alive": "keepAlive",
    "hold_time": "holdTime",
    "connect_retry": "connectRetry",
    "password": "password",
}
_SUBNET = {
    "default_gateway": "defaultGateway",
    "server_address": "serverAddr",
    "dns_server_address": "dnsServerAddrs",
    "interface_mtu": "interfaceMTU",
    "enabled": "enabled",
}
_BALANCING = {**_DEVICE, "pool_id": "poolId", "address": "address", "protocol_port": "protocolPort", "weight": "weight", "status": "status"}
_CONDITION = {
    "conjunction_inv": "condInvert",
    "match_forward_flow": "matchForwardFlow",
    "match_return_flow": "matchReturnFlow",
    "match_nw_dst_rewritten": "matchNwDstRewritten",
    "in_port_ids": "inPorts",
    "in_port_inv": "invInPorts",
    "out_port_ids": "outPorts",
    "out_port_inv": "invOutPorts",
    "port_group_id": "portGroup",
    "inv_port_group": "invPortGroup",
    "in_port_group_id": "inPortGroup",
    "inv_in_port_group": "invInPortGroup",
    "out_port_group_id": "outPortGroup",
    "inv_out_port_group": "invOutPortGroup",
    "ip_addr_group_id_src": "ipAddrGroupSrc",
    "inv_ip_addr_group_id_src": "invIpAddrGroupSrc",
    "ip_addr_group_id_dst": "ipAddrGroupDst",
    "inv_ip_addr_group_id_dst": "invIpAddrGroupDst",
    "dl_type": "dlType",
    "inv_dl_type": "invDlType",
    "dl_src": "dlSrc",
    "dl_src_mask": "dlSrcMask",
    "inv_dl_src": "invDlSrc",
    "dl_dst": "dlDst",
    "dl_dst_mask": "dlDstMask",
    "inv_dl_dst": "invDlDst",
    "nw_tos": "nwTos",
    "nw_tos_inv": "invNwTos",
    "nw_proto": "nwProto",
    "nw_proto_inv": "invNwProto",
    "nw_src_ip": "nwSrc",
    "nw_src_inv": "invNwSrc",
    "nw_dst_ip": "nwDst",
    "nw_dst_inv": "invNwDst",
    "tp_src": "tpSrc",
    "tp_src_inv": "invTpSrc",
    "tp_dst": "tpDst",
    "tp_dst_inv": "invTpDst",
    "traversed_device": "traversedDevice",
    "traversed_device_inv": "invTraversedDevice",
    "icmp_data_src_ip": "icmpDataSrcIp",
    "icmp_data_src_ip_inv": "invIcmpDataSrcIp",
    "icmp_data_dst_ip": "icmpDataDstIp",
    "icmp_data_dst_ip_inv": "invIcmpDataDstIp",
    "fragment_policy": "fragmentPolicy",
    "no_vlan": "noVlan",
}
_NAT_TARGET = {"nw_start": "addressFrom", "nw_end": "addressTo", "tp_start": "portFrom", "tp_end": "portTo"}
_TRANSFORM = {
    "pop_vlan": "popVlan",
    "push_vlan": "pushVlan",
    "target_port_id": "targetPortId",
    "ingress": "ingress",
    "fail_open": "failOpen",
}
_RULE_FIELDS = frozenset(("at", "type", "action", "condition", "jump_rule_data", "nat_rule_data", "transform_rule_data"))
_RULE_TYPES = {"JUMP_RULE": "jump", "TRACE_RULE": "trace", "L2TRANSFORM_RULE": "l2_transform"}
_TRACED_DEVICES = {"port_id": "port", "network_id": "bridge", "router_id": "router"}
_DEVICE_OWNERS = {
    "COMPUTE": "compute:nova",
    "DHCP": "network:dhcp",
    "FLOATINGIP": "network:floatingip",
    "ROUTER_GATEWAY": "network:router_gateway",
    "ROUTER_INTERFACE": "network:router_interface",
    "REMOTE_SITE": "network:remote_site",
    "LOADBALANCER": "neutron:LOADBALANCER",
    "LOADBALANCERV2": "neutron:LOADBALANCERV2",
}
_INTERFACE_TYPES = {"PHYSICAL": "Physical", "VIRTUAL": "Virtual", "TUNNEL": "Tunnel"}
_STATUS_UP = 0x1
_STATUS_CARRIER = 0x2


def _states(nodes: Nodes, kind: str) -> dict[tuple[str | None, str], Node]:
    """By the host that wrote the state and the object that it is about."""
    return {(node["at"][0], node["at"][1]): node for node in nodes.of(kind)}


def _hosts(nodes: Nodes) -> Lists:
    alive = _states(nodes, "HostAlive")
    states = _states(nodes, "HostState")
    hosts = []
    for host, node in nodes.by_id("Host").items():
        interfaces = [_interface(interface) for interface in states.get((host, host), {}).get("interfaces", ())]
        addresses = [address for interface in interfaces for address in interface["addresses"]]
        hosts.append({"id": host, "name": node.get("name"), "alive": (host, host) in alive, "addresses": addresses})
        yield f"/hosts/{host}/interfaces", interfaces
    yield "/hosts", hosts


def _interface(node: Node) -> Record:
    return {
        **node,
        "addresses": node.get("addresses", []),
        "status": _STATUS_UP * node.get("up", False) | _STATUS_CARRIER * node.get("has_link", False),
        "type": _INTERFACE_TYPES.get(node.get("type", ""), "Unknown"),
        "endpoint": node.get("endpoint", "UNKNOWN_EP").partition("_")[0],
    }


def _zone_members(nodes: Nodes) -> Lists:
    for zone, node in nodes.by_id("TunnelZone").items():
        yield f"/tunnel_zones/{zone}/hosts", [renamed(member, {"host_id": "hostId", "ip": "ipAddress"}) for member in node.get("hosts", ())]


def _ports(nodes: Nodes) -> Lists:
    active = _states(nodes, "PortActive")
    bgp = _states(nodes, "BgpStatus")
    ports = []
    for port, node in nodes.by_id("Port").items():
        on_its_host = (node.get("host_id"), port)
        record = {"id": port, "type": _port_type(node), "adminStateUp": True, **renamed(node, _PORT), **_port_network(node)}
        record["active"] = on_its_host in active
        record["bgpStatus"] = bgp.get(on_its_host, {}).get("bgpStatus")
        ports.append(record)
    yield "/ports", ports


def _port_type(port: Node) -> str:
    if "vtep_id" in port:
        return "Vxlan"
    return "Bridge" if "network_id" in port else "Router"


def _port_network(port: Node) -> Record:
    """From the first of a router port's IPv4 subnets, which holds its address."""
    for subnet in port.get("port_subnet", ()):
        with contextlib.suppress(ValueError):
            address = ipaddress.IPv4Interface(subnet)
            return split_network(str(address.network), "networkAddress", "networkLength")
    return {}


def _device(node: Node) -> Record:
    return {"adminStateUp": False, **renamed(node, _DEVICE)}


def _routes(nodes: Nodes) -> Lists:
    """A router's own routes, those of its ports, and those that BGP has learned on them."""
    route_ids = {router: list(node.get("route_ids", ())) for router, node in nodes.by_id("Router").items()}
    for port in nodes.of("Port"):
        route_ids.get(port.get("router_id", ""), []).extend(port.get("route_ids", ()))
    learned = dict(lists_by_parent("{}", route_ids, _learned_routes(nodes)))
    for router, ids in route_ids.items():
        routes = nodes.listed_by("Router", router, "Route", ids)
        if routes is not None:
            yield f"/routers/{router}/routes", [{**_route(route), "id": route["at"][0]} for route in routes] + learned[router]


def _learned_routes(nodes: Nodes) -> Iterator[tuple[str, Record]]:
    ports = nodes.by_id("Port")
    for node in nodes.of("LearnedRoute"):
        _host, port = node["at"]
        record = {**_route(node), "nextHopPort": port, "learned": True}
        yield ports.get(port, {}).get("router_id", ""), record


def _route(node: Node) -> Record:
    next_hop = node.get("next_hop", "PORT")
    return {
        "type": "Normal" if next_hop == "PORT" else next_hop,
        "weight": 0,
        "learned": False,
        **renamed(node, _ROUTE),
        **split_network(node.get("dst_subnet", "0.0.0.0/0"), "dstNetworkAddr", "dstNetworkLength"),
        **split_network(node.get("src_subnet", "0.0.0.0/0"), "srcNetworkAddr", "srcNetworkLength"),
    }


def _bgp(nodes: Nodes) -> Lists:
    peers = [(node.get("router_id", ""), _bgp_peer(node)) for node in nodes.of("BgpPeer")]
    networks = [(node.get("router_id", ""), _bgp_network(node)) for node in nodes.of("BgpNetwork")]
    yield from lists_by_parent("/routers/{}/bgp_peers", nodes.by_id("Router"), peers)
    yield from lists_by_parent("/routers/{}/bgp_networks", nodes.by_id("Router"), networks)


def _bgp_peer(node: Node) -> Record:
    return {"id": node["at"][0], "asNumber": 0, "address": None, "password": False, **renamed(node, _BGP_PEER)}


def _bgp_network(node: Node) -> Record:
    return {"id": node["at"][0], "subnetAddress": None, **split_network(node.get("subnet"), "subnetAddress", "subnetLength")}


def _dhcp(nodes: Nodes) -> Lists:
    attached = [node for node in nodes.of("Dhcp") if "network_id" in node and "subnet_address" in node]
    yield from lists_by_parent("/bridges/{}/dhcp", nodes.by_id("Network"), ((node["network_id"], _subnet(node)) for node in attached))
    for node in attached:
        subnet = node["subnet_address"].replace("/", "_")
        yield f"/bridges/{node['network_id']}/dhcp/{subnet}/hosts", [_lease(host) for host in node.get("hosts", ())]


def _subnet(node: Node) -> Record:
    routes = [
        {"gatewayAddr": route.get("gateway"), **split_network(route.get("dst_subnet"), "destinationPrefix", "destinationLength")}
        for route in node.get("opt121_routes", ())
    ]
    network = split_network(node["subnet_address"], "subnetPrefix", "subnetLength")
    return {"enabled": True, "opt121Routes": routes, **network, **renamed(node, _SUBNET)}


def _lease(host: Node) -> Record:
    options = [renamed(option, {"name": "optName", "value": "optValue"}) for option in host.get("extra_dhcp_opts", ())]
    return {"extraDhcpOpts": options, **renamed(host, {"mac": "macAddr", "ip_address": "ipAddr", "name": "name"})}


def _tables(nodes: Nodes) -> Lists:
    return table_lists(nodes, nodes.of("MacEntry"))


def _group_members(nodes: Nodes) -> Lists:
    for group, node in nodes.by_id("IPAddrGroup").items():
        yield f"/ip_addr_groups/{group}/ip_addrs", [{"addr": member.get("ip_address")} for member in node.get("ip_addr_ports", ())]
    for group, node in nodes.by_id("PortGroup").items():
        yield f"/port_groups/{group}/ports", [{"portId": port} for port in node.get("port_ids", ())]


def _balancers(nodes: Nodes) -> Lists:
    def parts(kind: str) -> list[Record]:
        return [{"id": part, "adminStateUp": False, **renamed(node, _BALANCING)} for part, node in nodes.by_id(kind).items()]

    pools = nodes.by_id("Pool")
    monitored = {member: node["status"] for (_host, member), node in _states(nodes, "MemberStatus").items()}
    yield "/load_balancers", parts("LoadBalancer")
    yield "/pools", [{"status": "ACTIVE", **pool} for pool in parts("Pool")]
    yield "/vips", [{**vip, "loadBalancerId": pools.get(vip.get("poolId", ""), {}).get("load_balancer_id")} for vip in parts("Vip")]
    yield "/pool_members", [{**member, "status": _member_status(member, monitored)} for member in parts("PoolMember")]


def _member_status(member: Record, monitored: dict[str, str]) -> str:
    """Agents use a member that no health monitor reports on (PoolMapper.monitoredStatus)."""
    status: str = member.get("status", "ACTIVE")
    if status != "MONITORED":
        return status
    return monitored.get(member["id"], "NO_MONITOR") if member["adminStateUp"] else "INACTIVE"


def _containers(nodes: Nodes) -> Lists:
    """Only the host of a container's port reports its status (ServiceContainerResource.setStatus)."""
    ports = nodes.by_id("Port")
    states = _states(nodes, "ContainerStatus")
    containers = []
    for container, node in nodes.by_id("ServiceContainer").items():
        record = {"id": container, "serviceType": node.get("service_type"), "portId": node.get("port_id")}
        if "port_id" in node:
            host = ports.get(node["port_id"], {}).get("host_id")
            state = states.get((host, container), {})
            record.update(hostId=host, statusCode=state.get("status_code", "STOPPED"), statusMessage=state.get("status_message"))
        containers.append(record)
    yield "/service_containers", containers


def _trace(node: Node) -> Record:
    record = {"enabled": False, **renamed(node, {"name": "name", "enabled": "enabled", "limit": "limit"})}
    record["creationTimestampMs"] = node.get("create_timestamp_ms")
    for field in node.keys() & _TRACED_DEVICES.keys():
        record.update(deviceType=_TRACED_DEVICES[field], deviceId=node[field])
    return record


def _rules(nodes: Nodes) -> Lists:
    for chain, node in nodes.by_id("Chain").items():
        rules = nodes.listed_by("Chain", chain, "Rule", node.get("rule_ids", ()))
        if rules is not None:
            yield f"/chains/{chain}/rules", [_rule(rule, position) for position, rule in enumerate(rules, 1)]


def _rule(node: Node, position: int) -> Record:
    record = {"id": node["at"][0], "position": position, "type": _rule_type(node)}
    record.update(condition(node.get("condition", {}), _CONDITION))
    record.update(dict.fromkeys(node.keys() - _RULE_FIELDS, True))
    if "jump_rule_data" in node:
        record["jumpChainId"] = node["jump_rule_data"].get("jump_chain_id")
    record.update(renamed(node.get("transform_rule_data", {}), _TRANSFORM))
    if "nat_rule_data" in node:
        record["flowAction"] = node.get("action")
        record["natTargets"] = [renamed(target, _NAT_TARGET) for target in node["nat_rule_data"].get("nat_targets", ())]
    return record


def _rule_type(node: Node) -> str:
    kind: str = node.get("type", "LITERAL_RULE")
    if kind == "LITERAL_RULE":
        return str(node.get("action", "ACCEPT"))
    if kind != "NAT_RULE":
        return _RULE_TYPES.get(kind, kind)
    nat = node.get("nat_rule_data", {})
    translation = "dnat" if nat.get("dnat") else "snat"
    return "rev_" + translation if nat.get("reverse") else translation


# Neutron's copies have Neutron's field names, but its values are enumerations.


def _neutron_network(node: Node) -> Record:
    return {"admin_state_up": False, **node, "provider:network_type": node.get("network_type")}


def _neutron_port(node: Node) -> Record:
    return {
        "admin_state_up": False,
        "port_security_enabled": True,
        "security_groups": [],
        "fixed_ips": [],
        **node,
        "device_owner": _DEVICE_OWNERS.get(node.get("device_owner", "COMPUTE")),
        "binding:host_id": node.get("host_id"),
    }


def _security_group(node: Node) -> Record:
    return {**node, "security_group_rules": [_group_rule(rule) for rule in node.get("security_group_rules", ())]}


def _group_rule(rule: Node) -> Record:
    return {**rule, **{name: rule[name].lower() for name in ("direction", "protocol") if name in rule}}


VIEWS = (
    View(_hosts, ("Host", "HostAlive", "HostState")),
    plain_list("/tunnel_zones", "TunnelZone", dict),
    View(_zone_members, ("TunnelZone",)),
    View(_ports, ("Port", "PortActive", "BgpStatus")),
    plain_list("/bridges", "Network", _device),
    plain_list("/routers", "Router", _device),
    View(_routes, ("Router", "Port", "LearnedRoute")),
    View(_bgp, ("Router", "BgpPeer", "BgpNetwork")),
    View(_dhcp, ("Network", "Dhcp")),
    View(_tables, ("Network", "MacEntry", "ArpEntry")),
    View(_group_members, ("IPAddrGroup", "PortGroup")),
    View(_balancers, ("LoadBalancer", "Pool", "Vip", "PoolMember", "MemberStatus")),
    View(_containers, ("ServiceContainer", "ContainerStatus", "Port")),
    plain_list("/traces", "TraceRequest", _trace),
    plain_list("/chains", "Chain", lambda node: {"name": None, **renamed(node, _DEVICE)}),
    View(_rules, ()),
    plain_list("/neutron/networks", "NeutronNetwork", _neutron_network),
    plain_list("/neutron/subnets", "NeutronSubnet", dict),
    plain_list("/neutron/routers", "NeutronRouter", dict),
    plain_list("/neutron/ports", "NeutronPort", _neutron_port),
    plain_list("/neutron/floating_ips", "FloatingIp", dict),
    plain_list("/neutron/security_groups", "SecurityGroup", _security_group),
)
