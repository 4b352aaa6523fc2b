# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find a VM by whatever a person knows of it. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain
from typing import Any, Literal, TypedDict

from .....module_utils._host.facts.topology import Host, Lease, NeutronObjects, NeutronPort, Port, Topology
from .....module_utils._host.parsers._parsed import blank
from ...network.ip import is_in_network
from ...texts import t
from ...topology.explain import names as words
from ...topology.index import VirtualTopology
from . import vm_macs
from .subnets import subnets_of

# Any address outside.
EXTERNAL = "external"

# An address is one of the cloud's that no VM has: a router's, a load balancer's, or one behind an extra route.
Kind = Literal["vm", "outside", "address", "dhcp", "metadata"]
_KEYWORDS: dict[str, Kind] = {EXTERNAL: "outside", "dhcp": "dhcp", "metadata": "metadata"}

_CANDIDATES = 4  # that are listed for an ambiguous name
_NO_NEUTRON = blank(NeutronObjects)
_NO_TWIN: NeutronPort = {**blank(NeutronPort), "id": "", "address_pairs": []}


class End(TypedDict):
    """One end of a path. Of an address outside of the cloud everything but asked and addresses is empty."""

    asked: str  # as the person wrote it
    kind: Kind
    role: str  # what an end of the kind "address" is, such as "an address of router r1"
    outside: bool  # beyond the uplinks
    port: str  # UUID of the virtual port
    names: list[str]  # of the port in Neutron, of the VM in DHCP
    mac: str | None
    addresses: list[str]  # those of the VM itself
    floating: list[str]  # those that lead to it from outside
    interface: str | None  # the tap
    host_id: str | None  # UUID of the host that the port is bound to
    host: str | None  # that host's name, as it told NSDB
    alive: bool | None  # whether that host's agent has a session
    network: str  # UUID of the bridge
    network_name: str | None
    routers: list[str]  # names of the routers on the network
    admin_up: bool | None
    active: bool | None  # its agent has plugged it
    status: str | None  # in Neutron
    security_groups: list[str] | None  # their UUIDs; None when Neutron was not asked, or does not tell
    security_group_names: list[str]
    filtered: bool  # the port has a chain of rules
    troubles: list[str]  # why it has no network as far as MidoNet tells, and what Neutron says differently


class NotFound(Exception):
    """Nothing, or more than one thing, is called so. One line."""


def find(topology: Topology, asked: str) -> End:
    """The VM, or the address outside, that is called so.

    asked  an address, a floating address, a MAC address, the UUID of a port, a tap, a name; "external" for any address outside;
           "dhcp" and "metadata" for these services

    Raises NotFound.
    """
    text = asked.strip().lower()
    if text in _KEYWORDS:
        return _without_port(asked, _KEYWORDS[text], [])
    machines = _Machines(topology).all()
    found = [machine for machine in machines if text in _names_of(machine)]
    if len(found) == 1:
        return {**found[0], "asked": asked, "security_group_names": _group_names(topology, found[0])}
    if found:
        raise NotFound(t("locate.ambiguous", vm=asked, n=len(found), ports="; ".join(map(_candidate, found[:_CANDIDATES]))))
    if role := _role_of_address(topology, text):
        return {**_without_port(asked, "address", [text]), "role": role}
    for reason in _near_misses(topology, asked, text):
        raise NotFound(reason)
    return _without_port(asked, "outside", [_outside_address(topology, asked, knows_vms=bool(machines))])


def all_vms(topology: Topology) -> list[End]:
    """An end for each port that find() knows."""
    return _Machines(topology).all()


def has_site(end: End) -> bool:
    """Whether its packets can be seen on a tap or an uplink."""
    return end["kind"] in ("vm", "outside")


def needs_search(topology: Topology, names: Iterable[str]) -> bool:
    """Whether the DHCP entries and MAC tables of all networks must be read to find these ends. Neutron's objects make that needless."""
    if _neutron_knows_all(topology):
        return False
    try:
        ends = [find(topology, name) for name in names]
    except NotFound:
        return True
    # An address that Neutron does not know may be that of a VM which was made without it.
    return any(end["addresses"] if end["outside"] else end["kind"] == "vm" and not end["mac"] for end in ends)


