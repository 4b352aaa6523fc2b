# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Define the kinds of ZooKeeper node that make up MidoNet's topology: their paths, and how to decode them.

V5 lists the kinds of 5.x, and LEGACY those up to 2015.06. The tree also holds keys and passwords, so only the nodes and fields named here
are printed.
"""

import base64
import binascii
import codecs
import collections
import json
import re
import socket
import struct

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
REPEATED = frozenset(
    """addresses allowed_address_pairs dns_nameservers dns_server_address extra_dhcp_opts fixed_ips host_routes hosts in_port_ids
    insertion_ids interfaces ip_addr_ports nat_targets opt121_routes out_port_ids port_ids port_subnet route_ids routes rule_ids
    security_group_rules security_groups bgp_network_ids bgp_peer_ids dhcp_ids floating_ip_ids pool_ids pool_member_ids subnets
    vip_ids allocation_pools""".split()
)
# These fields are only printed as true. The same goes for unknown fields of a rule, because they may decide what it matches.
SECRETS = ("password",)
UNUSED_IN_RULES = frozenset(
    """id fip_port_id metadata jump_chain_name trace_rule_data properties targetsArray floatingIp floatingIpAddr meterName
    jumpToChainName""".split()
)

# A kind of ZooKeeper node. pattern: its path, as for kind_of(). open_steps: the positions of the "*" components, from the end.
# decode: a function (data, kind) that returns a dict. fields: the names of the fields that may be printed.
Kind = collections.namedtuple("Kind", "name pattern open_steps decode fields")

MAX_CACHED_RULES = 2000
decoded_rules = {}


def is_masked(kind, name):
    """Return whether a field that is not in `kind.fields` is printed as true, to show that it is set, instead of being omitted.

    This applies to secrets, and to unknown fields of a rule, which may affect what the rule matches.
    """
    return name in SECRETS or (kind.name == "Rule" and name not in UNUSED_IN_RULES)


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
        if is_wanted and name in REPEATED:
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


def protobuf_value(value, high, low, address, length):
    """Convert the groups of a FIELD match to the field's value.

    The match has either a scalar (`value`), the two halves of a UUID (`high`, `low`), or an address with an optional prefix length. If all
    are empty, the field opens a nested message, and the result is an empty dict for the caller to fill.
    """
    if high:
        digits = "%016x%016x" % (int(high), int(low))
        return "-".join((digits[:8], digits[8:12], digits[12:16], digits[16:20], digits[20:]))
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


def table_entry(name, _kind):
    """Decode an entry of a bridge's MAC or ARP table from its node's name, "KEY,VALUE,VERSION"."""
    key, value, version = name.decode("utf-8").split(",")
    return {"entry": [key, value], "version": int(version)}


def learned_route(name, _kind):
    """Decode a route learned by BGP from its node's hexadecimal name (RouteUtil and Route.serialize in 5.x)."""
    destination, length, source, source_length, gateway, weight = struct.unpack_from(">4sB4sB4si", binascii.unhexlify(name))
    return {
        "dst_subnet": "%s/%d" % (socket.inet_ntoa(destination), length),
        "src_subnet": "%s/%d" % (socket.inet_ntoa(source), source_length),
        "next_hop_gateway": socket.inet_ntoa(gateway),
        "weight": weight,
    }


def presence(_name, _kind):
    """Return no fields, for a node whose existence is all that matters."""
    return {}


def named_route(name, kind):
    """Decode an entry of a routing table (up to 2015.06), whose node has the route's JSON as its name."""
    return versioned_json(name, kind)


# These decode a node's name, so its data is not requested.
NAME_DECODERS = (table_entry, learned_route, presence, named_route)


