# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the kernel's datapaths without Java. The collector sends this program to hosts, which may only have Python 2.7.

features  the user features of every datapath
show      the datapath "midonet" in the layout of `mm-dpctl datapath --show`, and its flows summed as tunnel_flows.awk sums them
flows     the flows of that datapath in the layout of `mm-dpctl --dump-dp`, with the actions that rewrite or output a packet
"""

from __future__ import absolute_import, division, print_function

import socket
import struct
import sys
from collections import Counter, defaultdict, namedtuple

from ovs_netlink import (
    ACTION_OUTPUT,
    ACTION_SET,
    ATTRIBUTE_HEADER,
    DATAPATH_MASKS_CACHE,
    DATAPATH_MEGAFLOW_STATS,
    DATAPATH_NAME,
    DATAPATH_STATS,
    DATAPATH_USER_FEATURES,
    EVERY_DATAPATH,
    FLOW_ACTIONS,
    FLOW_KEY,
    FLOW_MASK,
    KEY_ENCAPSULATED,
    KEY_ETHERNET,
    KEY_FORMS,
    KEY_IN_PORT,
    KEY_TUNNEL,
    MAX_FLOWS,
    TEST_MAC_PREFIX,
    TUNNEL_DESTINATION,
    TUNNEL_ID,
    TUNNEL_SOURCE,
    TUNNEL_TOS,
    TUNNEL_TTL,
    attributes,
    describe_address,
    dump,
    family_ids,
    find_datapath,
    main,
    number,
    printable,
    records,
    tunnel_address,
    uptime_centiseconds,
    usage,
)

PORT_NUMBER = 1
PORT_TYPE = 2
PORT_NAME = 3
PORT_STATS = 6
PORT_TYPES = {1: "NetDev", 2: "Internal", 3: "Gre", 4: "VXLan"}
PORT_COUNTERS = ("rxPackets", "txPackets", "rxBytes", "txBytes", "rxErrors", "txErrors", "rxDropped", "txDropped")
# The tunnels of these ports do not lead to another agent.
OTHER_TUNNEL_PORTS = ("tnvxlan-vtep", "tnvxlan-recirc", "tnvxlan-fip64")

MAX_KEYS = 1000  # so that a scan of tunnel keys cannot fill the output
LARGE_PACKET_BYTES = 1200

Port = namedtuple("Port", "number name type counters")
# source: the address of the tunnel peer that the flow comes from, or None. peers: the addresses of the peers that it is sent to.
# is_test: it belongs to a connectivity test. dropped_key: the tunnel key of a flow that drops, or None for other flows.
Flow = namedtuple("Flow", "in_port source peers out_ports drops packets bytes used_ms is_test dropped_key")


def describe_features(datapath):
    """Format a datapath's name and features as one line. Kernels before 3.14 have no user features, which is shown as 0."""
    user_features = number(datapath.get(DATAPATH_USER_FEATURES, b"\0\0\0\0"))
    masks_cache = "yes" if DATAPATH_MASKS_CACHE in datapath else "no"
    return "datapath %s features %d masks_cache %s" % (printable(datapath[DATAPATH_NAME]), user_features, masks_cache)


def features(channel):
    """Return a line with the features of each datapath, or the single line "no module" or "no datapath"."""
    family = family_ids(channel).get("ovs_datapath")
    if family is None:
        return ["no module"]
    return [describe_features(datapath) for _index, datapath in dump(channel, family, EVERY_DATAPATH)] or ["no datapath"]


def show(channel):
    """Return lines with the statistics and ports of MidoNet's datapath, followed by its flow totals under "### tunnels".

    The flows are not read if there are more than MAX_FLOWS.

    Raises:
        KeyError: The kernel module or the datapath is missing.
    """
    families = family_ids(channel)
    index, datapath = find_datapath(channel, families)
    hits, misses, lost_packets, flow_count = struct.unpack_from("=4Q", datapath[DATAPATH_STATS])
    ports = sorted(read_port(port) for _index, port in dump(channel, families["ovs_vport"], index))
    lines = [
        "Name: midonet",
        "Index: %d" % number(index),
        "Supports megaflows: %s" % ("yes" if DATAPATH_MEGAFLOW_STATS in datapath else "no"),
        "Stats:",
        "  Flows  %d" % flow_count,
        "  Hits   %d" % hits,
        "  Lost   %d" % lost_packets,
        "  Misses %d" % misses,
    ]
    lines += [describe_port(port) for port in ports]
    lines.append("### tunnels")
    if not 0 < flow_count <= MAX_FLOWS:
        return lines + ["0 of %d flows at 0" % flow_count]
    # Read the clock first, so that any later use counts as current.
    now = uptime_centiseconds()
    other_tunnels = {port.number for port in ports if port.name in OTHER_TUNNEL_PORTS}
    flows = (read_flow(flow, other_tunnels) for flow in distinct_flows(channel, families, index))
    return lines + totals(flows, ports, now)


def read_port(port):
    """Convert the netlink attributes of a datapath port to a Port."""
    kind = number(port[PORT_TYPE])
    counters = struct.unpack_from("=8Q", port[PORT_STATS])
    return Port(number(port[PORT_NUMBER]), printable(port[PORT_NAME]), PORT_TYPES.get(kind, "Type%d" % kind), counters)


