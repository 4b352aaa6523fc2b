# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A topology from a sketch: flat lists of dicts, which a test can change freely before the linked model is built from them.

A dict has the fields of its class in the model, without the "_id" of references, and names its owner: {"router": "r", "port": "uplink"}.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import model
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Topology
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.port_roles import assign_roles

Sketch = dict[str, Any]

_CATALOGS = {
    "hosts": model.Host,
    "zones": model.Zone,
    "ports": model.Port,
    "bridges": model.Bridge,
    "chains": model.Chain,
    "balancers": model.LoadBalancer,
    "pools": model.Pool,
    "vips": model.Vip,
    "pool_members": model.PoolMember,
}
_NEUTRON = {
    "networks": model.NeutronNetwork,
    "ports": model.NeutronPort,
    "subnets": model.NeutronSubnet,
    "routers": model.NeutronRouter,
    "floating_ips": model.FloatingAddress,
    "security_groups": model.SecurityGroup,
    "security_group_rules": model.GroupRule,
}
_NESTED = {"routes": model.devices.HostRoute, "options": model.devices.DhcpOption}


def built(sketch: Sketch | Topology, unread: Collection[str] = (), is_whole: bool = False) -> Topology:
    """Build the topology from a sketch.

    With `is_whole`, every list counts as fully read, except those in `unread`, such as "ports" or "front.mac_table".
    """
    if isinstance(sketch, Topology):
        return sketch
    topology = Topology(neutron=_neutron(sketch.get("neutron_copy", {})))
    for name, model_class in _CATALOGS.items():
        if sketch.get(name) is not None:
            getattr(topology, name).fill((_object(model_class, entry) for entry in sketch[name]), is_whole and name not in unread)
    topology.routers.fill(map(_router, sketch.get("routers", ())), is_whole)
    topology.link()
    for bridge in topology.bridges.with_stubs():  # as if it came from the API
        bridge.ports.location = bridge.router_ports.location = "/ports"
    if "neutron" in sketch:
        topology.neutron_answers.append(model.NeutronResponse("api1", _neutron(sketch["neutron"]), topology.neutron))
    _add_owned_lists(topology, sketch)
    if is_whole:
        _complete_lists(topology, unread)
    assign_roles(topology)
    return topology


def _object(model_class: Any, entry: Mapping[str, Any], without: Collection[str] = ()) -> Any:
    names = model_class.__struct_fields__
    given = {name: value for name, value in entry.items() if value is not None and name not in without}
    given |= {name: [nested(**part) for part in given[name]] for name, nested in _NESTED.items() if name in given}
    return model_class(**{f"{name}_id" if f"{name}_id" in names else name: value for name, value in given.items()})


def _router(entry: Mapping[str, Any]) -> model.Router:
    router = _object(model.Router, entry, without=("in_filters", "out_filters"))
    router.redirect_filter, router.in_filter = [None, None, *entry.get("in_filters", ())][-2:]
    router.forward_filter, router.out_filter = [None, None, *entry.get("out_filters", ())][-2:]
    return router


def _rule(entry: Mapping[str, Any]) -> model.Rule:
    matches = {name: value for name, value in entry.items() if name in model.Condition.__struct_fields__}
    targets = [
        model.NatTarget(addresses.split("-")[0], addresses.split("-")[-1], *ports)
        for addresses, ports in zip(entry.get("targets", ()), entry.get("target_ports", ()), strict=True)
    ]
    with_parts = {**entry, "condition": model.Condition(**matches), "nat_targets": targets}
    return _object(model.Rule, with_parts, without=(*matches, "targets", "target_ports"))


def _neutron(lists: Sketch) -> model.NeutronObjects:
    objects = model.NeutronObjects()
    for name, entries in lists.items():
        objects.catalogs[name].fill(_object(_NEUTRON[name], entry) for entry in entries)
    return objects


def _add(listing: model.PartialListing[Any], entry: object) -> None:
    listing.fill([*listing.known, entry], is_whole=False)


def _add_owned_lists(topology: Topology, sketch: Sketch) -> None:
    for entry in sketch.get("members") or ():
        _add(topology.zones.resolve(entry["zone"]).members, _object(model.ZoneMember, entry))
    for entry in sketch.get("interfaces", ()):
        _add(topology.hosts[entry["host"]].interfaces, _object(model.Interface, entry, without=["host"]))
    for entry in sketch.get("bindings", ()):
        _add(topology.hosts.resolve(entry["host_id"]).bindings, _object(model.Binding, entry))
    for entry in sketch.get("routes", ()):
        _add(topology.routers.resolve(entry["router"]).routes, _object(model.Route, entry))
    for entry in sketch.get("rules", ()):
        _add(topology.rules_of(entry["chain"]), _rule(entry))
    for uuid, members in sketch.get("groups", {}).items():
        topology.address_groups[uuid] = topology.port_groups[uuid] = model.PortGroup(uuid)
        topology.port_groups[uuid].members.fill(members)
    _add_lists_of_bridges(topology, sketch)


def _add_lists_of_bridges(topology: Topology, sketch: Sketch) -> None:
    """Add the lists that belong to bridges; a lease that names no subnet goes into its bridge's first subnet."""
    bridges = topology.bridges
    for entry in sketch.get("subnets", ()):
        _add(bridges.resolve(entry["bridge"]).subnets, _object(model.Subnet, entry))
    for entry in sketch.get("leases", ()):
        subnet = next(subnet for subnet in bridges[entry["bridge"]].subnets.known if entry.get("subnet") in (None, subnet.network))
        _add(subnet.leases, _object(model.Lease, entry, without=["subnet"]))
    for entry in sketch.get("table_entries", ()):
        if entry.get("address"):
            _add(bridges.resolve(entry["bridge"]).arp_table, _object(model.ArpEntry, entry))
        else:
            _add(bridges.resolve(entry["bridge"]).mac_table, _object(model.MacEntry, entry))


def _complete_lists(topology: Topology, unread: Collection[str]) -> None:
    lists: dict[str, Any] = {f"{router.id}.routes": router.routes for router in topology.routers.values()}
    lists |= {f"{zone.id}.members": zone.members for zone in topology.zones.values()}
    lists |= {f"{chain.id}.rules": chain.rules for chain in topology.chains.values()}
    lists |= {f"{subnet.network}.leases": subnet.leases for subnet in topology.subnets.known}
    for name in ("subnets", "mac_table", "arp_table"):
        lists |= {f"{bridge.id}.{name}": getattr(bridge, name) for bridge in topology.bridges.values()}
    for name, listing in lists.items():
        listing.fill(listing.known, is_whole=name not in unread)
        listing.location = name
