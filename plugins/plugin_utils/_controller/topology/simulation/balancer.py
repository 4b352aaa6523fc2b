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
    members = members_used(context.topology, pool, context.first_port.host_id if context.first_port else None)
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
    """Return the members of the pool with this UUID that are enabled, and not found down by its monitor. A disabled pool has none.

    Raises:
        NotSimulated: The pools or members were not read in full.
    """
    return [member for member in _enabled_members(topology, pool) if member.status != "inactive"]


def members_used(topology: Topology, pool: str, host_id: str | None) -> list[PoolMember]:
    """Return the members to which the agent on this host sends new connections. Without a host, the monitor's view is taken.

    An agent reads only its own host's reports of a version 2 monitor, and uses a member that has none there (MidoNet's PoolMapper).

    Raises:
        NotSimulated: The pools or members were not read in full.
    """

    def status(member: PoolMember) -> str | None:
        return member.status if member.status_by_host is None or host_id is None else member.status_by_host.get(host_id)

    return [member for member in _enabled_members(topology, pool) if status(member) != "inactive"]


def _enabled_members(topology: Topology, pool: str) -> list[PoolMember]:
    """Return the enabled members of an enabled pool, except those with weight 0, which get no connections (MidoNet's PoolMember.isUp)."""
    if not any(candidate.id == pool and candidate.admin_up for candidate in topology.pools.all()):
        return []
    return [member for member in topology.pool_members.all() if member.pool_id == pool and member.admin_up and member.weight > 0]
