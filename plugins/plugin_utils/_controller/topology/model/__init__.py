# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The virtual topology as typed, linked objects. Start at topology.Topology, and see docs/internals/architecture.md.

The sources package fills the model, and other code reads it.

topology              the container for all objects
devices               bridges, routers and their ports
chains                rule chains, address groups and port groups
hosts                 agents and tunnel zones
services              load balancers, service containers and the other plain kinds of object
kinds                 what the declaration of a plain kind consists of
neutron               Neutron's objects
owners                the names of VMs and projects
vm_addresses          the addresses of VMs that Neutron does not know
uplinks               which bound router ports lead to the internet
releases              what the agents of the two generations do differently
origin                where the topology was read, and which objects were malformed
history               the changes in ZooKeeper's transaction log
gaps                  descriptions of the parts that were not read
partial_collections   lists that record whether they were read in full
fields                field declarations, and conversion to plain data
"""

from __future__ import annotations

from .chains import Chain, Condition, Group, NatTarget, PortGroup, Rule
from .devices import ArpEntry, BgpNetwork, BgpPeer, Bridge, Device, Lease, MacEntry, Port, Route, Router, RouterArpEntry, Subnet
from .hosts import Binding, Host, Interface, Zone, ZoneMember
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
    is_neutron_service_port,
)
from .origin import BrokenObject, Change, Origin, SnapshotInfo
from .owners import NameDirectory, Owner
from .partial_collections import NotRead, NotSimulated, PartialCatalog, PartialListing
from .services import Container, LoadBalancer, Pool, PoolMember, TraceRequest, Vip, Vtep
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
    "RouterArpEntry",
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
    "is_neutron_service_port",
]
