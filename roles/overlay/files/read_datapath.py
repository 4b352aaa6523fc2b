# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the kernel's datapaths without Java. The collector sends this program to hosts, which may only have Python 2.7.

features  the user features of every datapath
show      the datapath "midonet" in the layout of `mm-dpctl datapath --show`, and its flows summed as tunnel_flows.awk sums them
flows     the flows of that datapath in the layout of `mm-dpctl --dump-dp`, with the actions that rewrite or output a packet

It only sends generic netlink dumps, which change nothing and need no privileges. The numbers are those of linux/openvswitch.h.
"""

from __future__ import absolute_import, division, print_function

import os
import socket
import struct
import sys
from collections import Counter, defaultdict, namedtuple

NETLINK_GENERIC = 16
REQUEST_DUMP = 0x301
MESSAGE_ERROR = 2
MESSAGE_DONE = 3
COMMAND_GET = 3

CONTROLLER = 16
FAMILY_ID = 1
FAMILY_NAME = 2

DATAPATH_NAME = 1
DATAPATH_STATS = 3
DATAPATH_MEGAFLOW_STATS = 4
DATAPATH_USER_FEATURES = 5
DATAPATH_MASKS_CACHE = 7

PORT_NUMBER = 1
PORT_TYPE = 2
PORT_NAME = 3
PORT_STATS = 6
PORT_TYPES = {1: "NetDev", 2: "Internal", 3: "Gre", 4: "VXLan"}
PORT_COUNTERS = ("rxPackets", "txPackets", "rxBytes", "txBytes", "rxErrors", "txErrors", "rxDropped", "txDropped")
# Their tunnels lead to no agent.
OTHER_TUNNEL_PORTS = ("tnvxlan-vtep", "tnvxlan-recirc", "tnvxlan-fip64")

FLOW_KEY = 1
FLOW_ACTIONS = 2
FLOW_STATS = 3
FLOW_USED = 5
FLOW_MASK = 7
KEY_ENCAPSULATED = 1
KEY_IN_PORT = 3
KEY_ETHERNET = 4
KEY_TUNNEL = 16
TUNNEL_ID = 0
TUNNEL_SOURCE = 1
TUNNEL_DESTINATION = 2
TUNNEL_TOS = 3
TUNNEL_TTL = 4
ACTION_OUTPUT = 1
ACTION_SET = 3
# By the number of a key: its layout in the kernel, and its text in mm-dpctl.
KEY_FORMS = {
    KEY_IN_PORT: ("=i", "InPort{%d}"),
    KEY_ETHERNET: ("6s6s", "Ethernet{src=%s, dst=%s}"),
    5: (">H", "VLAN{%d}"),
    6: (">H", "EtherType{0x%x}"),
    7: ("4s4s4B", "KeyIPv4{src=%s, dst=%s, proto=%d, tos=%d, ttl=%d, frag=%d}"),
    8: (">16s16si4B", "IPv6{src=%s, dst=%s, label=%d, proto=%d, tclass=%d, hlimit=%d, frag=%d}"),
    9: (">2H", "TCP{src=%d, dst=%d}"),
    10: (">2H", "UDP{src=%d, dst=%d}"),
    11: ("2B", "ICMP{type=0x%x, code=%d}"),
    12: ("2B", "ICMPv6{type=%d, code=%d}"),
    13: (">4s4sH6s6s", "KeyARP{sip=%s, tip=%s, op=%d, sha=%s, tha=%s}"),
    14: ("16s6s6s", "ND{target=%s, sll=%s, tll=%s}"),
    17: (">2H", "SCTP{src=%d, dst=%d}"),
}

MOST_FLOWS = 100000
MOST_KEYS = 1000  # so that a scan of tunnel keys cannot fill the output
LARGE_PACKET_BYTES = 1200
# The flows of a connectivity test are not summed. They end at different times on the two hosts, which would look like loss.
TEST_MAC_PREFIX = b"\xd2\xa6\x7e"

MESSAGE_HEADER = struct.Struct("=IHHII")  # length, type, flags, sequence, sender
GENERIC_HEADER = struct.Struct("=BBH")  # command, version, reserved
ATTRIBUTE_HEADER = struct.Struct("=HH")  # length, type
TYPE_BITS = 0x3FFF  # the other two are flags
EVERY_DATAPATH = struct.pack("=i", 0)

Port = namedtuple("Port", "number name type counters")
# source: the tunnel peer that it comes from, or None; peers: those that it goes to
Flow = namedtuple("Flow", "in_port source peers out_ports drops packets bytes used_ms is_test dropped_key")


def records(data, header):
    """Yield the type and payload of each message or attribute."""
    offset = 0
    while offset < len(data):
        length, kind = header.unpack_from(data, offset)[:2]
        if length < header.size or offset + length > len(data):
            raise ValueError("the kernel's reply is malformed")
        yield kind & TYPE_BITS, data[offset + header.size : offset + length]
        offset += (length + 3) & ~3


def raise_if_failed(payload):
    """Raise the error of a final message. A dump that fails reports it in MESSAGE_DONE."""
    code = -struct.unpack_from("=i", payload)[0]
    if code:
        raise OSError(code, os.strerror(code))


def attributes(data):
    return dict(records(data, ATTRIBUTE_HEADER))


def dump(channel, family, family_header=b""):
    """Yield the family's own header and the attributes of every object of a family."""
    body = GENERIC_HEADER.pack(COMMAND_GET, 2, 0) + family_header
    channel.send(MESSAGE_HEADER.pack(MESSAGE_HEADER.size + len(body), family, REQUEST_DUMP, 0, 0) + body)
    while True:
        for kind, payload in records(channel.recv(65536), MESSAGE_HEADER):
            if kind in (MESSAGE_DONE, MESSAGE_ERROR):
                raise_if_failed(payload)
                return
            yield payload[GENERIC_HEADER.size : len(body)], attributes(payload[len(body) :])


