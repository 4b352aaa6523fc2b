# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define the kinds of ZooKeeper node that make up MidoNet's topology: their paths, and how to decode them.

V5 lists the kinds of 5.x, and LEGACY those up to 2015.06. The tree also holds keys and passwords, so only declared nodes and fields
are printed. The plain kinds, and the fields of the model's classes, come from the generated nsdb_fields.py. This file adds the other kinds,
and the fields that only the readers, the loaders or the history use.
"""

import base64
import binascii
import codecs
import collections
import json
import re
import socket
import struct

from nsdb_fields import LEGACY_FIELDS, PLAIN_KINDS, SECRET_FIELDS, V5_FIELDS
from zookeeper_client import OLD_ROOT, setting

UUID = re.compile(r"[0-9a-f]{8}-[0-9a-f-]{27}")
# One field of protobuf's text format. UUIDs and addresses are messages, but are taken in one piece.
FIELD = re.compile(
    r"(\w+)(?:: (.+)| \{\s+msb: (\d+)\s+lsb: (\d+)\s+\}"
    r'| \{\s+version: \w+\s+address: "([^"\\]*)"(?:\s+prefix_length: (\d+))?\s+\}| \{)\n\s*|(\}\n\s*|.+\s*)'
)
# The lines of a rule that add no information: its ID, its chain's ID and flags that are false. The pattern starts with a newline for
# speed, because "^" would be tried at every character.
REDUNDANT_IN_RULE = re.compile(br"\n(?:(?:chain_)?id \{\n  msb: \d+\n  lsb: \d+\n\}| *\w+: false)(?=\n)")
BOOLEANS = {"true": True, "false": False}
# An unknown field of a rule is printed as true, because it may decide what the rule matches. These fields do not.
UNUSED_IN_RULES = frozenset(
    """id fip_port_id metadata jump_chain_name trace_rule_data properties targetsArray floatingIp floatingIpAddr meterName
    jumpToChainName""".split()
)

# A kind of ZooKeeper node. pattern: its path, as for kind_of(). open_steps: the positions of the "*" components, from the end.
# decode: a function (data, kind) that returns a dict. fields: the names of the fields that may be printed, at any depth.
# repeated: those of them that are lists in protobuf.
Kind = collections.namedtuple("Kind", "name pattern open_steps decode fields repeated")

ZOOM = "zoom/0/"  # the folder of 5.x below MidoNet's root
MAX_CACHED_RULES = 2000
decoded_rules = {}


def is_masked(kind, name):
    """Return whether a field that is not in `kind.fields` is printed as true, to show that it is set, instead of being omitted.

    This applies to secrets, and to unknown fields of a rule, which may affect what the rule matches.
    """
    return name in SECRET_FIELDS or (kind.name == "Rule" and name not in UNUSED_IN_RULES)


def rule(data, kind):
    """Decode a 5.x rule like protobuf(), but with a cache. The caller must not modify the result.

    Most objects are rules, and half of them differ only in their own ID and their chain's ID. The chain lists its rules anyway, so both IDs
    are stripped before the cache lookup.
    """
    if not data:
        raise ValueError("cut")
    stripped = REDUNDANT_IN_RULE.sub(b"", b"\n" + data)[1:]
    if len(decoded_rules) > MAX_CACHED_RULES:
        decoded_rules.clear()
    if stripped not in decoded_rules:
        decoded_rules[stripped] = protobuf(stripped, kind) if stripped else {}
    return decoded_rules[stripped]


def protobuf(data, kind):
    """Decode a message in protobuf's text format, as 5.x stores its objects, into a dict of the fields in `kind.fields`.

    Raises:
        ValueError: The message is truncated or malformed.
        IndexError: It has too many closing braces.
    """
    text = data.decode("utf-8")
    message = {}
    parents = []
    for name, value, high, low, address, length, other in FIELD.findall(text):
        if other:
            if other.strip() != "}":
                raise ValueError(other)
            message = parents.pop()
            continue
        is_wanted = name in kind.fields
        # Save the work of formatting a UUID that is not printed.
        if high and not is_wanted and kind.name != "Rule":
            continue
        field = protobuf_value(value, high, low, address, length)
        if is_wanted and name in kind.repeated:
            message.setdefault(name, []).append(field)
        elif is_wanted:
            message[name] = field
        elif field != "" and is_masked(kind, name):
            message[name] = True
        # A field without a value opens a nested message.
        if not (value or high or address):
            parents.append(message)
            message = field
    if parents or not text:
        raise ValueError("cut")
    return message


def uuid_text(digits):
    """Format 32 hexadecimal digits as a UUID."""
    return "-".join((digits[:8], digits[8:12], digits[12:16], digits[16:20], digits[20:]))


def protobuf_value(value, high, low, address, length):
    """Convert the groups of a FIELD match to the field's value.

    The match has either a scalar (`value`), the two halves of a UUID (`high`, `low`), or an address with an optional prefix length. If all
    are empty, the field opens a nested message, and the result is an empty dict for the caller to fill.
    """
    if high:
        return uuid_text("%016x%016x" % (int(high), int(low)))
    if address:
        return address + "/" + length if length else address
    if not value:
        return {}
    if value[0] == '"':
        return codecs.escape_decode(value[1:-1].encode("utf-8"))[0].decode("utf-8", "replace")
    if value.lstrip("-").isdigit():
        return int(value)
    return BOOLEANS.get(value, value)


def versioned_json(data, kind):
    """Decode {"data": ..., "version": ...}, as releases up to 2015.06 store their objects, into a dict of the fields in `kind.fields`."""
    return dict(select_fields(json.loads(data.decode("utf-8"))["data"], kind))


def select_fields(value, kind):
    """Return a copy of a JSON value that has only the fields in `kind.fields`, at any depth, and true for each masked field.

    Null fields and a rule's false flags are dropped. A subnet object becomes "ADDRESS/LENGTH".
    """
    if isinstance(value, list):
        return [select_fields(element, kind) for element in value]
    if not isinstance(value, dict):
        return value
    if "prefixLen" in value:
        return "%s/%d" % (value["address"], value["prefixLen"])
    fields = {}
    for name, field in value.items():
        is_unset = field is None or (field is False and kind.name == "Rule")
        if name in kind.fields and not is_unset:
            fields[name] = select_fields(field, kind)
        elif field and is_masked(kind, name):
            fields[name] = True
    return fields


def interface(data, kind):
    """Decode a host's interface (up to 2015.06), converting its MAC address from Base64 to the usual notation."""
    fields = versioned_json(data, kind)
    if "mac" in fields:
        fields["mac"] = ":".join("%02x" % byte for byte in bytearray(base64.b64decode(fields["mac"])))
    return fields


