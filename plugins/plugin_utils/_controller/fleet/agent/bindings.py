# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Bindings of virtual ports to interfaces: the state of each interface, duplicates, and which ports NSDB shows as active."""

from __future__ import annotations

import difflib
import re
from collections.abc import Container, Iterable, Iterator, Mapping
from typing import Annotated, Literal

from msgspec.structs import replace

from .....module_utils._host.underlay.links import Link
from ...model import UUID
from ...network.ip import is_host_local
from ...network.service_ports import service_role
from ...three_valued import all_of, certain
from ...topology.model.devices import PortRole
from ...topology.vm_state import VmState
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, InNova
from ..hosts import Host
from ..index import Fleet, NsdbBinding
from ..overlay.tunnels import is_in_datapath
from ..vm.guests import VmLookup, shows_all_vms

Purpose = Literal["vm", "container", "uplink", "trunk"]
Purposes = Mapping[NsdbBinding, Purpose]


class Binding(HostEntry, kw_only=True):
    """A port binding, with the state of its interface on the host."""

    interface: Annotated[str, "Name of the interface."]
    key: Annotated[str, "Id of the virtual port."]
    purpose: Annotated[Purpose, "What the interface is for: vm (also a pod), container (of a VPN or health monitor), uplink or trunk."]
    router_ids: Annotated[list[str] | None, "UUID of the router whose BGP speaker it belongs to; empty for any other interface."] = None
    expected_tap: Annotated[str, "The tap's name by convention: tap and the first eleven characters of the port's id."]
    link_exists: Annotated[bool | None, "Whether the host has the interface."] = None
    meant_tap: Annotated[str | None, "If the interface is missing: an unbound tap with the conventional or a very similar name."] = None
    admin_up: Annotated[bool | None, "Whether the interface is administratively up."] = None
    carrier: Annotated[bool | None, "Whether it has a carrier; a tap has one when a VM is attached."] = None
    guest_explains: Annotated[
        bool | None,
        "Whether it is missing or unattached because of its VM's state (see fleet.guests); null if libvirt could not show that.",
    ] = None
    is_veth: Annotated[bool, "Whether it is one end of a veth pair, which has a carrier while the other end is up."] = False
    in_datapath: Annotated[bool | None, "Whether it is a port of the datapath."] = None
    taken_by: Annotated[str | None, "The other bridge that has the interface; empty when none has."] = None
    in_nova: InNova = None


class BoundPort(HostEntry, kw_only=True):
    """A port binding, compared with all other bindings in NSDB."""

    interface: Annotated[str, "Name of the interface."]
    key: Annotated[str, "Id of the virtual port."]
    also_on: Annotated[list[str] | None, "Other hosts to which the port is bound, and that are not known to be dead."] = None
    also_on_dead: Annotated[list[str] | None, "Other hosts to which it is bound and that NSDB shows as dead."] = None
    more_ports: Annotated[list[str] | None, "Other virtual ports that are bound to the same interface of the same host."] = None
    is_shared_device: Annotated[bool, "Whether the interface is one that the agent's own services share."]
    interface_up: Annotated[bool | None, "Whether the host has the interface, switched on and with a carrier."] = None
    active: Annotated[bool | None, "Whether NSDB shows the port as plugged in by its agent."] = None
    told_to_host: Annotated[
        bool | None,
        "Whether the host has the binding in its own list, which its agent goes by up to 2015.06; true from 5.0 on.",
    ] = None
    stale_on: Annotated[list[str] | None, "Other hosts that still have the port in their own lists (up to 2015.06)."] = None
    stale_host_id: Annotated[str | None, "UUID of the first of them."] = None
    active_told: Annotated[bool | None, "Whether this API release reports the active state of such ports."] = None
    in_nova: InNova = None


# Devices that the agent's own services share.
_SHARED_DEVICE = re.compile(r".*_MN_dp|veth.*")
DATAPATH = "midonet"
# The difflib ratio that two of Nova's tap names reach if they differ in one character. Short names like tap1 and tap2 stay below it.
_TYPO_SIMILARITY = 0.9


