# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Count the datagrams that many UDP flows lose between tunnel addresses, and trace some of the flows.

The argument is one of:

    listen SECONDS ZONE...          count in the background, until all senders have finished or the time is up
    send SECONDS PACKETS ZONE...    probe the peers, whose listeners live for at least that long

A ZONE is ADDRESS:PORT:TOKEN:tunnel|other:SENDER:... to listen, and ADDRESS:PORT:TOKEN:SIZE:PEER:... to send. A PEER that ends with "%" may
have the port closed. PACKETS is 0, except in a confirmation round, which repeats the worst and the best flows slowly with that many.

A datagram begins like VXLAN without the VNI flag, so the tunnel's socket discards it. Raw sockets see it first. docs/internals/verdict.md
explains the design, and _host/underlay/path_probes.py the output.
"""

import array
import itertools
import os
import select
import socket
import struct
import subprocess
import sys
import time

FLOWS = 32  # to each peer
FIRST_PACKETS = 8  # of each size
REPEATED_PACKETS = 150
MOST_REPEATED = 6  # flows; a Linux router sends no more ICMP errors to one host in a burst
MOST_HOPS = 5
CONTROL_PATHS = 16  # questions and reports take this many paths, so that one of them works
GAP_S = 0.0005
SLOW_S = 4.0  # a slow repetition takes at least this long,
SLOW_GAP_S = 0.005  # and sends at most 400 datagrams a second
REFILL_S = 1  # lets a policer recover from the first series
PATIENCE_S = 0.5
DELAY_S = 0.05  # lets the packets on a slower path arrive before the question does

SMALL, LARGE, TRACE, QUESTION, REPORT, DONE = range(6)
HEADER = struct.Struct("!8xIBB")  # an empty VXLAN header, the token, the kind, and the number of the flow or question
COUNTS = struct.Struct("!%dH" % (2 * FLOWS))
UDP_HEADER_BYTES = 8
IP_AND_UDP_BYTES = 28
SMALL_BYTES = 64
TIME_EXCEEDED = 11
SO_ATTACH_FILTER, SO_RCVBUFFORCE, IP_MTU_DISCOVER = 26, 33, 10
IP_PMTUDISC_PROBE, IP_PMTUDISC_OMIT = 3, 5
BUFFER_BYTES = 32 << 20  # only a limit; an overflow would look like a loss in the network


class Endpoint(object):
    """This host's end of the probes: sockets to send from, and a raw socket that sees one run's datagrams."""

    def __init__(self, address, port, token, flows, reads_reports):
        self.address, self.port, self.token = address, port, token
        self.sockets = [self._new_flow() for _number in range(flows)]
        self.raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP)
        self._attach_filter(reads_reports)
        self.raw.bind((address, 0))
        self.raw.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, BUFFER_BYTES)

    def _new_flow(self):
        flow = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        # Tunnel packets may be fragmented too. But the path MTU that our pings have left in the cache must not make this host do it.
        try:
            flow.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_OMIT)
        except socket.error:  # before Linux 3.15, only packets with the don't-fragment bit ignore that cache
            flow.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_PROBE)
        flow.bind((self.address, 0))
        return flow

    def _attach_filter(self, reads_reports):
        """Have the kernel pass on only our datagrams, so that no VM's packet is copied to this process."""
        program = [
            (0xB1, 0, 0, 0),  # X = the length of the IP header
            (0x40, 0, 0, 8),
            (0x15, 0, 5, 0),  # no VXLAN flags
            (0x40, 0, 0, 16),
            (0x15, 0, 3, self.token),
            (0x50, 0, 0, 20),
            (0x15, 0, 1, REPORT) if reads_reports else (0x15, 1, 0, REPORT),
            (0x06, 0, 0, 512),
            (0x06, 0, 0, 0),
        ]
        code = array.array("B", b"".join(struct.pack("HBBI", *instruction) for instruction in program))
        self.raw.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(program), code.buffer_info()[0]))

    def send(self, flow, peer, kind, number, size=SMALL_BYTES, body=b""):
        """Send a datagram of at least `size` bytes. One that the host's own routes or firewall refuse is lost like any other."""
        datagram = (HEADER.pack(self.token, kind, number) + b"\0" * 8 + body).ljust(size - IP_AND_UDP_BYTES, b"\0")
        try:
            self.sockets[flow].sendto(datagram, (peer, self.port))
        except socket.error:
            pass

    def receive(self):
        """Return the next datagram as (sender, kind, number, body), or None if it is not ours."""
        packet, (sender, _port) = self.raw.recvfrom(512)
        payload = packet[ip_header_bytes(packet) + UDP_HEADER_BYTES :]
        if len(payload) < HEADER.size:
            return None
        token, kind, number = HEADER.unpack_from(payload)
        return (sender, kind, number, payload[HEADER.size + 8 :]) if token == self.token else None