def bgp_status(data, _kind):
    """Decode a node that holds a BGP status as plain text."""
    return {"bgpStatus": data.decode("utf-8", "replace")}


def member_status(data, _kind):
    """Decode a node that holds a pool member's status as plain text, keeping at most 16 characters."""
    return {"status": data.decode("utf-8")[:16]}


def vtep_state(data, _kind):
    """Decode a node that holds the state of the connection to a VTEP as plain text, keeping at most 24 characters."""
    return {"state": data.decode("utf-8")[:24]}


def flooding_proxy(data, _kind):
    """Decode a node that names a zone's flooding proxy as "HOST#ADDRESS"."""
    return {"host_id": UUID.findall(data.decode("utf-8"))[0]}


def table_entry(name, _kind):
    """Decode an entry of a MAC, ARP or peering table from its node's name, "KEY,VALUE,VERSION"."""
    key, value, version = name.decode("utf-8").split(",")
    return {"entry": [key, value], "version": int(version)}


def router_arp_entry(name, kind):
    """Decode an entry of a router's ARP table, whose value is "MAC;EXPIRY;STALE;LAST REQUEST" with times in milliseconds."""
    fields = table_entry(name, kind)
    address, value = fields["entry"]
    mac, _expiry, stale, _last_request = value.split(";")
    return dict(fields, entry=[address, "00:00:00:00:00:00" if mac == "null" else mac], stale=int(stale))