@fleet_fact("bindings")
def build_bindings(fleet: Fleet, purposes: Purposes, vm_lookup: VmLookup, exempt_ports: Container[str]) -> Built[Iterable[Binding] | None]:
    """List the port bindings on inventory hosts, except leftovers and VMs in a transitional state; null if no topology was read."""
    provenance = fleet.provenance_of(fleet.topology.bindings, "underlay.ip_link", "overlay.datapath")
    if not fleet.topology.bindings.was_read:
        return None, provenance
    return _bindings(fleet, purposes, vm_lookup, exempt_ports), provenance


@fleet_fact("bound_ports")
def build_bound_ports(fleet: Fleet, exempt_ports: Container[str]) -> Built[Iterable[BoundPort] | None]:
    """List the port bindings on inventory hosts, compared with those of the whole cloud; null if no topology was read."""
    provenance = fleet.provenance_of(fleet.topology.bindings, "underlay.ip_link")
    if not fleet.topology.bindings.was_read:
        return None, provenance
    stable_bindings = (binding for binding in fleet.bindings if binding.host and binding.port not in exempt_ports)
    return map(_CloudBindings(fleet).compare, stable_bindings), provenance


def tap_name(port_id: str) -> str:
    """Return the name that Nova gives a port's tap: "tap" and the first 11 characters of the port's UUID."""
    return "tap" + port_id[:11]


# --- each binding against its host


def _bindings(fleet: Fleet, purposes: Purposes, vm_lookup: VmLookup, exempt_ports: Container[str]) -> Iterator[Binding]:
    """Yield an entry for each binding, unless it is a leftover or its VM is starting, stopping or moving.

    If a VM's tap is missing or has no carrier, the entry also records whether the VM's state explains that.
    """
    for nsdb_binding, purpose in purposes.items():
        if nsdb_binding.port in exempt_ports:
            continue
        binding = _binding_entry(fleet, nsdb_binding, purpose)
        is_unattached = binding.link_exists is False or binding.carrier is False
        is_vm_tap = binding.purpose == "vm" and not binding.is_veth and not binding.meant_tap
        if is_unattached and is_vm_tap:
            binding = _with_vm_state(binding, fleet.by_name[nsdb_binding.host], vm_lookup.vm_state(nsdb_binding))
        yield binding


def _with_vm_state(binding: Binding, host: Host, state: VmState | None) -> Binding:
    """Return the binding with `guest_explains` set to whether the VM's state explains its missing or unattached tap.

    Args:
        state: None if libvirt shows no VM for the port. That is conclusive only if the host listed all its VMs.
    """
    if state is None:
        return binding if shows_all_vms(host) else replace(binding, guest_explains=None, reason=host.why_missing("libvirt"))
    if state.condition == "unknown":
        return replace(binding, guest_explains=None, reason=f"a VM {state.text}")
    return replace(binding, guest_explains=state.explains_tap)


@intermediate("router_bindings")
def router_bindings(fleet: Fleet, purposes: Purposes) -> list[Binding]:
    """Return the entries for all bound router ports and all other uplinks on inventory hosts."""
    router_ports = {port.id for port in fleet.topology.router_ports}
    return [
        _binding_entry(fleet, nsdb_binding, purpose)
        for nsdb_binding, purpose in purposes.items()
        if purpose == "uplink" or nsdb_binding.port in router_ports
    ]


