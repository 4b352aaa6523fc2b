# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare Neutron's objects with MidoNet's copy of them, with NSDB's bindings and with the taps on hosts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import chain
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from ...model import UUID
from ...network.ip import is_ipv4, short_name
from ...topology.explain import names, security_groups
from ...topology.explain.api_repairs import collecting_offers
from ...topology.explain.remedies import remedy
from ...topology.model import NeutronObjects, NeutronPort, NeutronResponse, NeutronRouter, Topology, group_by
from ..agent.bindings import tap_name
from ..agent.transitional_states import TransitionalStates, has_just_migrated
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet
from . import neutron_kinds as kinds
from .neutron_drift_impact import Drift, DriftImpact
from .neutron_fixes import Fixes
from .neutron_kinds import NeutronObject


class NeutronDifference(Struct, kw_only=True):
    host: Annotated[str, "The host on which the port's VM runs; empty for other objects."]
    name: Annotated[str, "The kind of object and its name, or the name of a whole list."]
    key: Annotated[str, "UUID of the object; empty for a whole list."]
    objects: Annotated[list[str], "UUIDs of all objects that differ in this way: several for the rules of one group."]
    difference: Annotated[str | None, "How it differs; empty for a list without differences, null for one that was not compared."] = None
    fix: Annotated[str, "What to do about it."]
    in_use: Annotated[bool, "A running VM is affected by it, or is open to more than was asked for."] = False
    vm_ports: Annotated[list[str], "UUIDs of the ports of those VMs."] = []
    vms: Annotated[str, "The first of them, as a phrase."] = ""
    reason: Annotated[str | None, "Why a list was not compared."] = None


class NeutronService(Struct, kw_only=True):
    host: Annotated[str, "Always empty: Neutron need not run on a host of the inventory."]
    outage: Annotated[str, "How it failed to list its objects; empty if it listed them."]


_MANY = 4  # the rules of one default security group
_ROUTER_PORTS = (kinds.GATEWAY, kinds.INTERFACE)
# A VM that runs on the port is hurt by any other difference, whatever the rules say.
_FILTER_FIELDS = ("security_groups", "port_security", "address_pairs")
_MAX_NAMED_VMS = 5


@fleet_fact("neutron_differences")
def build_neutron_differences(fleet: Fleet, transitional_states: TransitionalStates) -> Built[Iterable[NeutronDifference] | None]:
    """One entry for each object in which Neutron and MidoNet differ, and for each list without one; null when Neutron was not asked."""
    responses = fleet.topology.neutron_answers
    if not _has_neutron(fleet.topology):
        return None, about("not_applicable", "MidoNet is not known to have objects of Neutron")
    if not responses:
        snapshot_info = fleet.topology.origin.reading
        return None, about("unknown", "NSDB was not read in full" if snapshot_info and snapshot_info.unread else "Neutron was not queried")
    response = max(responses, key=lambda response: not _why_not_comparable(response))  # the first comparable one, else the first
    evidence = [{"host": response.host, "item": "topology.neutron"}]
    reason = _why_not_comparable(response)
    if reason:
        return None, about("unknown", reason, (), evidence)
    # The topology may come from another host, and this one's copy is from the same moment as Neutron's lists.
    topology = replace(fleet.topology, neutron=response.copy)
    return _Comparison(fleet, response, topology, transitional_states).differences(), about("known", "", (), evidence)


@fleet_fact("neutron_service")
def build_neutron_service(fleet: Fleet) -> Built[Iterable[NeutronService] | None]:
    """Whether Neutron answers: one entry. Null without Neutron, or without credentials that may list its objects."""
    responses = fleet.topology.neutron_answers
    listed = [response for response in responses if _lists_networks_and_ports(response.objects)]
    failed = [response for response in responses if response.is_outage]
    if not _has_neutron(fleet.topology) or not (listed or failed):
        return None, about("not_applicable", "there is no Neutron, or no login for it")
    response = (listed or failed)[0]
    service = NeutronService(host="", outage="" if listed else str(response.error))
    return [service], about("known", "", (), [{"host": response.host, "item": "topology.neutron"}])