def _neutron_knows_all(topology: Topology) -> bool:
    twins = {port["id"] for port in _neutron(topology)["ports"] or ()}
    bound = {port["vif"] or port["id"] for port in topology["all_ports"] or () if port["kind"] == "bridge" and port["host_id"]}
    return bool(twins) and bound <= twins


def _role_of_address(topology: Topology, address: str) -> str:
    """What an address of the cloud is that no port of a bridge has; empty for any other."""
    virtual = VirtualTopology(topology)
    for port in virtual.ports.values():
        if port["address"] == address and not port["container"]:
            return t("locate.role_address", device=words.device(virtual, str(port["device"])))
    for router in virtual.neutron["routers"] or ():
        for route in router["routes"]:
            if route["destination"] != "0.0.0.0/0" and is_in_network(route["destination"], address):
                return t("locate.role_routed", device=words.device(virtual, router["id"]), gateway=route["gateway"])
    return ""


def _candidate(machine: End) -> str:
    return t("locate.candidate", port=machine["port"], network=machine["network_name"] or machine["network"])


def _group_names(topology: Topology, machine: End) -> list[str]:
    names = {}
    for side in filter(None, (topology["neutron_copy"], _neutron(topology))):
        names.update(_names(side["security_groups"]))
    return [names.get(group, group) for group in machine["security_groups"] or ()]


def _near_misses(topology: Topology, asked: str, text: str) -> Iterator[str]:
    """Why an object that is called so is no VM. `text` is the name in lower case."""
    neutron = _neutron(topology)
    for floating in neutron["floating_ips"] or ():
        if floating["address"] == text and not floating["port"]:
            yield t("locate.not_attached", vm=asked)
    for port in neutron["ports"] or ():
        if text in _lower([port["id"], port["mac"], port["name"], *(port["addresses"] or ())]):
            key = "locate.only_neutron" if _should_exist(topology, port) else "locate.no_vm"
            yield t(key, vm=asked, port=port["id"], owner=port["kind"])
    for lease in topology["leases"] or ():
        if text in _lower([lease["address"], lease["mac"], lease["name"]]):
            yield t("locate.only_lease", vm=asked, mac=lease["mac"])


def _should_exist(topology: Topology, port: NeutronPort) -> bool:
    """Whether MidoNet makes a port with the ID of this one of Neutron's. It makes none for a floating IP, or on an uplink network."""
    if port["kind"] == "network:floatingip":
        return False
    return port["kind"] != "network:router_interface" or port["network"] in _names(topology["bridges"])


def _outside_address(topology: Topology, asked: str, knows_vms: bool) -> str:
    """The address, if it is known to be none of the cloud's. Raises NotFound."""
    try:
        address = str(ipaddress.ip_address(asked.strip()))
    except ValueError:
        raise NotFound(t("locate.no_port", vm=asked) + _doubt(topology)) from None
    inside = next((subnet.network for subnet in subnets_of(topology) if is_in_network(subnet.network, address)), None)
    if inside or not knows_vms or not _knows_addresses(topology):
        raise NotFound(t("locate.no_address", vm=asked, network=inside) + _doubt(topology))
    return address


def _knows_addresses(topology: Topology) -> bool:
    return topology["leases"] is not None or bool(_neutron(topology)["ports"])


def names_by_id(topology: Topology) -> dict[str, str]:
    """What a person calls each host, network, router and chain, by UUID. A port is "of" its VM, router or network."""
    machines = _Machines(topology)
    routers, networks = _names(topology["routers"]), _names(topology["bridges"])
    names = {**routers, **networks, **_names(topology["hosts"]), **_names(topology["chains"])}
    for port in machines.ports.values():
        if port["device"] in routers:
            names[port["id"]] = t("owner.router", name=routers[port["device"]], address=port["address"])
        elif port["device"] in networks:
            names[port["id"]] = t("owner.network", name=networks[port["device"]])
    for machine in machines.all():
        known = _known([*machine["addresses"], *machine["names"], machine["interface"]])
        if known and machine["kind"] == "vm":
            names[machine["port"]] = t("owner.vm", name=known[0])
    return names