def _binding_entry(fleet: Fleet, nsdb_binding: NsdbBinding, purpose: Purpose) -> Binding:
    """Build the entry for a binding in NSDB, with the state of its interface on the host.

    The interface counts as missing only if the host's list of interfaces is complete.
    """
    host = fleet.by_name[nsdb_binding.host]
    link = host.link(nsdb_binding.interface)
    in_datapath = is_in_datapath(host, nsdb_binding.interface)
    binding = Binding(
        host=host.name,
        interface=nsdb_binding.interface,
        key=nsdb_binding.port,
        purpose=purpose,
        router_ids=[router for router, port in fleet.topology.speaker_ports.items() if port.id == nsdb_binding.port],
        expected_tap=tap_name(nsdb_binding.port),
        guest_explains=False,
        in_datapath=in_datapath,
        in_nova=fleet.topology.nova_state(nsdb_binding.port).summary,
        reason=host.why_missing("datapath") if in_datapath is None else None,
    )
    if link is not None:
        binding.link_exists = True
        binding.admin_up = link["admin_up"]
        binding.carrier = link["carrier"]
        binding.is_veth = link["kind"] == "veth"
        binding.taken_by = _foreign_bridge(link, in_datapath)
    elif host.lists_all("links"):
        binding.link_exists = False
        binding.meant_tap = _find_intended_tap(fleet, host, nsdb_binding) if purpose == "vm" else None
    else:
        binding.reason = host.why_missing("links")
    return binding


def _find_intended_tap(fleet: Fleet, host: Host, misspelt: NsdbBinding) -> str | None:
    """Find the tap that a binding to a missing interface was probably meant for, assuming a typo.

    The tap has Nova's name for the port, or else nearly the bound name. Return None unless exactly one tap matches and it is known to be
    unbound.
    """
    taps = host.taps
    conventional = tap_name(misspelt.port)
    candidates = [conventional] if conventional in taps else difflib.get_close_matches(misspelt.interface, taps, cutoff=_TYPO_SIMILARITY)
    if len(candidates) != 1 or not fleet.knows_bindings:
        return None
    is_bound = any((other.host, other.interface) == (host.name, candidates[0]) for other in fleet.bindings)
    return None if is_bound else candidates[0]


def _foreign_bridge(link: Link, in_datapath: bool | None) -> str | None:
    """Return the non-MidoNet bridge or datapath that an interface belongs to; "" if there is none, and None if unknown."""
    if in_datapath is None:
        return None
    if in_datapath or link["master"] in (None, DATAPATH):
        return ""
    return link["master"]


# --- each binding against all others


class _HostLists:
    """The per-host lists of bindings in NSDB.

    Up to MidoNet 2015.06, a binding is stored both on the port and in a list under its host. The agent follows the list.

    Attributes:
        are_complete: The lists were read without truncation, or this release does not need them.
    """

    def __init__(self, fleet: Fleet) -> None:
        """Index by port the binding lists that NSDB keeps under each host.

        Only releases up to 2015.06 ("legacy") need these lists, so on later releases nothing is missing if they were not read.
        """
        bindings = fleet.topology.host_bindings
        api_host = fleet.by_name.get(fleet.topology.origin.host)
        self._is_legacy = api_host is not None and api_host.info["generation"] == "legacy"
        self._were_lists_read = bindings.was_read
        self._read_host_ids = {host.id for host in fleet.topology.hosts.with_stubs() if host.bindings.was_read}
        self._host_ids_by_port: dict[str | None, set[str]] = {}
        for binding in bindings.known:
            self._host_ids_by_port.setdefault(binding.port_id, set()).add(binding.host_id)
        if self._were_lists_read:
            self.are_complete = fleet.knows_bindings and fleet.is_complete("topology.host_bindings")
        else:
            self.are_complete = not self._is_legacy

    def hosts_listing_port(self, port_id: str, bound_host_id: str) -> set[str]:
        """Return the IDs of the hosts whose binding lists contain the port. Since 5.0, that is just the host it is bound to."""
        if self._were_lists_read or self._is_legacy:
            return self._host_ids_by_port.get(port_id, set())
        return {bound_host_id}

    def was_skipped(self, host_id: str) -> bool:
        """Return whether this host's binding list was left out of the collection, which reads only the first thousand lists."""
        return self._were_lists_read and host_id not in self._read_host_ids