def number(value):
    return struct.unpack("=I", value)[0]


def printable(name):
    return "".join(chr(byte) if 32 < byte < 127 else "?" for byte in bytearray(name.rstrip(b"\0")))


def family_ids(channel):
    """By name. Asking for a family by its name would load the module, so all are listed."""
    return {printable(family[FAMILY_NAME]): struct.unpack("=H", family[FAMILY_ID])[0] for _header, family in dump(channel, CONTROLLER)}


def describe(datapath):
    """One line for a datapath. Kernels before 3.14 have no user features."""
    user_features = number(datapath.get(DATAPATH_USER_FEATURES, b"\0\0\0\0"))
    masks_cache = "yes" if DATAPATH_MASKS_CACHE in datapath else "no"
    return "datapath %s features %d masks_cache %s" % (printable(datapath[DATAPATH_NAME]), user_features, masks_cache)


def features(channel):
    """The lines to print."""
    family = family_ids(channel).get("ovs_datapath")
    if family is None:
        return ["no module"]
    return [describe(datapath) for _index, datapath in dump(channel, family, EVERY_DATAPATH)] or ["no datapath"]


def find_datapath(channel, families):
    """The index and attributes of MidoNet's datapath. Raises KeyError without the module or the datapath."""
    datapaths = dump(channel, families["ovs_datapath"], EVERY_DATAPATH)
    return {printable(listed[DATAPATH_NAME]): (header, listed) for header, listed in datapaths}["midonet"]


def show(channel):
    """The lines to print. Raises KeyError without the module or the datapath."""
    families = family_ids(channel)
    index, datapath = find_datapath(channel, families)
    hits, misses, lost, flow_count = struct.unpack_from("=4Q", datapath[DATAPATH_STATS])
    ports = sorted(read_port(port) for _index, port in dump(channel, families["ovs_vport"], index))
    lines = [
        "Name: midonet",
        "Index: %d" % number(index),
        "Supports megaflows: %s" % ("yes" if DATAPATH_MEGAFLOW_STATS in datapath else "no"),
        "Stats:",
        "  Flows  %d" % flow_count,
        "  Hits   %d" % hits,
        "  Lost   %d" % lost,
        "  Misses %d" % misses,
    ]
    lines += [describe_port(port) for port in ports]
    lines.append("### tunnels")
    if not 0 < flow_count <= MOST_FLOWS:
        return lines + ["0 of %d flows at 0" % flow_count]
    # Read the clock first, so that any later use counts as current.
    now = uptime_centiseconds()
    other_tunnels = {port.number for port in ports if port.name in OTHER_TUNNEL_PORTS}
    flows = (read_flow(flow, other_tunnels) for flow in distinct_flows(channel, families, index))
    return lines + totals(flows, ports, now)