def ip_header_bytes(packet):
    """Return the length of a packet's IPv4 header."""
    return 4 * (bytearray(packet[:1])[0] & 0xF)


def readable(sockets, until):
    """Yield the first of the sockets that has a packet, again and again until that time."""
    while time.time() < until:
        ready = select.select(sockets, [], [], max(0, until - time.time()))[0]
        if ready:
            yield ready[0]


def listen(endpoint, seconds, senders, held):
    """Count each sender's datagrams by flow and size, and report the totals when it asks. Discard what the `held` sockets get."""
    counts = {sender: [0] * 2 * FLOWS for sender in senders}
    ways_back = itertools.cycle(range(CONTROL_PATHS))
    for ready in readable([endpoint.raw] + held, time.time() + seconds):
        if ready is not endpoint.raw:
            ready.recv(1)
            continue
        sender, kind, number, _body = endpoint.receive() or (None,) * 4
        if sender not in counts:
            continue
        if kind in (SMALL, LARGE) and number < FLOWS:
            counts[sender][2 * number + kind] += 1
        elif kind == QUESTION:
            endpoint.send(next(ways_back), sender, REPORT, number, body=COUNTS.pack(*[min(count, 0xFFFF) for count in counts[sender]]))
        elif kind == DONE:
            del counts[sender]
            if not counts:
                return


def hold_port(endpoint):
    """Return a list with a socket on the port, unless a program has it. A closed port would answer each datagram with ICMP."""
    holder = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    try:
        holder.bind((endpoint.address, endpoint.port))
    except socket.error:
        return []
    return [holder]


def detach():
    """Let this child process outlive the connection to the host."""
    os.setsid()
    nothing = os.open(os.devnull, os.O_RDWR)
    for descriptor in range(3):
        os.dup2(nothing, descriptor)


def ask(endpoint, peers, question):
    """Return each peer's totals, as (small, large) for each flow. A peer that sends no report is left out."""
    time.sleep(DELAY_S)
    totals = {}
    for attempt in range(3):
        for flow, peer in itertools.product(range(CONTROL_PATHS), set(peers) - set(totals)):
            endpoint.send((attempt * CONTROL_PATHS + flow) % FLOWS, peer, QUESTION, question)
        for _ready in readable([endpoint.raw], time.time() + PATIENCE_S * (attempt + 1)):
            peer, _kind, number, body = endpoint.receive() or (None,) * 4
            if peer in peers and number == question and len(body) >= COUNTS.size:
                counts = COUNTS.unpack_from(body)
                totals[peer] = list(zip(counts[::2], counts[1::2]))
            if len(totals) == len(peers):
                return totals
    return totals


def send_series(endpoint, flows, packets, size, gap_s=GAP_S):
    """Send small and large datagrams on each of the flows, which are (peer, number)."""
    for _packet in range(packets):
        for peer, flow in flows:
            endpoint.send(flow, peer, SMALL, flow)
            endpoint.send(flow, peer, LARGE, flow, size)
            time.sleep(gap_s)


def send_slowly(endpoint, flows, packets, size):
    """Send a series at a rate that a policer lets through, while a bad link loses the same share as before."""
    time.sleep(REFILL_S)
    send_series(endpoint, flows, packets, size, max(SLOW_GAP_S, SLOW_S / (packets * len(flows))))


