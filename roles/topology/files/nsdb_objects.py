# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print individual 5.x objects, each with the related nodes that the controller expects (docs/internals/architecture.md)."""

import collections

from nsdb_kinds import BRIDGE_TABLES, ROUTER_TABLES, UUID, V5, V5_BY_NAME, decode_node, is_object

# The objects that are printed along with an object: {its kind: {referenced kind: the fields that hold the references}}.
REQUIRED_REFERENCES = {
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
OPTIONAL_REFERENCES = {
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


def texts_in(value, *names):
    """Return the string values of all fields with these names, at any depth of a decoded node or a list of nodes.

    List values are flattened. None, for a missing node, gives an empty list.
    """
    if isinstance(value, list):
        return [text for element in value if isinstance(element, dict) for text in texts_in(element, *names)]
    if not isinstance(value, dict):
        return []
    texts = []
    for name, field in value.items():
        if name in names:
            elements = field if isinstance(field, list) else [field]
            texts += [element for element in elements if hasattr(element, "lower")]  # Python 2 has two types of text
        elif isinstance(field, (dict, list)):
            texts += texts_in(field, *names)
    return texts


def is_uuid(text):
    """Return whether the whole text looks like a UUID in lower case."""
    return UUID.findall(text) == [text]


def referenced_batches(objects, fields_by_kind, is_needed):
    """Yield a Batch of the UUIDs that these decoded objects refer to, for each referenced kind.

    `fields_by_kind` is an entry of REQUIRED_REFERENCES or OPTIONAL_REFERENCES.
    """
    for kind_name, fields in fields_by_kind.items():
        yield Batch(kind_name, set(filter(is_uuid, texts_in(objects, *fields.split()))), is_needed)


class Objects(object):
    """A cache of decoded nodes that fetches each node from ZooKeeper once, and prints it to the journal when it does."""

    def __init__(self, journal, tree):
        self.journal = journal
        self.tree = tree
        self.first_zxid = tree.zookeeper.zxid
        self.printed = {kind.name: {} for kind in V5}  # decoded fields, by kind and key
        self.requested = collections.defaultdict(set)  # keys, by kind
        self.needed = set()  # the kind and UUID of each object that ought to exist
        self.changing = set()  # UUIDs of objects written during the read
        self.tables = collections.defaultdict(list)  # by bridge and address: the MAC addresses of an IP address, the ports of a MAC address

    def absent(self):
        """Return the UUIDs of the objects that ought to exist but were not found."""
        return {uuid for kind_name, uuid in self.needed if uuid not in self.printed[kind_name]}

    def get(self, kind_name, uuids, is_needed=True):
        """Fetch and print these objects and, recursively, the related objects that they refer to.

        Args:
            is_needed: Whether an object that does not exist should be reported as absent.

        Returns:
            The decoded fields of the requested objects that exist, sorted by UUID, including any that were printed earlier.
        """
        uuids = set(filter(is_uuid, uuids))
        pending = collections.deque([Batch(kind_name, uuids, is_needed)])
        while pending:
            pending.extend(self.print_batch(pending.popleft()))
        return [self.printed[kind_name][uuid] for uuid in sorted(uuids) if uuid in self.printed[kind_name]]

    def print_batch(self, batch):
        """Print a Batch of objects, with the tables of any bridges, and return the batches that the newly printed objects refer to."""
        kind_name, uuids, is_needed = batch
        if is_needed:
            self.needed.update((kind_name, uuid) for uuid in uuids)
        new_nodes = self.print_nodes(kind_name, uuids)
        if not new_nodes:
            return []
        if kind_name == "Network":
            self.print_tables(BRIDGE_TABLES, new_nodes)
        if kind_name == "Router":
            self.print_tables(ROUTER_TABLES, new_nodes)
        needed = referenced_batches(new_nodes, REQUIRED_REFERENCES.get(kind_name, {}), is_needed=True)
        optional = referenced_batches(new_nodes, OPTIONAL_REFERENCES.get(kind_name, {}), is_needed=False)
        return list(needed) + list(optional)

    def print_nodes(self, kind_name, keys):
        """Fetch and print the nodes with these keys, skipping those requested before, and return the new nodes' decoded fields."""
        kind = V5_BY_NAME[kind_name]
        keys = set(keys) - self.requested[kind_name]
        self.requested[kind_name].update(keys)
        new_nodes = {}
        for key, node in self.tree.nodes(kind, sorted(keys)):
            if node is None:
                continue
            new_nodes[key] = decode_node(kind, key, node.data)
            self.journal.add(kind, key, node, new_nodes[key])
            if is_object(kind) and node.zxid > self.first_zxid:
                self.changing.add(key)
        self.printed[kind_name].update(new_nodes)
        return list(new_nodes.values())

    def print_listed(self, kind_name, owners=((),), listings=None):
        """List the nodes of a kind, print the new ones and return their fields. Tree.keys() describes `owners` and `listings`."""
        return self.print_nodes(kind_name, self.tree.keys(V5_BY_NAME[kind_name], owners, listings))

    def print_tables(self, kind_names, devices):
        """Print the tables of these decoded bridges or routers, and index their entries for look_up()."""
        owners = [(device,) for device in texts_in(devices, "at")]
        listings = {}
        for row in [row for kind_name in kind_names for row in self.print_listed(kind_name, owners, listings)]:
            if "entry" in row:
                address, value = row["entry"]
                self.tables[row["at"][0], address].append(value)

    def print_states(self, ports):
        """Print the state that each port's host has written for it: whether it is active, its BGP status and its learned routes."""
        owners = [(host, port["at"][0]) for port in ports for host in filter(is_uuid, texts_in(port, "host_id"))]
        listings = {}
        for kind_name in ("PortActive", "BgpStatus", "LearnedRoute"):
            self.print_listed(kind_name, owners, listings)

    def look_up(self, bridge, addresses):
        """Look up addresses in the tables of the bridge with this UUID: IP addresses give MAC addresses, and those give port UUIDs."""
        return [value for address in addresses for value in self.tables.get((bridge, address), ())]
