"""The lab's NSDB content, in the form that formats.rest.Api takes."""

import ipaddress

from standin import edge, translation
from standin.tenant import GATEWAY, Tenant


def _zones(topology):
    """Build the tunnel zones and their members. The ID of the spare zone sorts last."""
    zones = [topology["zone"]]
    members = [(topology["zone"]["id"], row["host_id"], row["address"]) for row in topology["members"]]
    if topology.get("has_spare_zone"):
        zones.append({**topology["zone"], "id": "ffffffff" + topology["zone"]["id"][8:], "name": "spare"})
        members += [(zones[1]["id"], host["id"], host["addresses"][0]) for host in topology["hosts"]]
    return {"tunnel_zones": zones, "members": [{"tunnelZoneId": zone, "hostId": host, "ipAddress": address} for zone, host, address in members]}


def of(topology, state):
    """Build the API's objects from the topology and the agents' state (see state.py)."""
    old = topology["generation"] == "legacy"
    router, uplinks, network = topology["router"]["id"], topology["uplinks"], ipaddress.ip_network(topology["uplink_prefix"])
    subnet = {"bridgeId": topology["network_id"], "subnetPrefix": "10.0.0.0", "subnetLength": 16}
    links = {host["id"]: state.interfaces(host["id"]) for host in topology["hosts"]}
    tenant = Tenant(topology)
    made = tenant.objects()
    group = _paired(router, topology["zone"]["id"])
    objects = {
        **made,
        "hosts": [
            {
                "id": host["id"], "name": host["name"], "alive": state.alive(host["id"]),
                # 5.x takes the addresses from the interfaces, which disappear with the agent's session.
                "addresses": host["addresses"] if old else [address for link in links[host["id"]] for address in link["addresses"]],
            }
            for host in topology["hosts"]
        ],
        "interfaces": [link for rows in links.values() for link in rows],
        "bindings": [
            {"hostId": row["host_id"], "portId": row["port"], "interfaceName": row["interface"]}
            for row in [*topology["bindings"], *topology.get("left_behind", ())]
        ],
        **_zones(topology),
        "routers": [{"id": router, "name": topology["router"]["name"], "asNumber": topology["router"]["asn"]}, *made["routers"]],
        "ports": [*_ports(topology, state, network, {port["id"] for port in tenant.filtered_ports()}), *made["ports"]],
        "port_groups": [{"id": group, "name": "uplinks", "tenantId": "admin", "stateful": True}],
        "group_ports": [{"portGroupId": group, "portId": uplink["port"]} for uplink in edge.group_members(topology)],
        "subnets": [{**subnet, "defaultGateway": GATEWAY, "serverAddr": "10.0.0.2", "dnsServerAddrs": [], "enabled": True}],
        "dhcp_hosts": [{**subnet, "macAddr": row["mac"], "ipAddr": row["address"]} for row in topology["vm_ports"]],
        "mac_ports": [
            {"bridgeId": topology["network_id"], "macAddr": row["mac"], "portId": row["port"], "learned": True} for row in _learned(topology, state)
        ],
        "routes": [*_routes(topology, state, network), *made["routes"]],
    }  # fmt: skip
    if old:
        peers = [(uplink, peer) for uplink in uplinks for peer in topology["upstream"]]
        objects["bgps"] = [
            {"id": _paired(peer["id"], uplink["port"]), "localAS": topology["router"]["asn"], "peerAddr": peer["address"], "peerAS": peer["asn"],
             "portId": uplink["port"], "status": state.bgp_status(uplink["host_id"], _paired(peer["id"], uplink["port"])) or "DOWN"}
            for uplink, peer in peers
        ]  # fmt: skip
        objects["ad_routes"] = [
            {"id": _paired(one["id"], bgp["id"]), "bgpId": bgp["id"], "nwPrefix": one["prefix"].split("/")[0], "prefixLength": int(one["prefix"].split("/")[1])}
            for bgp in objects["bgps"] for one in topology["networks"]
        ]  # fmt: skip
        return objects
    objects["bgp_peers"] = [
        {
            "id": peer["id"],
            "routerId": router,
            "address": peer["address"],
            "asNumber": peer["asn"],
            "keepAlive": 3,
            "holdTime": 9,
            "connectRetry": 10,
        }
        for peer in topology["upstream"]
    ]
    objects["bgp_networks"] = [
        {
            "id": one["id"],
            "routerId": router,
            "subnetAddress": one["prefix"].split("/")[0],
            "subnetLength": int(one["prefix"].split("/")[1]),
        }
        for one in topology["networks"]
    ]
    return objects


def _learned(topology, state):
    """Return the VMs in the MAC table: those that recently sent packets through a port that is up."""
    heard = set(state.mac_table(topology["network_id"]))
    return [vm for vm in topology["vm_ports"] if vm["port"] in heard and vm.get("state") != "down"]


def _paired(one, other):
    """Derive a UUID from two others."""
    return f"{one[:18]}{other[18:]}"


def _ports(topology, state, network, filtered):
    """Return the router's uplinks, then the VMs' ports, including those bound after the fleet was built."""
    bound = {row["port"]: row for row in topology["bindings"]}
    others = [row["port"] for row in [*topology["vm_ports"], *topology["bindings"], *topology.get("left_behind", ())]]
    uplinks = {uplink["port"]: uplink for uplink in topology["uplinks"]}
    ports = []
    for port in dict.fromkeys([*uplinks, *others]):
        binding = bound.get(port)
        host = binding["host_id"] if binding else None
        row = {
            "id": port,
            "hostId": host,
            "interfaceName": binding and binding["interface"],
            "active": host is not None and state.active(host, port),
        }
        if port in uplinks:
            address = uplinks[port]["address"]
            row |= {
                "type": "Router", "deviceId": topology["router"]["id"], "portAddress": address, "portSubnet": [f"{address}/{network.prefixlen}"],
                "portMac": f"02:bb:bb:00:00:{int(address.rsplit('.', 1)[1]):02x}", "networkAddress": str(network.network_address),
                "networkLength": network.prefixlen, "bgpStatus": state.bgp_status(uplinks[port]["host_id"], port),
            }  # fmt: skip
        else:
            row |= {"type": "Bridge", "deviceId": topology["network_id"], "vifId": port}
            vm = next((one for one in topology["vm_ports"] if one["port"] == port), {})
            row |= {"adminStateUp": vm.get("state") != "down"}
            if port in filtered:
                row |= {f"{side}FilterId": translation.chain_id(f"OS_PORT_{port}_{side.upper()}") for side in ("inbound", "outbound")}
        ports.append(row)
    return ports


def _routes(topology, state, network):
    """Return the route to each uplink's address, and the routes that its gateway has learnt."""
    rows = []
    for uplink in topology["uplinks"]:
        found = [(f"{uplink['address']}/32", None), *state.learned(uplink["host_id"], uplink["port"])]
        for number, (prefix, gateway) in enumerate(found):
            address, length = prefix.split("/")
            rows.append({
                "id": f"{uplink['port'][:9]}{number:04x}{uplink['port'][13:]}", "routerId": topology["router"]["id"], "nextHopPort": uplink["port"],
                "dstNetworkAddr": address, "dstNetworkLength": int(length), "srcNetworkAddr": "0.0.0.0", "nextHopGateway": gateway,
                "learned": gateway is not None, "type": "Normal" if gateway else "Local", "weight": 100 if gateway else 0,
            })  # fmt: skip
    return rows
