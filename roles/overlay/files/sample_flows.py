# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print a sample of the flows of MidoNet's datapath (docs/internals/verdict.md#confirmation). Runs on hosts, with Python 2.7 or 3.

Its one argument is "SIZE [ADDRESS...]": the size of the sample, and any IP addresses whose flows take priority.
"""

import socket
import struct
import sys
from collections import Counter, defaultdict, namedtuple
from itertools import count, islice

from ovs_netlink import (
    ACTION_OUTPUT,
    ACTION_SET,
    ATTRIBUTE_HEADER,
    DATAPATH_STATS,
    FLOW_ACTIONS,
    FLOW_KEY,
    FLOW_TCP_FLAGS,
    KEY_ARP,
    KEY_ETHERNET,
    KEY_FORMS,
    KEY_ICMP,
    KEY_IN_PORT,
    KEY_IPV4,
    KEY_TCP,
    KEY_TCP_FLAGS,
    KEY_UDP,
    MAX_FLOWS,
    TEST_MAC_PREFIX,
    TUNNEL_DESTINATION,
    TUNNEL_SOURCE,
    attributes,
    describe_address,
    dump,
    family_ids,
    find_datapath,
    main,
    number,
    records,
    tunnel_address,
    uptime_centiseconds,
    usage,
)

# The kernel lists flows in hash order, so the first ones are a fair sample unless particular addresses are wanted.
ENOUGH_FLOWS = 20000
FLOW_LIFETIME_MS = 60000
TCP_FIN = 0x01
TCP_SYN = 0x02
TCP_RST = 0x04
TCP_PSH = 0x08
TCP_ACK = 0x10
ECHO_REPLY = 0
ECHO_REQUEST = 8
ARP_REQUEST = 1

# is_opening: the packet cannot be a reply (a SYN, or an echo or ARP request). For ICMP, the two ports hold the type and code.
Headers = namedtuple("Headers", "protocol tos ttl source_mac source source_port destination_mac destination destination_port is_opening")
# What the agent decided for a flow. received, sent: the Headers of the first packet, before and after rewriting.
# out_port: None if the flow drops. peer: the tunnel's destination, if any. handshake: the result of read_handshake().
Decision = namedtuple("Decision", "in_port received sent out_port peer handshake")
# Flows that differ only in the client's port. example: the Decision of one flow. handshakes: a Counter of their handshake results.
# idle_s: the seconds since the last packet of any flow with a completed handshake, or None if there is no such flow.
Conversation = namedtuple("Conversation", "example handshakes idle_s")


def sample(channel, size, *addresses):
    """Sample up to `size` conversations from MidoNet's datapath, and return the lines that parse_flow_sample reads.

    Flows from or to `addresses` take priority. If the datapath does not exist, the sample is empty.
    """
    families = family_ids(channel)
    try:
        index, datapath = find_datapath(channel, families)
    except KeyError:
        return ["0 of 0 flows"]
    _hits, _misses, _lost, flow_count = struct.unpack_from("=4Q", datapath[DATAPATH_STATS])
    flows = (flow for _index, flow in dump(channel, families["ovs_flow"], index))
    max_flows = MAX_FLOWS if addresses else ENOUGH_FLOWS
    lines = sample_lines(islice(flows, max_flows), 10 * uptime_centiseconds(), int(size), addresses)
    return ["%d of %d flows" % (len(lines), max(flow_count, len(lines)))] + lines


def sample_lines(flows, now_ms, size, addresses):
    """Choose up to `size` conversations among the flows, and return one line for each.

    Conversations from or to `addresses` come first. The input ports take turns, each offering its busiest conversation. The results of TCP
    handshakes also take turns, because a failing connection is never busy and would otherwise not be chosen.

    Args:
        flows: The netlink attributes of each flow.
        now_ms: The time since boot.
    """
    wanted_addresses = {socket.inet_aton(address) for address in addresses}

    def wanted_count(conversation):
        received = conversation.example.received
        return len(wanted_addresses.intersection((received.source, received.destination)))

    def port_group(conversation):
        return wanted_count(conversation), conversation.example.in_port

    def handshake_group(conversation):
        handshakes = conversation.handshakes
        return wanted_count(conversation), handshakes["completed"] > 0, handshakes["failed"] > 0

    ranked = round_robin(round_robin(conversations(flows, now_ms), port_group), handshake_group)
    return [describe_conversation(conversation) for conversation in sorted(ranked, key=wanted_count, reverse=True)[:size]]


def round_robin(entries, group_of):
    """Return the entries with their groups interleaved: the first entry of every group, then the second of every group, and so on."""
    counters = defaultdict(count)
    return sorted(entries, key=lambda entry: next(counters[group_of(entry)]))


def conversations(flows, now_ms):
    """Group the current flows that differ only in the client's port, and return a Conversation for each group, busiest first.

    `flows` has the netlink attributes of each flow, and `now_ms` is the time since boot.
    """
    packets = Counter()
    examples = {}
    handshakes = defaultdict(Counter)
    idle_s = {}
    for flow in flows:
        decision = read_decision(flow)
        if decision is None:
            continue
        received = decision.received
        hits, _size, used_ms = usage(flow)
        # Skip stale flows: an agent can leave a reply's flow in the datapath permanently. A flow that was never hit
        # has no age, so it is only kept if it looks like a request.
        may_be_request = received.is_opening or received.source_port > received.destination_port
        is_current = now_ms - used_ms < FLOW_LIFETIME_MS if hits else may_be_request
        if not is_current:
            continue
        is_request = received.is_opening if decision.handshake else may_be_request
        server_port = received.destination_port if is_request else received.source_port
        ends = (received.protocol, received.source, received.destination, is_request, server_port)
        conversation = (decision.in_port, ends, decision.sent.destination, decision.out_port, decision.peer)
        packets[conversation] += 1 + hits
        handshakes[conversation][decision.handshake] += 1
        if decision.handshake == "completed":
            seconds = max(0, now_ms - used_ms) // 1000
            idle_s[conversation] = min(seconds, idle_s.get(conversation, seconds))
        if received.is_opening or decision.handshake or conversation not in examples:
            examples[conversation] = decision
    return [Conversation(examples[key], handshakes[key], idle_s.get(key)) for key, _count in packets.most_common()]


def read_decision(flow):
    """Return the Decision that the agent made for a flow's first packet, or None if the flow is not suitable for the sample.

    A flow is unsuitable if it comes out of a tunnel, belongs to a connectivity test, copies or tags its packets, or has headers that
    read_headers() does not support.
    """
    keys = attributes(flow[FLOW_KEY])
    received = read_headers(keys)
    if received is None or tunnel_address(keys, TUNNEL_SOURCE) or received.source_mac.startswith(TEST_MAC_PREFIX):
        return None
    out_port = None
    for kind, action in records(flow[FLOW_ACTIONS], ATTRIBUTE_HEADER):
        if out_port is not None or kind not in (ACTION_SET, ACTION_OUTPUT):
            return None
        if kind == ACTION_SET:
            keys.update(attributes(action))
        else:
            out_port = number(action)
    sent = read_headers(keys)
    peer = tunnel_address(keys, TUNNEL_DESTINATION)
    if sent is None:
        return None
    return Decision(number(keys[KEY_IN_PORT]), received, sent, out_port, peer, read_handshake(flow, keys))


def read_handshake(flow, keys):
    """Classify a flow's TCP handshake as "completed", "failed" or "undecided". Return None if the flow did not begin with a SYN.

    The flow key has the flags of the first packet, and the kernel accumulates the flags of all later packets. One direction is therefore
    enough: a sender that got no answer has only repeated its first packet.
    """
    first = first_flags(keys)
    if not first & TCP_SYN:
        return None
    later = ord(flow.get(FLOW_TCP_FLAGS, b"\0"))
    flags_after_answer = (TCP_ACK | TCP_PSH | TCP_FIN) & ~first
    if later & flags_after_answer or later == TCP_ACK:
        return "completed"
    return "failed" if later & (TCP_SYN | TCP_RST) == TCP_SYN else "undecided"


def first_flags(keys):
    """Return the TCP flags of a flow's first packet, or 0 if the key lacks them, as it does on kernels before 3.13."""
    return struct.unpack(">H", keys.get(KEY_TCP_FLAGS, b"\0\0"))[0]


