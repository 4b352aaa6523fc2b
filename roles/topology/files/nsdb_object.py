# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read one 5.x object, with what topology_info shows beside it (topology/explain/show_object.py).

NSDB does not list what refers to an object. So a few kinds are scanned for its UUID, which decodes and prints only the nodes that have it.
"""

import re

from nsdb_kinds import V5_BY_NAME
from nsdb_objects import texts_in
from nsdb_part import FILTERS, WHOLE_KINDS, PartialSnapshot
from nsdb_search import Search

# For an object of any other kind, the controller reads the full topology.
OBJECT_KINDS = """Port NeutronPort Network NeutronNetwork Router NeutronRouter Dhcp NeutronSubnet IPAddrGroup SecurityGroup FloatingIp
    Chain Rule""".split()


def mentions(uuids, texts=()):
    """Return a function that finds these UUIDs, as text or as messages, and these other texts in a node's data. It may find more."""
    numbers = ["msb: %d\n" % int(uuid.replace("-", "")[:16], 16) for uuid in uuids]
    alternatives = [re.escape(text) for text in numbers + list(uuids) + list(texts)]
    return re.compile("|".join(alternatives).encode("utf-8")).search


class ObjectSnapshot(PartialSnapshot):
    """A read of the object whose UUID is the only name."""

    def read(self, tree):
        """Print the object and the related ones. Errors of the ZooKeeper session are passed on."""
        objects = self.objects
        (uuid,) = self.names
        self.print_whole(WHOLE_KINDS)
        found = {kind_name: objects.get(kind_name, [uuid], is_needed=False) for kind_name in OBJECT_KINDS}
        if any(found.values()):
            self.print_ports(uuid, found)
            self.print_chains(uuid, found)
            self.print_members(uuid, found)
            self.print_arp_tables(texts_in(found["FloatingIp"], "floating_ip_address"))
        objects.print_states(objects.printed["Port"].values())
        self.is_finished = True

    def matching(self, kind_name, may_match):
        """Return the UUIDs of the objects of a kind whose raw data passes a filter."""
        return [uuid for uuid, _fields in Search(self.objects.tree).scan(kind_name, may_match)]

    def print_ports(self, uuid, found):
        """Print the router ports and links of a device or of a port's device, and the ports that may share a port's interface."""
        if not (found["Port"] or found["Network"] or found["Router"]):
            return
        is_on_device = mentions([uuid] + texts_in(found["Port"], "network_id"), texts_in(found["Port"], "interface_name"))
        is_on_host = mentions([uuid] + texts_in(found["Port"], "host_id"))

        def may_match(data):
            """Return whether a port is one of those. The VMs of a network are not."""
            return is_on_device(data) and (b"peer_id" in data or b"router_id" in data or (found["Port"] and is_on_host(data)))

        self.objects.get("Port", self.matching("Port", may_match))
        for router in found["Router"]:
            self.open_device(router)
            self.objects.get("Route", texts_in(self.objects.get("Port", texts_in(router, "port_ids")), "route_ids"))

    def print_chains(self, uuid, found):
        """Print the object's filters, the chains that are named after it, and those with a rule that is it or refers to it."""
        addresses = texts_in(found["FloatingIp"], "floating_ip_address")
        rules = []
        if addresses or found["IPAddrGroup"] or found["SecurityGroup"]:
            rules = self.matching("Rule", mentions([uuid], ['"%s"' % address for address in addresses]))
        filters = texts_in(found["Port"] + found["Network"] + found["Router"], *FILTERS)
        self.objects.get("Chain", filters + self.matching("Chain", mentions([uuid] + rules)))
        self.objects.get("Port", texts_in(list(self.objects.printed["Rule"].values()), "in_port_ids", "out_port_ids"), is_needed=False)

    def print_members(self, uuid, found):
        """Print Neutron's copies of a rule, of a network's subnets, and of the ports of a security group or of a subnet's network."""
        if found["Rule"]:
            self.objects.print_nodes("SecurityGroup", self.matching("SecurityGroup", mentions([uuid])))
        if found["Network"] or found["NeutronNetwork"]:
            self.objects.print_nodes("NeutronSubnet", self.matching("NeutronSubnet", mentions([uuid])))
        if found["SecurityGroup"] or found["IPAddrGroup"] or found["NeutronSubnet"]:
            owners = [uuid] + texts_in(found["NeutronSubnet"], "network_id")
            self.objects.print_nodes("NeutronPort", self.matching("NeutronPort", mentions(owners)))

    def print_arp_tables(self, addresses):
        """Print the bridges whose ARP tables have one of these addresses."""
        for kind_name in ("ArpEntry", "OldArpEntry") if addresses else ():
            entries = (key.split("/") for key in self.objects.tree.keys(V5_BY_NAME[kind_name]))
            self.objects.get("Network", [bridge for bridge, entry in entries if entry.split(",")[0] in addresses], is_needed=False)
