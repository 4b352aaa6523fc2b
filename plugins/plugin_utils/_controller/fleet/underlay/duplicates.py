# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find IP addresses, MAC addresses, host names and IDs that should be unique but that several hosts have."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Annotated

from msgspec import Struct
from netaddr import EUI, AddrFormatError, NotRegisteredError

from .....module_utils._host.underlay.ip_neigh import Neighbour
from ...network import ip
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, PairEntry, about
from ..hosts import Host, OwnAddress, is_host_internal_address
from ..index import Fleet
from .links import LinkUses


class HeldAddress(PairEntry, kw_only=True):
    """An IP or MAC address of a host, and any other hosts or devices that have it."""

    key: Annotated[str, "The address."]
    link: Annotated[str | None, "Interface with the address."] = None
    used_for: Annotated[list[str] | None, "What that interface carries, such as tunnel."] = None
    address: Annotated[str | None, "The address; null when the host's addresses are not known."] = None
    holders: Annotated[int | None, "Hosts and unknown devices that have it, this one included."] = None
    others: Annotated[list[str] | None, "The other hosts that have it."] = None
    card: Annotated[str | None, "Hardware address that answers for it and is no network card of the fleet."] = None
    maker: Annotated[str | None, "The company to which that hardware address is registered."] = None


class Identity(HostEntry, kw_only=True):
    """A name, ID or address that a host shares with other hosts."""

    what: Annotated[str, "host name, host ID, ZooKeeper myid or address; empty if the host shares nothing."]
    value: Annotated[str, "The shared value."]
    others: Annotated[list[str] | None, "Other hosts that have it."] = None


class _UniqueValue(Struct, frozen=True):
    """A value that should be unique to one host. Its kind is, for example, "host ID"."""

    host: str
    kind: str
    value: str


# Uptime and clock are not sampled at the same instant, so allow this much drift.
_SAME_BOOT_S = 30
_MAX_LISTED_HOLDERS = 20
# The routers of a VRRP group share a MAC address with this prefix by design (RFC 5798).
_VRRP_MAC_PREFIX = "00:00:5e:00:01:"


@fleet_fact("addresses")
def build_addresses(fleet: Fleet, physical_host_by_name: dict[str, str], link_uses: Mapping[str, LinkUses]) -> Built[Iterable[HeldAddress]]:
    """List every IP address that should be unique to its host, and the MAC addresses that several hosts use in one network."""
    addresses = list(_held_addresses(fleet, physical_host_by_name))
    for address in addresses:
        address.used_for = link_uses.get(address.host, {}).get(address.link or "")
    return addresses, about(evidence=["underlay.ip_addr", "underlay.ip_neigh"])


@fleet_fact("identities")
def build_identities(fleet: Fleet, physical_host_by_name: dict[str, str], addresses: Iterable[HeldAddress]) -> Built[Iterable[Identity]]:
    """List the names, IDs and addresses that should be unique but are shared, with an empty entry for each host that shares none."""
    unique_values = [unique for host in fleet.hosts for unique in _unique_values(host)]
    unique_values += [_UniqueValue(held.host, "address", held.key) for held in addresses if held.others]
    identities = list(_shared_identities(unique_values, physical_host_by_name))
    sharing_hosts = {identity.host for identity in identities}
    identities += [_nothing_shared(host) for host in fleet.hosts if host.name not in sharing_hosts]
    return identities, about(evidence=["underlay.system"])


@intermediate("physical_host_by_name")
def _machines(fleet: Fleet) -> dict[str, str]:
    """Map each host to the first inventory name of the same machine, so that aliases don't cause address conflicts.

    Aliases share a host name, NICs and boot time. A clone has a different boot time.
    """
    physical_host_by_name = {host.name: host.name for host in fleet.hosts}
    hostname_counts = Counter(host.hostname for host in fleet.hosts)
    boots_by_hardware: dict[tuple[str, frozenset[str]], list[tuple[float, str]]] = {}
    for host in fleet.hosts:
        if not host.hostname or hostname_counts[host.hostname] == 1:
            continue
        boot_time = _boot_time(host)
        macs = frozenset(host.macs)
        if boot_time is None or not macs:
            continue
        boots = boots_by_hardware.setdefault((host.hostname, macs), [])
        same_boot = (machine for other_time, machine in boots if abs(other_time - boot_time) <= _SAME_BOOT_S)
        physical_host_by_name[host.name] = next(same_boot, host.name)
        boots.append((boot_time, physical_host_by_name[host.name]))
    return physical_host_by_name


def _boot_time(host: Host) -> float | None:
    """Return when the host booted, in seconds since the epoch by its own clock, or None if that is unknown."""
    now = host.clock["epoch_s"]
    uptime_s = host.info["uptime_s"]
    if now is None or uptime_s is None:
        return None
    return now - uptime_s


