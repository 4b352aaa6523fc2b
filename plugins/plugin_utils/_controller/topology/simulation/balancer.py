# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A router's load balancer: TCP to a VIP goes to a member of its pool. Source: LoadBalancer, Vip, Pool and PoolMember.

A hit skips the router's inbound chains, and its reply the outbound ones (RouterBase.preRouting and postRouting; case healthy/35).
"""

from __future__ import annotations

from ...network.packet import TCP
from ..model import PoolMember, Topology, Vip
from . import nat
from .outcome import DropReason, StepKind
from .packet_context import PacketContext


def balance(context: PacketContext, balancer: str | None) -> bool:
    """Send a packet for a VIP to a member. False if it is for no VIP. Raises Stop or NotSimulated."""
    packet = context.packet
    if balancer is None or packet.protocol != TCP:
        return False
    target = (packet.destination, packet.destination_port)
    vips = [vip for vip in enabled_vips(context.topology, balancer) if (vip.address, vip.port) == target]
    if not vips:
        return False
    pool = str(vips[0].pool_id)
    members = members_up(context.topology, pool)
    if not members:
        context.drop(DropReason.NO_POOL_MEMBER, detail=pool)
    member = context.choose(members, lambda member: f"the load balancer picks {member.address}")
    nat.apply_dynamic_dnat(context, balancer, str(member.address), member.port)
    context.note(StepKind.BALANCE)
    return True


def restore_vip(context: PacketContext, balancer: str | None) -> bool:
    """Give a member's reply the VIP as its source. False if it is no such reply."""
    if balancer is None or not nat.reverse_dnat(context, balancer):
        return False
    context.note(StepKind.BALANCE)
    return True


def enabled_vips(topology: Topology, balancer: str) -> list[Vip]:
    """The enabled VIPs of an enabled balancer. Raises NotSimulated.

    A disabled VIP or balancer leaves the packet to the router, whereas a disabled pool drops it (LoadBalancer.processInbound).
    """
    if not any(part.id == balancer and part.admin_up for part in topology.balancers.all()):
        return []
    pools = {pool.id for pool in topology.pools.all() if pool.balancer_id == balancer}
    return [vip for vip in topology.vips.all() if vip.pool_id in pools and vip.admin_up]


def members_up(topology: Topology, pool: str) -> list[PoolMember]:
    """The members that get new connections. One with weight 0 gets none (PoolMember.isUp). Raises NotSimulated."""
    if not any(part.id == pool and part.admin_up for part in topology.pools.all()):
        return []
    return [member for member in topology.pool_members.all() if member.pool_id == pool and _is_up(member)]


def _is_up(member: PoolMember) -> bool:
    return member.admin_up and member.weight > 0 and member.status != "inactive"
