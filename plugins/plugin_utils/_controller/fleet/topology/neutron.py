# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare Neutron's objects with MidoNet's copy of them, with NSDB's bindings and with the taps on hosts.

MidoNet keeps a copy of Neutron's objects in NSDB. Neutron and that copy are the two "sides", and a "drift" is an object on which they
disagree.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import chain
from typing import Annotated

from msgspec import Struct
from msgspec.structs import replace

from ...grouping import group_by
from ...model import UUID
from ...network.ip import is_ipv4, short_name
from ...texts.shell import advice
from ...topology.explain import names, security_groups
from ...topology.explain.api_repairs import collecting_offers
from ...topology.model import NeutronObjects, NeutronPort, NeutronResponse, NeutronRouter, Topology
from ..agent.bindings import tap_name
from ..builders import fleet_fact
from ..entry import Built, about
from ..index import Fleet
from ..vm.transitional_states import TransitionalStates, has_just_migrated
from . import neutron_kinds as kinds
from .neutron_drift_impact import Drift, DriftImpact
from .neutron_fixes import Fixes
from .neutron_kinds import NeutronObject
from .neutron_scope import had_neutrons_version, within_listed_projects


class NeutronDifference(Struct, kw_only=True):
    """A difference between Neutron and MidoNet, or the result for a whole list of objects without any."""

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
    """The availability of Neutron's API."""

    host: Annotated[str, "Always empty: Neutron need not run on a host of the inventory."]
    outage: Annotated[str, "How it failed to list its objects; empty if it listed them."]


_MIN_SUSPICIOUS_COUNT = 4  # as many objects as one default security group has rules
_ROUTER_PORT_OWNERS = (kinds.GATEWAY, kinds.INTERFACE)
# Whether these port fields affect a VM depends on the rules. A difference in any other field is assumed to affect it.
_FILTER_FIELDS = ("security_groups", "port_security", "address_pairs")
_MAX_NAMED_VMS = 5


@fleet_fact("neutron_differences")
def build_neutron_differences(fleet: Fleet, transitional_states: TransitionalStates) -> Built[Iterable[NeutronDifference] | None]:
    """List the objects that differ between Neutron and MidoNet; null if Neutron was not queried or nothing can be compared.

    A kind of object without differences gets a single entry.
    """
    responses = list(map(within_listed_projects, fleet.topology.neutron_answers))
    if not _has_neutron(fleet.topology):
        return None, about("not_applicable", "MidoNet is not known to have objects of Neutron")
    if not responses:
        snapshot_info = fleet.topology.origin.reading
        return None, about("unknown", "NSDB was not read in full" if snapshot_info and snapshot_info.unread else "Neutron was not queried")
    comparable = [response for response in responses if not _why_not_comparable(response)]
    response = comparable[0] if comparable else responses[0]
    evidence = [{"host": response.host, "item": "topology.neutron"}]
    reason = _why_not_comparable(response)
    if reason:
        return None, about("unknown", reason, shared=evidence)
    # Use the copy that was read together with Neutron's lists. The fleet's topology may come from another host and moment.
    topology = replace(fleet.topology, neutron=fleet.topology.neutron if response.projects else response.copy)
    return _Comparison(fleet, response, topology, transitional_states).differences(), about(shared=evidence)


@fleet_fact("neutron_service")
def build_neutron_service(fleet: Fleet) -> Built[Iterable[NeutronService] | None]:
    """Report in one entry whether Neutron responds; null without Neutron, or without credentials that may list its objects."""
    responses = fleet.topology.neutron_answers
    listed = [response for response in responses if _lists_networks_and_ports(response.objects)]
    failed = [response for response in responses if response.is_outage]
    if not _has_neutron(fleet.topology) or not (listed or failed):
        return None, about("not_applicable", "there is no Neutron, or no login for it")
    whole = [response for response in listed if not response.is_outage]
    response = (whole or failed)[0]
    service = NeutronService(host="", outage="" if whole else str(response.error))
    return [service], about(shared=[{"host": response.host, "item": "topology.neutron"}])


