# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build a fleet's virtual topology as NSDB holds it, in the form of the objects that formats.rest.Api serves."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping

from formats import rest

from simulator import devices, translator
from simulator.model import Fleet, Host, Link, Speaker, Vm, drawn_between
from simulator.printers import bgp
from simulator.simulate import FleetState

Row = dict[str, object]
_PROTOCOLS = {"icmp": 1, "tcp": 6, "udp": 17}


def api(fleet_state: FleetState) -> rest.Api:
    """Build a fleet's REST API, which is the same on all API servers."""
    fleet = fleet_state.fleet
    links = {host.agent.host_id: list(_interfaces(host)) for host in _registered(fleet) if host.agent and fleet_state.alive(host)}
    subnet = {"bridgeId": fleet.bridge_id, "subnetPrefix": "10.9.0.0", "subnetLength": 16}
    vms = [vm for _host, vm in _vms(fleet)]
    objects: dict[str, list[Row]] = {
        "hosts": list(_hosts(fleet_state, links)),
        "interfaces": [row for rows in links.values() for row in rows],
        "bindings": list(_bindings(fleet)),
        "tunnel_zones": [{"id": zone.id, "name": zone.name, "type": zone.type} for zone in fleet.zones],
        "members": [{"tunnelZoneId": zone.id, "hostId": identity, "ipAddress": address} for zone in fleet.zones for identity, address in zone.members],
        "routers": [
            {"id": fleet.router_id, "name": fleet.router_name, "asNumber": fleet.asn},
            {"id": fleet.tenant_router_id, "name": "tenant-router", "tenantId": fleet.tenant_id, "asNumber": 0},
        ],
        "ports": [*_uplinks(fleet_state), *_tenant_router_ports(fleet), *_taps(fleet_state), *_extra_ports(fleet_state)],
        "routes": [*_routes(fleet_state), _route(fleet.tenant_router_id, "10.9.0.1/32", fleet.tenant_port_id)],
        "bridges": [{"id": fleet.bridge_id, "name": "tenant-net", "tenantId": fleet.tenant_id}],
        "subnets": [{
            **subnet, "defaultGateway": "10.9.0.1", "serverAddr": "10.9.0.2", "dnsServerAddrs": ["10.64.0.1"],
            **({"interfaceMTU": fleet.dhcp_mtu} if fleet.dhcp_mtu else {}),
        }],
        "dhcp_hosts": [{**subnet, "macAddr": vm.mac, "ipAddr": vm.address} for vm in vms],
        "mac_ports": [{"bridgeId": fleet.bridge_id, "macAddr": vm.mac, "portId": vm.port} for host, vm in _vms(fleet) if _is_learned(fleet_state, host, vm)],
        "ip_macs": [{"bridgeId": fleet.bridge_id, "ip": vm.address, "mac": vm.mac, "macAddr": vm.mac} for vm in vms],
        "chains": list(_chains(fleet)),
        "rules": list(_rules(fleet)),
    }  # fmt: skip
    objects |= _bgp_of_ports(fleet_state) if fleet.generation == "legacy" else _bgp_of_router(fleet)
    objects |= _port_group(fleet)
    objects |= {kind: _merged(objects[kind], rows) for kind, rows in _router_interface(fleet).items()}
    if fleet.source_nat:
        objects |= {kind: _merged(objects[kind], rows) for kind, rows in _source_nat(fleet).items()}
    return rest.Api(fleet.generation, _with_tenants(fleet_state, objects) if fleet.neutron else objects)


def _with_tenants(fleet_state: FleetState, objects: dict[str, list[Row]]) -> Mapping[str, object]:
    """Add the public cloud. The fleet decides where its VMs run, and has the edge router's uplinks and BGP."""
    neutron = fleet_state.fleet.neutron
    vms = [(host, vm) for host, vm in _all_vms(fleet_state.fleet) if vm.is_of_tenant]
    vms.sort(key=lambda placed: placed[1].bound)  # a migrating VM is on two hosts, and the last one counts
    bindings: list[Row] = [{"id": vm.port, "binding:host_id": host.name, "admin_state_up": vm.port_admin_up} for host, vm in vms]
    translated = translator.translate(neutron)
    translated["ports"] = _merged(translated["ports"], [_tap(fleet_state, host, vm) for host, vm in vms])
    translated["ip_addrs"] += [{"ipAddrGroupId": group, "addr": address} for group, address in fleet_state.fleet.left_addresses]
    return {
        **objects,
        **{kind: objects.get(kind, []) + rows for kind, rows in translated.items()},
        "routers": _merged(translated["routers"], objects["routers"]),
        "port_groups": _merged(objects["port_groups"], translated["port_groups"]),
        "neutron": {**neutron, "ports": _merged(neutron["ports"], bindings)},
    }