def _has_neutron(topology: Topology) -> bool:
    return any(side.networks or side.ports for side in (topology.neutron, topology.neutrons_own))


def _why_not_comparable(response: NeutronResponse) -> str:
    """Why nothing can be compared; empty when it can."""
    neutron, copy = response.objects, response.copy
    if not _lists_networks_and_ports(neutron):
        return response.error or "Neutron did not list its networks and ports in time"
    if not _lists_networks_and_ports(copy):
        return response.error or "MidoNet's copy of Neutron's networks and ports was not read"
    has_networks = neutron.networks or copy.networks
    if has_networks and set(neutron.networks).isdisjoint(set(copy.networks)):
        return "Neutron and MidoNet have no network in common: the credentials are for another cloud, or NSDB is empty"
    return ""


def _lists_networks_and_ports(side: NeutronObjects) -> bool:
    return side.networks.was_read and side.ports.was_read


class _Comparison:
    """Neutron against MidoNet's copy, limited to the objects that both must have."""

    def __init__(self, fleet: Fleet, response: NeutronResponse, topology: Topology, transitional_states: TransitionalStates) -> None:
        neutron = response.objects
        malformed = (objects.malformed for objects in response.copy.catalogs.values())
        self._left_out = set(response.changing).union(*malformed)
        for side in (neutron, response.copy):  # NSDB keeps a rule inside its group
            self._left_out |= _ids_referring_to(side.security_group_rules.values(), "group", self._left_out)
        self._fleet = fleet
        self._transitional_states = transitional_states
        self._neutron = neutron
        self._topology = topology
        self._copy = topology.neutron
        self._host_by_tap = _hosts_by_active_link(fleet)
        self._compared_ids = _relevant_ids(neutron, self._copy, self._host_by_tap).difference(self._left_out)
        self._fixes = Fixes(fleet, neutron, topology, self._vm_host)

    def differences(self) -> list[NeutronDifference]:
        """One entry per difference. A kind of object without any gets one entry: that it matches, or why it was not compared."""
        doubts = {kind: self._why_not_compared(kind) for kind in kinds.KINDS}
        drifts = {kind: self._drifts(kind) for kind, doubt in doubts.items() if not doubt}
        with collecting_offers():  # and discarding them: they are for an imagined topology
            impact = DriftImpact(self._topology, self._neutron, list(chain.from_iterable(drifts.values())))
        entries = []
        for kind, doubt in doubts.items():
            found = [] if doubt else [*self._drift_entries(drifts[kind], impact), *self._further_entries(kind, drifts[kind])]
            entries += found or [_entry(kind.list_name.replace("_", " "), "", None if doubt else "", reason=doubt or None)]
        return entries

    def _sides(self, kind: kinds.Kind) -> tuple[dict[str, NeutronObject], dict[str, NeutronObject]]:
        return self._neutron.catalogs[kind.list_name], self._copy.catalogs[kind.list_name]

    def _why_not_compared(self, kind: kinds.Kind) -> str:
        """Why this kind cannot be compared, or "". If one side lists none and the other many, the listing is probably bad."""
        plural = kind.list_name.replace("_", " ")
        if not self._neutron.catalogs[kind.list_name].is_whole or not self._copy.catalogs[kind.list_name].is_whole:
            return f"Neutron or MidoNet did not list its {plural}"
        in_neutron, in_midonet = self._sides(kind)
        count = len(self._compared_ids.intersection([*in_neutron, *in_midonet]))
        if (in_neutron and in_midonet) or count < _MANY:
            return ""
        empty_side, full_side = ("MidoNet", "Neutron") if in_neutron else ("Neutron", "MidoNet")
        return f"{empty_side} lists no {plural} although {full_side} has {count}, so the listing is not trusted"

    def _drifts(self, kind: kinds.Kind) -> list[Drift]:
        in_neutron, in_midonet = self._sides(kind)
        listed_ids = in_neutron.keys() | in_midonet.keys()
        pairs = (Drift(kind, in_neutron.get(uuid), in_midonet.get(uuid)) for uuid in sorted(listed_ids & self._compared_ids))
        return [pair for pair in pairs if _how_it_differs(pair)]

    def _drift_entries(self, drifts: Sequence[Drift], impact: DriftImpact) -> Iterator[NeutronDifference]:
        """One entry per differing object, with the VMs that it hurts. A group's rules that the same side lacks share one entry."""
        for together in group_by(drifts, _grouping_key).values():
            first = together[0]
            ports = [getattr(side, "port_id", None) or side.id for side in (first.in_neutron, first.in_midonet) if side]
            host = next(filter(None, map(self._vm_host, ports)), "")
            vms = list(dict.fromkeys(vm for drift in together for vm in impact.vms_affected_by(drift)))
            text = UUID.sub(lambda uuid: self._names.get(uuid[0]) or uuid[0], _how_it_differs(first, len(together)))
            entry = _entry(self._label(together), first.either.id, text, self._fixes.of(together), host)
            assumed = sorted(set(filter(self._vm_host, ports))) if host and self._affects_any_vm(first) else []
            entry.objects = [drift.either.id for drift in together]
            entry.vm_ports = vms or assumed
            entry.in_use = bool(entry.vm_ports)
            entry.vms = names.listing((names.port(self._topology, vm).name for vm in vms), _MAX_NAMED_VMS)
            yield entry

    def _affects_any_vm(self, drift: Drift) -> bool:
        """Whether to assume that the port's VM is hurt. False if only filter fields differ and the rules are known to simulate them."""
        if drift.in_neutron is None or drift.in_midonet is None or not self._topology.rules.known:
            return True
        return any(field.name not in _FILTER_FIELDS for field in kinds.differing_fields(drift.kind, drift.in_neutron, drift.in_midonet))

    def _label(self, together: Sequence[Drift]) -> str:
        kind, first = together[0].kind, together[0].either
        if kind is kinds.RULES:
            rules = [drift.either for drift in together]
            listed = names.listing(f"{rule.id} ({security_groups.describe(self._topology, rule)})" for rule in rules)
            return f"rule{'s' if len(rules) > 1 else ''} {listed} of {names.group(self._topology, first.group)}"
        if getattr(first, "kind", None) in _ROUTER_PORTS:
            role = first.kind.removeprefix("network:router_")
            return f"the {role} {', '.join(first.addresses or ())} of {names.from_list('router', first.device_id, self._routers)}"
        spellings = (getattr(first, field, None) for field in ("address", "name", "prefix"))
        name = next(filter(None, spellings), ", ".join(getattr(first, "addresses", None) or ()))
        return f"{kind.label} {name or first.id}"

    @cached_property
    def _names(self) -> dict[str, str | None]:
        """The names of ports and security groups, by UUID."""
        named: list[NeutronObject] = []
        for side in (self._copy, self._neutron):
            named += [*side.ports.values(), *side.security_groups.values()]
        return {entry.id: entry.name for entry in named}

    @property
    def _routers(self) -> dict[str, NeutronRouter]:
        return {**self._copy.routers, **self._neutron.routers}

    def _further_entries(self, kind: kinds.Kind, drifts: Sequence[Drift]) -> Iterator[NeutronDifference]:
        """Problems that comparing fields does not find: objects in state ERROR, wrong port bindings, and wrong MTUs."""
        in_neutron, in_midonet = self._sides(kind)
        in_both = [in_neutron[uuid] for uuid in sorted(self._compared_ids.intersection(in_neutron, in_midonet))]
        left_out = {drift.either.id for drift in drifts}.union(self._left_out)
        for uuid, wanted in sorted(in_neutron.items()):
            if getattr(wanted, "status", None) == "error" and uuid not in left_out:
                yield self._error_entry(Drift(kind, wanted, in_midonet.get(uuid)))
        if kind is kinds.PORTS:
            yield from self._compare_bindings(in_both)
        if kind is kinds.NETWORKS:
            yield from self._compare_mtus(in_both)

    def _error_entry(self, pair: Drift) -> NeutronDifference:
        """The entry for an object in state ERROR. An uncompared one (a free floating IP) may be another driver's, so gets no repair."""
        label, uuid = self._label([pair]), pair.either.id
        if uuid not in self._compared_ids:
            return _entry(label, uuid, "is in state ERROR in Neutron", f"Search the log of neutron-server for {uuid} to see what failed.")
        return _entry(label, uuid, "is in state ERROR in Neutron, so MidoNet has missed or refused an update of it", self._fixes.of([pair]))

    def _compare_mtus(self, networks: Iterable[NeutronObject]) -> Iterator[NeutronDifference]:
        """Networks whose DHCP MTU differs from Neutron's. Subnets that set none use the agent's, which the overlay checks cover."""
        subnets = group_by(self._topology.subnets.known, lambda subnet: subnet.bridge_id)
        for network in networks:
            given = {subnet.mtu for subnet in subnets.get(network.id, ()) if subnet.mtu and subnet.enabled is not False}
            if network.mtu and given - {network.mtu}:
                text = f"has the MTU {network.mtu} in Neutron, but MidoNet's DHCP gives {names.listing(sorted(given))}"
                fix = remedy("If DHCP is right, run `openstack network set --mtu {} {}`.", min(given), network.id)
                yield _entry(f"network {network.name or network.id}", network.id, text, fix)

    def _vm_host(self, port_id: str) -> str:
        """The host on which a VM is attached to the port's tap; empty if there is none."""
        return self._host_by_tap.get(tap_name(port_id), "")

    def _compare_bindings(self, ports: Iterable[NeutronObject]) -> Iterator[NeutronDifference]:
        """Ports of running VMs that NSDB lacks, or that Neutron binds elsewhere. NSDB against the hosts is in taps.py."""
        fleet = self._fleet
        nsdb_ports = fleet.topology.ports
        if not nsdb_ports.was_read or not fleet.knows_hosts("topology.rest"):
            return
        bound_to = {port.id: fleet.member(port.host_id or "") for port in nsdb_ports.values()}
        outside_inventory = _hosts_outside_inventory(fleet)
        for port in ports:
            vm_host = self._vm_host(port.id)
            if not vm_host or port.id in self._transitional_states:
                continue
            name = f"port {port.name or port.id}"
            if nsdb_ports.lacks(port.id):
                text = "exists in Neutron but has no virtual port in NSDB"
                yield replace(_entry(name, port.id, text, self._fixes.without_virtual_port(port.id), vm_host), in_use=True)
            elif bound_to.get(port.id) == vm_host:
                other_host = _bound_host_without_tap(fleet, port, outside_inventory)
                if other_host not in ("", vm_host) and not has_just_migrated(fleet.topology, nsdb_ports[port.id], fleet.by_name[vm_host]):
                    text = f"is bound to {other_host} in Neutron but to {vm_host} in MidoNet"
                    yield replace(_entry(name, port.id, text, self._fixes.bound_elsewhere(port.id), vm_host), in_use=True)