def kind_of(name, pattern, fields="", decode=versioned_json):
    """Define a Kind of node.

    Args:
        pattern: The path below MidoNet's root, such as "hosts/*/?alive". "*" is any child, and "?NAME" a child that most parents lack.
        fields: The names of the fields to print, separated by whitespace.
    """
    steps = pattern.split("/")
    open_steps = [number - len(steps) for number, step in enumerate(steps) if step == "*"]
    return Kind(name, pattern, open_steps, decode, frozenset(fields.split()))


def is_object(kind):
    """Return whether nodes of this kind hold configured objects, as opposed to runtime state that the agents write."""
    return kind.decode in (protobuf, rule, versioned_json) and kind.name not in ("HostState", "ContainerStatus")


def model(name, fields, decode=protobuf):
    """Define the Kind for a class of 5.x objects, which are stored at models/NAME/UUID."""
    return kind_of(name, "models/%s/*" % name, fields, decode)


DEVICE = "name tenant_id admin_state_up inbound_filter_id outbound_filter_id inbound_mirror_ids outbound_mirror_ids "
BALANCING = "admin_state_up load_balancer_id pool_id address protocol_port weight status"
GROUP_RULE = "security_group_id direction ethertype protocol port_range_min port_range_max remote_group_id remote_ip_prefix"
NEUTRON = (
    # The name in 5.x, the folder up to 2015.06, and the fields.
    ("NeutronNetwork", "networks", "name status admin_state_up network_type provider:network_type subnets"),
    (
        "NeutronSubnet",
        "subnets",
        "name network_id cidr gateway_ip enable_dhcp dns_nameservers host_routes destination nexthop allocation_pools start end",
    ),
    ("NeutronRouter", "routers", "name status admin_state_up gw_port_id external_gateway_info enable_snat routes destination nexthop"),
    (
        "NeutronPort",
        "ports",
        """name status network_id mac_address admin_state_up fixed_ips ip_address device_owner device_id security_groups host_id
        binding:host_id port_security_enabled allowed_address_pairs floating_ip_ids""",
    ),
    ("FloatingIp", "floating_ips", "router_id port_id floating_ip_address fixed_ip_address"),
    ("SecurityGroup", "security_groups", "name security_group_rules id " + GROUP_RULE),
)
# The kinds are read in this order, so if time runs out, the rules are the first to be missing.
V5 = [
    model("Host", "name port_ids"),
    kind_of("HostAlive", "state/*/Host/*/?alive", decode=presence),
    kind_of("HostState", "state/*/Host/*/?host", "interfaces name type mac addresses up has_link mtu endpoint", protobuf),
    model("TunnelZone", "name type hosts host_id ip"),
    model(
        "Port",
        """network_id router_id vtep_id inbound_filter_id outbound_filter_id tunnel_key peer_id vif_id host_id interface_name admin_state_up
        vlan_id port_subnet port_address port_mac route_ids service_container_id insertion_ids vni
        inbound_mirror_ids outbound_mirror_ids post_in_filter_mirror_ids pre_out_filter_mirror_ids""",
    ),
    kind_of("PortActive", "state/*/Port/*/?active", decode=presence),
    kind_of("BgpStatus", "state/*/Port/*/?bgp", decode=bgp_status),
    kind_of("LearnedRoute", "state/*/Port/*/?routes/*", decode=learned_route),
    model("Network", DEVICE + "port_ids dhcp_ids"),
    model(
        "Router",
        DEVICE + "load_balancer_id route_ids as_number local_redirect_chain_id forward_chain_id port_ids bgp_peer_ids bgp_network_ids",
    ),
    model("Route", "src_subnet dst_subnet next_hop next_hop_port_id weight next_hop_gateway"),
    model("BgpPeer", "as_number address keep_alive hold_time connect_retry router_id"),
    model("BgpNetwork", "subnet router_id"),
    model(
        "Dhcp",
        """network_id subnet_address server_address dns_server_address default_gateway interface_mtu opt121_routes dst_subnet gateway hosts
        mac ip_address name extra_dhcp_opts value enabled""",
    ),
    kind_of("MacEntry", "tables/Network/*/mac_table/*/*", decode=table_entry),
    kind_of("ArpEntry", "tables/Network/*/ip4_mac_table/*", decode=table_entry),
    model("IPAddrGroup", "name ip_addr_ports ip_address port_ids"),
    model("PortGroup", "name tenant_id stateful port_ids"),
    model("LoadBalancer", BALANCING + " pool_ids"),
    model("Pool", BALANCING + " pool_member_ids vip_ids"),
    model("Vip", BALANCING),
    model("PoolMember", BALANCING),
    kind_of("MemberStatus", "state/*/PoolMember/*/?status", decode=member_status),
    model("ServiceContainer", "service_type port_id"),
    kind_of("ContainerStatus", "state/*/ServiceContainer/*/?status", "status_code status_message", protobuf),
    model("TraceRequest", "name enabled limit create_timestamp_ms port_id network_id router_id"),
    model("Chain", "name tenant_id rule_ids"),
]
V5 += [model(name, "tenant_id " + fields) for name, _folder, fields in NEUTRON]
V5.append(
    model(
        "Rule",
        """type action condition jump_rule_data jump_chain_id nat_rule_data nat_targets nw_start nw_end tp_start tp_end dnat
        reverse conjunction_inv match_forward_flow match_return_flow in_port_ids in_port_inv out_port_ids out_port_inv port_group_id
        inv_port_group ip_addr_group_id_src inv_ip_addr_group_id_src ip_addr_group_id_dst inv_ip_addr_group_id_dst dl_type inv_dl_type
        dl_src dl_src_mask inv_dl_src dl_dst dl_dst_mask inv_dl_dst nw_tos nw_tos_inv nw_proto nw_proto_inv nw_src_ip nw_dst_ip tp_src
        tp_dst start end nw_src_inv nw_dst_inv tp_src_inv tp_dst_inv traversed_device traversed_device_inv fragment_policy no_vlan vlan
        icmp_data_src_ip icmp_data_src_ip_inv icmp_data_dst_ip icmp_data_dst_ip_inv in_port_group_id inv_in_port_group out_port_group_id
        inv_out_port_group match_nw_dst_rewritten transform_rule_data pop_vlan push_vlan target_port_id ingress fail_open""",
        rule,
    )
)
V5_BY_NAME = {kind.name: kind for kind in V5}

