"""The edge router, for created ports on the external network: equal-cost routes, and the uplinks' stateful port group."""

import ipaddress

from standin import frames
from standin.api_objects import select
from standin.tenant import EDGE_MAC, EXTERNAL_GATEWAY, Tenant


def external_ports(topology, objects):
    return [port for port in select(objects, "ports", deviceId=Tenant(topology).external) if "hostId" in port]


def group_members(topology):
    """Return the uplinks in the stateful port group."""
    return [uplink for uplink in topology["uplinks"] if uplink.get("group") != "none"]


def answer_arp(frame):
    is_for_router = frames.is_arp_request(frame) and frames.arp_target(frame) == EXTERNAL_GATEWAY
    return frames.arp_reply(frame, EDGE_MAC) if is_for_router else None


def choose_uplink(uplinks, flow):
    """Choose by the sum of addresses and ports, so that of two uplinks, all even source ports take the same one, as with real agents."""
    addresses = sum(int(ipaddress.ip_address(address)) for address in (flow.source, flow.destination))
    return uplinks[(addresses + flow.source_port + flow.destination_port) % len(uplinks)]


def state_receivers(topology, uplink):
    """Return the IDs of the hosts that get the flow state of a connection that leaves by this uplink."""
    members = group_members(topology)
    return {member["host_id"] for member in (members if uplink in members else [uplink])}