def _merged(rows: list[Row], updates: list[Row]) -> list[Row]:
    """Merge two lists of rows by ID, giving precedence to the fields in `updates`."""
    by_id = {row["id"]: row for row in rows}
    for update in updates:
        by_id[update["id"]] = by_id.get(update["id"], {}) | update
    return list(by_id.values())


# ---- hosts


def _registered(fleet: Fleet) -> list[Host]:
    return [host for host in fleet.agents if host.agent and host.agent.registered and not host.agent.listed_id]


def _interfaces(host: Host) -> Iterator[Row]:
    """Yield a host's interfaces in NSDB, which exist only while its agent has a session."""
    assert host.agent is not None
    for link in devices.links(host):
        yield {
            "hostId": host.agent.host_id, "name": link.name, "mac": link.mac, "mtu": link.mtu, "status": link.admin_up + 2 * link.carrier,
            "type": "Physical" if link.kind == "ether" else "Virtual", "endpoint": _endpoint(link), "addresses": [_java_address(address) for address in link.addresses],
        }  # fmt: skip


def _endpoint(link: Link) -> str:
    return {"ether": "PHYSICAL", "loopback": "LOCALHOST", "tun": "TUNTAP"}.get(link.kind, "UNKNOWN")


def _java_address(address: str) -> str:
    """Format an IP address as Java does, with all groups of an IPv6 address but no leading zeros."""
    parsed = ipaddress.ip_interface(address).ip
    return str(parsed) if parsed.version == 4 else ":".join(f"{int(group, 16):x}" for group in parsed.exploded.split(":"))


def _hosts(fleet_state: FleetState, links: dict[str, list[Row]]) -> Iterator[Row]:
    """Yield the hosts in NSDB, including stale ones.

    Up to 2015.06, a host's addresses outlive its agent. In later versions they come from its interfaces.
    """
    old = fleet_state.fleet.generation == "legacy"
    for host in _registered(fleet_state.fleet):
        assert host.agent is not None
        told = [row["addresses"] for row in (list(_interfaces(host)) if old else links.get(host.agent.host_id, []))]
        addresses = [address for some in told if isinstance(some, list) for address in some]
        yield {"id": host.agent.host_id, "name": host.name, "addresses": addresses, "alive": fleet_state.alive(host)}
    for one in fleet_state.fleet.stale:
        yield {"id": one.id, "name": one.name, "addresses": one.addresses if old else [], "alive": False}


def _bindings(fleet: Fleet) -> Iterator[Row]:
    """Yield the port bindings that NSDB lists under each host."""
    for host in fleet.agents:
        if host.agent and host.agent.registered:
            listed = host.agent.listed_id or host.agent.host_id
            yield from ({"hostId": listed, "interfaceName": one.interface, "portId": one.port} for one in host.speakers if one.bound)
            yield from ({"hostId": vm.bound_to or listed, "interfaceName": vm.tap, "portId": vm.port} for vm in host.vms if vm.bound)
    yield from ({"hostId": identity, "interfaceName": interface, "portId": port} for identity, interface, port in _more_bindings(fleet))


def _more_bindings(fleet: Fleet) -> list[tuple[str, str, str]]:
    """Return the fleet's extra bindings, except for those on the interface of an unbound uplink."""
    unbound = {(host.agent.host_id, one.interface) for host in fleet.agents if host.agent for one in host.speakers if not one.bound}
    return [one for one in fleet.more_bindings if one[:2] not in unbound]


# ---- ports


def _speakers(fleet: Fleet) -> Iterator[tuple[Host, Speaker]]:
    return ((host, one) for host in fleet.of("gateway") for one in host.speakers)