def describe_port(port):
    """Format a Port with its counters as mm-dpctl does."""
    counters = ", ".join("%s=%d" % counter for counter in zip(PORT_COUNTERS, port.counters))
    return "Port #%d '%s' %s Stats{%s}" % (port.number, port.name, port.type, counters)


def distinct_flows(channel, families, index):
    """Yield the attributes of each flow of a datapath once. The kernel repeats some flows if its table grows during the dump."""
    seen = set()
    for _index, flow in dump(channel, families["ovs_flow"], index):
        identity = hash((flow[FLOW_KEY], flow.get(FLOW_MASK)))
        if identity not in seen:
            seen.add(identity)
            yield flow


def read_flow(flow, other_tunnels):
    """Convert the netlink attributes of a flow to a Flow.

    A flow sends to a peer by setting a tunnel destination before an output action. A flow without actions drops its packets.

    Args:
        other_tunnels: The numbers of the tunnel ports that do not lead to agents. Their destinations do not count as peers.
    """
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
    """Return the tunnel key from a flow's tunnel attributes, or 0 if there is none."""
    return struct.unpack(">q", tunnel.get(TUNNEL_ID, b"\0" * 8))[0]


def totals(flows, ports, now):
    """Sum the Flows, and return the lines that parse_tunnel_flows reads.

    The lines give the traffic from and to each tunnel peer, the dropped packets by tunnel key and by input port, and the packets sent to
    ports that no longer exist. `now` is the uptime in hundredths of a second.
    """
    existing_ports = {port.number for port in ports}
    by_peer = defaultdict(Counter)
    drops_by_key = Counter()
    lost_packets = Counter()
    count = 0
    for flow in flows:
        count += 1
        if flow.is_test:
            continue
        if flow.source:
            add_to_total(by_peer[flow.source + " from"], flow)
            if flow.drops and flow.packets:
                drops_by_key["%s key %d" % (flow.source, flow.dropped_key)] += flow.packets
        elif flow.drops and flow.packets and flow.in_port is not None:
            lost_packets["%d drops" % flow.in_port] += flow.packets
        for peer in flow.peers:
            add_to_total(by_peer[peer + " to"], flow)
        for port in flow.out_ports - existing_ports:
            lost_packets["%d gone" % port] += flow.packets
    columns = ("flows", "packets", "bytes", "large", "mean", "dropped", "used_ms")
    lines = ["%d of %d flows at %d" % (count, count, now)]
    lines += [" ".join([peer] + ["%.0f" % total[column] for column in columns]) for peer, total in sorted(by_peer.items())]
    lines += ["%s drops %d" % dropped for dropped in sorted(drops_by_key.items())[:MAX_KEYS]]
    return lines + ["port %s %d" % loss for loss in sorted(lost_packets.items())]


def add_to_total(total, flow):
    """Add a Flow to the Counter for one peer and direction.

    "mean" is the highest mean packet size of any flow, and "large" counts the packets of flows whose mean reaches LARGE_PACKET_BYTES.
    """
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
    """Return a heading and the text of each flow in MidoNet's datapath. Raise KeyError if the datapath or the module is missing."""
    families = family_ids(channel)
    index, _datapath = find_datapath(channel, families)
    flows = [describe_flow(flow) for flow in distinct_flows(channel, families, index)]
    return ["%d flows" % len(flows)] + flows


def describe_flow(flow):
    """Format a flow's keys, masks, actions and statistics as `mm-dpctl --dump-dp` does. Kernels before 3.12 have no masks."""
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
    """Format the packed flow keys that MidoNet matches on, and return {key type: text}.

    Keys that are encapsulated in a VLAN tag replace the outer keys of the same type.
    """
    keys = attributes(data)
    keys.update(attributes(keys.get(KEY_ENCAPSULATED, b"")))
    texts = {kind: describe_key(kind, key) for kind, key in keys.items() if kind in KEY_FORMS}
    if KEY_TUNNEL in keys:
        texts[KEY_TUNNEL] = describe_tunnel(attributes(keys[KEY_TUNNEL]))
    return texts


def describe_key(kind, key):
    """Format one packed flow key as mm-dpctl does, for example "TCP{src=80, dst=4000}". `kind` must be in KEY_FORMS."""
    layout, text = KEY_FORMS[kind]
    return text % tuple(describe_address(field) if isinstance(field, bytes) else field for field in struct.unpack_from(layout, key))


def describe_tunnel(tunnel):
    """Format a flow's tunnel attributes as mm-dpctl does. The kernel omits the fields that are zero."""
    return "Tunnel{tun_id=%d, ipv4_src=%s, ipv4_dst=%s, tun_flag=0, ipv4_tos=%d, ipv4_ttl=%d}" % (
        tunnel_key(tunnel),
        socket.inet_ntoa(tunnel.get(TUNNEL_SOURCE, b"\0" * 4)),
        socket.inet_ntoa(tunnel.get(TUNNEL_DESTINATION, b"\0" * 4)),
        ord(tunnel.get(TUNNEL_TOS, b"\0")),
        ord(tunnel.get(TUNNEL_TTL, b"\0")),
    )


if __name__ == "__main__":
    raise SystemExit(main({"features": features, "show": show, "flows": list_flows}[sys.argv[1]]))
