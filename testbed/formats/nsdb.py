"""ZooKeeper's nodes as MidoNet 5.x writes them, built from the same objects as the REST API's responses (see rest.py).

An object is a message in protobuf's text format. FORMS has the fields of each message, in MidoNet's order:

    name                a string, a number or a flag; the object has it under the same name, or else in camel case
    name=FIELD          the object has it under another name
    …:id  …:ip  …:net   a UUID, an address, an address with the length of its prefix
    …:enum              a word without quotes
    …:flag              a flag that is written only if it is set
    …:Message           a message with a form of its own

A list is a repeated field, and null is left out. Only what generated fleets and tests/cases need is written: no QoS, mirrors or traces,
and not every condition of a rule. tests/unit/simulator/test_nsdb.py compares the result with real trees.
"""

import ipaddress
import json
import re
import struct
import uuid
from collections import defaultdict
from typing import NamedTuple

ROOT = "/midonet/zoom/0"
BY_API, BY_NEUTRON, BY_BINDING = 0x101, 0x102, 0x201
STATIC_VERSION = 2**31 - 1

_FILTERS = "inbound_filter_id:id outbound_filter_id:id"
FORMS = {
    "Host": "id:id name tunnel_zone_ids:id port_ids:id",
    "HostState": "host_id:id interfaces:Interface",
    "Interface": "name type:enum mac addresses:ip up has_link mtu endpoint:enum",
    "PortState": "host_id:id tunnel_key",
    "TunnelZone": "id:id name type:enum hosts:Member host_ids:id",
    "Member": "host_id:id ip=ipAddress:ip",
    "Network": f"id:id tenant_id name admin_state_up {_FILTERS} port_ids:id dhcp_ids:id",
    "Dhcp": """
id:id network_id=bridgeId:id subnet_address:net server_address=serverAddr:ip dns_server_address=dnsServerAddrs:ip default_gateway:ip
interface_mtu=interfaceMTU opt121_routes:DhcpRoute hosts:Lease enabled router_if_port_id:id gateway_route_ids:id
""",
    "DhcpRoute": "dst_subnet:net gateway=gatewayAddr:ip",
    "Lease": "mac=macAddr ip_address=ipAddr:ip name",
    "Router": f"""
id:id tenant_id name admin_state_up {_FILTERS} load_balancer_id:id route_ids:id as_number bgp_network_ids:id bgp_peer_ids:id
local_redirect_chain_id:id forward_chain_id:id port_ids:id
""",
    "Port": f"""
id:id network_id:id router_id:id {_FILTERS} tunnel_key peer_id:id vif_id:id host_id:id interface_name admin_state_up
port_group_ids:id port_subnet:net port_address:ip port_mac route_ids:id dhcp_id:id fip_nat_rule_ids:id
vni=rtrPortVni:flag service_container_id:id
""",
    "Route": "id:id src_subnet:net dst_subnet:net next_hop:enum next_hop_port_id=nextHopPort:id weight router_id:id next_hop_gateway:ip gateway_dhcp_id:id",
    "BgpPeer": "id:id as_number address:ip keep_alive hold_time connect_retry router_id:id",
    "BgpNetwork": "id:id subnet:net router_id:id",
    "Chain": """
id:id name tenant_id rule_ids:id network_inbound_ids:id network_outbound_ids:id router_inbound_ids:id router_outbound_ids:id
port_inbound_ids:id port_outbound_ids:id jump_rule_ids:id
""",
    "Rule": "id:id type:enum chain_id:id action:enum condition:Condition fip_port_id:id jump_rule_data:Jump nat_rule_data:Nat",
    "Condition": """
conjunction_inv=condInvert:flag match_forward_flow:flag match_return_flow:flag in_port_ids=inPorts:id out_port_ids=outPorts:id
ip_addr_group_id_src=ipAddrGroupSrc:id ip_addr_group_id_dst=ipAddrGroupDst:id dl_type inv_dl_type:flag dl_src inv_dl_src:flag
dl_dst inv_dl_dst:flag nw_proto
nw_proto_inv=invNwProto:flag nw_src_ip:net nw_dst_ip:net tp_src:Range tp_dst:Range nw_src_inv=invNwSrc:flag nw_dst_inv=invNwDst:flag
fragment_policy:enum in_port_group_id=inPortGroup:id inv_in_port_group:flag out_port_group_id=outPortGroup:id inv_out_port_group:flag
match_nw_dst_rewritten:flag
""",
    "Range": "start end",
    "Jump": "jump_chain_id:id jump_chain_name",
    "Nat": "nat_targets:Target dnat reverse:flag",
    "Target": "nw_start=addressFrom:ip nw_end=addressTo:ip tp_start=portFrom tp_end=portTo",
    "IPAddrGroup": "id:id name ip_addr_ports:AddressPorts inbound_chain_id:id outbound_chain_id:id",
    "AddressPorts": "ip_address:ip port_ids:id",
    "PortGroup": "id:id name tenant_id stateful port_ids:id",
    "LoadBalancer": "id:id admin_state_up router_id:id",
    "Pool": "id:id load_balancer_id:id health_monitor_id:id admin_state_up status:enum",
    "HealthMonitor": "id:id admin_state_up",
    "Vip": "id:id admin_state_up pool_id:id address:ip protocol_port",
    "PoolMember": "id:id admin_state_up pool_id:id status:enum address:ip protocol_port weight",
    "ServiceContainer": "id:id port_id:id service_type",
    "ContainerStatus": "status_code:enum status_message",
    "NeutronNetwork": "id:id tenant_id name shared admin_state_up status subnets:id external network_type:enum",
    "NeutronSubnet": """
id:id network_id:id tenant_id name cidr:net ip_version gateway_ip:ip allocation_pools:AddressRange dns_nameservers:ip
host_routes:NeutronRoute enable_dhcp shared
""",
    "NeutronRoute": "destination:net nexthop:ip",
    "AddressRange": "start:ip end:ip",
    "NeutronRouter": "id:id name status tenant_id gw_port_id:id external_gateway_info:Gateway admin_state_up routes:NeutronRoute",
    "Gateway": "network_id:id enable_snat",
    "NeutronPort": """
id:id network_id:id tenant_id name mac_address admin_state_up fixed_ips:FixedIp device_owner:enum device_id status security_groups:id
host_id port_security_enabled allowed_address_pairs:AddressPair floating_ip_ids:id gw_router_id:id
""",
    "AddressPair": "ip_address:net mac_address",
    "FixedIp": "ip_address:ip subnet_id:id",
    "FloatingIp": "id:id tenant_id router_id:id port_id:id floating_ip_address:ip fixed_ip_address:ip floating_network_id:id",
    "NeutronFirewall": "id:id tenant_id name admin_state_up firewall_rule_list:FirewallRule add_router_ids:id",
    "FirewallRule": "id:id protocol:enum destination_port action:enum enabled",
    "SecurityGroup": "id:id tenant_id name description security_group_rules:SecurityGroupRule",
    "SecurityGroupRule": """
id:id tenant_id security_group_id:id direction:enum ethertype:enum protocol:enum port_range_min port_range_max remote_ip_prefix
remote_group_id:id
""",
}
NEXT_HOPS = {"Normal": "PORT", "Local": "LOCAL", "BlackHole": "BLACKHOLE", "Reject": "REJECT"}
_RULE_TYPES = {"jump": "JUMP_RULE"} | dict.fromkeys(("snat", "dnat", "rev_snat", "rev_dnat"), "NAT_RULE")
SERVICES = {
    "load_balancers": "LoadBalancer",
    "pools": "Pool",
    "vips": "Vip",
    "pool_members": "PoolMember",
    "health_monitors": "HealthMonitor",
    "service_containers": "ServiceContainer",
}
_IS_UP, _HAS_LINK = 1, 2  # the bits of an interface's status


