# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Send the probes of the connectivity test from an endpoint (endpoint.py), in whose directory it runs. For Python 2.7 and 3.

    peers SECONDS PEER...      PEER is ADDRESS_A@ADDRESS_B; the first is the host itself. Prints "probe ADDRESS_A KEY=VALUE..." for each
    outside SECONDS TARGET     TARGET is an address to ping, or ADDRESS:PORT to connect to. Prints "outside TARGET TAG... [answer_ms=N]",
                               with answered.PORT or lost.PORT for each connection
    watch SECONDS ADDRESS...   a small and a full-size datagram a second to each. Prints what underlay/watch.py reads

KEY_ms is the round trip of a probe; it is left out if no attempt was answered. Each attempt comes from a new port, because the agent keeps
dropping a flow for a minute once it has dropped its first packet.
"""

from __future__ import absolute_import, division, print_function

import ctypes
import errno
import fcntl
import itertools
import os
import select
import socket
import struct
import sys
import threading
import time
from contextlib import closing

CLONE_NEWNET = 0x40000000
SIOCGIFMTU = 0x8921
ECHO_PORT = 7100
GUARDED_PORT = 7101
FORBIDDEN_PORT = 7102
# A fixed port keeps a watch on one path of a bundle.
WATCH_PORT = 7103
TAG_BYTES = 24
UDP_HEADERS = 28
# Enough for segmentation offload, also with jumbo frames.
BULK_BYTES = 20000
ATTEMPTS = 4
SLOW_MS = 250
# The flows of the first batch, and of the second, which is only sent after a loss and then replaces the first.
BATCHES = (8, 16)
DATAGRAMS_PER_FLOW = 3
# Each takes up to 16 sockets and 10 threads, and a gateway has every host as a peer.
PEERS_AT_ONCE = 64
# An agent takes equal-cost routes in turn (5.0 and older), or by a weighted sum of addresses and ports. Consecutive ports use them all.
OUTSIDE_CONNECTIONS = 48
OUTSIDE_GAP_S = 0.1
SEND_GAP_S = 0.004
BURST = 4
CATCH_UP_S = 0.5
ETH_P_ARP = 0x0806
GATEWAY = "198.18.0.1"
PORTS = itertools.count(10000 + struct.unpack("H", os.urandom(2))[0] % 40000)


class RateLimiter:
    """Keeps all threads together below what the agent can simulate.

    An agent silently drops the packets of a port once a few are waiting (vm_incoming_burst_capacity). So after each short burst we ask
    its router for ARP, and go on when that request has had its turn.
    """

    def __init__(self):
        self.lock = threading.Lock()
        self.packets = itertools.count(1)
        self.link = self.request = None

    def follow_agent(self, own_address):
        self.link = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
        self.link.bind(("eth0", ETH_P_ARP))
        addresses = self.link.getsockname()[4], socket.inet_aton(own_address), socket.inet_aton(GATEWAY)
        self.request = struct.pack("!HHBBH6s4s6x4s", 1, 0x0800, 6, 4, 1, *addresses)

    def wait(self):
        with self.lock:
            time.sleep(SEND_GAP_S)
            if self.link and next(self.packets) % BURST == 0:
                self.let_agent_catch_up()

    def let_agent_catch_up(self):
        while select.select([self.link], [], [], 0)[0]:  # late answers
            self.link.recv(128)
        self.link.sendto(self.request, ("eth0", ETH_P_ARP, 0, 0, b"\xff" * 6))
        select.select([self.link], [], [], CATCH_UP_S)


RATE_LIMITER = RateLimiter()


def enter(side):
    with open(side + ".pid") as stream:
        namespace = os.open("/proc/%d/ns/net" % int(stream.read()), os.O_RDONLY)
    if ctypes.CDLL(None).setns(namespace, CLONE_NEWNET) != 0:
        raise OSError("its namespace cannot be entered")


def full_size():
    """The bytes of a datagram that fills the MTU."""
    with closing(socket.socket()) as any_socket:
        answer = fcntl.ioctl(any_socket, SIOCGIFMTU, struct.pack("40s", b"eth0"))
    return struct.unpack_from("i", answer, 16)[0] - UDP_HEADERS


def udp_socket(port=None):
    """It stays unconnected. Otherwise the kernel hashes its packets at random, and a flow would not keep to one path."""
    sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sender.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    sender.bind(("", port or next(PORTS)))
    return sender


def send(sender, address, tag, size=TAG_BYTES):
    RATE_LIMITER.wait()
    try:
        sender.sendto(tag.encode().ljust(size), socket.MSG_DONTWAIT, (address, ECHO_PORT))
    except socket.error:  # it counts as lost
        pass


def arrivals(sockets, seconds):
    """Yield (address, packet) for what arrives within this time."""
    by_descriptor = {receiver.fileno(): receiver for receiver in sockets}
    poller = select.poll()
    for descriptor in by_descriptor:
        poller.register(descriptor, select.POLLIN)
    deadline = time.time() + seconds
    while time.time() < deadline:
        for descriptor, _event in poller.poll(max(1, (deadline - time.time()) * 1000)):
            packet, sender = by_descriptor[descriptor].recvfrom(128)
            yield sender[0], packet


def timed(exchange, *arguments):
    """The milliseconds that an exchange takes; None if it fails."""
    started = time.time()
    return round((time.time() - started) * 1000, 1) if exchange(*arguments) else None


def echo(sender, seconds, destination, size):
    sender.sendto(b"echo".ljust(size), destination)
    return any(arrivals([sender], seconds))


def udp(seconds, address, size=TAG_BYTES):
    with closing(udp_socket()) as sender:
        return timed(echo, sender, seconds, (address, ECHO_PORT), size)


def stateful_udp(seconds, address):
    """The connection is opened ahead of time, because on a busy host the reply to its first packet can overtake its flow state."""
    with closing(udp_socket()) as sender:
        sender.sendto(b"open", (address, GUARDED_PORT))
        time.sleep(seconds / 2)
        return timed(echo, sender, seconds / 2, (address, GUARDED_PORT), TAG_BYTES)


def established_udp(seconds, address):
    """The shortest round trip on one flow, which goes on while it is slow.

    Only its first packet needs the agents, and the load that the test puts on them does not last.
    """
    RATE_LIMITER.wait()
    deadline = time.time() + seconds
    round_trips = []
    with closing(udp_socket()) as sender:
        while all(elapsed_ms >= SLOW_MS for elapsed_ms in round_trips):
            elapsed_ms = timed(echo, sender, deadline - time.time(), (address, ECHO_PORT), TAG_BYTES)
            if elapsed_ms is None:
                break
            round_trips.append(elapsed_ms)
    return min(round_trips) if round_trips else None


def ping(seconds, address, identifier=None):
    identifier = identifier or next(PORTS)
    request = struct.pack("!4H16x", 0x0800, -(0x0800 + identifier) % 0xFFFF, identifier, 0)

    def exchange(sender):
        sender.sendto(request, (address, 0))
        return any(packet[20:21] == b"\0" and packet[24:] == request[4:] for _sender, packet in arrivals([sender], seconds))

    with closing(socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)) as sender:
        return timed(exchange, sender)


def tcp(seconds, address, size=TAG_BYTES):
    def exchange(connection):
        connection.connect((address, ECHO_PORT))
        connection.sendall(b" " * size)
        connection.shutdown(socket.SHUT_WR)
        return connection.recv(16) == str(size).encode()

    with closing(tcp_socket(seconds)) as connection:
        return timed(exchange, connection)


def handshake(seconds, address, port, own_port=None):
    """A refusal has come back from outside too."""
    with closing(tcp_socket(seconds)) as connection:
        connection.bind(("", own_port or next(PORTS)))
        return timed(lambda: connection.connect_ex((address, port)) in (0, errno.ECONNREFUSED))


def tcp_socket(seconds):
    connection = socket.socket()
    connection.settimeout(seconds)
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # a failed attempt stops sending
    return connection


def round_trip_ms(seconds, probe, *arguments):
    """The time of the first attempt that succeeds, or None. Each waits twice as long as the last, and all together `seconds`."""
    for attempt in range(ATTEMPTS):
        patience = seconds * 2**attempt / (2**ATTEMPTS - 1)
        RATE_LIMITER.wait()
        deadline = time.time() + patience
        try:
            elapsed_ms = probe(patience, *arguments)
        except socket.error:
            elapsed_ms = None
        if elapsed_ms is not None:
            return elapsed_ms
        time.sleep(max(0, deadline - time.time()))
    return None


def send_batch(seconds, address, flows):
    """Send numbered datagrams on several flows; the peer notes those that arrive. Returns whether all were answered.

    A flow's next datagram waits for the answer to the last, so that only its first goes through the agent.
    """
    senders = [udp_socket() for _flow in range(flows)]
    answers = set()
    for number in range(DATAGRAMS_PER_FLOW):
        for flow, sender in enumerate(senders):
            send(sender, address, "flow.%d.%d.%d" % (flows, flow, number))
        answers.update(itertools.islice(arrivals(senders, seconds if number == 0 else seconds / 4), flows))
    for sender in senders:
        sender.close()
    return len(answers) == flows * DATAGRAMS_PER_FLOW


def together(calls):
    """Run {key: (function, arguments...)} at the same time. Returns the results by key; raises the first error."""
    results, errors = {}, []

    def run(key, function, *arguments):
        try:
            results[key] = function(*arguments)
        except EnvironmentError as error:
            errors.append(error)

    threads = [threading.Thread(target=run, args=(key,) + call) for key, call in calls.items()]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if errors:
        raise errors[0]
    return results


def send_flows(seconds, routed):
    """They go to the peer's second port, so that its answers do not compete with what it sends itself."""
    round_trip_ms(seconds, udp, routed)  # until the two agents have loaded each other's ports
    for flows in BATCHES:
        if send_batch(seconds / 5, routed, flows):
            break
    with closing(udp_socket(FORBIDDEN_PORT)) as sender:
        send(sender, routed, "forbidden")
    return flows


