# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the part of a topology of 5.x that packets between the ends of a question can meet.

It follows routes and tables for the ends' addresses, and ignores filters, so it reads more than a packet needs. Where it reads too little,
the controller's simulation notices, and the whole is read. The UUID of a host adds the ports of its bindings and taps, without their paths.
"""

from nsdb_kinds import NEUTRON, V5_BY_NAME, is_uuid, texts_in
from nsdb_objects import Objects
from nsdb_search import IPV4, Search, covers, names_in

WHOLE_KINDS = ("Host", "HostAlive", "TunnelZone", "TraceRequest")
# By kind, the kinds that are read whole if the part has one of it.
SERVICES = {"LoadBalancer": ("LoadBalancer", "Pool", "Vip", "PoolMember", "MemberStatus"), "ServiceContainer": ("ContainerStatus",)}
# Of a bridge with more ports, only the next hops are read.
MAX_OPENED_PORTS = 100
# A name that fits more ports is ambiguous, and their paths are of no use.
MAX_PORTS_PER_NAME = 4
FILTERS = ("inbound_filter_id", "outbound_filter_id", "local_redirect_chain_id", "forward_chain_id")
METADATA_ADDRESS = "169.254.169.254"


def name_to_search(name):
    """Of ADDRESS@PLACE it is the place, unless that is "any"."""
    address, _at, place = name.partition("@")
    if not place or not IPV4.match(address):
        return name
    return address if place == "any" else place


class PartialSnapshot(object):
    """It has the methods of FullSnapshot, but another server must begin again."""

    def __init__(self, journal, tree, names, with_copies):
        self.with_copies = with_copies
        self.objects = Objects(journal, tree)
        self.question = {name.strip().lower() for name in names}
        self.names = set(map(name_to_search, self.question))
        targets = (name.partition("@")[0] for name in self.question)
        self.addresses = set(filter(IPV4.match, targets)) | {METADATA_ADDRESS}  # where packets may be going
        self.bridges = {}  # that packets may enter, by UUID
        self.routers = {}
        self.opened = set()
        self.whole = []
        self.is_finished = False

    def summary(self):
        """Its part of the header. An unfinished part lists nothing, because its objects may lack what comes with them."""
        part = {"whole": [], "absent": [], "opened": [], "question": [{"name": name} for name in sorted(self.question)]}
        if not self.is_finished:
            return {"listed": {}, "changing": [], "part": part}
        part.update(whole=[{"type": name} for name in self.whole], absent=sorted(self.objects.absent()), opened=sorted(self.opened))
        listed = {name: len(nodes) for name, nodes in self.objects.printed.items()}
        return {"listed": listed, "changing": sorted(self.objects.changing), "part": part}

    def withdraw(self):
        """Take back all that was printed."""
        for kind_name, keys in self.objects.requested.items():
            for key in keys:
                self.objects.journal.withdraw(V5_BY_NAME[kind_name], key)

    def read(self, tree):
        """Print the part. Raises the errors of the session."""
        objects = self.objects
        search = Search(tree)
        self.print_whole(WHOLE_KINDS)
        named_hosts = self.names.intersection(objects.printed["Host"])
        search.run(self.names - named_hosts)
        ends = self.print_candidates(search.found)
        self.print_interfaces(ends)
        if len(ends) <= MAX_PORTS_PER_NAME * len(self.names):
            bound_ports = set(texts_in(list(objects.printed["Host"].values()), "port_ids"))
            uplinks = objects.get("Port", search.uplinks(bound_ports))
            self.follow_paths(ends, uplinks)
            self.print_interfaces(uplinks)
            if len(uplinks) > 1:  # a reply may need the flow state of another gateway
                self.print_whole(["PortGroup"])
            # The checks of these hosts compare their taps with their bindings.
            hosts = objects.get("Host", named_hosts.union(texts_in(ends + uplinks, "host_id")))
            objects.get("Port", texts_in(hosts, "port_ids"))
        self.print_ports_of_taps(named_hosts)
        objects.print_states(objects.printed["Port"].values())
        for kind_name, related in SERVICES.items():
            if objects.printed[kind_name]:
                self.print_whole(related)
        if self.with_copies:
            self.print_whole([name for name, _folder, _fields in NEUTRON])
        self.is_finished = True

    def print_whole(self, kind_names):
        listings = {}
        for kind_name in kind_names:
            self.objects.print_listed(kind_name, listings=listings)
        self.whole += kind_names

    def print_interfaces(self, ports):
        """Of the hosts of these ports. Those of all hosts would include every tap of the cloud."""
        self.objects.print_nodes("HostState", [host + "/" + host for host in texts_in(ports, "host_id") if is_uuid(host)])

    def print_ports_of_taps(self, hosts):
        """Print the ports that these hosts' taps are named after, wherever they are bound."""
        keys = [host + "/" + host for host in hosts]
        self.objects.print_nodes("HostState", keys)
        names = set(texts_in([self.objects.printed["HostState"].get(key) for key in keys], "name"))
        uuids = self.objects.tree.keys(V5_BY_NAME["Port"]) if names else ()
        self.objects.get("Port", [uuid for uuid in uuids if "tap" + uuid[:11] in names], is_needed=False)

    def print_candidates(self, found):
        """Print what the search has found. Returns the ports that the names may mean."""
        fitting = {kind_name: self.objects.get(kind_name, uuids, is_needed=False) for kind_name, uuids in found.items()}
        uuids = found["Port"].union(found["NeutronPort"], texts_in(fitting.get("FloatingIp"), "port_id"))
        for subnet in fitting.get("Dhcp", ()):
            leases = [lease for lease in subnet.get("hosts", ()) if self.names & names_in("Dhcp", lease)]
            for bridge in self.objects.get("Network", texts_in(subnet, "network_id")):
                uuids.update(self.ports_with_leases(bridge, leases))
        return self.objects.get("Port", uuids, is_needed=False)

    def ports_with_leases(self, bridge, leases):
        """Their UUIDs. A MAC table forgets a silent VM, which may then be on any port that the table lacks."""
        uuid = bridge["at"][0]
        listed = [self.objects.look_up(uuid, [mac]) for mac in texts_in(leases, "mac")]
        ports = set().union(*listed)
        return ports if all(listed) else ports | self.ports_without_lease(bridge)

    def ports_without_lease(self, bridge):
        """The UUIDs of a bridge's ports, without those that DHCP and the MAC table show to be a VM's."""
        subnets = self.objects.get("Dhcp", texts_in(bridge, "dhcp_ids"))
        return set(texts_in(bridge, "port_ids")).difference(self.objects.look_up(bridge["at"][0], texts_in(subnets, "mac")))

    def follow_paths(self, ends, uplinks):
        """Enter the devices of the ends, then each next hop, until neither a device nor an address is new."""
        self.pass_through(ends + uplinks)
        self.add_addresses_of(ends)
        for bridge in self.objects.get("Network", texts_in(ends, "network_id")):
            maybe_links = self.ports_without_lease(bridge)
            if len(maybe_links) <= MAX_OPENED_PORTS:
                self.pass_through(self.objects.get("Port", maybe_links))
        extent = None
        while extent != (len(self.addresses), len(self.bridges), len(self.routers)):
            extent = (len(self.addresses), len(self.bridges), len(self.routers))
            for router in list(self.routers.values()):
                self.follow_routes(router)
            for bridge in list(self.bridges.values()):
                self.follow_tables(bridge)
            self.follow_translations()

    def add_addresses_of(self, ends):
        copies = self.objects.get("NeutronPort", texts_in(ends, "at", "vif_id"), is_needed=False)
        floating = self.objects.get("FloatingIp", texts_in(copies, "floating_ip_ids"), is_needed=False)
        self.addresses.update(texts_in(copies + floating, "ip_address", "floating_ip_address"))

    def pass_through(self, ports):
        """Print what a packet needs to pass these ports and their peers, and enter their devices."""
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
        """Print all its ports. An agent cannot load a device if a chain of any of them is missing."""
        self.print_filters(self.objects.get("Port", texts_in(device, "port_ids")))
        if "malformed" not in device:
            self.opened.add(device["at"][0])

    def print_filters(self, owners):
        """The chains of these ports or devices, and the security groups that they should enforce."""
        self.objects.get("Chain", texts_in(owners, *FILTERS))
        copies = [self.objects.printed["NeutronPort"].get(uuid) for uuid in texts_in(owners, "at")]
        self.objects.get("SecurityGroup", texts_in(copies, "security_groups"), is_needed=False)

    def follow_routes(self, router):
        ports = self.objects.get("Port", texts_in(router, "port_ids"))
        routes = self.objects.get("Route", texts_in([router] + ports, "route_ids"))
        taken = [route for route in routes if self.may_match(texts_in(route, "dst_subnet"))]
        self.addresses.update(texts_in(taken, "next_hop_gateway"))
        self.pass_through(self.objects.get("Port", texts_in(taken, "next_hop_port_id")))

    def follow_tables(self, bridge):
        """Pass through the ports that have one of the addresses, or a gateway's."""
        uuid = bridge["at"][0]
        subnets = self.objects.get("Dhcp", texts_in(bridge, "dhcp_ids"))
        next_hops = self.addresses.union(texts_in(subnets, "default_gateway", "gateway"))
        macs = self.objects.look_up(uuid, next_hops)
        self.pass_through(self.objects.get("Port", self.objects.look_up(uuid, macs)))
        # A bridge knows its routers without a table.
        own_ports = set(texts_in(bridge, "port_ids"))
        links = [port for port in self.objects.printed["Port"].values() if own_ports.intersection(texts_in(port, "peer_id"))]
        self.pass_through([port for port in links if next_hops.intersection(texts_in(port, "port_address"))])

    def follow_translations(self):
        """Add the addresses to which DNAT or a load balancer may send packets, and from which SNAT may send them."""
        self.addresses.update(texts_in(list(self.objects.printed["PoolMember"].values()), "address"))
        for fields in self.objects.printed["Rule"].values():
            if "nat_rule_data" in fields and self.may_match(texts_in(fields, "nw_dst_ip", "nw_src_ip")):
                self.addresses.update(texts_in(fields, "nw_start"))

    def may_match(self, prefixes):
        """Whether one of them holds one of the addresses. No prefix stands for any."""
        return not prefixes or any(covers(prefix, address) for prefix in prefixes for address in self.addresses)
