# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A router's load balancer: TCP to a VIP goes to a member of its pool. Source: LoadBalancer, Vip, Pool and PoolMember.

A hit skips the router's inbound chains, and its reply the outbound ones (RouterBase.preRouting and postRouting; case healthy/35).
"""

from __future__ import annotations

from ...network.packet import TCP
from ..index import BalancerPart, VirtualTopology
from . import nat
from .outcome import DropReason, StepKind
from .walk import Walk


def balance(walk: Walk, balancer: str | None) -> bool:
    """Send a packet for a VIP to a member. False if it is for no VIP. Raises Stop or NotSimulated."""
    packet = walk.packet
    if balancer is None or packet.protocol != TCP:
        return False
    target = (packet.destination, packet.destination_port)
    vips = [vip for vip in enabled_vips(walk.topology, balancer) if (vip["address"], vip["port"]) == target]
    if not vips:
        return False
    pool = str(vips[0]["pool"])
    members = members_up(walk.topology, pool)
    if not members:
        walk.drop(DropReason.NO_POOL_MEMBER, detail=pool)
    member = walk.choose(members, lambda member: f"the load balancer picks {member['address']}")
    nat.apply_dynamic_dnat(walk, balancer, str(member["address"]), member["port"] or 0)
    walk.note(StepKind.BALANCE)
    return True


def restore_vip(walk: Walk, balancer: str | None) -> bool:
    """Give a member's reply the VIP as its source. False if it is no such reply."""
    if balancer is None or not nat.reverse_dnat(walk, balancer):
        return False
    walk.note(StepKind.BALANCE)
    return True


def enabled_vips(topology: VirtualTopology, balancer: str) -> list[BalancerPart]:
    """A disabled VIP or balancer leaves the packet to the router, whereas a disabled pool drops it (LoadBalancer.processInbound).

    Raises NotSimulated.
    """
    parts = topology.balancers
    if not any(part["id"] == balancer and part["admin_up"] for part in parts["balancers"]):
        return []
    pools = {pool["id"] for pool in parts["pools"] if pool["balancer"] == balancer}
    return [vip for vip in parts["vips"] if vip["pool"] in pools and vip["admin_up"]]


def members_up(topology: VirtualTopology, pool: str) -> list[BalancerPart]:
    """The members that get new connections. One with weight 0 gets none (PoolMember.isUp). Raises NotSimulated."""
    parts = topology.balancers
    if not any(part["id"] == pool and part["admin_up"] for part in parts["pools"]):
        return []
    return [member for member in parts["members"] if member["pool"] == pool and _is_up(member)]


def _is_up(member: BalancerPart) -> bool:
    return bool(member["admin_up"]) and (member["weight"] or 0) > 0 and member["status"] != "inactive"