def learned_route(name, _kind):
    """Decode a route learned by BGP from its node's hexadecimal name (RoutingTableStorage). Before 5.2, it does not end with a port."""
    data = binascii.unhexlify(name)
    destination, length, source, source_length, gateway, weight = struct.unpack_from(">4sB4sB4si16x", data)
    route = {
        "dst_subnet": "%s/%d" % (socket.inet_ntoa(destination), length),
        "src_subnet": "%s/%d" % (socket.inet_ntoa(source), source_length),
        "next_hop_gateway": socket.inet_ntoa(gateway),
        "weight": weight,
    }
    if len(data) >= 50:
        route["next_hop_port_id"] = uuid_text(binascii.hexlify(data[34:50]).decode("ascii"))
    return route


def presence(_name, _kind):
    """Return no fields, for a node whose existence is all that matters."""
    return {}


def named_route(name, kind):
    """Decode an entry of a routing table (up to 2015.06), whose node has the route's JSON as its name."""
    return versioned_json(name, kind)


# These decode a node's name, so its data is not requested.
NAME_DECODERS = (table_entry, router_arp_entry, learned_route, presence, named_route)


def kind_of(name, pattern, fields="", decode=versioned_json):
    """Define a Kind of node.

    Args:
        pattern: The path below MidoNet's root, such as "hosts/*/?alive". "*" is any child, and "?NAME" a child that most parents lack.
        fields: The names of the fields to print, separated by whitespace. "NAME[]" is a repeated field of protobuf.
    """
    steps = pattern.split("/")
    open_steps = [number - len(steps) for number, step in enumerate(steps) if step == "*"]
    names = frozenset(fields.replace("[]", "").split())
    repeated = frozenset(word[: -len("[]")] for word in fields.split() if word.endswith("[]"))
    return Kind(name, pattern, open_steps, decode, names, repeated)


def is_object(kind):
    """Return whether nodes of this kind hold configured objects, as opposed to runtime state that the agents write."""
    return kind.decode in (protobuf, rule, versioned_json) and kind.name not in ("HostState", "ContainerStatus", "VtepConfig")


def model(name, fields, decode=protobuf):
    """Define the Kind for a class of 5.x objects, which are stored at models/NAME/UUID."""
    return kind_of(name, ZOOM + "models/%s/*" % name, fields, decode)


def v5_fields(model_classes, others=""):
    """Return the fields for kind_of() that these classes of the model declare for 5.x, and `others`. Both are separated by whitespace."""
    return " ".join([V5_FIELDS[name] for name in model_classes.split()] + [others])


def legacy_fields(model_classes, others=""):
    """Do the same as v5_fields() for the releases up to 2015.06."""
    return " ".join([LEGACY_FIELDS[name] for name in model_classes.split()] + [others])


GROUP_RULE = "port_range_min port_range_max"
NEUTRON = (
    # The name in 5.x, the folder up to 2015.06, the classes of the model, and other fields.
    ("NeutronNetwork", "networks", "NeutronNetwork", "subnets[]"),
    ("NeutronSubnet", "subnets", "NeutronSubnet", "start end"),
    ("NeutronRouter", "routers", "NeutronRouter", ""),
    ("NeutronPort", "ports", "NeutronPort", "ip_address floating_ip_ids[]"),
    ("FloatingIp", "floating_ips", "FloatingAddress", ""),
    ("SecurityGroup", "security_groups", "SecurityGroup GroupRule", "security_group_rules[] id " + GROUP_RULE),
)
# The other fields of plain kinds: the references that a partial read follows, and what only the history shows.
OTHER_V5_FIELDS = {"LoadBalancer": "pool_ids[]", "Pool": "status pool_member_ids[] vip_ids[]"}
OTHER_LEGACY_FIELDS = {"Pool": "status", "Vip": "loadBalancerId"}
MIRRORS = "inbound_mirror_ids[] outbound_mirror_ids[]"
PORT_MIRRORS = MIRRORS + " post_in_filter_mirror_ids[] pre_out_filter_mirror_ids[]"