def take_in_turn(flows_by_peer):
    """Return the first few of the flows as (peer, number), taking them from all peers in turn."""
    ranked = [(rank, peer, flow) for peer, flows in flows_by_peer.items() for rank, flow in enumerate(flows)]
    return [(peer, flow) for _rank, peer, flow in sorted(ranked)[:MOST_REPEATED]]


def worst_flows(totals, peers):
    """Return the few flows that lost most of their first packets."""
    return take_in_turn({peer: by_received(totals, peer, lossy_flows(totals, peer)) for peer in peers})


def best_flows(totals, peers):
    """Return the few flows that lost fewest. Their traces show which parts of the network are not at fault."""
    return take_in_turn({peer: by_received(totals, peer, range(FLOWS))[::-1] for peer in peers if peer in totals})


def by_received(totals, peer, flows):
    """Sort the numbers of some flows to a peer by the packets that have arrived."""
    return sorted(flows, key=lambda flow: sum(totals[peer][flow]) if peer in totals else 0)


def trace(endpoint, flows):
    """Return the routers of each flow, with "-" for one that is silent. The length of a datagram, which ICMP quotes, shows its TTL."""
    icmp = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
    by_port = {}
    for peer, flow in flows:
        by_port[peer, endpoint.sockets[flow].getsockname()[1]] = peer, flow
        usual_ttl = endpoint.sockets[flow].getsockopt(socket.IPPROTO_IP, socket.IP_TTL)
        for ttl in range(1, MOST_HOPS + 1):
            endpoint.sockets[flow].setsockopt(socket.IPPROTO_IP, socket.IP_TTL, ttl)
            endpoint.send(flow, peer, TRACE, flow, SMALL_BYTES + ttl)
        endpoint.sockets[flow].setsockopt(socket.IPPROTO_IP, socket.IP_TTL, usual_ttl)
    hops = {flow: ["-"] * MOST_HOPS for flow in flows}
    for _ready in readable([icmp], time.time() + PATIENCE_S):
        packet, (router, _port) = icmp.recvfrom(512)
        peer, port, ttl = expired_datagram(packet)
        if (peer, port) in by_port and 1 <= ttl <= MOST_HOPS:
            hops[by_port[peer, port]][ttl - 1] = router
    return hops


def expired_datagram(packet):
    """Return (destination, source port, TTL) of the datagram that an ICMP "time exceeded" quotes, or three zeros."""
    message = packet[ip_header_bytes(packet) :]
    quoted = message[8:]
    if len(quoted) < IP_AND_UDP_BYTES or bytearray(message)[0] != TIME_EXCEEDED or len(quoted) < ip_header_bytes(quoted) + UDP_HEADER_BYTES:
        return 0, 0, 0
    port, _destination_port, length = struct.unpack_from("!3H", quoted, ip_header_bytes(quoted))
    return socket.inet_ntoa(quoted[16:20]), port, length - UDP_HEADER_BYTES + IP_AND_UDP_BYTES - SMALL_BYTES


def uplink_of(endpoint, peer, port):
    """Return the interface by which a flow leaves, or "-". Older releases of ip know no ports, and their kernels hash none."""
    command = ["ip", "-4", "route", "get", peer, "from", endpoint.address]
    for ports in (["ipproto", "udp", "sport", str(port), "dport", str(endpoint.port)], []):
        try:
            output = subprocess.Popen(command + ports, stdout=subprocess.PIPE, stderr=subprocess.PIPE).communicate()[0]
        except OSError:
            break
        words = output.decode("ascii", "replace").split()
        if "dev" in words[:-1]:
            return words[words.index("dev") + 1]
    return "-"


def lossy_flows(totals, peer):
    """Return the numbers of the flows that lost some of their first packets. Without the peer's report, that is all."""
    return [flow for flow in range(FLOWS) if peer not in totals or min(totals[peer][flow]) < FIRST_PACKETS]


def summary_of(peer, totals):
    """Return the line that counts the flows to a peer that lost some of their first packets, and those that lost all."""
    lossy = lossy_flows(totals, peer)
    dead = sum(peer not in totals or not any(totals[peer][flow]) for flow in lossy)
    return "peer %s flows %d lost %d dead %d" % (peer, FLOWS, len(lossy), dead)