def _all_vms(fleet: Fleet) -> Iterator[tuple[Host, Vm]]:
    return ((host, vm) for host in fleet.agents if host.agent and host.agent.registered for vm in host.vms)


def _vms(fleet: Fleet) -> Iterator[tuple[Host, Vm]]:
    """Yield (host, VM) for the fleet's default network, which excludes the VMs of tenants.py."""
    return ((host, vm) for host, vm in _all_vms(fleet) if not vm.is_of_tenant)


def carried(host: Host, speaker: Speaker) -> bool:
    """Return whether packets from the BGP namespace reach the uplink, which must be up and bound."""
    return host.links[speaker.interface].works and speaker.bound


def _status(fleet_state: FleetState, host: Host, speaker: Speaker) -> str | None:
    """Return the BGP status that the agent reports while it has a session."""
    told = speaker.bound and speaker.daemon and fleet_state.alive(host)
    return bgp.sessions(speaker, carried(host, speaker)) if told else None


def _router_port(identity: str, router: str, address: str, mac: str) -> Row:
    """Return a router port with an address such as "192.0.2.1/29"."""
    network = ipaddress.ip_interface(address).network
    return {
        "id": identity, "type": "Router", "deviceId": router, "portAddress": address.split("/", maxsplit=1)[0], "portMac": mac, "portSubnet": [address],
        "networkAddress": str(network.network_address), "networkLength": network.prefixlen,
    }  # fmt: skip


def _uplinks(fleet_state: FleetState) -> Iterator[Row]:
    for number, (host, one) in enumerate(_speakers(fleet_state.fleet)):
        row = _router_port(one.port, fleet_state.fleet.router_id, one.address, f"ac:ca:ba:00:{host.number & 255:02x}:{number & 255:02x}")
        if one.bound and host.agent:
            row |= {"hostId": host.agent.listed_id or host.agent.host_id, "interfaceName": one.interface}
        yield row | {"active": one.plugged and fleet_state.alive(host), "bgpStatus": _status(fleet_state, host, one)}


def _port_group(fleet: Fleet) -> dict[str, list[Row]]:
    """Return the stateful group of the uplinks. Neutron makes it in 5.x, and the operator up to 2015.06."""
    group = translator.uplink_group(fleet.router_id, fleet.tenant_id)
    if fleet.generation == "legacy":
        group |= {"id": f"{fleet.router_id[:24]}{1:012x}", "name": "uplinks"}
    members: list[Row] = [{"portGroupId": group["id"], "portId": one.port} for _host, one in _speakers(fleet) if one.in_port_group]
    return {"port_groups": [group], "group_ports": members}


def _router_interface(fleet: Fleet) -> dict[str, list[Row]]:
    """Return the rows that link the tenant's router to its network."""
    router, interface = fleet.tenant_router_id, fleet.tenant_port_id
    on_bridge = f"{router[:24]}{0:012x}"
    return {
        "ports": [
            {"id": interface, "peerId": on_bridge},
            {"id": on_bridge, "type": "Bridge", "deviceId": fleet.bridge_id, "peerId": interface},
        ],
        "routes": [_route(router, "10.9.0.0/16", interface) | {"type": "Normal", "weight": 100}],
    }


def _source_nat(fleet: Fleet) -> dict[str, list[Row]]:
    """Return the rows that link the tenant's router through SNAT to the edge router."""
    router = fleet.tenant_router_id
    gateway, on_edge, inbound, outbound, snat, reverse = (f"{router[:24]}{number:012x}" for number in range(1, 7))
    public = "198.51.100.254"
    target = {"addressFrom": public, "addressTo": public, "portFrom": 1024, "portTo": 65535}
    static = {"type": "Normal", "weight": 100}
    first = {"position": 1, "flowAction": "accept", "action": "accept"}
    return {
        "routers": [{"id": router, "inboundFilterId": inbound, "outboundFilterId": outbound}],
        "ports": [
            _router_port(gateway, router, "169.254.255.2/30", "ac:ca:ba:ff:00:02") | {"peerId": on_edge},
            _router_port(on_edge, fleet.router_id, "169.254.255.1/30", "ac:ca:ba:ff:00:03") | {"peerId": gateway},
        ],
        "routes": [
            _route(router, "0.0.0.0/0", gateway) | static,
            _route(fleet.router_id, f"{public}/32", on_edge) | static,
        ],
        "chains": [{"id": inbound, "name": f"OS_PRE_ROUTING_{router}"}, {"id": outbound, "name": f"OS_POST_ROUTING_{router}"}],
        "rules": [
            {"id": snat, "chainId": outbound, "type": "snat", "outPorts": [gateway], "natTargets": [target], **first},
            {
                "id": reverse,
                "chainId": inbound,
                "type": "rev_snat",
                "inPorts": [gateway],
                "nwDstAddress": public,
                "nwDstLength": 32,
                **first,
            },
        ],
    }