def _has_neutron(topology: Topology) -> bool:
    """Return whether the cloud is known to use Neutron: MidoNet's copy or Neutron's own lists contain a network or a port."""
    return any(side.networks or side.ports for side in (topology.neutron, topology.neutron_api_objects))


def _why_not_comparable(response: NeutronResponse) -> str:
    """Return the reason why Neutron's response cannot be compared with MidoNet's copy of its objects, or "" if it can."""
    neutron = response.objects
    copy = response.copy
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
    """A comparison of Neutron's objects with MidoNet's copy, limited to the objects that both must have."""

    def __init__(self, fleet: Fleet, response: NeutronResponse, topology: Topology, transitional_states: TransitionalStates) -> None:
        """Select the objects to compare, excluding any that are malformed in NSDB or that changed while they were being read.

        Args:
            topology: The virtual topology, with the copy of Neutron's objects from which response.copy comes.
            transitional_states: The ports whose VM is in a transitional state. Their bindings are not compared.
        """
        neutron = response.objects
        malformed = (objects.malformed for objects in response.copy.catalogs.values())
        self._excluded_ids = set(response.changing).union(*malformed)
        for side in (neutron, response.copy):  # NSDB stores rules inside their group, so they are excluded with it
            self._excluded_ids |= _ids_referring_to(side.security_group_rules.values(), "group", self._excluded_ids)
        self._fleet = fleet
        self._transitional_states = transitional_states
        self._neutron = neutron
        self._listing_began_s = response.began_s
        self._topology = topology
        self._midonet_copy = response.copy
        self._host_by_tap = _hosts_by_active_link(fleet)
        self._compared_ids = _relevant_ids(neutron, self._midonet_copy, self._host_by_tap).difference(self._excluded_ids)
        self._fixes = Fixes(fleet, neutron, topology, self._vm_host)

    def differences(self) -> list[NeutronDifference]:
        """Return an entry for each difference between Neutron and MidoNet.

        A kind of object without any gets a single entry, which shows that it matches or why it was not compared.
        """
        skip_reasons = {kind: self._why_not_compared(kind) for kind in kinds.KINDS}
        drifts = {kind: self._find_drifts(kind) for kind, skip_reason in skip_reasons.items() if not skip_reason}
        # DriftImpact verifies a hypothetical topology, so the repairs that it suggests on the way are caught here and discarded.
        with collecting_offers():
            impact = DriftImpact(self._topology, self._neutron, list(chain.from_iterable(drifts.values())))
        entries = []
        for kind, skip_reason in skip_reasons.items():
            plural = kind.list_name.replace("_", " ")
            if skip_reason:
                entries.append(_difference_entry(plural, key="", difference=None, reason=skip_reason))
                continue
            found = [*self._drift_entries(drifts[kind], impact), *self._error_binding_and_mtu_entries(kind, drifts[kind])]
            entries += found or [_difference_entry(plural, key="", difference="")]
        return entries

    def _objects_of_kind(self, kind: kinds.Kind) -> tuple[dict[str, NeutronObject], dict[str, NeutronObject]]:
        """Return the objects of one kind as (Neutron's, MidoNet's), each keyed by UUID."""
        return self._neutron.catalogs[kind.list_name], self._midonet_copy.catalogs[kind.list_name]

    def _why_not_compared(self, kind: kinds.Kind) -> str:
        """Return the reason why objects of this kind cannot be compared, or "" if they can.

        If one side lists none and the other lists many, a faulty listing is more likely than a real difference.
        """
        plural = kind.list_name.replace("_", " ")
        if not self._neutron.catalogs[kind.list_name].is_whole or not self._midonet_copy.catalogs[kind.list_name].is_whole:
            return f"Neutron or MidoNet did not list its {plural}"
        in_neutron, in_midonet = self._objects_of_kind(kind)
        count = len(self._compared_ids.intersection([*in_neutron, *in_midonet]))
        if (in_neutron and in_midonet) or count < _MIN_SUSPICIOUS_COUNT:
            return ""
        empty_side, full_side = ("MidoNet", "Neutron") if in_neutron else ("Neutron", "MidoNet")
        return f"{empty_side} lists no {plural} although {full_side} has {count}, so the listing is not trusted"

    def _find_drifts(self, kind: kinds.Kind) -> list[Drift]:
        """Return the compared objects of one kind that Neutron or MidoNet lacks, or whose fields differ, sorted by UUID."""
        in_neutron, in_midonet = self._objects_of_kind(kind)
        listed_ids = in_neutron.keys() | in_midonet.keys()
        pairs = (Drift(kind, in_neutron.get(uuid), in_midonet.get(uuid)) for uuid in sorted(listed_ids & self._compared_ids))
        differing = [pair for pair in pairs if _describe_drift(pair)]  # the description is empty if the two versions agree
        return [pair for pair in differing if not had_neutrons_version(self._topology, pair, self._listing_began_s)]

    def _drift_entries(self, drifts: Sequence[Drift], impact: DriftImpact) -> Iterator[NeutronDifference]:
        """Yield an entry for each object that differs between Neutron and MidoNet, with its fix and the VMs that it affects.

        Rules of one security group that the same side lacks share an entry. If `impact` finds no affected VM, a VM that runs on the
        object's own port may still be assumed to be affected.
        """
        for drift_group in group_by(drifts, _grouping_key).values():
            first = drift_group[0]
            # A floating IP refers to its port by port_id. For a port, the object's own ID is the port ID.
            ports = [getattr(side, "port_id", None) or side.id for side in (first.in_neutron, first.in_midonet) if side]
            host = next(filter(None, map(self._vm_host, ports)), "")
            vms = list(dict.fromkeys(vm for drift in drift_group for vm in impact.vms_affected_by(drift)))
            text = self._replace_uuids(_describe_drift(first, len(drift_group)))
            entry = _difference_entry(self._label(drift_group), first.existing_version.id, text, self._fixes.for_drifts(drift_group), host)
            assumed_vms = sorted(set(filter(self._vm_host, ports))) if host and self._assumes_vm_affected(first) else []
            entry.objects = [drift.existing_version.id for drift in drift_group]
            entry.vm_ports = vms or assumed_vms
            entry.in_use = bool(entry.vm_ports)
            entry.vms = names.listing((names.port(self._topology, vm).name for vm in vms), _MAX_NAMED_VMS)
            yield entry

    def _replace_uuids(self, text: str) -> str:
        """Replace the UUIDs of ports and security groups in a text by their names, where they have one."""
        return UUID.sub(lambda match: self._name_by_uuid.get(match[0]) or match[0], text)

    def _assumes_vm_affected(self, drift: Drift) -> bool:
        """Return whether to assume, without proof, that a difference affects the VM running on the object's port.

        The exception is a port that differs only in its filter settings: if MidoNet's rules were read, the simulation decides instead.
        """
        if drift.in_neutron is None or drift.in_midonet is None or not self._topology.rules.known:
            return True
        return any(field.name not in _FILTER_FIELDS for field in kinds.differing_fields(drift.kind, drift.in_neutron, drift.in_midonet))

    def _label(self, drift_group: Sequence[Drift]) -> str:
        """Return a display name for a differing object, such as "port web1", or for several rules of one security group."""
        kind = drift_group[0].kind
        first = drift_group[0].existing_version
        if kind is kinds.RULES:
            rules = [drift.existing_version for drift in drift_group]
            listed = names.listing(f"{rule.id} ({security_groups.describe(self._topology, rule)})" for rule in rules)
            noun = "rules" if len(rules) > 1 else "rule"
            return f"{noun} {listed} of {names.group(self._topology, first.group)}"
        if getattr(first, "kind", None) in _ROUTER_PORT_OWNERS:
            role = first.kind.removeprefix("network:router_")
            return f"the {role} {', '.join(first.addresses or ())} of {names.from_list('router', first.device_id, self._routers)}"
        for field in ("address", "name", "prefix"):
            if name := getattr(first, field, None):
                return f"{kind.label} {name}"
        addresses = ", ".join(getattr(first, "addresses", None) or ())
        return f"{kind.label} {addresses or first.id}"

    @cached_property
    def _name_by_uuid(self) -> dict[str, str | None]:
        """The names of ports and security groups, by UUID."""
        named: list[NeutronObject] = []
        for side in (self._midonet_copy, self._neutron):
            named += [*side.ports.values(), *side.security_groups.values()]
        return {entry.id: entry.name for entry in named}

    @property
    def _routers(self) -> dict[str, NeutronRouter]:
        """The routers that Neutron or MidoNet's copy has, by UUID. Neutron's version takes precedence."""
        return {**self._midonet_copy.routers, **self._neutron.routers}

    def _error_binding_and_mtu_entries(self, kind: kinds.Kind, drifts: Sequence[Drift]) -> Iterator[NeutronDifference]:
        """Yield the problems that comparing fields does not find: objects in state ERROR, wrong port bindings and wrong MTUs.

        Args:
            drifts: The differences already found for this kind. Their entries mention the state ERROR, so it is not reported again.
        """
        in_neutron, in_midonet = self._objects_of_kind(kind)
        in_both = [in_neutron[uuid] for uuid in sorted(self._compared_ids.intersection(in_neutron, in_midonet))]
        skipped_ids = {drift.existing_version.id for drift in drifts}.union(self._excluded_ids)
        for uuid, neutron_object in sorted(in_neutron.items()):
            if getattr(neutron_object, "status", None) == "error" and uuid not in skipped_ids:
                yield self._error_entry(Drift(kind, neutron_object, in_midonet.get(uuid)))
        if kind is kinds.PORTS:
            yield from self._compare_bindings(in_both)
        if kind is kinds.NETWORKS:
            yield from self._compare_mtus(in_both)

    def _error_entry(self, pair: Drift) -> NeutronDifference:
        """Build the entry for an object that is in state ERROR in Neutron.

        An object outside the comparison, such as an unassociated floating IP, may belong to another driver, so no repair is offered for it.
        """
        label = self._label([pair])
        uuid = pair.existing_version.id
        if uuid not in self._compared_ids:
            return _difference_entry(
                label, uuid, "is in state ERROR in Neutron", f"Search the log of neutron-server for {uuid} to see what failed."
            )
        return _difference_entry(
            label, uuid, "is in state ERROR in Neutron, so MidoNet has missed or refused an update of it", self._fixes.for_drifts([pair])
        )

    def _compare_mtus(self, networks: Iterable[NeutronObject]) -> Iterator[NeutronDifference]:
        """Yield an entry for each network on which MidoNet's DHCP gives a different MTU than Neutron has.

        Subnets that set no MTU use the agent's default, which the overlay checks cover.
        """
        subnets = group_by(self._topology.subnets.known, lambda subnet: subnet.bridge_id)
        for network in networks:
            dhcp_mtus = {subnet.mtu for subnet in subnets.get(network.id, ()) if subnet.mtu and subnet.enabled is not False}
            if network.mtu and dhcp_mtus - {network.mtu}:
                text = f"has the MTU {network.mtu} in Neutron, but MidoNet's DHCP gives {names.listing(sorted(dhcp_mtus))}"
                fix = advice(t"If DHCP is right, run `openstack network set --mtu {min(dhcp_mtus)} {network.id}`.")
                yield _difference_entry(f"network {network.name or network.id}", network.id, text, fix)

    def _vm_host(self, port_id: str) -> str:
        """Return the inventory name of the host on which a VM is attached to the port's tap, or "" if there is none."""
        return self._host_by_tap.get(tap_name(port_id), "")

    def _compare_bindings(self, ports: Iterable[NeutronObject]) -> Iterator[NeutronDifference]:
        """Yield an entry for each running VM's Neutron port that has no virtual port in NSDB, or that Neutron binds to the wrong host.

        VMs in a transitional state are skipped, and Neutron's binding may lag just after a migration. Wrong bindings in NSDB itself are
        left to taps.py.
        """
        fleet = self._fleet
        nsdb_ports = fleet.topology.ports
        if not nsdb_ports.was_read or not fleet.knows_hosts("topology.rest"):
            return
        nsdb_host_by_port = {port.id: fleet.name_by_host_id(port.host_id or "") for port in nsdb_ports.values()}
        outside_inventory = _hosts_outside_inventory(fleet)
        for port in ports:
            vm_host = self._vm_host(port.id)
            if not vm_host or port.id in self._transitional_states:
                continue
            name = f"port {port.name or port.id}"
            if nsdb_ports.lacks(port.id):
                text = "exists in Neutron but has no virtual port in NSDB"
                fix = self._fixes.for_missing_virtual_port(port.id)
                yield replace(_difference_entry(name, port.id, text, fix, vm_host), in_use=True)
            elif nsdb_host_by_port.get(port.id) == vm_host:
                neutron_host = _bound_host_without_tap(fleet, port, outside_inventory)
                is_bound_elsewhere = bool(neutron_host) and neutron_host != vm_host
                if is_bound_elsewhere and not has_just_migrated(fleet.topology, nsdb_ports[port.id], fleet.by_name[vm_host]):
                    text = f"is bound to {neutron_host} in Neutron but to {vm_host} in MidoNet"
                    yield replace(_difference_entry(name, port.id, text, self._fixes.for_wrong_binding(port.id), vm_host), in_use=True)