# 5.0 keeps its tables outside ZOOM, and 5.1 most of them. Later releases go on using these folders where they exist, so both places
# are printed, each with the folders that were found, and the controller chooses.
OLD_TABLES = [
    kind_of("OldMacTable", "bridges/*/?mac_ports", decode=presence),
    kind_of("OldMacEntry", "bridges/*/mac_ports/*", decode=table_entry),
    kind_of("OldVlanMacEntry", "bridges/*/vlans/*/mac_ports/*", decode=table_entry),
    kind_of("OldArpTable", "bridges/*/?ip4_mac_map", decode=presence),
    kind_of("OldArpEntry", "bridges/*/ip4_mac_map/*", decode=table_entry),
    kind_of("OldRouterArpTable", "routers/*/?arp_table", decode=presence),
    kind_of("OldRouterArpEntry", "routers/*/arp_table/*", decode=router_arp_entry),
]
MAC_ENTRIES = ("MacEntry", "OldMacEntry", "OldVlanMacEntry")
BRIDGE_FOLDERS = ("MacTable", "OldMacTable", "ArpTable", "OldArpTable")
BRIDGE_TABLES = BRIDGE_FOLDERS + MAC_ENTRIES + ("ArpEntry", "OldArpEntry")
ROUTER_TABLES = ("RouterArpTable", "OldRouterArpTable", "RouterArpEntry", "OldRouterArpEntry")

# The kinds are read in this order, so if time runs out, the rules are the first to be missing.
V5 = [
    model("Host", v5_fields("Host", "port_ids[]")),
    kind_of("HostAlive", ZOOM + "state/*/Host/*/?alive", decode=presence),
    kind_of("HostState", ZOOM + "state/*/Host/*/?host", v5_fields("Interface", "interfaces[]"), protobuf),
    model("TunnelZone", v5_fields("Zone ZoneMember", "hosts[]")),
    model("Port", v5_fields("Port", "port_subnet[] route_ids[] insertion_ids[] srv_insertion_ids[] " + PORT_MIRRORS)),
    kind_of("PortActive", ZOOM + "state/*/Port/*/?active", decode=presence),
    kind_of("BgpStatus", ZOOM + "state/*/Port/*/?bgp", decode=bgp_status),
    kind_of("LearnedRoute", ZOOM + "state/*/Port/*/?routes/*", decode=learned_route),
    model("Network", v5_fields("Bridge", "port_ids[] dhcp_ids[] " + MIRRORS)),
    model("Router", v5_fields("Router", "route_ids[] port_ids[] bgp_peer_ids[] bgp_network_ids[] " + MIRRORS)),
    model("Route", v5_fields("Route")),
    model("BgpPeer", v5_fields("BgpPeer")),
    model("BgpNetwork", v5_fields("BgpNetwork", "router_id")),
    model("Dhcp", v5_fields("Subnet Lease", "network_id hosts[]")),
    kind_of("MacTable", ZOOM + "tables/Network/*/?mac_table", decode=presence),
    kind_of("MacEntry", ZOOM + "tables/Network/*/mac_table/*/*", decode=table_entry),
    kind_of("ArpTable", ZOOM + "tables/Network/*/?ip4_mac_table", decode=presence),
    kind_of("ArpEntry", ZOOM + "tables/Network/*/ip4_mac_table/*", decode=table_entry),
    kind_of("RouterArpTable", ZOOM + "tables/Router/*/?arp_table", decode=presence),
    kind_of("RouterArpEntry", ZOOM + "tables/Router/*/arp_table/*", decode=router_arp_entry),
]
V5 += OLD_TABLES
V5 += [
    model("IPAddrGroup", "name ip_addr_ports[] ip_address port_ids[]"),
    model("PortGroup", v5_fields("PortGroup", "tenant_id port_ids[]")),
]
V5 += [model(name, v5_fields(model_class, OTHER_V5_FIELDS.get(name, ""))) for name, _folder, model_class in PLAIN_KINDS]
V5 += [
    kind_of("MemberStatus", ZOOM + "state/*/PoolMember/*/?status", decode=member_status),
    kind_of("ContainerStatus", ZOOM + "state/*/ServiceContainer/*/?status", v5_fields("Container"), protobuf),
    kind_of("VtepState", ZOOM + "state/*/Vtep/*/?connection_state", decode=vtep_state),
    kind_of("VtepConfig", ZOOM + "state/*/Vtep/*/?config", v5_fields("Vtep"), protobuf),
    kind_of("FloodingProxy", ZOOM + "state/*/TunnelZone/*/?flooding_proxy", decode=flooding_proxy),
    kind_of("PeeringEntry", ZOOM + "tables/Port/*/peering_table/*", decode=table_entry),
    model("Chain", v5_fields("Chain", "rule_ids[]")),
]
V5 += [model(name, v5_fields(model_classes, others)) for name, _folder, model_classes, others in NEUTRON]
OTHER_RULE_FIELDS = """type action condition dnat reverse conjunction_inv dl_src_mask dl_dst_mask start end
    transform_rule_data pop_vlan push_vlan target_port_id ingress fail_open"""