def read_headers(keys):
    """Return the Headers of a flow's first packet from the flow's keys, or None for an unsupported kind of packet.

    ARP requests are supported, as are ping, TCP and UDP over IPv4. The packet must be neither VLAN-tagged nor a fragment.
    """
    if KEY_ETHERNET not in keys or KEY_IN_PORT not in keys:
        return None
    source_mac, destination_mac = unpack_key(keys, KEY_ETHERNET)
    if KEY_ARP in keys:
        sender, target, operation = unpack_key(keys, KEY_ARP)[:3]
        return Headers("arp", 0, 0, source_mac, sender, 0, destination_mac, target, 0, True) if operation == ARP_REQUEST else None
    transport = read_transport(keys) if KEY_IPV4 in keys else None
    if transport is None:
        return None
    source, destination, _protocol, tos, ttl, fragment = unpack_key(keys, KEY_IPV4)
    if fragment:
        return None
    protocol, (source_port, destination_port), is_opening = transport
    return Headers(protocol, tos, ttl, source_mac, source, source_port, destination_mac, destination, destination_port, is_opening)


def read_transport(keys):
    """Return (protocol, (source port, destination port), whether the packet opens a connection) from a flow's keys.

    For a ping, the ICMP type and code take the place of the ports. The result is None for anything but TCP, UDP and ping.
    """
    if KEY_TCP in keys:
        return "tcp", unpack_key(keys, KEY_TCP), first_flags(keys) & (TCP_SYN | TCP_ACK) == TCP_SYN
    if KEY_UDP in keys:
        return "udp", unpack_key(keys, KEY_UDP), False
    if KEY_ICMP not in keys:
        return None
    kind, code = unpack_key(keys, KEY_ICMP)
    return ("icmp", (kind, code), kind == ECHO_REQUEST) if kind in (ECHO_REQUEST, ECHO_REPLY) else None


