# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the objects of 5.x that the names in a question may mean. The controller decides among them (trace/endpoints/resolve.py).

NSDB has no index, so a search requests every object of a few kinds. It decodes only those whose text may fit.
"""

import collections
import re
import socket
import struct

from nsdb_kinds import V5_BY_NAME, describe, is_uuid, texts_in

KEYWORDS = ("external", "dhcp", "metadata")
IPV4 = re.compile(r"\d+\.\d+\.\d+\.\d+\Z")
MAC = re.compile(r"[0-9a-f]{2}(?::[0-9a-f]{2}){5}\Z")
NAMING_FIELDS = {
    "NeutronPort": ("name", "mac_address", "ip_address", "device_id"),
    "Dhcp": ("name", "mac", "ip_address"),
    "FloatingIp": ("floating_ip_address",),
    "Port": ("interface_name", "port_address"),
}
# The prefixes that make an address one of the cloud's, although no port has it.
PREFIX_FIELDS = {"Dhcp": "subnet_address", "NeutronSubnet": "cidr", "NeutronRouter": "destination"}


def covers(prefix, address):
    """Whether an IPv4 prefix holds an address. False for anything else."""
    network, _slash, length = prefix.partition("/")
    try:
        first, second = struct.unpack(">2I", socket.inet_aton(network) + socket.inet_aton(address))
        return (first ^ second) >> (32 - int(length or 32)) == 0
    except (EnvironmentError, TypeError, ValueError):
        return False


def names_in(kind_name, fields):
    return {text.lower() for text in texts_in(fields, *NAMING_FIELDS[kind_name])}


class Search(object):
    """After run(), `found` has the UUIDs of the objects that fit, by kind."""

    def __init__(self, tree):
        self.tree = tree
        self.found = collections.defaultdict(set)

    def run(self, names):
        """names: a set, in lower case."""
        uuids = set(filter(is_uuid, names))
        port_uuids = {uuid for uuid, node in self.tree.nodes(V5_BY_NAME["Port"], uuids) if node}
        self.found["Port"].update(port_uuids)
        # Any other UUID may be a port that only Neutron has. The part looks it up, and does not mind if it is missing.
        self.found["NeutronPort"].update(uuids - port_uuids)
        self.scan_for(names.difference(KEYWORDS, port_uuids))

    def scan_for(self, names):
        """Search for the names that cannot be looked up."""
        addresses = set(filter(IPV4.match, names))
        vm_names = self.find_named("NeutronPort", names)
        # Only Neutron's ports have the UUID of a server.
        names = {name for name in names if not is_uuid(name)}
        vm_names |= self.find_named("Dhcp", names) | self.find_named("FloatingIp", addresses)
        unclaimed_addresses = addresses - vm_names
        # A port has the name of an interface, which may be anything but an address, and the address of a router.
        self.find_named("Port", (names - addresses) | unclaimed_addresses)
        self.find_learned(set(filter(MAC.match, names)))
        for kind_name in PREFIX_FIELDS:
            self.find_covering(kind_name, unclaimed_addresses)

    def scan(self, kind_name, may_fit=bool):
        """Yield the UUID and fields of each object of a kind for whose data may_fit() holds."""
        kind = V5_BY_NAME[kind_name]
        for uuid, node in self.tree.nodes(kind, self.tree.keys(kind)):
            if node and may_fit(node.data):
                yield uuid, describe(kind, uuid, node.data)

    def find_named(self, kind_name, names):
        """Returns those of the names that an object has."""
        if not names:
            return set()
        quoted = [b'"' + name.encode("utf-8") + b'"' for name in names]

        def may_fit(data):
            lowered = data.decode("utf-8", "replace").lower().encode("utf-8")
            has_escapes = b"\\" in data
            return has_escapes or any(name in lowered for name in quoted)

        known = set()
        for uuid, fields in self.scan(kind_name, may_fit):
            fitting = names & names_in(kind_name, fields)
            if fitting or "malformed" in fields:
                self.found[kind_name].add(uuid)
                known.update(fitting)
        return known

    def find_learned(self, macs):
        """The ports on which a bridge has one of these MAC addresses."""
        for key in self.tree.keys(V5_BY_NAME["MacEntry"]) if macs else ():
            entry = key.rpartition("/")[2].split(",")
            if entry[0] in macs:
                self.found["Port"].update(entry[1:2])

    def find_covering(self, kind_name, addresses):
        for uuid, fields in self.scan(kind_name) if addresses else ():
            prefixes = texts_in(fields, PREFIX_FIELDS[kind_name])
            if any(covers(prefix, address) for prefix in prefixes for address in addresses):
                self.found[kind_name].add(uuid)

    def uplinks(self, bound_ports):
        """The UUIDs of those of the bound ports that are a router's, and not for a service container."""
        of_routers = bound_ports.intersection(port for _uuid, router in self.scan("Router") for port in texts_in(router, "port_ids"))
        ports = self.tree.nodes(V5_BY_NAME["Port"], filter(is_uuid, of_routers))
        return [uuid for uuid, node in ports if not node or b"service_container_id" not in node.data]
