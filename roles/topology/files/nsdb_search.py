# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the 5.x objects that the names in a user's query may refer to. The controller chooses among them (topology/endpoints/resolve.py).

NSDB has no index, so a search fetches every object of a few kinds. It only decodes those whose raw text may match.
"""

import collections
import re
import socket
import struct

from nsdb_kinds import MAC_ENTRIES, V5_BY_NAME, decode_node
from nsdb_objects import is_uuid, texts_in

KEYWORDS = ("external", "dhcp", "metadata")
IPV4 = re.compile(r"\d+\.\d+\.\d+\.\d+\Z")
MAC = re.compile(r"[0-9a-f]{2}(?::[0-9a-f]{2}){5}\Z")
NAMING_FIELDS = {
    "NeutronPort": ("name", "mac_address", "ip_address", "device_id"),
    "Dhcp": ("name", "mac", "ip_address"),
    "FloatingIp": ("floating_ip_address",),
    "Port": ("interface_name", "port_address"),
}
# An address within one of these prefixes belongs to the cloud, even if no port has it.
PREFIX_FIELDS = {"Dhcp": "subnet_address", "NeutronSubnet": "cidr", "NeutronRouter": "destination"}


def network_of(address, length):
    """Return the first bits of an IPv4 address as a number, or None if it is invalid. `length` is text, and empty for all 32."""
    try:
        return struct.unpack(">I", socket.inet_aton(address))[0] >> (32 - int(length or 32))
    except (EnvironmentError, TypeError, ValueError):
        return None


def covers(prefix, address):
    """Return whether an IPv4 prefix such as "10.0.0.0/24" contains an address. Return False if either is not valid IPv4."""
    network, _slash, length = prefix.partition("/")
    bits = network_of(network, length)
    return bits is not None and bits == network_of(address, length)


def names_in(kind_name, fields):
    """Return the names and addresses, in lower case, by which a user can refer to a decoded object."""
    return {text.lower() for text in texts_in(fields, *NAMING_FIELDS[kind_name])}


class Search(object):
    """A search of NSDB for the objects with certain names, addresses or UUIDs.

    Attributes:
        found: After run(), the set of candidate UUIDs for each kind.
    """

    def __init__(self, tree):
        self.tree = tree
        self.found = collections.defaultdict(set)

    def run(self, names):
        """Search for a set of lower-case names, addresses and UUIDs, and add the matching objects to `found`."""
        uuids = set(filter(is_uuid, names))
        port_uuids = {uuid for uuid, node in self.tree.nodes(V5_BY_NAME["Port"], uuids) if node}
        self.found["Port"].update(port_uuids)
        # Any other UUID may be a port that only Neutron has. PartialSnapshot looks it up, and ignores it if it is missing.
        self.found["NeutronPort"].update(uuids - port_uuids)
        self.scan_for(names.difference(KEYWORDS, port_uuids))

    def scan_for(self, names):
        """Scan whole kinds of object for the names that cannot be looked up directly as a port's UUID, and add the matches to `found`."""
        addresses = set(filter(IPV4.match, names))
        vm_names = self.find_named("NeutronPort", names)
        # Only Neutron's ports have the UUID of a VM.
        names = {name for name in names if not is_uuid(name)}
        vm_names |= self.find_named("Dhcp", names) | self.find_named("FloatingIp", addresses)
        unclaimed_addresses = addresses - vm_names
        # A MidoNet port can match by its interface name, which may be anything but an address, or by its address on a router.
        self.find_named("Port", (names - addresses) | unclaimed_addresses)
        self.find_learned(set(filter(MAC.match, names)))
        for kind_name in PREFIX_FIELDS:
            self.find_covering(kind_name, unclaimed_addresses)

    def scan(self, kind_name, may_match=bool):
        """Yield (UUID, decoded fields) for each object of a kind whose raw data passes the filter `may_match`."""
        kind = V5_BY_NAME[kind_name]
        for uuid, node in self.tree.nodes(kind, self.tree.keys(kind)):
            if node and may_match(node.data):
                yield uuid, decode_node(kind, uuid, node.data)

    def find_named(self, kind_name, names):
        """Add the objects of a kind that have one of these names to `found`, and return the names that matched.

        A malformed object is added too if its raw text may contain one of the names.
        """
        if not names:
            return set()
        quoted = [b'"' + name.encode("utf-8") + b'"' for name in names]

        def may_match(data):
            """Return whether raw data is worth decoding: it contains one of the names, or escapes that could hide one."""
            lowered = data.decode("utf-8", "replace").lower().encode("utf-8")
            has_escapes = b"\\" in data
            return has_escapes or any(name in lowered for name in quoted)

        found_names = set()
        for uuid, fields in self.scan(kind_name, may_match):
            matching_names = names & names_in(kind_name, fields)
            if matching_names or "malformed" in fields:
                self.found[kind_name].add(uuid)
                found_names.update(matching_names)
        return found_names

    def find_learned(self, macs):
        """Add the ports on which any bridge's MAC table has one of these MAC addresses to `found`."""
        if not macs:
            return
        for key in (key for kind_name in MAC_ENTRIES for key in self.tree.keys(V5_BY_NAME[kind_name])):
            entry = key.rpartition("/")[2].split(",")
            if entry[0] in macs:
                self.found["Port"].update(entry[1:2])

    def find_covering(self, kind_name, addresses):
        """Add the objects of a kind whose subnet or route contains one of these addresses to `found`."""
        if not addresses:
            return
        for uuid, fields in self.scan(kind_name):
            prefixes = texts_in(fields, PREFIX_FIELDS[kind_name])
            if any(covers(prefix, address) for prefix in prefixes for address in addresses):
                self.found[kind_name].add(uuid)

    def uplinks(self, bound_ports):
        """Return the uplinks among a set of bound ports' UUIDs: the router ports that do not belong to a service container."""
        router_ports = bound_ports.intersection(port for _uuid, router in self.scan("Router") for port in texts_in(router, "port_ids"))
        ports = self.tree.nodes(V5_BY_NAME["Port"], filter(is_uuid, router_ports))
        return [uuid for uuid, node in ports if not node or b"service_container_id" not in node.data]