def _difference_entry(
    name: str, key: str, difference: str | None, fix: str = "", host: str = "", reason: str | None = None
) -> NeutronDifference:
    """Build the entry for one Neutron object, or for a whole list of objects.

    Args:
        key: The object's UUID; empty for a whole list.
        difference: How Neutron and MidoNet differ; empty if they agree, and None if they were not compared for the given `reason`.
    """
    return NeutronDifference(host=host, name=name, key=key, objects=[key], difference=difference, fix=fix, reason=reason)


def _grouping_key(drift: Drift) -> str:
    """Return a key that is equal for differences that should be reported in one entry.

    These are the rules of one security group that the same side lacks. A rule whose protocol MidoNet refuses needs a different fix, so it
    stays separate, like every other object.
    """
    is_missing_rule = drift.kind is kinds.RULES and None in (drift.in_neutron, drift.in_midonet)
    if is_missing_rule and drift.existing_version.protocol not in security_groups.REFUSED_PROTOCOLS:
        missing_from = "Neutron" if drift.in_neutron is None else "MidoNet"
        return f"{drift.existing_version.group} {missing_from}"
    return str(drift.existing_version.id)


def _describe_drift(drift: Drift, count: int = 1) -> str:
    """Describe a difference as the rest of a sentence, such as "exists in Neutron but not in MidoNet"; "" if there is none.

    Args:
        count: The number of objects in the sentence's subject, which selects "exists" or "exist".
    """
    in_neutron = drift.in_neutron
    exists = "exists" if count == 1 else "exist"
    if in_neutron is None:
        return f"{exists} in MidoNet but not in Neutron"
    error_suffix = ", and is in state ERROR" if getattr(in_neutron, "status", None) == "error" else ""
    if drift.in_midonet is None:
        return f"{exists} in Neutron but not in MidoNet{error_suffix}"
    clauses = []
    for field in kinds.differing_fields(drift.kind, in_neutron, drift.in_midonet):
        neutron_value = field.text(in_neutron)
        neutron_text = f"{field.label} {neutron_value}" if neutron_value else f"no {field.label}"
        midonet_text = field.text(drift.in_midonet) or "none"
        clauses.append(f"{neutron_text} in Neutron but {midonet_text} in MidoNet")
    return f"has {', and '.join(clauses)}{error_suffix}" if clauses else ""