def _on_other_machines(host_name: str, holders: Iterable[str], physical_host_by_name: Mapping[str, str]) -> list[str]:
    """Return the inventory names in `holders` that are neither this host nor an alias of it.

    Args:
        machines: The physical machine of each inventory name.
    """
    return [holder for holder in holders if physical_host_by_name[holder] != physical_host_by_name[host_name]]


# --- addresses


def _held_addresses(fleet: Fleet, physical_host_by_name: Mapping[str, str]) -> Iterator[HeldAddress]:
    """Yield an entry for each IP address that should be unique, and for each duplicate MAC address, with its other holders.

    Other holders include devices outside the fleet that answer ARP for the address. A host whose address list is missing or truncated also
    gets an entry with only a reason.

    Args:
        machines: The physical machine of each inventory name, so that aliases of one machine do not count as duplicates.
    """
    assignments: list[OwnAddress] = []
    for host in fleet.hosts:
        if not host.lists_all("addresses"):
            yield HeldAddress(host=host.name, peer="", key="", reason=host.why_missing("addresses"))
        assignments += _distinct_addresses(host)
    holders: dict[str, list[str]] = {}
    for assignment in assignments:
        holders.setdefault(assignment.address, []).append(assignment.host)
    foreign_macs = _foreign_macs(fleet)
    for assigned in assignments:
        foreign_mac = foreign_macs.get(assigned.address)
        # The MAC address may be the host's own, unless all of its interfaces are known.
        if foreign_mac and not (assigned.mac and fleet.by_name[assigned.host].is_complete("links")):
            foreign_mac = None
        yield _held_address(
            assigned.host,
            assigned.link,
            assigned.address,
            _on_other_machines(assigned.host, holders[assigned.address], physical_host_by_name),
            foreign_mac,
        )
    for mac, users in _users_of_repeated_macs(fleet):
        yield from _duplicate_macs(mac, users, physical_host_by_name, holders)


def _distinct_addresses(host: Host) -> Iterable[OwnAddress]:
    """Return each of the host's own addresses once, with the first interface that has it."""
    by_address: dict[str, OwnAddress] = {}
    for assigned in host.own_addresses:
        by_address.setdefault(assigned.address, assigned)
    return by_address.values()


def _held_address(host_name: str, link: str, address: str, others: list[str], foreign_mac: str | None = None) -> HeldAddress:
    """Build the entry for an IP or MAC address on one of a host's interfaces.

    Args:
        others: The other hosts that have the address.
        foreign_mac: The MAC address of a device outside the fleet that also answers ARP for it, if any.
    """
    foreign_devices = 1 if foreign_mac else 0
    return HeldAddress(
        host=host_name,
        peer=others[0] if others else "",
        key=address,
        link=link,
        address=address,
        holders=1 + len(others) + foreign_devices,
        others=others,
        card=foreign_mac,
        maker=_mac_vendor(foreign_mac) if foreign_mac else None,
    )


def _mac_vendor(mac: str) -> str | None:
    """Return the company that a MAC address's OUI is registered to, or None if the address is malformed or unregistered."""
    try:
        return str(EUI(mac).oui.registration().org)
    except (AddrFormatError, NotRegisteredError):
        return None


def _users_of_repeated_macs(fleet: Fleet) -> Iterator[tuple[str, list[OwnAddress]]]:
    """Yield (MAC address, the host IP addresses that use it) for each MAC that several hosts have, once per IPv4 subnet.

    A duplicate MAC address only does harm within one network. VRRP addresses are shared by design, and are skipped.
    """
    host_counts = Counter(mac for host in fleet.hosts for mac in set(host.macs))
    repeated = {mac for mac, count in host_counts.items() if count > 1 and not mac.startswith(_VRRP_MAC_PREFIX)}
    users: dict[tuple[str, str], list[OwnAddress]] = {}
    for host in fleet.hosts:
        for assigned in host.own_addresses:
            if assigned.mac not in repeated:
                continue
            network = _ipv4_subnet(assigned)
            if network:
                users.setdefault((network, assigned.mac), []).append(assigned)
    for network, mac in sorted(users):
        yield mac, users[network, mac]


def _ipv4_subnet(assigned: OwnAddress) -> str:
    """Return the subnet of an IPv4 address, or "" for a /32 or an IPv6 address."""
    if not ip.ipv4(assigned.address) or assigned.prefix_length == ip.IPV4_BITS:
        return ""
    return ip.subnet(assigned.address, assigned.prefix_length)