def _names(objects: Iterable[Mapping[str, Any]] | None) -> dict[str, str]:
    """Names by UUID. An object without one goes by its UUID."""
    return {named["id"]: named["name"] or named["id"] for named in objects or ()}


def inventory_name(end: End, topology: Topology, addresses: Mapping[str, str | None]) -> str | None:
    """The inventory's name of the host that an end is bound to; None when it cannot be told.

    addresses  of each host of the inventory, the address that Ansible uses, if it is told
    """
    host = next((host for host in topology["hosts"] or () if host["id"] == end["host_id"]), None)
    if host is None:
        return None
    by_name = (name for name in addresses if _short(name) == _short(host["name"]))
    by_address = (name for name, address in addresses.items() if address in host["addresses"])
    return next(chain(by_name, by_address), None)


def _neutron(topology: Topology) -> NeutronObjects:
    """Neutron's own lists, else MidoNet's copy, whose status of a port is not kept up to date."""
    neutron, copy = topology["neutron"], topology["neutron_copy"]
    if neutron and neutron["ports"]:
        return neutron
    if not copy:
        return _NO_NEUTRON
    without_status = copy.copy()
    without_status["ports"] = [{**port, "status": None} for port in copy["ports"] or ()]
    return without_status


def _short(name: str | None) -> str:
    return (name or "").partition(".")[0].lower()


def _without_port(asked: str, kind: Kind, addresses: list[str]) -> End:
    return End(
        asked=asked,
        kind=kind,
        role="",
        outside=kind == "outside",
        port="",
        names=[],
        mac=None,
        addresses=addresses,
        floating=[],
        interface=None,
        host_id=None,
        host=None,
        alive=None,
        network="",
        network_name=None,
        routers=[],
        admin_up=None,
        active=None,
        status=None,
        security_groups=None,
        security_group_names=[],
        filtered=False,
        troubles=[],
    )


class _Machines:
    """Joins what the listings say about each VM."""

    def __init__(self, topology: Topology) -> None:
        self._virtual = VirtualTopology(topology)
        self.ports = self._virtual.ports
        self._macs = vm_macs.by_port(topology)
        self._leases = _leases(topology)
        self._twins = {port["id"]: port for port in _neutron(topology)["ports"] or ()}
        self._floating = _floating_addresses(topology)
        self._hosts: dict[str | None, Host] = {host["id"]: host for host in topology["hosts"] or ()}
        self._networks = {bridge["id"]: bridge["name"] for bridge in topology["bridges"] or ()}
        self._routers = _routers(self._virtual)

    def all(self) -> list[End]:
        return [self._machine(port) for port in self.ports.values() if self._has_machine(port)]

    def _has_machine(self, port: Port) -> bool:
        """Whether it is a port of a bridge that is bound, belongs to a port of Neutron, or has a tap."""
        return port["kind"] == "bridge" and any((port["host_id"], port["vif"], port["id"] in self._twins, port["id"] in self._macs))

    def _role(self, port: Port) -> str:
        """Empty for the port of a VM. That of a router or a load balancer is linked to it."""
        peer = self._virtual.peer(port)
        return t("locate.role_address", device=words.device(self._virtual, str(peer["device"]))) if peer else ""

    def _machine(self, port: Port) -> End:
        neutron_id = port["vif"] or port["id"]
        twin = self._twins.get(neutron_id, _NO_TWIN)
        network = port["device"] or ""
        mac = self._macs.get(port["id"], twin["mac"])
        leases = self._leases.get((network, mac), [])
        leased = _known(lease["address"] for lease in leases)
        host = self._hosts.get(port["host_id"])
        role = self._role(port)
        return End(
            asked="",
            kind="address" if role else "vm",
            role=role,
            outside=False,
            port=port["id"],
            names=_known([twin["name"], *(lease["name"] for lease in leases)]),
            mac=mac,
            addresses=_known([*(twin["addresses"] or ()), *leased]),
            floating=self._floating.get(neutron_id, []),
            interface=port["interface"],
            host_id=port["host_id"],
            host=host["name"] if host else None,
            alive=host["alive"] if host else None,
            network=network,
            network_name=self._networks.get(network),
            routers=sorted(self._routers.get(network, ())),
            admin_up=port["admin_up"],
            active=None if role else port["active"],
            status=twin["status"],
            security_groups=twin["security_groups"],
            security_group_names=[],
            filtered=bool(port.get("in_filter") or port.get("out_filter")),
            troubles=_troubles(port, host) + _disagreements(port, twin, mac, leased),
        )