def _hosts_by_active_link(fleet: Fleet) -> dict[str, str]:
    """Map each interface name to an agent host on which it has a carrier, as a tap does while a VM is attached."""
    return {name: host.name for host in fleet.agents for name, link in host.all_links.items() if link["carrier"]}


def _hosts_outside_inventory(fleet: Fleet) -> set[str]:
    """Return the names, without domain, of the hosts in NSDB that match no inventory host."""
    return {short_name(host.name or "") for host in fleet.topology.hosts.values() if not fleet.name_by_host_id(host.id)}


def _bound_host_without_tap(fleet: Fleet, port: NeutronObject, outside_inventory: set[str]) -> str:
    """Return the host that Neutron binds a port to, or "" if that host is unknown or has the port's tap.

    Args:
        outside_inventory: The short names of NSDB's hosts that are not in the inventory. They are assumed not to have the tap.
    """
    name: str = port.host or ""
    host = fleet.by_name.get(fleet.name_by_address(name) or fleet.name_by_address(short_name(name)))
    if host is None:
        return name if short_name(name) in outside_inventory else ""
    # During a migration both hosts have the tap.
    if host.link(tap_name(port.id)):
        return ""
    return host.name


def _relevant_ids(neutron: NeutronObjects, copy: NeutronObjects, host_by_tap: Mapping[str, str]) -> set[str]:
    """Return the UUIDs of the objects that must exist both in Neutron and in MidoNet's copy.

    Neutron may serve other drivers too, and creates some ports and groups for itself. So only MidoNet's networks count, with their VM
    ports, routers and the objects that these use. Subnets and rules count only if both sides have their network or group.

    Args:
        host_by_tap: The host of each interface that has a carrier, which identifies the ports of running VMs.
    """
    networks = _midonet_networks(neutron, copy)
    ports = [*_vm_ports(neutron, networks, host_by_tap), *_vm_ports(copy, networks, host_by_tap)]
    # Neutron lists all security groups of a project that uses any. One that MidoNet lacks only matters if a port uses it.
    groups = {group for port in ports for group in port.security_groups or ()} & set(neutron.security_groups)
    groups_in_both = set(neutron.security_groups) & set(copy.security_groups)
    relevant = networks | {port.id for port in ports} | groups | _router_ids(neutron, copy, networks)
    for side in (neutron, copy):
        relevant |= _ids_referring_to(side.subnets.values(), "network_id", set(neutron.networks) & set(copy.networks))
        relevant |= _ids_referring_to(side.floating_ips.values(), "port_id", relevant)
        relevant |= _ids_referring_to(side.security_group_rules.values(), "group", groups_in_both)
    return relevant


