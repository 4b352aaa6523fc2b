"""ZooKeeper's nodes as MidoNet up to 2015.06 writes them, built from the same objects as the REST API's responses (see rest.py).

An object is JSON, and a relation is a child. There are no balancers or traces. Neither are the indexes that only
MidoNet reads, such as a device's list of its ports, or the configured routes in a routing table.
tests/unit/simulator/test_nsdb.py holds the result to a real tree.
"""

import base64
import ipaddress
import json

from formats.nsdb import NEXT_HOPS, Node, ObjectIndex, add

ROOT = "/midonet/v1"
NO_GATEWAY = "255.255.255.255"

# name=FIELD, as in nsdb.py. The flags are false unless the object says otherwise, and the others null.
_CONDITION_FLAGS = """
conjunctionInv=condInvert matchForwardFlow matchReturnFlow inPortInv=invInPorts outPortInv=invOutPorts invPortGroup
invIpAddrGroupIdSrc=invIpAddrGroupSrc invIpAddrGroupIdDst=invIpAddrGroupDst invDlType invDlSrc invDlDst nwTosInv=invNwTos
nwProtoInv=invNwProto nwSrcInv=invNwSrc nwDstInv=invNwDst tpSrcInv=invTpSrc tpDstInv=invTpDst traversedDeviceInv=invTraversedDevice
"""
_CONDITION = """
portGroup ipAddrGroupIdSrc=ipAddrGroupSrc ipAddrGroupIdDst=ipAddrGroupDst etherType=dlType ethSrc=dlSrc ethDst=dlDst nwTos nwProto
tpSrc tpDst traversedDevice
"""
_FILTERS = "inboundFilter=inboundFilterId outboundFilter=outboundFilterId"
_NEUTRON = ("networks", "subnets", "routers", "ports", "floating_ips", "security_groups")


def nodes(objects):
    """Return all nodes by path, with parents before their children."""
    cloud = _Cloud(objects)
    tree = {}
    for part in (cloud.hosts, cloud.bridges, cloud.routers, cloud.ports, cloud.port_groups, cloud.bgp, cloud.filters, cloud.neutron):
        for path, node in part():
            add(tree, f"{ROOT}/{path}", node)
    return tree


def _text(data):
    return json.dumps({"data": data, "version": "1.9"}, separators=(",", ":"))


def _object(data, is_ephemeral=False):
    return Node(_text(data).encode(), is_ephemeral)


def _folders(parent, names):
    return ((f"{parent}/{name}", Node()) for name in names.split())


def _fields(row, form, default=None):
    names = (word.partition("=") for word in form.split())
    return {name: row.get(source or name, default) for name, _sign, source in names}


def _subnet(address, length):
    if address is None:
        return None
    number = int.from_bytes(ipaddress.IPv4Address(address).packed, "big", signed=True)
    return {"type": "IPv4", "address": address, "prefixLen": length, "intAddress": number}


def _named(row):
    return {"properties": {"tenant_id": row["tenantId"]} if row.get("tenantId") else {}, "name": row.get("name")}


def _device(row):
    return _named(row) | _fields(row, _FILTERS) | {"adminStateUp": row.get("adminStateUp", True)}


def _addresses(row):
    """Return the addresses without the leading slash of Java's InetAddress, which the API shows."""
    return [address.lstrip("/") for address in row["addresses"]]


def _interface(row):
    mac = base64.b64encode(bytes.fromhex(row["mac"].replace(":", ""))).decode()
    return _fields(row, "name type endpoint status mtu portType") | {"mac": mac, "addresses": _addresses(row)}


def _port(row):
    stored = {
        "type": f"{row['type']}Port",
        "properties": {"vif_id": row["vifId"]} if row.get("vifId") else {},
        "adminStateUp": row.get("adminStateUp", True),
        **_fields(row, f"device_id=deviceId {_FILTERS} hostId interfaceName peerId"),
        **(_fields(row, "tunnelKey") if "tunnelKey" in row else {}),
    }
    if row["type"] == "Router":
        return stored | _fields(row, "nwAddr=networkAddress nwLength=networkLength portAddr=portAddress hwAddr=portMac")
    return stored | _fields(row, "vlanId")


def _route(row):
    stored = _fields(row, "attributes dstNetworkAddr nextHopPort routerId srcNetworkAddr")
    stored |= _fields(row, "dstNetworkLength srcNetworkLength weight", 0) | _fields(row, "learned", False)
    stored |= {"nextHop": NEXT_HOPS[row["type"]], "nextHopGateway": row.get("nextHopGateway") or NO_GATEWAY}
    return stored


def _condition(row):
    return {
        **_fields(row, _CONDITION_FLAGS, False),
        **_fields(row, _CONDITION),
        "inPortIds": row.get("inPorts") or None,
        "outPortIds": row.get("outPorts") or None,
        "nwSrcIp": _subnet(row.get("nwSrcAddress"), row.get("nwSrcLength", 0)),
        "nwDstIp": _subnet(row.get("nwDstAddress"), row.get("nwDstLength", 0)),
        "fragmentPolicy": (row.get("fragmentPolicy", "any") or "unfragmented").upper(),
    }


def _rule(row):
    kind = row["type"]
    stored = {"condition": _condition(row), "chainId": row["chainId"]}
    if kind == "jump":
        return {"type": "Jump", **stored, "action": None, **_fields(row, "jumpToChainID=jumpChainId jumpToChainName=jumpChainName")}
    if not kind.endswith("nat"):
        return {"type": "Literal", **stored, "action": kind.upper()}
    stored |= {"action": (row.get("flowAction") or row["action"]).upper(), "dnat": kind.endswith("dnat")}
    if kind.startswith("rev_"):
        return {"type": "ReverseNat", **stored}
    targets = [
        _fields(target, "nwStart=addressFrom nwEnd=addressTo tpStart=portFrom tpEnd=portTo") for target in row.get("natTargets") or ()
    ]
    return {"type": "ForwardNat", **stored, "natTargets": targets}


