# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain why the gateways of an edge router do not share their flow state."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from uuid import UUID

from ...texts.shell import Command, advice
from ..model import Port, PortGroup, Topology
from . import names
from .drops import DropExplanation
from .remedies import midonet_cli

_NEUTRON_MASK = 0x3FB30E769F5001F1250C3C4FB09A6A18  # XOR with a Neutron router's UUID gives the UUID of its stateful port group


def unshared_state(topology: Topology, edge_id: str) -> DropExplanation:
    """Explain that some uplinks of an edge router are not in a stateful port group, and give the command that adds them.

    Gateways share flow state only through such a group. The result depends only on the router, so all lost replies get the same cause. At
    least one uplink must be outside the group.
    """
    router = names.device(topology, edge_id)
    uplinks = sorted(topology.uplinks[edge_id], key=lambda port: (not port.is_active, names.port(topology, port.id).name))
    group = _stateful_group(topology, edge_id)
    non_members = [port for port in uplinks if group is None or port.id not in group.members.known]
    named_uplinks = [names.port(topology, port.id) for port in non_members]
    if group:
        text = f"the stateful port group of {router} lacks {names.listing(named_uplinks)}"
        fix = advice(t"Complete the group: `{_add_members_command(group.id, non_members)}` on an API host.")
        return DropExplanation(named_uplinks[0], text, fix, is_fault=True, nodes=[group.id])
    # Create a group even if a stateless one exists, because 2015.06 cannot change the flag. That release also requires a tenant.
    create = ("port-group", "create", "name", "uplinks", "stateful", "true", "tenant", uplinks[0].device.project or "admin")
    script = str(_add_members_command(Command("$0"), non_members))  # xargs passes the new group's UUID as $0
    fix = advice(t"Create one: `{midonet_cli(create)} | xargs -r sh -c {script}` on an API host.")
    return DropExplanation(named_uplinks[0], f"{router} has no stateful port group for {names.listing(named_uplinks)}", fix, is_fault=True)


def _stateful_group(topology: Topology, edge_id: str) -> PortGroup | None:
    """Return the stateful port group that has most of a router's uplinks, or else the one that Neutron created for them, or None."""
    uplinks = {port.id for port in topology.uplinks[edge_id]}
    neutron_group_id = None
    with suppress(ValueError):  # the group's UUID is derived from the router's, which may be malformed
        neutron_group_id = str(UUID(int=UUID(edge_id).int ^ _NEUTRON_MASK))
    stateful = (group for group in topology.port_groups.values() if group.shares_state)
    candidates = (group for group in stateful if group.id == neutron_group_id or uplinks & group.member_set)
    return max(candidates, key=lambda group: (len(uplinks & group.member_set), group.id == neutron_group_id, group.id), default=None)


def _add_members_command(group: str, ports: Sequence[Port]) -> Command:
    return midonet_cli(*(("port-group", group, "add", "member", "port", port.id) for port in ports))