def probe(endpoint, size, peers, slow_packets):
    """Yield the lines of output for the peers: a summary of each, and the flows that were repeated and traced.

    A busy peer may miss one of the two questions, and that must not look like a loss.
    """
    send_series(endpoint, list(itertools.product(peers, range(FLOWS))), FIRST_PACKETS, size)
    first = ask(endpoint, peers, 1)
    flows = worst_flows(first, peers)
    packets = slow_packets or REPEATED_PACKETS
    if slow_packets:
        flows += [flow for flow in best_flows(first, peers) if flow not in flows]
        send_slowly(endpoint, flows, packets, size)
    else:
        send_series(endpoint, flows, packets, size)
    second = ask(endpoint, {peer for peer, _flow in flows}, 2) if flows else {}
    for peer in set(second) - set(first):
        first[peer] = [(min(small, FIRST_PACKETS), min(large, FIRST_PACKETS)) for small, large in second[peer]]
    for peer in peers:
        yield summary_of(peer, first)
    counted = [(peer, flow) for peer, flow in flows if peer in second or peer not in first]
    for (peer, flow), hops in sorted(trace(endpoint, counted).items()) if counted else ():
        totals = zip(second[peer][flow], first[peer][flow]) if peer in second else [(0, 0)] * 2
        small, large = [min(packets, total - before) for total, before in totals]
        port = endpoint.sockets[flow].getsockname()[1]
        counts = "sent %d small %d large %d" % (packets, small, large)
        yield "flow %s port %d dev %s %s via %s" % (peer, port, uplink_of(endpoint, peer, port), counts, " ".join(hops))


def send(endpoint, size, marked_peers, slow_packets):
    """Probe the peers, and return the lines of output. They say whether this host's listener runs, because only then is silence a loss.

    A peer whose port may be closed is first asked from each source port, and gets nothing more unless it answers.
    """
    peers = [peer.rstrip("%") for peer in marked_peers]
    may_be_closed = [peer for peer in peers if peer not in marked_peers]
    answers = ask(endpoint, [endpoint.address] + may_be_closed, 0)
    closed = [peer for peer in may_be_closed if peer not in answers]
    reachable = [peer for peer in peers if peer not in closed]
    listens = "yes" if endpoint.address in answers else "no"
    lines = ["from %s port %d size %d listen %s%s" % (endpoint.address, endpoint.port, size, listens, " slow" if slow_packets else "")]
    lines += [summary_of(peer, {}) for peer in closed]
    lines += probe(endpoint, size, reachable, slow_packets) if reachable else []
    for flow, peer in itertools.product(range(CONTROL_PATHS), reachable + [endpoint.address]):
        endpoint.send(flow, peer, DONE, 0)
    return lines


def send_in_zones(seconds, slow_packets, zones):
    """Probe one zone after the other, and print the results unless the listeners may have ended first."""
    ends = time.time() + seconds
    lines = []
    for zone in zones:
        endpoint = Endpoint(zone[0], int(zone[1]), int(zone[2]), FLOWS, reads_reports=True)
        lines += send(endpoint, int(zone[3]), zone[4:], slow_packets)
    if time.time() > ends:
        sys.exit("the probes ended later than the processes that count them")
    sys.stdout.write("".join(line + "\n" for line in lines))


def listen_in_zones(seconds, zones):
    """Start a process that counts for each zone. Its sockets are open before this returns."""
    for zone in zones:
        endpoint = Endpoint(zone[0], int(zone[1]), int(zone[2]), CONTROL_PATHS, reads_reports=False)
        held = hold_port(endpoint) if zone[3] == "other" else []  # the agent must be able to open its tunnel port at any time
        if not os.fork():
            detach()
            listen(endpoint, seconds, zone[4:] + [zone[0]], held)
            return


def main():
    """Listen or send, as the argument says."""
    words = sys.argv[1].split()
    zones = [word.split(":") for word in words if ":" in word]
    if words[0] == "send":
        send_in_zones(int(words[1]), int(words[2]), zones)
    else:
        listen_in_zones(int(words[1]), zones)


if __name__ == "__main__":
    main()