class _Cloud(ObjectIndex):
    def hosts(self):
        for host in self.all("hosts"):
            own = f"hosts/{host['id']}"
            yield own, _object({"name": host["name"], "addresses": _addresses(host)})
            yield from _folders(own, "interfaces vrnMappings/ports")
            if host["alive"]:
                yield f"{own}/alive", Node(is_ephemeral=True)
            for row in self.having("interfaces", "hostId", host["id"]):
                yield f"{own}/interfaces/{row['name']}", _object(_interface(row), is_ephemeral=True)
            for row in self.having("bindings", "hostId", host["id"]):
                yield (
                    f"{own}/vrnMappings/ports/{row['portId']}",
                    _object(_fields(row, "virtualPortId=portId localDeviceName=interfaceName")),
                )
        for zone in self.all("tunnel_zones"):
            own = f"tunnel_zones/{zone['id']}"
            yield own, _object({"name": zone["name"], "@type": zone["type"]})
            for member in self.having("members", "tunnelZoneId", zone["id"]):
                yield f"{own}/memberships/{member['hostId']}", _object({"ip": member["ipAddress"], "@type": zone["type"]})

    def bridges(self):
        """Yield (path, node) for the bridges, their subnets and their tables, whose entries are stored as node names."""
        for bridge in self.all("bridges"):
            own = f"bridges/{bridge['id']}"
            yield own, _object(_device(bridge))
            yield from _folders(own, "dhcp ip4_mac_map mac_ports")
            for subnet in self.having("subnets", "bridgeId", bridge["id"]):
                yield from self._dhcp(f"{own}/dhcp/{subnet['subnetPrefix']}_{subnet['subnetLength']}", subnet)
            for entry in self.having("ip_macs", "bridgeId", bridge["id"]):
                yield f"{own}/ip4_mac_map/{entry['ip']},{entry['mac']},{1:010d}", Node()
            for entry in self.having("mac_ports", "bridgeId", bridge["id"]):
                yield f"{own}/mac_ports/{entry['macAddr']},{entry['portId']},{1:010d}", Node(is_ephemeral=entry.get("learned", True))

    def _dhcp(self, own, subnet):
        stored = _fields(subnet, "serverAddr dnsServerAddrs defaultGateway enabled") | _fields(subnet, "interfaceMTU", 0)
        yield own, _object({"subnetAddr": _subnet(subnet["subnetPrefix"], subnet["subnetLength"]), **stored})
        for lease in self.having("dhcp_hosts", "bridgeId", subnet["bridgeId"]):
            if lease["subnetPrefix"] == subnet["subnetPrefix"]:
                yield f"{own}/hosts/{lease['macAddr']}", _object(_fields(lease, "mac=macAddr ip=ipAddr name"))

    def routers(self):
        for router in self.all("routers"):
            own = f"routers/{router['id']}"
            yield own, _object(_device(router))
            yield from _folders(own, "routing_table")
            for route in self.having("routes", "routerId", router["id"]):
                stored = _route(route)
                if stored["learned"]:
                    yield f"{own}/routing_table/{_text(stored)}", Node(is_ephemeral=True)
                else:
                    yield f"routes/{route['id']}", _object(stored)

    def ports(self):
        for port in self.all("ports"):
            own = f"ports/{port['id']}"
            yield own, _object(_port(port))
            yield from _folders(own, "active")
            if port.get("active"):
                yield f"{own}/active/{port['hostId']}", Node(is_ephemeral=True)

    def port_groups(self):
        for group in self.all("port_groups"):
            own = f"port_groups/{group['id']}"
            yield own, _object(_named(group) | _fields(group, "stateful", False))
            yield from _folders(own, "ports")
            yield from ((f"{own}/ports/{member['portId']}", Node()) for member in self.having("group_ports", "portGroupId", group["id"]))

    def bgp(self):
        yield from _folders("device_status", "bgp")
        for peer in self.all("bgps"):
            yield f"bgps/{peer['id']}", _object(_fields(peer, "localAS peerAddr peerAS portId"))
            if peer["status"] != "DOWN":  # the API's word for a missing node
                yield f"device_status/bgp/{peer['id']}", Node(peer["status"].encode(), is_ephemeral=True)
        for network in self.all("ad_routes"):
            yield f"ad_routes/{network['id']}", _object(_fields(network, "nwPrefix prefixLength bgpId"))

    def filters(self):
        for chain in self.all("chains"):
            rules = self.having("rules", "chainId", chain["id"])
            yield f"chains/{chain['id']}", _object(_named(chain))
            yield f"chains/{chain['id']}/rules", _object({"ruleList": [rule["id"] for rule in rules]})
            yield from ((f"rules/{rule['id']}", _object(_rule(rule))) for rule in rules)
        for group in self.all("ip_addr_groups"):
            own = f"ip_addr_groups/{group['id']}"
            yield own, _object(_fields(group, "id name"))
            yield from ((f"{own}/addrs/{member['addr']}", Node()) for member in self.having("ip_addrs", "ipAddrGroupId", group["id"]))

    def neutron(self):
        for kind in _NEUTRON:
            yield from ((f"neutron/{kind}/{row['id']}", _object(row)) for row in self.all(f"neutron.{kind}"))
        for group in self.all("neutron.security_groups"):
            yield from ((f"neutron/security_group_rules/{rule['id']}", _object(rule)) for rule in group["security_group_rules"])