class _CloudBindings:
    """Indexes of all bindings in NSDB, including those of hosts outside the inventory."""

    def __init__(self, fleet: Fleet) -> None:
        """Index all of NSDB's bindings by port and by interface, along with each port's active state and each host's name."""
        self._fleet = fleet
        self._knows_all_bindings = fleet.knows_bindings
        self._host_ids_by_port: dict[str, set[str]] = {}  # host IDs
        self._ports_by_interface: dict[tuple[str, str], set[str]] = {}  # by host ID and interface
        for binding in fleet.bindings:
            if UUID.fullmatch(binding.port):  # an ID that lost a digit when it was copied is not a second port
                self._host_ids_by_port.setdefault(binding.port, set()).add(binding.host_id)
                self._ports_by_interface.setdefault((binding.host_id, binding.interface), set()).add(binding.port)
        self._per_host_lists = _HostLists(fleet)
        self._is_active_by_port = {port.id: port.active for port in fleet.topology.ports.values() if port.active is not None}
        self._api_omits_states = bool(fleet.topology.ports) and not self._is_active_by_port  # as some releases do
        self._nsdb_names = {host.id: host.name for host in fleet.topology.hosts.values()}

    def compare(self, binding: NsdbBinding) -> BoundPort:
        """Build the entry that compares one binding with the rest of NSDB.

        It shows whether the port is also bound on other hosts, whether other ports share its interface, and whether it is active. It also
        shows whether the per-host binding lists (up to 2015.06) have the port on the right host.
        """
        interface = binding.interface
        port_id = binding.port
        host_id = binding.host_id
        host = self._fleet.by_name[binding.host]
        other_hosts = self._host_ids_by_port.get(port_id, set()) - {host_id}
        dead_hosts = set(filter(self._fleet.is_agent_dead, other_hosts))
        listing_hosts = self._per_host_lists.hosts_listing_port(port_id, host_id)
        entry = BoundPort(
            host=host.name,
            interface=interface,
            key=port_id,
            also_on=self._host_names(other_hosts - dead_hosts, self._knows_all_bindings),
            also_on_dead=self._host_names(dead_hosts, self._knows_all_bindings),
            more_ports=self._other_ports(host_id, interface, port_id),
            is_shared_device=_SHARED_DEVICE.fullmatch(interface) is not None,
            interface_up=_is_up(host, interface),
            active=self._is_active_by_port.get(port_id),
            active_told=self._reports_active_state(port_id),
            told_to_host=host_id in listing_hosts or self._agent_knows_unlisted_binding(host, host_id, interface),
            stale_on=self._host_names(listing_hosts - {host_id}, self._per_host_lists.are_complete),
            stale_host_id=min(listing_hosts - {host_id}, key=self._host_name, default=None),
            in_nova=self._fleet.topology.nova_state(port_id).summary,
        )
        entry.reason = self._why_unknown(host, host_id, entry)
        return entry

    def _host_names(self, host_ids: set[str], is_complete: bool) -> list[str] | None:
        """Return the sorted names of these hosts, or None if there are none and the list that was searched is incomplete."""
        return certain(sorted(map(self._host_name, host_ids)), is_complete)

    def _host_name(self, host_id: str) -> str:
        """Return a host's inventory name, or else its name in NSDB, or else its ID."""
        return self._fleet.name_by_host_id(host_id) or self._nsdb_names.get(host_id) or host_id

    def _other_ports(self, host_id: str, interface: str, port_id: str) -> list[str] | None:
        """Return the other ports bound to the same interface, or None if there are none and the list of bindings is incomplete."""
        ports = self._ports_by_interface.get((host_id, interface), set())
        if port_id in ports and len(ports) > 1:
            return sorted(ports - {port_id})
        return [] if self._knows_all_bindings else None

    def _reports_active_state(self, port_id: str) -> bool | None:
        """Return whether the topology includes the port's active state.

        False means that no state can be expected, because the API release omits it or the port's ID is malformed. None means that the state
        is missing for an unknown reason.
        """
        if port_id in self._is_active_by_port:
            return True
        if self._api_omits_states or not UUID.fullmatch(port_id):
            return False
        return None

    def _agent_knows_unlisted_binding(self, host: Host, host_id: str, interface: str) -> bool | None:
        """Return whether the agent knows of a binding that was not found in its host's binding list; None if unknown.

        This can be true only if that host's list was not collected.
        """
        if not self._per_host_lists.was_skipped(host_id):
            return False if self._per_host_lists.are_complete else None
        # If the agent has plugged the port in, it must have the binding.
        return is_in_datapath(host, interface) or None

    def _why_unknown(self, host: Host, host_id: str, entry: BoundPort) -> str | None:
        """Return the first reason why a value in the entry is unknown, or None if nothing is missing."""
        if entry.interface_up is None:
            return host.why_missing("links")
        if entry.active_told is None:
            return self._fleet.topology.origin.reason or f"{self._fleet.topology.origin.source_name} does not list this port"
        if not self._knows_all_bindings:
            return "the list of bindings was truncated"
        if not self._per_host_lists.are_complete or self._per_host_lists.was_skipped(host_id):
            return f"{self._fleet.topology.origin.source_name} did not list the bindings of every host"
        return None