class Node(NamedTuple):
    data: bytes = b""
    is_ephemeral: bool = False


def nodes(objects):
    """Return all nodes by path, with parents before their children."""
    cloud = _Cloud(objects)
    tree = {}
    for kind, row in (*cloud.hosts(), *cloud.devices(), *cloud.filters(), *cloud.services(), *cloud.neutron()):
        writer = BY_API if kind in ("Host", "TunnelZone") or "neutron" not in objects else BY_NEUTRON
        add(tree, f"{ROOT}/models/{kind}/{row['id']}", Node(text(kind, row).encode()))
        add(tree, f"{ROOT}/objects/{kind}/{row['id']}", Node(provenance(writer)))
    for path, node in (*cloud.tables(), *cloud.states()):
        add(tree, f"{ROOT}/{path}", node)
    return tree


def add(tree, path, node):
    parent = path.rpartition("/")[0]
    if parent and parent not in tree:
        add(tree, parent, Node())
    tree[path] = node


def provenance(writer):
    """Encode the history of an object that a single owner wrote, in protobuf's binary format."""
    owner = bytes([writer & 0x7F | 0x80, writer >> 7])
    entry = b"\x0a\x00\x12\x00\x18" + owner + b"\x20\x01\x28\x00"
    return b"\x0a" + bytes([len(entry)]) + entry