def unpack_key(keys, kind):
    """Unpack the flow key of this type into a tuple, with the fields that KEY_FORMS gives for it."""
    return struct.unpack_from(KEY_FORMS[kind][0], keys[kind])


def describe_conversation(conversation):
    """Format a Conversation as one line: its example flow, and the numbers of completed and failed TCP handshakes if it has any."""
    text = describe_decision(conversation.example)
    if conversation.example.handshake is None:
        return text
    text += " completed %(completed)d failed %(failed)d" % conversation.handshakes
    return text if conversation.idle_s is None else "%s idle %d" % (text, conversation.idle_s)


def describe_decision(decision):
    """Format a Decision as the received packet followed by "drop", or by "out PORT" or "tunnel PEER" and the rewritten addresses."""
    received = decision.received
    state = "new" if received.is_opening else "any"
    text = "in %d %s %s tos %d ttl %d " % (decision.in_port, state, received.protocol, received.tos, received.ttl) + describe_ends(received)
    if decision.out_port is None:
        return text + " drop"
    output = "tunnel %s" % decision.peer if decision.peer else "out %d" % decision.out_port
    return "%s %s %s" % (text, output, describe_ends(decision.sent))


def describe_ends(headers):
    """Format the source and destination of a packet as "MAC IP PORT > MAC IP PORT"."""
    source = (describe_address(headers.source_mac), describe_address(headers.source), headers.source_port)
    destination = (describe_address(headers.destination_mac), describe_address(headers.destination), headers.destination_port)
    return "%s %s %d > %s %s %d" % (source + destination)


if __name__ == "__main__":
    raise SystemExit(main(sample, *sys.argv[1].split()))