def read_port(port):
    kind = number(port[PORT_TYPE])
    counters = struct.unpack_from("=8Q", port[PORT_STATS])
    return Port(number(port[PORT_NUMBER]), printable(port[PORT_NAME]), PORT_TYPES.get(kind, "Type%d" % kind), counters)


def describe_port(port):
    counters = ", ".join("%s=%d" % counter for counter in zip(PORT_COUNTERS, port.counters))
    return "Port #%d '%s' %s Stats{%s}" % (port.number, port.name, port.type, counters)


def uptime_centiseconds():
    """Python 2.7 has no monotonic clock."""
    with open("/proc/uptime") as uptime:
        return int(uptime.read().split()[0].replace(".", ""))


def distinct_flows(channel, families, index):
    """Yield each flow once. A table that grows during a dump repeats some."""
    seen = set()
    for _index, flow in dump(channel, families["ovs_flow"], index):
        identity = hash((flow[FLOW_KEY], flow.get(FLOW_MASK)))
        if identity not in seen:
            seen.add(identity)
            yield flow


def usage(flow):
    """Its packets, its bytes, and its last use in milliseconds since boot. A flow that was never hit has none of them."""
    packets, size = struct.unpack("=2Q", flow[FLOW_STATS]) if FLOW_STATS in flow else (0, 0)
    used_ms = struct.unpack("=Q", flow[FLOW_USED])[0] if FLOW_USED in flow else 0
    return packets, size, used_ms


def read_flow(flow, other_tunnels):
    key = attributes(flow[FLOW_KEY])
    peers = set()
    out_ports = set()
    target = None
    for kind, action in records(flow[FLOW_ACTIONS], ATTRIBUTE_HEADER):
        if kind == ACTION_SET:
            target = tunnel_address(attributes(action), TUNNEL_DESTINATION) or target
        elif kind == ACTION_OUTPUT:
            out_ports.add(number(action))
            if target and number(action) not in other_tunnels:
                peers.add(target)
            target = None
    packets, size, used_ms = usage(flow)
    in_port = number(key[KEY_IN_PORT]) if KEY_IN_PORT in key else None
    is_test = key.get(KEY_ETHERNET, b"").startswith(TEST_MAC_PREFIX)
    drops = not flow[FLOW_ACTIONS]
    dropped_key = tunnel_key(attributes(key.get(KEY_TUNNEL, b""))) if drops else None
    return Flow(in_port, tunnel_address(key, TUNNEL_SOURCE), peers, out_ports, drops, packets, size, used_ms, is_test, dropped_key)


def tunnel_key(tunnel):
    return struct.unpack(">q", tunnel.get(TUNNEL_ID, b"\0" * 8))[0]


def tunnel_address(key, end):
    address = attributes(key.get(KEY_TUNNEL, b"")).get(end)
    return socket.inet_ntoa(address) if address and number(address) else None


def totals(flows, ports, now):
    """The lines that parse_tunnel_flows reads."""
    existing = {port.number for port in ports}
    by_peer = defaultdict(Counter)
    by_key = Counter()
    lost = Counter()
    count = 0
    for flow in flows:
        count += 1
        if flow.is_test:
            continue
        if flow.source:
            add(by_peer[flow.source + " from"], flow)
            if flow.drops and flow.packets:
                by_key["%s key %d" % (flow.source, flow.dropped_key)] += flow.packets
        elif flow.drops and flow.packets and flow.in_port is not None:
            lost["%d drops" % flow.in_port] += flow.packets
        for peer in flow.peers:
            add(by_peer[peer + " to"], flow)
        for port in flow.out_ports - existing:
            lost["%d gone" % port] += flow.packets
    columns = ("flows", "packets", "bytes", "large", "mean", "dropped", "used_ms")
    lines = ["%d of %d flows at %d" % (count, count, now)]
    lines += [" ".join([peer] + ["%.0f" % total[column] for column in columns]) for peer, total in sorted(by_peer.items())]
    lines += ["%s drops %d" % dropped for dropped in sorted(by_key.items())[:MOST_KEYS]]
    return lines + ["port %s %d" % loss for loss in sorted(lost.items())]