# ---- protobuf's text format


def _field(word):
    """Parse a word of FORMS into (field name, keys to try in the API's object, type)."""
    name, source, kind = re.fullmatch(r"(\w+)(?:=(\w+))?(?::(\w+))?", word).groups()
    in_camel_case = re.sub("_(.)", lambda found: found[1].upper(), name)
    return name, [source] if source else [name, in_camel_case], kind


_FIELDS = {message: [_field(word) for word in form.split()] for message, form in FORMS.items()}


def text(message, row):
    return "".join(f"{line}\n" for line in _lines(message, row))


def _lines(message, row):
    for name, sources, kind in _FIELDS[message]:
        found = next((row[source] for source in sources if source in row), None)
        if found is None or (kind == "flag" and not found):
            continue
        for value in found if isinstance(found, list) else [found]:
            if kind in (None, "flag", "enum"):
                yield f"{name}: {value.upper() if kind == 'enum' else json.dumps(value)}"
            else:
                yield from (f"{name} {{", *(f"  {line}" for line in _inner_lines(kind, value)), "}")


def _inner_lines(kind, value):
    if kind == "id":
        upper, lower = divmod(int(value.replace("-", ""), 16), 2**64)
        return [f"msb: {upper}", f"lsb: {lower}"]
    if kind in ("ip", "net"):
        address, _slash, length = value.partition("/")
        lines = [f"version: {'V6' if ':' in address else 'V4'}", f'address: "{address}"']
        return [*lines, f"prefix_length: {length}"] if length else lines
    return _lines(kind, value)


# ---- from the API's view to what is stored


def _network(row, address, length):
    return row.get(address) and f"{row[address]}/{row.get(length, 0)}"


def _ids(rows):
    return [row["id"] for row in rows]


def _rule(row):
    kind = row["type"]
    stored = {
        "fragmentPolicy": "any",
        **row,
        "type": _RULE_TYPES.get(kind, "LITERAL_RULE"),
        "action": row.get("flowAction") or kind,
        "nw_src_ip": _network(row, "nwSrcAddress", "nwSrcLength"),
        "nw_dst_ip": _network(row, "nwDstAddress", "nwDstLength"),
    }
    if any(_lines("Condition", stored)):
        stored["condition"] = stored
    if kind == "jump":
        stored["jump_rule_data"] = row
    if stored["type"] == "NAT_RULE":
        stored["nat_rule_data"] = row | {"dnat": kind.endswith("dnat"), "reverse": kind.startswith("rev_")}
    return stored


def _route(row):
    return row | {
        "src_subnet": _network(row, "srcNetworkAddr", "srcNetworkLength"),
        "dst_subnet": _network(row, "dstNetworkAddr", "dstNetworkLength"),
        "next_hop": NEXT_HOPS[row["type"]],
        "router_id": None if row.get("nextHopPort") else row["routerId"],
    }


def _learned_route(row):
    """Encode a learned route as RoutingTableStorage.serialize does in MidoNet's sources. No recording has one."""
    destination, source, gateway = (
        ipaddress.ip_address(row[name]).packed for name in ("dstNetworkAddr", "srcNetworkAddr", "nextHopGateway")
    )
    route = struct.pack("!4sB4sB4si", destination, row["dstNetworkLength"], source, row.get("srcNetworkLength", 0), gateway, row["weight"])
    return (route + uuid.UUID(row["routerId"]).bytes + uuid.UUID(row["nextHopPort"]).bytes).hex()


def _interface(row):
    return row | {"up": bool(row["status"] & _IS_UP), "has_link": bool(row["status"] & _HAS_LINK), "endpoint": f"{row['endpoint']}_EP"}


def _neutron_network(row, subnets):
    return row | {"subnets": _ids(subnets), "external": row.get("router:external", False), "network_type": row.get("provider:network_type")}


def _neutron_port(row):
    service, _colon, purpose = row["device_owner"].partition(":")
    return row | {"device_owner": service if service == "compute" else purpose or None, "host_id": row.get("binding:host_id")}


class ObjectIndex:
    """The objects by kind, and by the value of a field. Neutron's kinds are called neutron.KIND."""

    def __init__(self, objects):
        self.objects = {**objects, **{f"neutron.{kind}": rows for kind, rows in objects.get("neutron", {}).items()}}
        self._indexes = {}

    def all(self, kind):
        return self.objects.get(kind, ())

    def having(self, kind, field, value):
        if (kind, field) not in self._indexes:
            index = self._indexes[kind, field] = defaultdict(list)
            for row in self.all(kind):
                index[row.get(field)].append(row)
        return self._indexes[kind, field].get(value, [])