def _entry(name: str, key: str, difference: str | None, fix: str = "", host: str = "", reason: str | None = None) -> NeutronDifference:
    return NeutronDifference(host=host, name=name, key=key, objects=[key], difference=difference, fix=fix, reason=reason)


def _grouping_key(drift: Drift) -> str:
    """A key that is shared by one security group's rules that the same side lacks, and unique for any other drift."""
    is_whole_rule = drift.kind is kinds.RULES and None in (drift.in_neutron, drift.in_midonet)
    if is_whole_rule and drift.either.protocol not in security_groups.REFUSED_PROTOCOLS:
        return f"{drift.either.group} {drift.in_neutron is None}"
    return str(drift.either.id)


def _how_it_differs(drift: Drift, count: int = 1) -> str:
    """The rest of a sentence about `count` such objects; empty if the sides agree."""
    in_neutron = drift.in_neutron
    exists = "exists" if count == 1 else "exist"
    if in_neutron is None:
        return f"{exists} in MidoNet but not in Neutron"
    failed = ", and is in state ERROR" if getattr(in_neutron, "status", None) == "error" else ""
    if drift.in_midonet is None:
        return f"{exists} in Neutron but not in MidoNet{failed}"
    texts = [
        (field.label, field.text(in_neutron), field.text(drift.in_midonet))
        for field in kinds.differing_fields(drift.kind, in_neutron, drift.in_midonet)
    ]
    clauses = [
        f"{f'{label} {wanted}' if wanted else f'no {label}'} in Neutron but {made or 'none'} in MidoNet" for label, wanted, made in texts
    ]
    return f"has {', and '.join(clauses)}{failed}" if clauses else ""


