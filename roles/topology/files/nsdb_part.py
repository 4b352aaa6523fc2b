# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read only the part of a 5.x topology that packets between the endpoints of a user's query can pass through.

The reader follows routes and bridge tables for the endpoints' addresses and ignores filters, so it reads more than a packet needs. If it
reads too little, the controller's simulation notices, and the full topology is read. A host's UUID in the query adds the ports of its
bindings and taps, but not their paths.
"""

from nsdb_fields import KINDS_IN_EVERY_PART
from nsdb_kinds import NEUTRON, V5_BY_NAME
from nsdb_objects import Batch, Objects, is_uuid, texts_in
from nsdb_search import IPV4, Search, names_in, network_of

ONLY_HOSTS = "+hosts"
WHOLE_KINDS = ("Host", "HostAlive", "TunnelZone") + KINDS_IN_EVERY_PART
# If the snapshot has an object of the kind in the key, all nodes of the kinds in the value are read.
SERVICES = {
    "LoadBalancer": ("LoadBalancer", "Pool", "Vip", "PoolMember", "MemberStatus"),
    "ServiceContainer": ("ContainerStatus",),
    "Vtep": ("VtepState", "VtepConfig", "FloodingProxy"),
}
# If a bridge has more ports than this, only the ports of next hops are read.
MAX_OPENED_PORTS = 100
# A name that matches more ports than this is ambiguous, so their paths are not followed.
MAX_PORTS_PER_NAME = 4
FILTERS = ("inbound_filter_id", "outbound_filter_id", "local_redirect_chain_id", "forward_chain_id")
METADATA_ADDRESS = "169.254.169.254"


def name_to_search(name):
    """Return the text to search NSDB for, given an endpoint as the user named it.

    "ADDRESS@PLACE" gives PLACE, and "ADDRESS@any" gives ADDRESS. Any other name is returned unchanged.
    """
    address, _at, place = name.partition("@")
    if not place or not IPV4.match(address):
        return name
    return address if place == "any" else place


class PartialSnapshot(object):
    """A read of the part of the topology that matters for some endpoints.

    It has the same interface as FullSnapshot, but cannot be resumed on another ZooKeeper server.

    Args:
        names: The endpoints as the user named them, such as addresses, names or UUIDs.
        words: The other words of the query, which read_nsdb.py describes, each with the list after its colon.
    """

    def __init__(self, journal, tree, names, words):
        self.words = words
        self.objects = Objects(journal, tree)
        self.question = {name.strip().lower() for name in names}
        self.names = set(map(name_to_search, self.question))
        targets = (name.partition("@")[0] for name in self.question)
        self.addresses = set(filter(IPV4.match, targets)) | {METADATA_ADDRESS}  # where packets may be going
        self.addresses.update(words.get("+to", ()))
        self.networks = {}  # of those addresses, by their number and a prefix length
        self.bridges = {}  # the bridges that packets may enter, by UUID
        self.routers = {}
        # The UUIDs of the devices whose ports were all read, and the names of the kinds whose nodes were all read.
        self.opened = set()
        self.whole = []
        self.is_finished = False

    def summary(self):
        """Return the snapshot's fields for the output header: "listed" (node counts by kind), "changing" (UUIDs) and "part" (its scope).

        An unfinished snapshot lists nothing, because the objects printed so far may lack their related nodes.
        """
        part = {"whole": [], "absent": [], "opened": [], "question": [{"name": name} for name in sorted(self.question)]}
        if not self.is_finished:
            return {"listed": {}, "changing": [], "part": part}
        part.update(whole=[{"type": name} for name in self.whole], absent=sorted(self.objects.absent()), opened=sorted(self.opened))
        listed = {name: len(nodes) for name, nodes in self.objects.printed.items()}
        return {"listed": listed, "changing": sorted(self.objects.changing), "part": part}

    def withdraw(self):
        """Cancel every node that was printed, so that the read can start again on another server."""
        for kind_name, keys in self.objects.requested.items():
            for key in keys:
                self.objects.journal.withdraw(V5_BY_NAME[kind_name], key)

    def read(self, tree):
        """Find the endpoints' ports, and print them with the objects on their paths. Errors of the ZooKeeper session are passed on."""
        objects = self.objects
        search = Search(tree)
        self.print_whole(WHOLE_KINDS)
        named_hosts = self.names.intersection(objects.printed["Host"])
        search.run(self.names - named_hosts)
        endpoints = self.print_candidates(search.found)
        self.print_interfaces(endpoints)
        if len(endpoints) <= MAX_PORTS_PER_NAME * len(self.names):
            ports_of_hosts = objects.get("Port", texts_in(objects.get("Host", self.words.get("+paths", ())), "port_ids"))
            for bridge in objects.get("Network", texts_in(ports_of_hosts, "network_id")):  # however large
                self.open_device(bridge)
            endpoints += ports_of_hosts
            bound_ports = set(texts_in(list(objects.printed["Host"].values()), "port_ids"))
            uplinks = objects.get("Port", () if ONLY_HOSTS in self.words else search.uplinks(bound_ports))
            self.follow_paths(endpoints, uplinks)
            self.print_remote_members(endpoints)
            self.print_interfaces(uplinks)
            if len(uplinks) > 1:  # a reply may need the flow state of another gateway
                self.print_whole(["PortGroup"])
            # The checks of these hosts compare their taps with their bindings.
            hosts = objects.get("Host", named_hosts.union(texts_in(endpoints + uplinks, "host_id")))
            objects.get("Port", texts_in(hosts, "port_ids"))
        self.print_ports_of_taps(named_hosts)
        if "+fleet" in self.words:
            self.print_fleet()
        objects.print_states(objects.printed["Port"].values())
        for kind_name, related in SERVICES.items():
            if objects.printed[kind_name]:
                self.print_whole(related)
        self.print_copies()
        self.is_finished = True

    def print_fleet(self):
        """Print the ports of the dead hosts, and the service containers with their ports."""
        printed = self.objects.printed
        dead_hosts = [host for uuid, host in printed["Host"].items() if uuid + "/" + uuid not in printed["HostAlive"]]
        self.print_whole(["ServiceContainer"])
        containers = list(printed["ServiceContainer"].values())
        self.objects.get("Port", texts_in(dead_hosts, "port_ids") + texts_in(containers, "port_id"))

    def print_copies(self):
        """Print the wanted copies of Neutron's objects, but not what they refer to."""
        for kind_name, _folder, _classes, _others in NEUTRON:
            if "+copies" in self.words:
                self.print_whole([kind_name])
            else:
                self.objects.print_batch(Batch(kind_name, self.words.get("+" + kind_name, ()), is_needed=True))

    def print_remote_members(self, endpoints):
        """Print Neutron's copies of the ports that these ports' security groups admit as members of a remote group."""
        printed = self.objects.printed
        neutron_ports = [printed["NeutronPort"].get(uuid) for uuid in texts_in(endpoints, "at")]
        groups = [printed["SecurityGroup"].get(uuid) for uuid in texts_in(neutron_ports, "security_groups")]
        remote_groups = [printed["IPAddrGroup"].get(uuid) for uuid in texts_in(groups, "remote_group_id")]
        self.objects.print_nodes("NeutronPort", filter(is_uuid, texts_in(remote_groups, "port_ids")))

    def print_whole(self, kind_names):
        """Print every node of these kinds, and record that the kinds are complete."""
        listings = {}
        for kind_name in kind_names:
            self.objects.print_listed(kind_name, listings=listings)
        self.whole += kind_names

    def print_interfaces(self, ports):
        """Print the interfaces of the hosts that these ports are bound to. Reading them for all hosts would list every tap in the cloud."""
        self.objects.print_nodes("HostState", [host + "/" + host for host in texts_in(ports, "host_id") if is_uuid(host)])

    def print_ports_of_taps(self, hosts):
        """Print the ports that these hosts' taps are named after, wherever they are bound."""
        keys = [host + "/" + host for host in hosts]
        self.objects.print_nodes("HostState", keys)
        names = set(texts_in([self.objects.printed["HostState"].get(key) for key in keys], "name"))
        uuids = self.objects.tree.keys(V5_BY_NAME["Port"]) if names else ()
        self.objects.get("Port", [uuid for uuid in uuids if "tap" + uuid[:11] in names], is_needed=False)

    def print_candidates(self, found):
        """Print the objects that the search found ({kind: UUIDs}), and return the decoded ports that the user's names may refer to."""
        matches = {kind_name: self.objects.get(kind_name, uuids, is_needed=False) for kind_name, uuids in found.items()}
        uuids = found["Port"].union(found["NeutronPort"], texts_in(matches.get("FloatingIp"), "port_id"))
        for subnet in matches.get("Dhcp", ()):
            leases = [lease for lease in subnet.get("hosts", ()) if self.names & names_in("Dhcp", lease)]
            for bridge in self.objects.get("Network", texts_in(subnet, "network_id")):
                uuids.update(self.ports_with_leases(bridge, leases))
        return self.objects.get("Port", uuids, is_needed=False)

    def ports_with_leases(self, bridge, leases):
        """Return the UUIDs of the bridge's ports that may hold these DHCP leases.

        The MAC table forgets a silent VM. If a lease's MAC address is not in the table, every port without a known lease is a candidate.
        """
        uuid = bridge["at"][0]
        ports_per_mac = [self.objects.look_up(uuid, [mac]) for mac in texts_in(leases, "mac")]
        ports = set().union(*ports_per_mac)
        return ports if all(ports_per_mac) else ports | self.ports_without_lease(bridge)

    def ports_without_lease(self, bridge):
        """Return the UUIDs of a bridge's ports, except the VM ports: those on which the MAC table has the address of a DHCP lease."""
        subnets = self.objects.get("Dhcp", texts_in(bridge, "dhcp_ids"))
        return set(texts_in(bridge, "port_ids")).difference(self.objects.look_up(bridge["at"][0], texts_in(subnets, "mac")))

    def follow_paths(self, endpoints, uplinks):
        """Print the devices that packets from these endpoint and uplink ports can reach.

        Routes, bridge tables and NAT rules are followed repeatedly, until they turn up no new device or address.
        """
        self.pass_through(endpoints + uplinks)
        self.add_addresses_of(endpoints)
        for bridge in self.objects.get("Network", texts_in(endpoints, "network_id")):
            possible_router_links = self.ports_without_lease(bridge)
            if len(possible_router_links) <= MAX_OPENED_PORTS:
                self.pass_through(self.objects.get("Port", possible_router_links))
        previous_counts = None
        while previous_counts != (len(self.addresses), len(self.bridges), len(self.routers)):
            previous_counts = (len(self.addresses), len(self.bridges), len(self.routers))
            for router in list(self.routers.values()):
                self.follow_routes(router)
            for bridge in list(self.bridges.values()):
                self.follow_tables(bridge)
            self.follow_translations()

    def add_addresses_of(self, endpoints):
        """Add the fixed and floating IPs of these ports to the addresses whose paths are followed."""
        neutron_ports = self.objects.get("NeutronPort", texts_in(endpoints, "at", "vif_id"), is_needed=False)
        floating_ips = self.objects.get("FloatingIp", texts_in(neutron_ports, "floating_ip_ids"), is_needed=False)
        self.addresses.update(texts_in(neutron_ports + floating_ips, "ip_address", "floating_ip_address"))

    def pass_through(self, ports):
        """Print the peers, filters and devices of these ports, and add the devices to those that packets may enter."""
        ports = ports + self.objects.get("Port", texts_in(ports, "peer_id"))
        self.print_filters(ports)
        for bridge in self.objects.get("Network", set(texts_in(ports, "network_id")).difference(self.bridges)):
            self.bridges[bridge["at"][0]] = bridge
            self.print_filters([bridge])
            if len(texts_in(bridge, "port_ids")) <= MAX_OPENED_PORTS:
                self.open_device(bridge)
        for router in self.objects.get("Router", set(texts_in(ports, "router_id")).difference(self.routers)):
            self.routers[router["at"][0]] = router
            self.print_filters([router])
            self.open_device(router)

    def open_device(self, device):
        """Print all ports of a bridge or router with their chains. An agent cannot load a device if any of those chains is missing."""
        self.print_filters(self.objects.get("Port", texts_in(device, "port_ids")))
        if "malformed" not in device:
            self.opened.add(device["at"][0])

    def print_filters(self, owners):
        """Print the chains of these ports or devices, and the security groups that the chains should enforce."""
        self.objects.get("Chain", texts_in(owners, *FILTERS))
        neutron_ports = [self.objects.printed["NeutronPort"].get(uuid) for uuid in texts_in(owners, "at")]
        self.objects.get("SecurityGroup", texts_in(neutron_ports, "security_groups"), is_needed=False)

    def follow_routes(self, router):
        """Follow each of a router's routes that may match an address of interest, adding its gateway and its next-hop port."""
        ports = self.objects.get("Port", texts_in(router, "port_ids"))
        routes = self.objects.get("Route", texts_in([router] + ports, "route_ids"))
        matching_routes = [route for route in routes if self.may_match(texts_in(route, "dst_subnet"))]
        self.addresses.update(texts_in(matching_routes, "next_hop_gateway"))
        self.pass_through(self.objects.get("Port", texts_in(matching_routes, "next_hop_port_id")))

    def follow_tables(self, bridge):
        """Follow a bridge's ARP and MAC tables to the ports that have an address of interest, or the address of a gateway from DHCP."""
        uuid = bridge["at"][0]
        subnets = self.objects.get("Dhcp", texts_in(bridge, "dhcp_ids"))
        next_hops = self.addresses.union(texts_in(subnets, "default_gateway", "gateway"))
        macs = self.objects.look_up(uuid, next_hops)
        self.pass_through(self.objects.get("Port", self.objects.look_up(uuid, macs)))
        # A bridge reaches the router ports that are linked to it without any table entry.
        bridge_ports = set(texts_in(bridge, "port_ids"))
        links = [port for port in self.objects.printed["Port"].values() if bridge_ports.intersection(texts_in(port, "peer_id"))]
        self.pass_through([port for port in links if next_hops.intersection(texts_in(port, "port_address"))])

    def follow_translations(self):
        """Add the addresses to which DNAT or a load balancer may send packets, and from which SNAT may send them."""
        self.addresses.update(texts_in(list(self.objects.printed["PoolMember"].values()), "address"))
        for fields in self.objects.printed["Rule"].values():
            if "nat_rule_data" in fields and self.may_match(texts_in(fields, "nw_dst_ip", "nw_src_ip")):
                self.addresses.update(texts_in(fields, "nw_start"))

    def may_match(self, prefixes):
        """Return whether any of these prefixes contains an address whose path is being followed. An empty list matches everything."""
        return not prefixes or any(map(self.has_address_in, prefixes))

    def has_address_in(self, prefix):
        """Return whether a prefix contains an address whose path is being followed. The sampled flows of a host add hundreds."""
        network, _slash, length = prefix.partition("/")
        key = len(self.addresses), length
        if key not in self.networks:
            self.networks[key] = {network_of(address, length) for address in self.addresses} - {None}
        return network_of(network, length) in self.networks[key]