def _leases(topology: Topology) -> dict[tuple[str, str | None], list[Lease]]:
    """DHCP entries by bridge and MAC address."""
    leases: dict[tuple[str, str | None], list[Lease]] = {}
    for lease in topology["leases"] or ():
        leases.setdefault((lease["bridge"], lease["mac"]), []).append(lease)
    return leases


def _floating_addresses(topology: Topology) -> dict[str, list[str]]:
    """By Neutron's port. Where Neutron and MidoNet's copy disagree, packets go where the copy says."""
    owners = {}
    for side in filter(None, (_neutron(topology), topology["neutron_copy"])):
        for floating in side["floating_ips"] or ():
            if floating["port"] and floating["address"]:
                owners[floating["address"]] = floating["port"]
    addresses: dict[str, list[str]] = {}
    for address, port in owners.items():
        addresses.setdefault(port, []).append(address)
    return addresses


def _troubles(port: Port, host: Host | None) -> list[str]:
    """Why a VM has no network, by MidoNet's own word."""
    found = [t("locate.port_down")] if port["admin_up"] is False else []
    if port["peer"]:
        return found
    if not port["host_id"]:
        found.append(t("locate.unbound"))
    elif host is not None and host["alive"] is False:
        found.append(t("locate.no_session", host=host["name"] or host["id"]))
    elif port["active"] is False:
        found.append(t("locate.not_plugged"))
    return found


def _disagreements(port: Port, twin: NeutronPort, mac: str | None, given: list[str]) -> list[str]:
    """What Neutron has otherwise than MidoNet. What either does not tell is no disagreement."""
    found = []
    if twin["mac"] not in (None, "", mac):
        found.append(t("locate.other_mac", neutron=twin["mac"], midonet=mac))
    missing = [address for address in twin["addresses"] or () if ":" not in address and address not in given]
    if given and missing:
        found.append(t("locate.other_address", neutron=", ".join(missing), midonet=", ".join(given)))
    if twin["status"] == "active" and not (port["host_id"] or port["peer"]):
        found.append(t("locate.active_in_neutron"))
    elif twin["status"] == "down" and port["active"]:
        found.append(t("locate.down_in_neutron"))
    return found


def _routers(topology: VirtualTopology) -> dict[str | None, set[str]]:
    """By network, the names of the routers that it is linked to. MidoNet makes a load balancer as a router, but it is none."""
    routers: dict[str | None, set[str]] = {}
    for port in topology.ports.values():
        peer = topology.peer(port)
        if peer and (port["kind"], peer["kind"]) == ("bridge", "router"):
            device = words.device(topology, str(peer["device"]))
            if device.kind == "router":
                routers.setdefault(port["device"], set()).add(device.name)
    return routers


def _known(values: Iterable[str | None]) -> list[str]:
    return list(dict.fromkeys(filter(None, values)))


def _lower(names: Iterable[str | None]) -> set[str]:
    return set(map(str.lower, _known(names)))


def _names_of(end: End) -> set[str]:
    return _lower([end["port"], end["mac"], end["interface"], *end["names"], *end["addresses"], *end["floating"]])


def _doubt(topology: Topology) -> str:
    """What was not asked, so that the answer may be elsewhere."""
    is_missing = {
        "no_ports": topology["all_ports"] is None,
        "no_leases": not _knows_addresses(topology),
        "no_neutron": _neutron(topology) is _NO_NEUTRON,
    }
    missing = [t(f"locate.{key}") for key in is_missing if is_missing[key]]
    return f" ({'; '.join(missing)})" if missing else ""