def probe_peer(seconds, bridged, routed):
    probes = {
        "udp_ms": (udp, bridged),
        "ping_ms": (ping, bridged),
        "tcp_ms": (tcp, bridged),
        "routed_ping_ms": (ping, routed),
        "routed_tcp_ms": (tcp, routed),
        "routed_udp_ms": (udp, routed),
        "full_size_ms": (udp, bridged, full_size()),
        "bulk_ms": (tcp, bridged, BULK_BYTES),
        "reply_ms": (stateful_udp, bridged),
    }
    return together({key: (round_trip_ms, seconds) + probe for key, probe in probes.items()})


def report(kind, name, measured):
    print(" ".join([kind, name] + ["%s=%s" % pair for pair in sorted(measured.items()) if pair[1] is not None]))


def peers(seconds, own, *others):
    enter("a")
    own_bridged, own_routed = own.split("@")
    RATE_LIMITER.follow_agent(own_bridged)
    report("probe", own_bridged, {"routed_udp_ms": round_trip_ms(seconds, udp, own_routed)})
    for first in range(0, len(others), PEERS_AT_ONCE):
        probe_peers(seconds, [peer.split("@") for peer in others[first : first + PEERS_AT_ONCE]])


def probe_peers(seconds, addresses):
    flows = together({bridged: (send_flows, seconds, routed) for bridged, routed in addresses})
    results = together({bridged: (probe_peer, seconds, bridged, routed) for bridged, routed in addresses})
    reached = [address for address in results if results[address]["udp_ms"] is not None]
    established = together({address: (established_udp, seconds, address) for address in reached})
    for address in sorted(results):
        report("probe", address, dict(results[address], flows=flows[address], established_ms=established.get(address)))