def _hosts_by_active_link(fleet: Fleet) -> dict[str, str]:
    """By interface name, the agent host on which it has a carrier. A tap has one while a VM is attached."""
    return {name: host.name for host in fleet.agents for name, link in host.all_links.items() if link["carrier"]}


def _hosts_outside_inventory(fleet: Fleet) -> set[str]:
    """The short names of NSDB's hosts that the inventory lacks."""
    return {short_name(host.name or "") for host in fleet.topology.hosts.values() if not fleet.member(host.id)}


def _bound_host_without_tap(fleet: Fleet, port: NeutronObject, outside_inventory: set[str]) -> str:
    """The MidoNet host that Neutron binds a port to; empty if there is none, or if it has the port's tap."""
    name: str = port.host or ""
    host = fleet.by_name.get(fleet.named(name) or fleet.named(short_name(name)))
    if host is None:
        return name if short_name(name) in outside_inventory else ""
    # During a migration both hosts have the tap.
    if host.link(tap_name(port.id)):
        return ""
    return host.name


def _relevant_ids(neutron: NeutronObjects, copy: NeutronObjects, host_by_tap: Mapping[str, str]) -> set[str]:
    """UUIDs of the objects that both sides must have. Neutron may serve other drivers too, and makes some ports and groups for itself."""
    networks = _midonet_networks(neutron, copy)
    ports = [*_vm_ports(neutron, networks, host_by_tap), *_vm_ports(copy, networks, host_by_tap)]
    # Neutron lists the groups of the projects that use any. One that MidoNet lacks matters only if a port has it.
    groups = {group for port in ports for group in port.security_groups or ()} & set(neutron.security_groups)
    groups_in_both = set(neutron.security_groups) & set(copy.security_groups)
    relevant = networks | {port.id for port in ports} | groups | _router_ids(neutron, copy, networks)
    for side in (neutron, copy):
        relevant |= _ids_referring_to(side.subnets.values(), "network_id", set(neutron.networks) & set(copy.networks))
        relevant |= _ids_referring_to(side.floating_ips.values(), "port_id", relevant)
        relevant |= _ids_referring_to(side.security_group_rules.values(), "group", groups_in_both)
    return relevant


