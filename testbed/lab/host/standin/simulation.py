"""Simulate a frame's path through the objects that were created through the API (api_objects.py).

As in MidoNet, the ingress host decides the whole path.
"""

import ipaddress

from standin import frames
from standin.api_objects import find, select


def answer(objects, port, frame, read_mtu):
    """Return the agent's own reply to an ARP or DHCP request, or None."""
    bridge = port["deviceId"]
    if frames.is_arp_request(frame):
        mac = _resolve(objects, bridge, frames.arp_target(frame))
        return mac and frames.arp_reply(frame, mac)
    if not frames.is_dhcp_request(frame):
        return None
    lease = find(objects, "dhcp_hosts", bridgeId=bridge, macAddr=frames.source(frame))
    if not lease:
        return None
    subnet = find(objects, "subnets", bridgeId=bridge, subnetPrefix=lease["subnetPrefix"])
    return frames.dhcp_offer(frame, subnet.get("serverAddr", "0.0.0.0"), lease["ipAddr"], read_mtu())


def forward(objects, port, frame, is_reply):
    """Return the bound port at which an IPv4 frame leaves and the rewritten frame, or None if it is dropped."""
    flow, bridge = frames.flow(frame), port["deviceId"]
    if gateway := _router_port(objects, bridge, portMac=frames.destination(frame)):
        egress_port = _route(objects, gateway["deviceId"], flow.destination)
        bridge = find(objects, "ports", id=egress_port.get("peerId")).get("deviceId")
        mac = _resolve(objects, bridge, flow.destination)
        if not mac:
            return None
        frame = frames.addressed(frame, mac, egress_port["portMac"])
    entry = find(objects, "mac_ports", bridgeId=bridge, macAddr=frames.destination(frame))
    receiver = find(objects, "ports", id=entry.get("portId"))
    chains = port.get("inboundFilterId"), receiver.get("outboundFilterId")
    if "hostId" in receiver and all(accepts(objects, chain, flow, is_reply) for chain in chains):
        return receiver, frame
    return None


def _router_port(objects, bridge, **fields):
    """Find the router port that has these fields and is linked to the bridge, or return {}."""
    for port in select(objects, "ports", **fields):
        if find(objects, "ports", id=port.get("peerId"), deviceId=bridge):
            return port
    return {}


def _resolve(objects, bridge, address):
    entry = find(objects, "ip_macs", bridgeId=bridge, ip=address)
    return entry.get("mac") or _router_port(objects, bridge, portAddress=address).get("portMac")


def _route(objects, router, address):
    """Return the next-hop port of the most specific route to an address, or {}."""
    for route in sorted(select(objects, "routes", routerId=router), key=lambda route: -route["dstNetworkLength"]):
        network = ipaddress.ip_network((route["dstNetworkAddr"], route["dstNetworkLength"]), strict=False)
        if ipaddress.ip_address(address) in network:
            return find(objects, "ports", id=route.get("nextHopPort"))
    return {}


def accepts(objects, chain, flow, is_reply):
    for rule in sorted(select(objects, "rules", chainId=chain), key=lambda rule: rule.get("position", 1)):
        if _matches(rule, flow, is_reply):
            return rule["type"] == "accept"
    return True


def _matches(rule, flow, is_reply):
    if rule.get("matchForwardFlow" if is_reply else "matchReturnFlow"):
        return False
    if rule.get("dlType") not in (None, frames.IPV4) or rule.get("nwProto") not in (None, flow.protocol):
        return False
    return _within(rule.get("tpSrc"), flow.source_port) and _within(rule.get("tpDst"), flow.destination_port)


def _within(ports, port):
    return not ports or ports["start"] <= port <= ports["end"]
