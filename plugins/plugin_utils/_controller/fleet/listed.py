# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""NSDB's lists, for code that treats a list that the API did not return as empty. Fleet.topology has None for those."""

from __future__ import annotations

from ....module_utils._host.facts.topology import Binding, Host, Port, Router, RouterPort
from .index import Fleet


def hosts(fleet: Fleet) -> list[Host]:
    """Agent hosts."""
    return fleet.topology["hosts"] or []


def bindings(fleet: Fleet) -> list[Binding]:
    """Bindings of virtual ports to interfaces."""
    return fleet.topology["bindings"] or []


def routers(fleet: Fleet) -> list[Router]:
    """Virtual routers."""
    return fleet.topology["routers"] or []


def router_ports(fleet: Fleet) -> list[RouterPort]:
    """Ports of virtual routers."""
    return fleet.topology["ports"] or []


def all_ports(fleet: Fleet) -> list[Port]:
    """Ports of virtual routers and bridges."""
    return fleet.topology["all_ports"] or []