def _is_up(host: Host, interface: str) -> bool | None:
    """Return whether the interface exists, is up and has a carrier, which the agent requires to plug it in; None if unknown."""
    link = host.link(interface)
    if link is None:
        return False if host.lists_all("links") else None
    return all_of((link["admin_up"], link["carrier"]))


# --- what a bound interface is for


# MidoNet links a service container (VPN, health monitor) to its router with a network from this range.
_PURPOSE_BY_ROLE: dict[PortRole, Purpose] = {"container": "container", "monitor": "container", "trunk": "trunk"}
_BOND_KINDS = ("bond", "team")
_TRUNK_KINDS = (*_BOND_KINDS, "vlan")


@intermediate("purposes")
def classify_bindings(fleet: Fleet) -> Purposes:
    """Map each binding on an inventory host to its purpose."""
    return {binding: _purpose(fleet, binding) for binding in fleet.bindings if binding.host}


def _purpose(fleet: Fleet, binding: NsdbBinding) -> Purpose:
    """Classify a binding by its port's role. The host decides where NSDB cannot tell a VM from a physical network, or lacks the port."""
    if binding.interface.startswith("tap"):
        return "vm"
    port = fleet.topology.ports.get(binding.port)
    role = port.role if port else service_role(binding.port, binding.interface, container_id=None)
    if role in _PURPOSE_BY_ROLE:
        return _PURPOSE_BY_ROLE[role]
    if port is not None and port.kind == "router":
        return "uplink"
    if port is not None and role == "vm" and fleet.topology.is_partial_read and not port.device.ports.is_whole:
        return "vm"  # it may be a trunk, and no traffic of the part that was read crosses its bridge
    return "uplink" if leads_off_host(fleet.by_name[binding.host], binding.interface) else "vm"


def leads_off_host(host: Host, interface: str) -> bool:
    """Guess whether a bound interface leads to a physical network.

    On a compute host, only NICs, bonds, teams, VLANs and the host's own interfaces do. Other hosts run no VMs, so all their bound
    interfaces count.
    """
    if not host.is_in("compute") or carries_own_address(host, interface):
        return True
    link = host.link(interface)
    if link is not None and link["kind"] in _TRUNK_KINDS:
        return True
    return any(card["name"] == interface for card in host.facts["link_settings"] or ())


def carries_own_address(host: Host, interface: str) -> bool:
    """Return whether the packets for one of the host's own addresses pass an interface, which is then not that of a VM."""
    if interface in host.taps:
        return False
    holders = filter(None, (host.link(source.link) for source in host.source_addresses if not is_host_local(source.address, source.link)))
    return any(lower["name"] == interface for holder in holders for lower, _is_tagged in links_below(host, holder))


def links_below(host: Host, link: Link) -> list[tuple[Link, bool]]:
    """Return an interface, the parents of its VLANs and the members of its bonds, each with whether a VLAN lies above it."""
    below = [(link, False)]
    for upper, is_tagged in below:
        if upper["kind"] == "vlan":
            lower = [(parent, True) for parent in filter(None, [host.link(upper["parent"])])]
        elif upper["kind"] in _BOND_KINDS:
            lower = [(member, is_tagged) for member in host.all_links.values() if member["master"] == upper["name"]]
        else:
            continue
        below += [entry for entry in lower if entry not in below]
    return below
