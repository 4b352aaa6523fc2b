# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Explain why the gateways of an edge router do not share their flow state."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from uuid import UUID

from ..model import Port, PortGroup, Topology
from . import names
from .drops import DropExplanation
from .remedies import Command, midonet_cli, remedy

_NEUTRON_MASK = 0x3FB30E769F5001F1250C3C4FB09A6A18  # the bits in which the UUIDs of a Neutron router and its stateful group differ


def unshared_state(topology: Topology, edge: str) -> DropExplanation:
    """Name the uplinks outside the stateful group. The result is the same for every lost reply, so that they have one cause."""
    router = names.device(topology, edge)
    uplinks = sorted(topology.uplinks[edge], key=lambda port: (not port.is_active, names.port(topology, port.id).name))
    group = _stateful_group(topology, edge)
    outsiders = [port for port in uplinks if group is None or port.id not in group.members.known]
    named = [names.port(topology, port.id) for port in outsiders]
    if group:
        text = f"the stateful port group of {router} lacks {names.listing(named)}"
        fix = remedy("Complete the group: `{}` on an API host.", _additions(group.id, outsiders))
        return DropExplanation(named[0], text, fix, is_fault=True, nodes=[group.id])
    # A new group also replaces one that is not stateful: 2015.06 cannot change the flag. That release demands a tenant.
    create = ("port-group", "create", "name", "uplinks", "stateful", "true", "tenant", uplinks[0].device.project or "admin")
    script = str(_additions(Command("$0"), outsiders))
    fix = remedy("Create one: `{} | xargs -r sh -c {}` on an API host.", midonet_cli(create), script)
    return DropExplanation(named[0], f"{router} has no stateful port group for {names.listing(named)}", fix, is_fault=True)


def _stateful_group(topology: Topology, edge: str) -> PortGroup | None:
    """Return the stateful group with the most uplinks of a router, or else the one that Neutron made for them."""
    uplinks = {port.id for port in topology.uplinks[edge]}
    of_neutron = None
    with suppress(ValueError):
        of_neutron = str(UUID(int=UUID(edge).int ^ _NEUTRON_MASK))
    stateful = (group for group in topology.port_groups.values() if group.shares_state)
    candidates = (group for group in stateful if group.id == of_neutron or uplinks & group.member_set)
    return max(candidates, key=lambda group: (len(uplinks & group.member_set), group.id == of_neutron, group.id), default=None)


def _additions(group: str, ports: Sequence[Port]) -> Command:
    return midonet_cli(*(("port-group", group, "add", "member", "port", port.id) for port in ports))