def add(total, flow):
    mean_bytes = flow.bytes / flow.packets if flow.packets else 0
    total["flows"] += 1
    total["packets"] += flow.packets
    total["bytes"] += flow.bytes
    total["mean"] = max(total["mean"], mean_bytes)
    total["used_ms"] = max(total["used_ms"], flow.used_ms)
    if mean_bytes >= LARGE_PACKET_BYTES:
        total["large"] += flow.packets
    if flow.drops:
        total["dropped"] += flow.packets


def list_flows(channel):
    """The texts to print. Raises KeyError without the module or the datapath."""
    families = family_ids(channel)
    index, _datapath = find_datapath(channel, families)
    flows = [describe_flow(flow) for flow in distinct_flows(channel, families, index)]
    return ["%d flows" % len(flows)] + flows


def describe_flow(flow):
    """Kernels before 3.12 have no masks."""
    masks = describe_keys(flow.get(FLOW_MASK, b""))
    lines = ["  Flow:", "    match keys:"]
    for kind, key in sorted(describe_keys(flow[FLOW_KEY]).items()):
        lines.append("      " + key)
        if kind in masks:
            lines.append("        mask: " + masks[kind])
    lines.append("    actions:")
    for kind, action in records(flow[FLOW_ACTIONS], ATTRIBUTE_HEADER):
        if kind == ACTION_SET:
            lines += ["      SetKey{%s}" % key for key in describe_keys(action).values()]
        elif kind == ACTION_OUTPUT:
            lines.append("      Output{port=%d}" % number(action))
    lines.append("    stats: FlowStats{packets=%d, bytes=%d}\n    lastUsedTime: %d" % usage(flow))
    return "\n".join(lines)


def describe_keys(data):
    """The texts of the keys that MidoNet matches on, by their numbers. Those inside a VLAN tag replace the outer ones."""
    keys = attributes(data)
    keys.update(attributes(keys.get(KEY_ENCAPSULATED, b"")))
    texts = {kind: describe_key(kind, key) for kind, key in keys.items() if kind in KEY_FORMS}
    if KEY_TUNNEL in keys:
        texts[KEY_TUNNEL] = describe_tunnel(attributes(keys[KEY_TUNNEL]))
    return texts


def describe_key(kind, key):
    layout, text = KEY_FORMS[kind]
    return text % tuple(describe_address(field) if isinstance(field, bytes) else field for field in struct.unpack_from(layout, key))


def describe_address(packed):
    if len(packed) == 4:
        return socket.inet_ntoa(packed)
    if len(packed) == 6:
        return "%02x:%02x:%02x:%02x:%02x:%02x" % struct.unpack("6B", packed)
    return "%x:%x:%x:%x:%x:%x:%x:%x" % struct.unpack(">8H", packed)


def describe_tunnel(tunnel):
    """The kernel leaves out the fields that are zero."""
    return "Tunnel{tun_id=%d, ipv4_src=%s, ipv4_dst=%s, tun_flag=0, ipv4_tos=%d, ipv4_ttl=%d}" % (
        tunnel_key(tunnel),
        socket.inet_ntoa(tunnel.get(TUNNEL_SOURCE, b"\0" * 4)),
        socket.inet_ntoa(tunnel.get(TUNNEL_DESTINATION, b"\0" * 4)),
        ord(tunnel.get(TUNNEL_TOS, b"\0")),
        ord(tunnel.get(TUNNEL_TTL, b"\0")),
    )


def main(report):
    """Print all of a report, or else one line on standard error. Returns the exit code."""
    try:
        lines = report(socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_GENERIC))
    except (EnvironmentError, KeyError, ValueError, struct.error) as error:
        sys.stderr.write("cannot read the datapaths: %s\n" % error)
        return 1
    sys.stdout.writelines(line + "\n" for line in lines)
    return 0


if __name__ == "__main__":
    raise SystemExit(main({"features": features, "show": show, "flows": list_flows}[sys.argv[1]]))
