# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulate a router's load balancer, which sends TCP traffic for a VIP to a pool member.

A balanced packet skips the router's inbound chains, and its reply skips the outbound chains (RouterBase.preRouting and postRouting; case
healthy/35). Source: MidoNet's LoadBalancer, Vip, Pool and PoolMember.
"""

from __future__ import annotations

from ...network.packet import TCP
from ..model import PoolMember, Topology, Vip
from . import nat
from .outcome import DropReason, StepKind
from .packet_context import PacketContext


def balance(context: PacketContext, balancer_id: str | None) -> bool:
    """Redirect a packet for a VIP to a pool member by DNAT, and return whether the packet was for a VIP.

    Args:
        balancer_id: The UUID of the router's load balancer, or None if it has none.

    Raises:
        Stop: The pool has no usable member, so the packet is dropped.
        NotSimulated: The load balancers, pools, VIPs or members were not read in full.
    """
    packet = context.packet
    if balancer_id is None or packet.protocol != TCP:
        return False
    target = (packet.destination, packet.destination_port)
    vips = [vip for vip in enabled_vips(context.topology, balancer_id) if (vip.address, vip.port) == target]
    if not vips:
        return False
    pool = str(vips[0].pool_id)
    members = members_up(context.topology, pool)
    if not members:
        context.drop(DropReason.NO_POOL_MEMBER, detail=pool)
    member = context.choose(members, lambda member: f"the load balancer picks {member.address}")
    nat.apply_dynamic_dnat(context, balancer_id, str(member.address), member.port)
    context.add_step(StepKind.BALANCE)
    return True


def restore_vip(context: PacketContext, balancer_id: str | None) -> bool:
    """Rewrite the source of a pool member's reply back to the VIP, and return whether the packet was such a reply."""
    if balancer_id is None or not nat.reverse_dnat(context, balancer_id):
        return False
    context.add_step(StepKind.BALANCE)
    return True


def enabled_vips(topology: Topology, balancer_id: str) -> list[Vip]:
    """Return a load balancer's enabled VIPs, or an empty list if the load balancer is disabled.

    The VIPs of disabled pools are included. A disabled pool drops the packet, whereas a disabled VIP or load balancer leaves it to the
    router (MidoNet's LoadBalancer.processInbound).

    Raises:
        NotSimulated: The load balancers, pools or VIPs were not read in full.
    """
    if not any(candidate.id == balancer_id and candidate.admin_up for candidate in topology.balancers.all()):
        return []
    pools = {pool.id for pool in topology.pools.all() if pool.balancer_id == balancer_id}
    return [vip for vip in topology.vips.all() if vip.pool_id in pools and vip.admin_up]


def members_up(topology: Topology, pool: str) -> list[PoolMember]:
    """Return the members that get new connections in the pool with this UUID, or an empty list if the pool is disabled.

    Raises:
        NotSimulated: The pools or members were not read in full.
    """
    if not any(candidate.id == pool and candidate.admin_up for candidate in topology.pools.all()):
        return []
    return [member for member in topology.pool_members.all() if member.pool_id == pool and _is_up(member)]


def _is_up(member: PoolMember) -> bool:
    """Return whether a pool member gets new connections. A member with weight 0 gets none (MidoNet's PoolMember.isUp)."""
    return member.admin_up and member.weight > 0 and member.status != "inactive"