def _tenant_router_ports(fleet: Fleet) -> list[Row]:
    return [_router_port(fleet.tenant_port_id, fleet.tenant_router_id, "10.9.0.1/16", "ac:ca:ba:ff:00:01")]


def _taps(fleet_state: FleetState) -> Iterator[Row]:
    for host, vm in _vms(fleet_state.fleet):
        key = drawn_between(100_000, 999_999, "tunnel key", vm.port)
        filters = {"inboundFilterId": _chain_id(vm, "1"), "outboundFilterId": _chain_id(vm, "2")}
        yield {
            **_tap(fleet_state, host, vm),
            "type": "Bridge",
            "deviceId": fleet_state.fleet.bridge_id,
            **filters,
            "vifId": vm.port,
            "tunnelKey": key,
        }


def _tap(fleet_state: FleetState, host: Host, vm: Vm) -> Row:
    """Return the binding and the state of a VM's port."""
    assert host.agent is not None
    own = host.agent.listed_id or host.agent.host_id
    binding = {"hostId": vm.bound_to or own, "interfaceName": vm.tap} if vm.bound else {}
    is_reported = vm.is_plugged if vm.active is None else vm.active
    is_active = fleet_state.alive(host) and is_reported and vm.bound_to in ("", own)
    return {"id": vm.port, **binding, "adminStateUp": vm.port_admin_up, "active": is_active}


def _is_learned(fleet_state: FleetState, host: Host, vm: Vm) -> bool:
    """Return whether a VM is in the MAC table, whose entries expire after about half a minute without traffic."""
    is_sending = vm.rx.more_packets > 0
    reaches_bridge = fleet_state.alive(host) and vm.is_plugged and vm.port_admin_up
    return is_sending and reaches_bridge


def _extra_ports(fleet_state: FleetState) -> Iterator[Row]:
    """Yield the ports that appear only in extra bindings and share a plugged interface."""
    known = {vm.port for _host, vm in _all_vms(fleet_state.fleet)}
    alive = {host.agent.host_id for host in fleet_state.fleet.agents if host.agent and fleet_state.alive(host)}
    for identity, interface, port in _more_bindings(fleet_state.fleet):
        if port not in known:
            yield {
                "id": port, "type": "Bridge", "deviceId": fleet_state.fleet.bridge_id, "hostId": identity, "interfaceName": interface, "active": identity in alive,
            }  # fmt: skip


# ---- chains and rules


def _chain_id(vm: Vm, place: str) -> str:
    """Derive a chain's ID from its port's ID, as the Neutron translator does."""
    return f"{vm.port[:14]}{place}{vm.port[15:]}"


def _group_chain(fleet: Fleet) -> str:
    return f"{fleet.group_id[:14]}3{fleet.group_id[15:]}"


def _chains(fleet: Fleet) -> Iterator[Row]:
    yield {"id": _group_chain(fleet), "name": f"OS_SG_{fleet.group_id}_INGRESS", "tenantId": fleet.tenant_id}
    for _host, vm in _vms(fleet):
        for place, direction in (("1", "INBOUND"), ("2", "OUTBOUND")):
            yield {"id": _chain_id(vm, place), "name": f"OS_PORT_{vm.port}_{direction}", "tenantId": fleet.tenant_id}