V5.append(model("Rule", v5_fields("Rule Condition", OTHER_RULE_FIELDS), rule))
V5_BY_NAME = {kind.name: kind for kind in V5}

OLD_ROUTE = legacy_fields("Route", "routerId")
LEGACY = [
    kind_of("Host", "hosts/*", legacy_fields("Host")),
    kind_of("HostAlive", "hosts/*/?alive", decode=presence),
    kind_of("Interface", "hosts/*/?interfaces/*", legacy_fields("Interface"), interface),
    kind_of("Binding", "hosts/*/vrnMappings/ports/*", legacy_fields("Binding")),
    kind_of("TunnelZone", "tunnel_zones/*", legacy_fields("Zone")),
    kind_of("ZoneMember", "tunnel_zones/*/memberships/*", legacy_fields("ZoneMember")),
    kind_of("Port", "ports/*", legacy_fields("Port", "name tenant_id")),
    kind_of("PortActive", "ports/*/active/*", decode=presence),
    kind_of("Network", "bridges/*", legacy_fields("Bridge")),
    kind_of("Router", "routers/*", legacy_fields("Router")),
    kind_of("Route", "routes/*", OLD_ROUTE),
    kind_of("LearnedRoute", "routers/*/routing_table/*", OLD_ROUTE, named_route),
    kind_of("BgpPeer", "bgps/*", legacy_fields("BgpPeer")),
    kind_of("BgpStatus", "device_status/bgp/*", decode=bgp_status),
    kind_of("BgpNetwork", "ad_routes/*", legacy_fields("BgpNetwork", "bgpId")),
    kind_of("Dhcp", "bridges/*/dhcp/*", legacy_fields("Subnet")),
    kind_of("Lease", "bridges/*/dhcp/*/hosts/*", legacy_fields("Lease")),
    kind_of("MacEntry", "bridges/*/mac_ports/*", decode=table_entry),
    kind_of("VlanMacEntry", "bridges/*/vlans/*/mac_ports/*", decode=table_entry),
    kind_of("ArpEntry", "bridges/*/ip4_mac_map/*", decode=table_entry),
    kind_of("RouterArpEntry", "routers/*/arp_table/*", decode=router_arp_entry),
    kind_of("IPAddrGroup", "ip_addr_groups/*", "name"),
    kind_of("GroupAddress", "ip_addr_groups/*/addrs/*", decode=presence),
    kind_of("PortGroup", "port_groups/*", legacy_fields("PortGroup", "properties tenant_id")),
    kind_of("GroupPort", "port_groups/*/ports/*", decode=presence),
]
LEGACY += [
    kind_of(name, folder + "/*", legacy_fields(model_class, OTHER_LEGACY_FIELDS.get(name, "")))
    for name, folder, model_class in PLAIN_KINDS
    if folder
]
LEGACY += [
    kind_of("Chain", "chains/*", legacy_fields("Chain")),
    kind_of("RuleList", "chains/*/rules", "ruleList"),
    kind_of("SecurityGroupRule", "neutron/security_group_rules/*", legacy_fields("GroupRule", GROUP_RULE)),
]
LEGACY += [kind_of(name, "neutron/%s/*" % folder, legacy_fields(model_classes, others)) for name, folder, model_classes, others in NEUTRON]
OTHER_OLD_RULE_FIELDS = "type action chainId condition dnat conjunctionInv ethSrcMask dlDstMask start end"
LEGACY.append(kind_of("Rule", "rules/*", legacy_fields("Rule Condition", OTHER_OLD_RULE_FIELDS)))