def _router_ids(neutron: NeutronObjects, copy: NeutronObjects, networks: set[str]) -> set[str]:
    """Return the UUIDs of the routers and router ports to compare between Neutron and MidoNet's copy.

    A router counts if MidoNet has it, or if it has an IPv4 port on one of `networks`, the networks that MidoNet should have. Such a port
    counts only if both sides have its router.
    """
    ports = [port for side in (neutron, copy) for port in side.ports.values() if port.kind in _ROUTER_PORT_OWNERS]
    ports = [port for port in ports if port.network_id in networks and any(map(is_ipv4, port.addresses or ()))]
    in_both = set(neutron.routers) & set(copy.routers)
    # Runs recorded by older releases do not store which router a port belongs to, so their router ports are not compared.
    lists_router_ports = any(port.kind in _ROUTER_PORT_OWNERS and port.device_id for port in neutron.ports.values())
    routers = set(copy.routers) | {port.device_id for port in ports if port.device_id}
    if not lists_router_ports:
        return routers
    return routers | _ids_referring_to(ports, "device_id", in_both)


def _midonet_networks(neutron: NeutronObjects, copy: NeutronObjects) -> set[str]:
    """Return the UUIDs of the networks that MidoNet should have: those in its copy, and Neutron's others of the same network types."""
    copied = set(copy.networks)
    networks = neutron.networks.values()
    types = {network.kind for network in networks if network.id in copied}
    return copied | {network.id for network in networks if network.kind in types}


def _vm_ports(side: NeutronObjects, networks: set[str], host_by_tap: Mapping[str, str]) -> Iterator[NeutronPort]:
    """Yield the ports that belong to a VM and are on one of `networks`, or on an unknown network.

    Args:
        side: Neutron's objects, or MidoNet's copy of them.
        host_by_tap: The host of each interface that has a carrier. A port with such a tap has a VM, whatever its device owner.
    """
    for port in side.ports.values():
        is_on_midonet = port.network_id is None or port.network_id in networks
        belongs_to_vm = str(port.kind).startswith("compute:") or tap_name(port.id) in host_by_tap
        if is_on_midonet and belongs_to_vm:
            yield port


def _ids_referring_to(resources: Iterable[NeutronObject], field: str, targets: set[str]) -> set[str]:
    """Return the UUIDs of the resources whose attribute `field` holds one of the UUIDs in `targets`."""
    return {resource.id for resource in resources if getattr(resource, field) in targets}