def _router_ids(neutron: NeutronObjects, copy: NeutronObjects, networks: set[str]) -> set[str]:
    """The routers that MidoNet has or that are on its networks, and the ports of those that both sides have."""
    ports = [port for side in (neutron, copy) for port in side.ports.values() if port.kind in _ROUTER_PORTS]
    ports = [port for port in ports if port.network_id in networks and any(map(is_ipv4, port.addresses or ()))]
    in_both = set(neutron.routers) & set(copy.routers)
    # Older records lack a port's router.
    lists_router_ports = any(port.kind in _ROUTER_PORTS and port.device_id for port in neutron.ports.values())
    routers = set(copy.routers) | {port.device_id for port in ports if port.device_id}
    return routers | (_ids_referring_to(ports, "device_id", in_both) if lists_router_ports else set())


def _midonet_networks(neutron: NeutronObjects, copy: NeutronObjects) -> set[str]:
    """The networks that MidoNet has, and Neutron's other networks of the same types."""
    copied = set(copy.networks)
    networks = neutron.networks.values()
    types = {network.kind for network in networks if network.id in copied}
    return copied | {network.id for network in networks if network.kind in types}


def _vm_ports(side: NeutronObjects, networks: set[str], host_by_tap: Mapping[str, str]) -> Iterator[NeutronPort]:
    for port in side.ports.values():
        is_on_midonet = port.network_id is None or port.network_id in networks
        belongs_to_vm = str(port.kind).startswith("compute:") or tap_name(port.id) in host_by_tap
        if is_on_midonet and belongs_to_vm:
            yield port


def _ids_referring_to(resources: Iterable[NeutronObject], field: str, targets: set[str]) -> set[str]:
    return {resource.id for resource in resources if getattr(resource, field) in targets}