def connect_outside(delay_s, seconds, address, port, own_port):
    """Time one connection. Its packets are repeated from the same port, so that they keep to their gateways."""
    time.sleep(delay_s)
    if port:
        return handshake(seconds, address, int(port), own_port)
    return round_trip_ms(seconds, ping, address, own_port)


def connect_all_outside(seconds, address, port, own_ports):
    """Open one connection from each port, in this order. Return the times of those that were answered, by port."""
    delays = {own_port: number * OUTSIDE_GAP_S for number, own_port in enumerate(own_ports)}
    times = together({own_port: (connect_outside, delay_s, seconds, address, port, own_port) for own_port, delay_s in delays.items()})
    return {own_port: elapsed_ms for own_port, elapsed_ms in times.items() if elapsed_ms is not None}


def outside(seconds, target):
    enter("x")
    address, _colon, port = target.partition(":")
    probe = (handshake, address, int(port)) if port else (ping, address)
    round_trip_ms(seconds / 2, *probe)  # until the agents have loaded the devices on the way
    own_ports = list(itertools.islice(PORTS, OUTSIDE_CONNECTIONS))
    answers = connect_all_outside(seconds, address, port, own_ports)
    measured = {"answer_ms": min(answers.values()) if answers else None}
    if 0 < len(answers) < len(own_ports):
        # A broken path loses the same connections again. A target with a rate limit answers those that come first, or none.
        lost_first = sorted(own_ports, key=lambda own_port: own_port in answers)
        repeated = connect_all_outside(seconds / 2, address, port, lost_first)
        measured["changed"] = len(set(answers) ^ set(repeated))
        answers.update(repeated)
    tags = ["%s.%d" % ("answered" if own_port in answers else "lost", own_port) for own_port in own_ports]
    report("outside", " ".join([target] + tags), measured)


def watch(seconds, *addresses):
    enter("a")
    sender = udp_socket(WATCH_PORT)
    sizes = {"tunnel": TAG_BYTES, "full_size": full_size()}
    started = time.time()
    answers = set()
    for second in range(int(seconds)):
        for address, kind in itertools.product(addresses, sizes):
            send(sender, address, "%s.%d" % (kind, second), sizes[kind])
        answers.update(arrivals([sender], max(0.2, started + second + 1 - time.time())))
    missing = int(seconds) * len(addresses) * len(sizes) - len(answers)
    answers.update(itertools.islice(arrivals([sender], 1), max(0, missing)))

    def state(kind, address, second):
        if (address, ("%s.%d" % (kind, second)).encode().ljust(TAG_BYTES)) in answers:
            return "up"
        return "unknown" if kind == "full_size" and state("tunnel", address, second) == "lost" else "lost"

    print("start %.2f" % started)
    for address, kind in itertools.product(addresses, sorted(sizes)):
        print_runs(kind, address, [state(kind, address, second) for second in range(int(seconds))])


def print_runs(kind, address, states):
    start = 0
    for value, run in itertools.groupby(states):
        length = len(list(run))
        print("%s %s %d %d %d %s" % (kind, address, start * 100, (start + length) * 100, length, value))
        start += length


def main(action, seconds, *arguments):
    threading.stack_size(256 * 1024)
    try:
        {"peers": peers, "outside": outside, "watch": watch}[action](float(seconds), *arguments)
    except EnvironmentError as error:
        sys.exit("the test endpoint could not be used: %s" % error)


if __name__ == "__main__":
    main(*sys.argv[1:])