def _duplicate_macs(
    mac: str, users: list[OwnAddress], physical_host_by_name: Mapping[str, str], holders: Mapping[str, list[str]]
) -> Iterator[HeldAddress]:
    """Yield an entry for each host that shares a MAC address with another machine in one subnet.

    Two hosts that also share the IP address are skipped, because they are already reported for that.

    Args:
        users: The IP addresses in the subnet whose interface has this MAC address.
        machines: The physical machine of each inventory name, so that aliases of one machine do not count as duplicates.
        holders: The hosts that have each IP address.
    """

    def share_ip_address(user: OwnAddress, other: OwnAddress) -> bool:
        return other.host in holders[user.address] or user.host in holders[other.address]

    reported = set()
    for user in users:
        if user.host in reported:
            continue
        conflicting_hosts = dict.fromkeys(other.host for other in users if not share_ip_address(user, other))
        others = _on_other_machines(user.host, conflicting_hosts, physical_host_by_name)
        if others:
            reported.add(user.host)
            yield _held_address(user.host, user.link, mac, others)


# --- names and IDs


def _unique_values(host: Host) -> Iterator[_UniqueValue]:
    """Yield the values other than addresses that must be unique to a host: its name, its MidoNet host ID and its ZooKeeper myid.

    The name only matters on agent hosts, which Nova and Neutron look up by name.
    """
    if host.is_agent and host.hostname:
        yield _UniqueValue(host.name, "host name", host.hostname)
    if host.is_agent and host.host_id:
        yield _UniqueValue(host.name, "host ID", host.host_id)
    config = host.zookeeper_config
    if config["servers"] and config["my_id"]:
        yield _UniqueValue(host.name, "ZooKeeper myid", str(config["my_id"]))


def _shared_identities(unique_values: list[_UniqueValue], physical_host_by_name: Mapping[str, str]) -> Iterator[Identity]:
    """Yield an entry for each supposedly unique value, such as a host ID, that a host on another machine also has.

    Args:
        machines: The physical machine of each inventory name, so that aliases of one machine do not count as duplicates.
    """
    holders: dict[tuple[str, str], list[str]] = {}
    for unique in unique_values:
        holders.setdefault((unique.kind, unique.value), []).append(unique.host)
    for unique in unique_values:
        others = _on_other_machines(unique.host, holders[unique.kind, unique.value][:_MAX_LISTED_HOLDERS], physical_host_by_name)
        if others:
            yield Identity(host=unique.host, what=unique.kind, value=unique.value, others=others)


def _nothing_shared(host: Host) -> Identity:
    """Return the placeholder entry for a host without duplicates, marked as unknown if not even its host name was collected."""
    if not host.hostname:
        return Identity(host=host.name, what="", value="", reason=host.why_missing("host"))
    return Identity(host=host.name, what="", value="", others=[])


# --- devices outside the fleet that answer ARP for a host's address, found in the other hosts' neighbour tables

_NULL_MAC = "00:00:00:00:00:00"


def _foreign_macs(fleet: Fleet) -> dict[str, str]:
    """Map IPv4 addresses to the MAC address of a device outside the fleet that answers ARP for them, using the neighbour tables.

    Only interfaces that also lead to a fleet host count, because addresses may be reused on other networks. A device that answers for
    several addresses is assumed to use proxy ARP, and is left out.
    """
    known_macs = {_NULL_MAC}.union(mac for host in fleet.hosts for mac in host.macs)
    addresses_by_mac: dict[str, set[str]] = {}
    mac_by_address: dict[str, str] = {}
    for host in fleet.hosts:
        neighbours = host.neighbours
        fleet_links = _links_to_fleet(neighbours, known_macs)
        for neighbour in neighbours:
            address = neighbour["address"]
            mac = neighbour["mac"]
            if not mac or mac in known_macs:
                continue
            already_found = mac_by_address.get(address) == mac
            if already_found or is_host_internal_address(host, address, neighbour["link"] or ""):
                continue
            addresses_by_mac.setdefault(mac, set()).add(address)
            # A stale entry may belong to a NIC that has since been replaced.
            if neighbour["state"] == "REACHABLE" and neighbour["link"] in fleet_links:
                mac_by_address[address] = mac
    return {address: mac for address, mac in mac_by_address.items() if len(addresses_by_mac[mac]) == 1}


def _links_to_fleet(neighbours: Iterable[Neighbour], known_macs: Collection[str]) -> set[str | None]:
    """Return the interfaces whose neighbour entries include a fleet host (one of `known_macs`), ignoring host-local networks."""
    known = (neighbour for neighbour in neighbours if neighbour["mac"] in known_macs)
    return {neighbour["link"] for neighbour in known if not ip.is_host_local(neighbour["address"], neighbour["link"] or "")}