def _rules(fleet: Fleet) -> Iterator[Row]:
    """Yield the security group's accept rules, then each VM's rules: accept replies, jump to the group, drop the rest."""
    group = _group_chain(fleet)
    for place, number in enumerate((_PROTOCOLS[one] for one in fleet.group_admits), start=1):
        yield {
            "id": f"{group[:9]}{number:04x}{group[13:]}",
            "chainId": group,
            "type": "accept",
            "position": place,
            "dlType": 2048,
            "nwProto": number,
        }
    for chain in (_chain_id(vm, place) for _host, vm in _vms(fleet) for place in ("1", "2")):
        for place, rule in enumerate((
            {"type": "accept", "matchReturnFlow": True},
            {"type": "jump", "jumpChainId": group, "jumpChainName": f"OS_SG_{fleet.group_id}_INGRESS"},
            {"type": "drop", "dlType": 2054, "invDlType": True},
        ), start=1):  # fmt: skip
            yield {"id": f"{chain[:9]}{place:04x}{chain[13:]}", "chainId": chain, "position": place, **rule}


# ---- routes and BGP


def _route(router: str, destination: str, port: str, gateway: str | None = None) -> Row:
    """Return a learnt route via `gateway`, or a local route if there is no gateway."""
    network, length = destination.split("/")
    return {
        "id": f"{port[:9]}{int(length):04x}{port[13:]}", "routerId": router, "type": "Normal" if gateway else "Local", "srcNetworkAddr": "0.0.0.0",
        "dstNetworkAddr": network, "dstNetworkLength": int(length), "nextHopPort": port, "nextHopGateway": gateway, "weight": 100 if gateway else 0,
        "learned": gateway is not None,
    }  # fmt: skip


def _routes(fleet_state: FleetState) -> Iterator[Row]:
    """Yield the edge router's local routes, and the default routes that its gateways have learnt."""
    router = fleet_state.fleet.router_id
    for host, one in _speakers(fleet_state.fleet):
        yield _route(router, f"{one.address.split('/')[0]}/32", one.port)
        if one.bound and one.daemon and one.plugged:
            up = (peer for peer in one.peers if not bgp.state(one, peer, carried(host, one)) and peer.advertises)
            yield from (_route(router, "0.0.0.0/0", one.port, peer.address) for peer in up)


def _peer_id(speaker: Speaker, place: int) -> str:
    return f"{speaker.port[:9]}b{place:03x}{speaker.port[13:]}"


def _bgp_of_router(fleet: Fleet) -> dict[str, list[Row]]:
    """Return the BGP objects of 5.x, where peers and networks belong to the router."""
    peers: list[Row] = [
        {"id": _peer_id(one, place), "routerId": fleet.router_id, "address": peer.address, "asNumber": peer.listed_as or peer.remote_as,
         "keepAlive": 60, "holdTime": 180, "connectRetry": 120}
        for _host, one in _speakers(fleet) for place, peer in enumerate(one.peers)
    ]  # fmt: skip
    first = next((one for _host, one in _speakers(fleet)), None)
    networks: list[Row] = [
        {"id": _peer_id(first, 9 + place), "routerId": fleet.router_id, "subnetAddress": network.split("/")[0], "subnetLength": int(network.split("/")[1])}
        for place, network in enumerate(fleet.announced) if first
    ]  # fmt: skip
    return {"bgp_peers": peers, "bgp_networks": networks}


def _bgp_of_ports(fleet_state: FleetState) -> dict[str, list[Row]]:
    """Return the legacy BGP objects, where peers belong to a port and advertised networks to a peer."""
    peers: list[Row] = [
        {"id": _peer_id(one, place), "portId": one.port, "localAS": one.asn, "peerAS": peer.listed_as or peer.remote_as, "peerAddr": peer.address,
         "status": _status(fleet_state, host, one) or "bgpd daemon is not ready"}
        for host, one in _speakers(fleet_state.fleet) for place, peer in enumerate(one.peers)
    ]  # fmt: skip
    networks: list[Row] = [
        {"id": f"{str(peer['id'])[:24]}{place:012x}", "bgpId": peer["id"], "nwPrefix": network.split("/")[0], "prefixLength": int(network.split("/")[1])}
        for peer in peers for place, network in enumerate(fleet_state.fleet.announced)
    ]  # fmt: skip
    return {"bgps": peers, "ad_routes": networks}
