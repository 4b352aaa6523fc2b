# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The topology as islands that meet only on external networks, each with a digest of all that it holds.

Objects belong to one island if they mention the same UUID, or the same IP or MAC address on an external network. That also holds for
a UUID that no object has. So whatever a lookup by one of these keys finds, or would find if it existed, changes that island's digest.
"""

from __future__ import annotations

import hashlib
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import fields, replace
from operator import attrgetter
from typing import Any, NamedTuple

import msgspec

from ...network.ip import is_ipv4_address
from ..model import Bridge, FloatingAddress, NeutronPort, NeutronSubnet, Port, Topology
from ..model.listing import Catalog, Listing, OwnerCatalog

COMMON = "common"  # the key of what every island reads
_READS_ALL = "reads all"  # the key of the VMs on external networks, whose routes depend on all routers there

# A value, or the owner in a chain's name. The pattern begins at the first dash, because a literal is found much faster.
_UUID = re.compile(r'-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}(?<=["_](.{36}))')
_without_links = attrgetter(*(field.name for field in fields(Port) if field.init))


class Island(NamedTuple):
    digest: str
    addresses: list[str]  # IPv4, on external networks


class _Member(NamedTuple):
    digest: bytes
    keys: list[str]


class Islands:
    """by_key: the island of each UUID, public IP or MAC address, and of COMMON. hubs: the external networks by UUID.

    context  more that every island depends on
    Raises ValueError if an ID is no UUID, or a text is no Unicode.
    """

    def __init__(self, topology: Topology, context: object) -> None:
        self._topology = topology
        self.hubs = {uuid: bridge for uuid, bridge in topology.bridges.items() if uuid in topology.neutron.external_networks}
        self._hub_ports = {port.id for hub in self.hubs.values() for port in hub.ports.known}
        self._not_joining = {*self.hubs, *topology.hosts, None}
        self._encoder = msgspec.json.Encoder(enc_hook=_plain_listing, order="deterministic")
        members = [self._member(context, COMMON), *self._members()]
        self.by_key: dict[str, Island] = {}
        for keys, connected in _connected_components(members):
            read = [*connected, *members] if _READS_ALL in keys else connected
            digest = hashlib.sha256(b"".join(member.digest for member in read)).hexdigest()
            addresses = sorted(key for key in keys if "." in key and is_ipv4_address(key))
            self.by_key |= dict.fromkeys(keys, Island(digest, addresses))

    def _member(self, value: object, *keys: str | None) -> _Member:
        encoded = self._encoder.encode((type(value).__name__, value))
        mentioned = {*_UUID.findall(encoded.decode()), *keys} - self._not_joining
        return _Member(hashlib.sha256(encoded).digest(), list(mentioned) or [COMMON])

    def _members(self) -> Iterator[_Member]:
        topology = self._topology
        catalogs = {name: value for name, value in vars(topology).items() if isinstance(value, Catalog)}
        del catalogs["hosts"], catalogs["zones"]  # no packet's path depends on them, and they would join all islands
        yield self._member(topology.origin.source, COMMON)
        yield from (self._member(["changing", uuid]) for uuid in sorted(topology.changing))
        for catalog in (*catalogs.values(), *topology.neutron.catalogs.values()):
            stubs = catalog.stubs if isinstance(catalog, OwnerCatalog) else {}
            exceptions = [sorted(uuids) for uuids in (catalog.malformed, catalog.absent, stubs)]
            yield self._member([bool(catalog), catalog.was_read, catalog.is_whole, exceptions], COMMON)
            for entry in (*catalog.values(), *stubs.values()):
                yield from self._members_of(entry)
        # A VM without port security takes frames for any MAC address that no port has, on whichever network.
        for entry in topology.arp_entries.known:
            if entry.mac not in topology.neutron.port_macs:
                yield self._member(["unowned", entry], entry.mac)

    def _members_of(self, entry: Any) -> Iterable[_Member]:
        if _UUID.findall(f'"{entry.id}') != [entry.id] or entry.id in self._topology.hosts:
            raise ValueError(f"{entry.id} is no unique UUID")
        if isinstance(entry, Bridge) and entry.id in self.hubs:
            return self._members_of_hub(entry)
        return [self._member(_without_links(entry) if isinstance(entry, Port) else entry, *self._public_keys(entry))]

    def _public_keys(self, entry: Any) -> Iterable[str | None]:
        """The keys by which an object is found from an external network."""
        match entry:
            case Port(kind="router", peer=Port() as peer) if peer.device_id in self.hubs:
                return entry.address, entry.mac
            case Port() if entry.device_id in self.hubs:
                is_link_to_router = entry.peer is not None and entry.peer.kind == "router"
                return [_READS_ALL] if entry.is_bound or (entry.peer and not is_link_to_router) else []
            case NeutronPort() if entry.network_id in self.hubs or entry.id in self._hub_ports:
                return entry.mac, *(entry.addresses or ())
            case NeutronSubnet() if entry.network_id in self.hubs:
                return COMMON, entry.gateway
            case FloatingAddress():
                return [entry.address]
        return [COMMON] if entry.id in self.hubs else []

    def _members_of_hub(self, hub: Bridge) -> Iterator[_Member]:
        """Each entry of an external network's tables belongs to the island that has its address. The rest is common."""
        topology = self._topology
        lists = {name: value for name, value in vars(hub).items() if isinstance(value, Listing)}
        is_loadable = not topology.missing_chains(hub.id) and not topology.missing_groups(hub.id)
        settings = replace(hub, **{name: listing.is_whole for name, listing in lists.items()})  # type: ignore[arg-type]
        yield self._member([settings, is_loadable], COMMON)
        yield self._member(hub.subnets, _READS_ALL)
        for arp_entry in hub.arp_table.known:
            yield self._member(arp_entry, arp_entry.address, arp_entry.mac)
        for mac_entry in hub.mac_table.known:
            # One entry for a missing port makes the whole table unusable.
            yield self._member(mac_entry, mac_entry.mac, None if mac_entry.port_id in topology.ports else COMMON)


def _plain_listing(listing: Listing[Any]) -> object:
    return listing.is_whole, [entry.id if isinstance(entry, Port) else entry for entry in listing.known]


def _connected_components(members: list[_Member]) -> Iterator[tuple[list[str], list[_Member]]]:
    """The keys and members of each component. The members keep their order, which decides among entries that conflict."""
    unvisited = defaultdict(list)
    for index, member in enumerate(members):
        for key in member.keys:
            unvisited[key].append(index)
    while unvisited:
        key, pending = unvisited.popitem()
        keys, indexes = [key], set()
        while pending:
            index = pending.pop()
            if index in indexes:
                continue
            indexes.add(index)
            for key in filter(unvisited.__contains__, members[index].keys):
                keys.append(key)
                pending += unvisited.pop(key)
        yield keys, [members[index] for index in sorted(indexes)]