def layouts(wanted, root=None):
    """List the places in ZooKeeper where MidoNet's topology may be.

    Args:
        wanted: The generation: "v5", "legacy", or "-" for both.
        root: MidoNet's root_key. By default it is taken from this host's configuration.

    Returns:
        Tuples of (generation, root path, Kinds, landmark). The landmark is a folder that such a tree always has.
    """
    root = root or setting("root_key") or OLD_ROOT
    v5_root = "/midonet" if root == OLD_ROOT else root
    candidates = [("v5", v5_root, V5, "/" + ZOOM + "models/Port"), ("legacy", root, LEGACY, "/ports")]
    return [layout for layout in candidates if wanted in ("-", layout[0])]


def key_of(kind, path):
    """Return a node's key: the components of its path that match the wildcards in its kind's pattern, joined by "/"."""
    steps = path.split("/")
    return "/".join([steps[position] for position in kind.open_steps])


def place_of(kind, key):
    """Convert a node's key to the list that identifies the node in the output, in the field "at".

    For example, the list is [UUID] for an object, and [bridge UUID, VLAN] for an entry of a MAC table.
    """
    steps = key.split("/")
    # After the first component, a component may be a VLAN, or a network such as 10.0.0.0_24.
    place = steps[:1] + [int(step) if step.isdigit() else step.replace("_", "/") for step in steps[1:]]
    # For these kinds the last component only repeats the node's decoded fields.
    if kind.decode in (table_entry, router_arp_entry, learned_route, named_route, interface):
        place.pop()
    return place


def decode_node(kind, key, data):
    """Decode a node's data into a dict of fields, plus "at" from place_of(). Undecodable data gives the field "malformed" instead."""
    try:
        fields = kind.decode(data, kind)
    except (ValueError, LookupError, TypeError, RuntimeError, struct.error):
        fields = {"malformed": True}
    return dict(fields, at=place_of(kind, key))


def binary_fields(data):
    """Yield (field number, integer or bytearray) for a binary protobuf message that has only varints and length-delimited fields."""
    stream = iter(bytearray(data))

    def varint(byte):
        """Decode the varint that starts with this byte, taking any further bytes from the stream."""
        return byte if byte < 128 else byte - 128 + (varint(next(stream, 0)) << 7)

    for byte in stream:
        tag = varint(byte)
        value = varint(next(stream, 0))
        # With wire type 2, the number is the length of the bytes that follow.
        if tag & 7 == 2:
            value = bytearray(next(stream, 0) for _index in range(min(value, len(data))))
        yield tag >> 3, value


def last_writer(data):
    """Return who last wrote a 5.x object, given the binary protobuf data of its provenance node.

    Returns:
        The last entry's "owner" (field 3) and kinds of "change" (field 4) as integers, or {} if the data is empty or malformed.
    """
    try:
        entries = [entry for number, entry in binary_fields(data) if number == 1]
        last = dict(binary_fields(entries[-1]))
        return {"owner": int(last[3]), "change": int(last[4])}
    except (LookupError, TypeError, ValueError, RuntimeError):
        return {}