class _Cloud(ObjectIndex):
    """The objects, with the lists of references that MidoNet keeps at the other end of each relation."""

    def __init__(self, objects):
        super().__init__(objects)
        self.objects["static_routes"] = [route for route in self.all("routes") if not route.get("learned")]

    def hosts(self):
        for host in self.all("hosts"):
            zones = [member["tunnelZoneId"] for member in self.having("members", "hostId", host["id"])]
            yield "Host", host | {"tunnel_zone_ids": zones, "port_ids": _ids(self.having("ports", "hostId", host["id"]))}
        for zone in self.all("tunnel_zones"):
            members = self.having("members", "tunnelZoneId", zone["id"])
            yield "TunnelZone", zone | {"hosts": members, "host_ids": [member["hostId"] for member in members]}

    def devices(self):
        for bridge in self.all("bridges"):
            subnets = [self._dhcp(subnet) for subnet in self.having("subnets", "bridgeId", bridge["id"])]
            ports = self.having("ports", "deviceId", bridge["id"])
            yield "Network", {"adminStateUp": True, **bridge, "port_ids": _ids(ports), "dhcp_ids": _ids(subnets)}
            yield from (("Dhcp", subnet) for subnet in subnets)
        yield from (("Router", self._router(router)) for router in self.all("routers"))
        yield from (("Port", self._port(port)) for port in self.all("ports"))
        yield from (("Route", _route(route)) for route in self.all("static_routes"))
        yield from (("BgpPeer", peer) for peer in self.all("bgp_peers"))
        yield from (("BgpNetwork", one | {"subnet": _network(one, "subnetAddress", "subnetLength")}) for one in self.all("bgp_networks"))

    def _dhcp(self, subnet):
        """Build a subnet's Dhcp message. The API does not show its ID, which is that of the Neutron subnet if there is one."""
        bridge, network = subnet["bridgeId"], _network(subnet, "subnetPrefix", "subnetLength")
        of_neutron = [one["id"] for one in self.having("neutron.subnets", "network_id", bridge) if one["cidr"] == network]
        identity = of_neutron[0] if of_neutron else str(uuid.uuid5(uuid.UUID(bridge), network))
        leases = [one for one in self.having("dhcp_hosts", "bridgeId", bridge) if one["subnetPrefix"] == subnet["subnetPrefix"]]
        routes = [one | {"dst_subnet": _network(one, "destinationPrefix", "destinationLength")} for one in subnet.get("opt121Routes") or ()]
        references = {
            "router_if_port_id": _ids(self.having("ports", "dhcp_id", identity)),
            "gateway_route_ids": _ids(self.having("routes", "gateway_dhcp_id", identity)),
        }
        return {
            "enabled": True,
            **subnet,
            **references,
            "id": identity,
            "subnet_address": network,
            "hosts": leases,
            "opt121_routes": routes,
        }

    def _router(self, router):
        identity = router["id"]
        without_port = [route for route in self.having("static_routes", "routerId", identity) if not route.get("nextHopPort")]
        speaks_bgp = router.get("asNumber", 0) > 0
        return {
            "adminStateUp": True,
            **router,
            "as_number": router["asNumber"] if speaks_bgp else None,
            "route_ids": _ids(without_port),
            "bgp_network_ids": _ids(self.having("bgp_networks", "routerId", identity)),
            "bgp_peer_ids": _ids(self.having("bgp_peers", "routerId", identity)),
            "port_ids": _ids(self.having("ports", "deviceId", identity)),
        }

    def _port(self, port):
        device = "network_id" if port["type"] == "Bridge" else "router_id"
        references = {
            "route_ids": _ids(self.having("static_routes", "nextHopPort", port["id"])),
            "port_group_ids": [member["portGroupId"] for member in self.having("group_ports", "portId", port["id"])],
            "fip_nat_rule_ids": _ids(self.having("rules", "fip_port_id", port["id"])),
        }
        tunnel_key = port.get("tunnelKey") or None  # the API shows 0 for none
        defaults = {"adminStateUp": True, "portSubnet": _network(port, "portAddress", "networkLength")}
        return {**defaults, **port, device: port["deviceId"], "tunnel_key": tunnel_key, **references}

    def filters(self):
        for chain in self.all("chains"):
            users = {
                f"{user}_{direction}_ids": _ids(self.having(kind, f"{direction}FilterId", chain["id"]))
                for user, kind in (("network", "bridges"), ("router", "routers"), ("port", "ports"))
                for direction in ("inbound", "outbound")
            }
            yield "Chain", chain | users | {"rule_ids": _ids(self.having("rules", "chainId", chain["id"]))}
        yield from (("Rule", _rule(rule)) for rule in self.all("rules"))
        for group in self.all("ip_addr_groups"):
            with_ports = {member["ipAddress"]: member for member in group.get("ipAddrPorts") or ()}
            addresses = [member["addr"] for member in self.having("ip_addrs", "ipAddrGroupId", group["id"])]
            yield "IPAddrGroup", group | {"ipAddrPorts": [with_ports.get(address, {"ipAddress": address}) for address in addresses]}
        for group in self.all("port_groups"):
            members = self.having("group_ports", "portGroupId", group["id"])
            yield "PortGroup", group | {"port_ids": [member["portId"] for member in members]}

    def services(self):
        for kind, message in SERVICES.items():
            yield from ((message, row) for row in self.all(kind))

    def neutron(self):
        for network in self.all("neutron.networks"):
            subnets = self.having("neutron.subnets", "network_id", network["id"])
            yield "NeutronNetwork", _neutron_network(network, subnets)
        yield from (("NeutronSubnet", subnet) for subnet in self.all("neutron.subnets"))
        yield from (("NeutronRouter", router) for router in self.all("neutron.routers"))
        for port in self.all("neutron.ports"):
            floating = self.having("neutron.floating_ips", "port_id", port["id"])
            routers = self.having("neutron.routers", "gw_port_id", port["id"])
            yield "NeutronPort", _neutron_port(port) | {"floating_ip_ids": _ids(floating), "gw_router_id": _ids(routers)}
        yield from (("NeutronFirewall", firewall) for firewall in self.all("neutron.firewalls"))
        yield from (("FloatingIp", floating) for floating in self.all("neutron.floating_ips"))
        for group in self.all("neutron.security_groups"):
            yield "SecurityGroup", group
            yield from (("SecurityGroupRule", rule) for rule in group["security_group_rules"])

    def tables(self):
        """Yield (path, node) for the MAC and ARP tables, whose entries are stored as node names.

        A MAC entry without a `learned` key is static only if its port belongs to Neutron.
        """
        for bridge in self.all("bridges"):
            tables = f"tables/Network/{bridge['id']}"
            yield from ((f"{tables}/{table}", Node()) for table in ("ip4_mac_table", "mac_table/0"))
            for entry in self.having("ip_macs", "bridgeId", bridge["id"]):
                yield f"{tables}/ip4_mac_table/{entry['ip']},{entry['mac']},{STATIC_VERSION}", Node()
            for entry in self.having("mac_ports", "bridgeId", bridge["id"]):
                is_learned = entry.get("learned", not self.having("neutron.ports", "id", entry["portId"]))
                version = 0 if is_learned else STATIC_VERSION
                yield f"{tables}/mac_table/0/{entry['macAddr']},{entry['portId']},{version:010d}", Node(is_ephemeral=is_learned)
        yield from ((f"tables/Router/{router['id']}/arp_table", Node()) for router in self.all("routers"))

    def states(self):
        """Yield (path, node) for the state that the agents' sessions hold."""
        for host in self.all("hosts"):
            own = f"state/{host['id']}"
            ports = self.having("ports", "hostId", host["id"])
            yield from ((f"{own}/{folder}", Node()) for folder in ("Port", f"Host/{host['id']}"))
            for port in ports:
                yield f"{own}/Port/{port['id']}" + ("/routes" if port["type"] == "Router" else ""), Node()
            if not host["alive"]:
                continue
            interfaces = [_interface(row) for row in self.having("interfaces", "hostId", host["id"])]
            yield f"{own}/Host/{host['id']}/alive", _state("alive")
            yield f"{own}/Host/{host['id']}/host", _state(text("HostState", {"host_id": host["id"], "interfaces": interfaces}))
            for port in ports:
                yield from ((f"{own}/Port/{port['id']}/{key}", node) for key, node in self._port_states(port))
            for container in self.having("service_containers", "hostId", host["id"]):
                yield f"{own}/ServiceContainer/{container['id']}/status", _state(text("ContainerStatus", container))

    def _port_states(self, port):
        if port.get("active"):
            yield "active", _state(text("PortState", port))
        if port.get("bgpStatus"):
            yield "bgp", _state(port["bgpStatus"])
        learned = [route for route in self.having("routes", "nextHopPort", port["id"]) if route.get("learned")]
        yield from ((f"routes/{_learned_route(route)}", _state("")) for route in learned)


def _state(value):
    return Node(value.encode(), is_ephemeral=True)