OLD_DEVICE = "name properties tenant_id adminStateUp inboundFilter outboundFilter "
OLD_BALANCING = "adminStateUp loadBalancerId poolId address protocolPort weight status"
OLD_ROUTE = "dstNetworkAddr dstNetworkLength srcNetworkAddr srcNetworkLength nextHop nextHopGateway nextHopPort routerId weight learned"
LEGACY = [
    kind_of("Host", "hosts/*", "name addresses"),
    kind_of("HostAlive", "hosts/*/?alive", decode=presence),
    kind_of("Interface", "hosts/*/?interfaces/*", "name type endpoint mac status mtu addresses", interface),
    kind_of("Binding", "hosts/*/vrnMappings/ports/*", "localDeviceName"),
    kind_of("TunnelZone", "tunnel_zones/*", "name @type"),
    kind_of("ZoneMember", "tunnel_zones/*/memberships/*", "ip"),
    kind_of(
        "Port",
        "ports/*",
        OLD_DEVICE + "type vif_id device_id hostId interfaceName peerId nwAddr nwLength portAddr hwAddr vlanId tunnelKey",
    ),
    kind_of("PortActive", "ports/*/active/*", decode=presence),
    kind_of("Network", "bridges/*", OLD_DEVICE),
    kind_of("Router", "routers/*", OLD_DEVICE + "loadBalancer"),
    kind_of("Route", "routes/*", OLD_ROUTE),
    kind_of("LearnedRoute", "routers/*/routing_table/*", OLD_ROUTE, named_route),
    kind_of("BgpPeer", "bgps/*", "localAS peerAddr peerAS portId"),
    kind_of("BgpStatus", "device_status/bgp/*", decode=bgp_status),
    kind_of("BgpNetwork", "ad_routes/*", "nwPrefix prefixLength bgpId"),
    kind_of(
        "Dhcp",
        "bridges/*/dhcp/*",
        "subnetAddr serverAddr dnsServerAddrs defaultGateway interfaceMTU opt121Routes rtDstSubnet gateway enabled",
    ),
    kind_of("Lease", "bridges/*/dhcp/*/hosts/*", "mac ip name extraDhcpOpts optName optValue"),
    kind_of("MacEntry", "bridges/*/mac_ports/*", decode=table_entry),
    kind_of("VlanMacEntry", "bridges/*/vlans/*/mac_ports/*", decode=table_entry),
    kind_of("ArpEntry", "bridges/*/ip4_mac_map/*", decode=table_entry),
    kind_of("IPAddrGroup", "ip_addr_groups/*", "name"),
    kind_of("GroupAddress", "ip_addr_groups/*/addrs/*", decode=presence),
    kind_of("PortGroup", "port_groups/*", "name properties tenant_id stateful"),
    kind_of("GroupPort", "port_groups/*/ports/*", decode=presence),
    kind_of("LoadBalancer", "load_balancers/*", OLD_BALANCING),
    kind_of("Pool", "pools/*", OLD_BALANCING),
    kind_of("Vip", "vips/*", OLD_BALANCING),
    kind_of("PoolMember", "pool_members/*", OLD_BALANCING),
    kind_of("TraceRequest", "traces/*", "name deviceType deviceId creationTimestampMs limit enabledRule"),
    kind_of("Chain", "chains/*", "name properties tenant_id"),
    kind_of("RuleList", "chains/*/rules", "ruleList"),
    kind_of("SecurityGroupRule", "neutron/security_group_rules/*", "tenant_id " + GROUP_RULE),
]
LEGACY += [kind_of(name, "neutron/%s/*" % folder, "tenant_id " + fields) for name, folder, fields in NEUTRON]
LEGACY.append(
    kind_of(
        "Rule",
        "rules/*",
        """type action chainId condition jumpToChainID dnat natTargets nwStart nwEnd tpStart tpEnd conjunctionInv matchForwardFlow
        matchReturnFlow inPortIds inPortInv outPortIds outPortInv portGroup invPortGroup ipAddrGroupIdSrc invIpAddrGroupIdSrc
        ipAddrGroupIdDst invIpAddrGroupIdDst etherType invDlType ethSrc ethSrcMask invDlSrc ethDst dlDstMask invDlDst nwTos nwTosInv nwProto
        nwProtoInv nwSrcIp nwDstIp tpSrc tpDst start end nwSrcInv nwDstInv tpSrcInv tpDstInv traversedDevice traversedDeviceInv
        fragmentPolicy""",
    )
)


def place_of(kind, key):
    """Convert a node's key to the list that identifies the node in the output, in the field "at".

    For example, the list is [UUID] for an object, and [bridge UUID, VLAN] for an entry of a MAC table.
    """
    steps = key.split("/")
    # After the first component, a component may be a VLAN, or a network such as 10.0.0.0_24.
    place = steps[:1] + [int(step) if step.isdigit() else step.replace("_", "/") for step in steps[1:]]
    # For these kinds the last component only repeats the node's decoded fields.
    if kind.decode in (table_entry, learned_route, named_route, interface):
        place.pop()
    return place


def decode_node(kind, key, data):
    """Decode a node's data into a dict of fields, plus "at" from place_of(). Undecodable data gives the field "malformed" instead."""
    try:
        fields = kind.decode(data, kind)
    except (ValueError, LookupError, TypeError, RuntimeError, struct.error):
        fields = {"malformed": True}
    return dict(fields, at=place_of(kind, key))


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
