# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print a sample of the flows of MidoNet's datapath (docs/internals/confirmation.md). Runs on hosts, with Python 2.7 or 3.

Its one argument is the size of the sample, and after spaces any addresses whose flows come first.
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

ENOUGH_FLOWS = 20000  # unless certain ones are wanted: the kernel lists them in the order of a hash
FLOW_LIFETIME_MS = 60000
TCP_FIN = 0x01
TCP_SYN = 0x02
TCP_RST = 0x04
TCP_PSH = 0x08
TCP_ACK = 0x10
ECHO_REPLY = 0
ECHO_REQUEST = 8
ARP_REQUEST = 1

# is_opening: it cannot be a reply. The ports of ICMP are its type and code.
Headers = namedtuple("Headers", "protocol tos ttl source_mac source source_port destination_mac destination destination_port is_opening")
# received, sent: the Headers of its first packet; out_port: None if it drops; peer: the tunnel's destination, if any
# handshake: see read_handshake()
Decision = namedtuple("Decision", "in_port received sent out_port peer handshake")
# example: one of its Decisions; handshakes: how many of its flows have each result
Conversation = namedtuple("Conversation", "example handshakes")


def sample(channel, size, *addresses):
    """The lines that parse_flow_sample reads."""
    families = family_ids(channel)
    try:
        index, datapath = find_datapath(channel, families)
    except KeyError:
        return ["0 of 0 flows"]
    _hits, _misses, _lost, flow_count = struct.unpack_from("=4Q", datapath[DATAPATH_STATS])
    flows = (flow for _index, flow in dump(channel, families["ovs_flow"], index))
    most_flows = MAX_FLOWS if addresses else ENOUGH_FLOWS
    lines = sample_lines(islice(flows, most_flows), 10 * uptime_centiseconds(), int(size), addresses)
    return ["%d of %d flows" % (len(lines), max(flow_count, len(lines)))] + lines


def sample_lines(flows, now_ms, size, addresses):
    """Return one line for each sampled conversation.

    Those with these addresses come first. The ports take turns, each with its busiest. So do the results of handshakes,
    because a connection that fails is never busy.
    """
    wanted = {socket.inet_aton(address) for address in addresses}

    def matches(conversation):
        received = conversation.example.received
        return len(wanted.intersection((received.source, received.destination)))

    def port(conversation):
        return matches(conversation), conversation.example.in_port

    def result(conversation):
        handshakes = conversation.handshakes
        return matches(conversation), handshakes["completed"] > 0, handshakes["failed"] > 0

    ranked = round_robin(round_robin(conversations(flows, now_ms), port), result)
    return [describe_conversation(conversation) for conversation in sorted(ranked, key=matches, reverse=True)[:size]]


def round_robin(entries, group_of):
    """Order the entries so that the first of each group comes before the second of any."""
    turns = defaultdict(count)
    return sorted(entries, key=lambda entry: next(turns[group_of(entry)]))


def conversations(flows, now_ms):
    """Return one Conversation for all flows that differ only in the client's port, the busiest first."""
    packets = Counter()
    examples = {}
    handshakes = defaultdict(Counter)
    for flow in flows:
        decision = read_decision(flow)
        if decision is None:
            continue
        received = decision.received
        hits, _size, used_ms = usage(flow)
        # An agent can leave the flow of a reply behind for good (docs/behaviour.md), and one that was never hit has no age.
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
        if received.is_opening or decision.handshake or conversation not in examples:
            examples[conversation] = decision
    return [Conversation(examples[key], handshakes[key]) for key, _count in packets.most_common()]


def read_decision(flow):
    """What the agent decided for a flow's first packet. None if it came out of a tunnel, or is copied or tagged."""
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
    return sent and Decision(number(keys[KEY_IN_PORT]), received, sent, out_port, peer, read_handshake(flow, keys))


def read_handshake(flow, keys):
    """Tell whether a flow's TCP handshake is "completed", "failed" or "undecided". Return None if the flow did not begin with one.

    The key has the flags of the first packet, and the kernel collects those of all later ones. So one direction is enough:
    a sender that got no answer has only repeated itself.
    """
    first = first_flags(keys)
    if not first & TCP_SYN:
        return None
    later = ord(flow.get(FLOW_TCP_FLAGS, b"\0"))
    needs_answer = (TCP_ACK | TCP_PSH | TCP_FIN) & ~first
    if later & needs_answer or later == TCP_ACK:
        return "completed"
    return "failed" if later & (TCP_SYN | TCP_RST) == TCP_SYN else "undecided"


def first_flags(keys):
    """Return the TCP flags of a flow's first packet. Kernels before 3.13 have no key for them."""
    return struct.unpack(">H", keys.get(KEY_TCP_FLAGS, b"\0\0"))[0]


def read_headers(keys):
    """The Headers of an ARP request, a ping, TCP or UDP, untagged and unfragmented; else None. Keys are those of the first packet."""
    if KEY_ETHERNET not in keys or KEY_IN_PORT not in keys:
        return None
    source_mac, destination_mac = fields(keys, KEY_ETHERNET)
    if KEY_ARP in keys:
        sender, target, operation = fields(keys, KEY_ARP)[:3]
        return Headers("arp", 0, 0, source_mac, sender, 0, destination_mac, target, 0, True) if operation == ARP_REQUEST else None
    transport = read_transport(keys) if KEY_IPV4 in keys else None
    if transport is None:
        return None
    source, destination, _protocol, tos, ttl, fragment = fields(keys, KEY_IPV4)
    if fragment:
        return None
    protocol, (source_port, destination_port), is_opening = transport
    return Headers(protocol, tos, ttl, source_mac, source, source_port, destination_mac, destination, destination_port, is_opening)


def read_transport(keys):
    """The protocol, its two ports, and whether the packet opens a connection."""
    if KEY_TCP in keys:
        return "tcp", fields(keys, KEY_TCP), first_flags(keys) & (TCP_SYN | TCP_ACK) == TCP_SYN
    if KEY_UDP in keys:
        return "udp", fields(keys, KEY_UDP), False
    if KEY_ICMP not in keys:
        return None
    kind, code = fields(keys, KEY_ICMP)
    return ("icmp", (kind, code), kind == ECHO_REQUEST) if kind in (ECHO_REQUEST, ECHO_REPLY) else None


def fields(keys, kind):
    return struct.unpack_from(KEY_FORMS[kind][0], keys[kind])


def describe_conversation(conversation):
    text = describe_decision(conversation.example)
    if conversation.example.handshake is None:
        return text
    return text + " completed %(completed)d failed %(failed)d" % conversation.handshakes


def describe_decision(decision):
    received = decision.received
    state = "new" if received.is_opening else "any"
    text = "in %d %s %s tos %d ttl %d " % (decision.in_port, state, received.protocol, received.tos, received.ttl) + describe_ends(received)
    if decision.out_port is None:
        return text + " drop"
    output = "tunnel %s" % decision.peer if decision.peer else "out %d" % decision.out_port
    return "%s %s %s" % (text, output, describe_ends(decision.sent))


def describe_ends(headers):
    source = (describe_address(headers.source_mac), describe_address(headers.source), headers.source_port)
    destination = (describe_address(headers.destination_mac), describe_address(headers.destination), headers.destination_port)
    return "%s %s %d > %s %s %d" % (source + destination)


if __name__ == "__main__":
    raise SystemExit(main(sample, *sys.argv[1].split()))
