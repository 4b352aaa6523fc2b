# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print single objects of 5.x, each with the nodes that the controller expects beside it (docs/internals/topology-code.md)."""

import collections

from nsdb_kinds import V5, V5_BY_NAME, describe, is_object, is_uuid, texts_in

# By kind, the kinds that are printed with it, and the fields that name them.
COMES_WITH = {
    "Port": {"Network": "network_id", "Router": "router_id", "Port": "peer_id", "ServiceContainer": "service_container_id"},
    "Network": {"Dhcp": "dhcp_ids"},
    "Dhcp": {"Network": "network_id"},
    "Router": {"Route": "route_ids", "BgpPeer": "bgp_peer_ids", "BgpNetwork": "bgp_network_ids", "LoadBalancer": "load_balancer_id"},
    "Route": {"Port": "next_hop_port_id"},
    "LoadBalancer": {"Pool": "pool_ids"},
    "Pool": {"Vip": "vip_ids", "PoolMember": "pool_member_ids"},
    "Chain": {"Rule": "rule_ids"},
    "Rule": {
        "Chain": "jump_chain_id",
        "IPAddrGroup": "ip_addr_group_id_src ip_addr_group_id_dst",
        "PortGroup": "port_group_id in_port_group_id out_port_group_id",
    },
}
# The same for Neutron's copies and their counterparts, which need not exist. "at" has an object's own UUID.
MAY_COME_WITH = {
    "Port": {"NeutronPort": "at vif_id"},
    "Network": {"NeutronNetwork": "at"},
    "Dhcp": {"NeutronSubnet": "at"},
    "Router": {"NeutronRouter": "at"},
    "IPAddrGroup": {"SecurityGroup": "at"},
    "NeutronPort": {"Port": "at", "Network": "network_id", "FloatingIp": "floating_ip_ids"},
    "NeutronNetwork": {"NeutronSubnet": "subnets"},
    "NeutronSubnet": {"Network": "network_id"},
    "NeutronRouter": {"Router": "at", "NeutronPort": "gw_port_id"},
    "FloatingIp": {"NeutronPort": "port_id"},
}

# Objects to print. is_needed: another object depends on them, so one that does not exist is reported as absent.
Batch = collections.namedtuple("Batch", "kind_name uuids is_needed")


def batches_named_by(objects, fields_by_kind, is_needed):
    """A batch for each kind that these objects refer to. fields_by_kind: an entry of COMES_WITH or MAY_COME_WITH."""
    for kind_name, fields in fields_by_kind.items():
        yield Batch(kind_name, set(filter(is_uuid, texts_in(objects, *fields.split()))), is_needed)


class Objects(object):
    """The nodes that were printed. Each is requested once."""

    def __init__(self, journal, tree):
        self.journal = journal
        self.tree = tree
        self.first_zxid = tree.zookeeper.zxid
        self.printed = {kind.name: {} for kind in V5}  # their fields, by kind and key
        self.requested = collections.defaultdict(set)  # keys, by kind
        self.needed = set()  # the kind and UUID of each object that ought to exist
        self.changing = set()
        self.tables = collections.defaultdict(list)  # by bridge and address: the MAC addresses of an IP address, the ports of a MAC address

    def absent(self):
        return {uuid for kind_name, uuid in self.needed if uuid not in self.printed[kind_name]}

    def get(self, kind_name, uuids, is_needed=True):
        """Print these objects and what comes with them. Returns the fields of those that exist."""
        uuids = set(filter(is_uuid, uuids))
        pending = collections.deque([Batch(kind_name, uuids, is_needed)])
        while pending:
            pending.extend(self.print_batch(pending.popleft()))
        return [self.printed[kind_name][uuid] for uuid in sorted(uuids) if uuid in self.printed[kind_name]]

    def print_batch(self, batch):
        """Print its objects. Returns the batches to print next: those that the newly printed objects refer to."""
        kind_name, uuids, is_needed = batch
        if is_needed:
            self.needed.update((kind_name, uuid) for uuid in uuids)
        new = self.print_nodes(kind_name, uuids)
        if not new:
            return []
        if kind_name == "Network":
            self.print_tables(texts_in(new, "at"))
        needed = batches_named_by(new, COMES_WITH.get(kind_name, {}), is_needed=True)
        optional = batches_named_by(new, MAY_COME_WITH.get(kind_name, {}), is_needed=False)
        return list(needed) + list(optional)

    def print_nodes(self, kind_name, keys):
        """Returns the fields of those that exist, and were not printed before."""
        kind = V5_BY_NAME[kind_name]
        keys = set(keys) - self.requested[kind_name]
        self.requested[kind_name].update(keys)
        new = {}
        for key, node in self.tree.nodes(kind, sorted(keys)):
            if node is None:
                continue
            new[key] = describe(kind, key, node.data)
            self.journal.add(kind, key, node, new[key])
            if is_object(kind) and node.zxid > self.first_zxid:
                self.changing.add(key)
        self.printed[kind_name].update(new)
        return list(new.values())

    def print_listed(self, kind_name, owners=((),), listings=None):
        """Like print_nodes(), for the keys that Tree.keys() lists."""
        return self.print_nodes(kind_name, self.tree.keys(V5_BY_NAME[kind_name], owners, listings))

    def print_tables(self, bridges):
        owners = [(bridge,) for bridge in bridges]
        for row in self.print_listed("MacEntry", owners) + self.print_listed("ArpEntry", owners):
            if "entry" in row:
                address, value = row["entry"]
                self.tables[row["at"][0], address].append(value)

    def print_states(self, ports):
        """What their hosts have written about these ports."""
        owners = [(host, port["at"][0]) for port in ports for host in filter(is_uuid, texts_in(port, "host_id"))]
        listings = {}
        for kind_name in ("PortActive", "BgpStatus", "LearnedRoute"):
            self.print_listed(kind_name, owners, listings)

    def look_up(self, bridge, addresses):
        """The values that a bridge's tables have for these IP or MAC addresses."""
        return [value for address in addresses for value in self.tables.get((bridge, address), ())]
