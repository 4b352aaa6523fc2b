# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The virtual topology as typed, linked objects. Sources fill it; all other code only reads it. See docs/internals/topology-code.md.

listing   lists that know how much of them was read
fields    how a field is declared, with its name in each source, and how it becomes plain data
devices   bridges, routers and their ports; chains: rules and groups; hosts: agents and tunnel zones; services: balancers and containers
neutron   what Neutron asked for; owners: the names of servers and projects
origin    who read the topology, and what was wrong with it
topology  all of these together; gaps: what was not read of it
"""

from __future__ import annotations

from .chains import Chain, Condition, Group, NatTarget, PortGroup, Rule
from .devices import ArpEntry, BgpNetwork, BgpPeer, Bridge, Device, Lease, MacEntry, Port, Route, Router, Subnet
from .hosts import Binding, Host, Interface, Vtep, Zone, ZoneMember
from .neutron import (
    FloatingAddress,
    GroupRule,
    NeutronAgent,
    NeutronNetwork,
    NeutronObjects,
    NeutronPort,
    NeutronResponse,
    NeutronRoute,
    NeutronRouter,
    NeutronSubnet,
    SecurityGroup,
    is_neutrons_own,
)
from .origin import BrokenObject, Change, Origin, SnapshotInfo
from .owners import NameDirectory, Owner
from .partial_collections import NotRead, NotSimulated, PartialCatalog, PartialListing, group_by
from .services import Container, LoadBalancer, Pool, PoolMember, TraceRequest, Vip
from .topology import Topology

__all__ = [
    "ArpEntry",
    "BgpNetwork",
    "BgpPeer",
    "Binding",
    "Bridge",
    "BrokenObject",
    "Chain",
    "Change",
    "Condition",
    "Container",
    "Device",
    "FloatingAddress",
    "Group",
    "GroupRule",
    "Host",
    "Interface",
    "Lease",
    "LoadBalancer",
    "MacEntry",
    "NameDirectory",
    "NatTarget",
    "NeutronAgent",
    "NeutronNetwork",
    "NeutronObjects",
    "NeutronPort",
    "NeutronResponse",
    "NeutronRoute",
    "NeutronRouter",
    "NeutronSubnet",
    "NotRead",
    "NotSimulated",
    "Origin",
    "Owner",
    "PartialCatalog",
    "PartialListing",
    "Pool",
    "PoolMember",
    "Port",
    "PortGroup",
    "Route",
    "Router",
    "Rule",
    "SecurityGroup",
    "SnapshotInfo",
    "Subnet",
    "Topology",
    "TraceRequest",
    "Vip",
    "Vtep",
    "Zone",
    "ZoneMember",
    "group_by",
    "is_neutrons_own",
]
