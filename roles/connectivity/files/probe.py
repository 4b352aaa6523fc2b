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
# A fixed source port keeps the datagrams of watch() on one member of an aggregated link.
WATCH_PORT = 7103
TAG_BYTES = 24
UDP_HEADERS = 28
# Enough for segmentation offload, also with jumbo frames.
BULK_BYTES = 20000
ATTEMPTS = 4
SLOW_MS = 250
# The number of flows in each batch. The second batch is only sent after a loss, and its result then replaces that of the first.
BATCHES = (8, 16)
DATAGRAMS_PER_FLOW = 3
# Each peer takes up to 16 sockets and 10 threads, and a gateway has every host as a peer.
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
    """A limit on the combined packet rate of all threads, which keeps it below what the agent can simulate.

    An agent silently drops a port's packets once a few are queued (vm_incoming_burst_capacity). So after each short burst, the limiter
    sends an ARP request to the virtual router, and continues when the agent has got round to answering it.
    """

    def __init__(self):
        self.lock = threading.Lock()
        self.packets = itertools.count(1)
        self.link = self.request = None

    def follow_agent(self, own_address):
        """Enable pacing by ARP requests from the endpoint's IP address. Until this is called, wait() only adds a fixed delay."""
        self.link = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
        self.link.bind(("eth0", ETH_P_ARP))
        addresses = self.link.getsockname()[4], socket.inet_aton(own_address), socket.inet_aton(GATEWAY)
        self.request = struct.pack("!HHBBH6s4s6x4s", 1, 0x0800, 6, 4, 1, *addresses)

    def wait(self):
        """Block until the next packet may be sent."""
        with self.lock:
            time.sleep(SEND_GAP_S)
            if self.link and next(self.packets) % BURST == 0:
                self.let_agent_catch_up()

    def let_agent_catch_up(self):
        """Send an ARP request, and wait up to CATCH_UP_S for the answer, which shows that the agent has worked through its queue."""
        while select.select([self.link], [], [], 0)[0]:  # discard late answers to earlier requests
            self.link.recv(128)
        self.link.sendto(self.request, ("eth0", ETH_P_ARP, 0, 0, b"\xff" * 6))
        select.select([self.link], [], [], CATCH_UP_S)


RATE_LIMITER = RateLimiter()


def enter(side):
    """Enter the network namespace of endpoint "a", "b" or "x". Raise EnvironmentError if that fails."""
    with open(side + ".pid") as stream:
        namespace = os.open("/proc/%d/ns/net" % int(stream.read()), os.O_RDONLY)
    if ctypes.CDLL(None).setns(namespace, CLONE_NEWNET) != 0:
        raise OSError("its namespace cannot be entered")


def max_payload_bytes():
    """Return the size of the UDP payload that exactly fills the endpoint's MTU."""
    with closing(socket.socket()) as any_socket:
        answer = fcntl.ioctl(any_socket, SIOCGIFMTU, struct.pack("40s", b"eth0"))
    return struct.unpack_from("i", answer, 16)[0] - UDP_HEADERS


def udp_socket(port=None):
    """Return a UDP socket that is bound to this source port, or by default to a new one.

    The socket stays unconnected. Otherwise the kernel would hash its packets at random, and a flow would not keep to one path.
    """
    sender = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    sender.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    sender.bind(("", port or next(PORTS)))
    return sender


def send(sender, address, tag, size=TAG_BYTES):
    """Send the text `tag`, padded to `size` bytes, from the socket `sender` to a peer's echo port, within the rate limit."""
    RATE_LIMITER.wait()
    try:
        sender.sendto(tag.encode().ljust(size), socket.MSG_DONTWAIT, (address, ECHO_PORT))
    except socket.error:  # the datagram counts as lost
        pass


def arrivals(sockets, seconds):
    """Yield (source address, first 128 bytes) for each packet that arrives on any of the sockets within `seconds`."""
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
    """Call `exchange` with the arguments, and return the milliseconds that it took, or None if it returned false."""
    started = time.time()
    if not exchange(*arguments):
        return None
    return round((time.time() - started) * 1000, 1)


def echo(sender, seconds, destination, size):
    """Send a datagram of `size` bytes to an (address, port), and return whether a reply arrives within `seconds`."""
    sender.sendto(b"echo".ljust(size), destination)
    return any(arrivals([sender], seconds))


def udp(seconds, address, size=TAG_BYTES):
    """Return the round-trip time in milliseconds of a datagram of `size` bytes on a new flow, or None after `seconds`."""
    with closing(udp_socket()) as sender:
        return timed(echo, sender, seconds, (address, ECHO_PORT), size)


def stateful_udp(seconds, address):
    """Return the round-trip time in milliseconds of a datagram whose reply needs flow state to pass the filter, or None if it is lost.

    The connection is opened in advance, because on a busy host the reply to its first packet can overtake its flow state.
    """
    with closing(udp_socket()) as sender:
        sender.sendto(b"open", (address, GUARDED_PORT))
        time.sleep(seconds / 2)
        return timed(echo, sender, seconds / 2, (address, GUARDED_PORT), TAG_BYTES)


def established_udp(seconds, address):
    """Return the shortest round-trip time in milliseconds on a single UDP flow, or None if nothing was answered.

    Datagrams are sent until one is faster than SLOW_MS or `seconds` have passed. This excludes temporary delays: only a flow's first packet
    needs the agents, and the load that the test puts on them does not last.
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
    """Return the round-trip time of one ICMP echo request in milliseconds, or None after `seconds`."""
    identifier = identifier or next(PORTS)
    request = struct.pack("!4H16x", 0x0800, -(0x0800 + identifier) % 0xFFFF, identifier, 0)

    def exchange(sender):
        """Send the request, and return whether an echo reply (type 0, after the IP header) with the same identifier and data arrives."""
        sender.sendto(request, (address, 0))
        return any(packet[20:21] == b"\0" and packet[24:] == request[4:] for _sender, packet in arrivals([sender], seconds))

    with closing(socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)) as sender:
        return timed(exchange, sender)


def tcp(seconds, address, size=TAG_BYTES):
    """Return the milliseconds that it takes to connect to a peer, send `size` bytes and have their number confirmed.

    The result is None if the peer confirms another number. A timeout or a failed connection raises socket.error.
    """

    def exchange(connection):
        connection.connect((address, ECHO_PORT))
        connection.sendall(b" " * size)
        connection.shutdown(socket.SHUT_WR)
        return connection.recv(16) == str(size).encode()

    with closing(tcp_socket(seconds)) as connection:
        return timed(exchange, connection)


def handshake(seconds, address, port, source_port=None):
    """Return the milliseconds until a TCP connection is accepted or refused, or None if neither happens within `seconds`.

    A refusal counts as success, because it also proves that packets come back from outside.
    """
    with closing(tcp_socket(seconds)) as connection:
        connection.bind(("", source_port or next(PORTS)))
        return timed(lambda: connection.connect_ex((address, port)) in (0, errno.ECONNREFUSED))


def tcp_socket(seconds):
    """Return a TCP socket with this timeout, which resets its connection when it is closed."""
    connection = socket.socket()
    connection.settimeout(seconds)
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # a failed attempt stops sending
    return connection


def round_trip_ms(seconds, probe, *arguments):
    """Retry a probe until it succeeds, and return that attempt's milliseconds, or None if all ATTEMPTS fail.

    The probe is called as probe(timeout in seconds, *arguments). The timeout doubles with each attempt, and the timeouts add up to
    `seconds`.
    """
    for attempt in range(ATTEMPTS):
        timeout_s = seconds * 2**attempt / (2**ATTEMPTS - 1)
        RATE_LIMITER.wait()
        deadline = time.time() + timeout_s
        try:
            elapsed_ms = probe(timeout_s, *arguments)
        except socket.error:
            elapsed_ms = None
        if elapsed_ms is not None:
            return elapsed_ms
        time.sleep(max(0, deadline - time.time()))
    return None


def send_batch(seconds, address, flow_count):
    """Send numbered datagrams to a peer on several UDP flows, and return whether all were answered.

    The peer logs the datagrams that arrive. Each flow waits for an answer before it sends again, so that only its first datagram goes
    through the agent. That one is given `seconds`, and the later ones a quarter of that.
    """
    senders = [udp_socket() for _flow in range(flow_count)]
    answers = set()
    for number in range(DATAGRAMS_PER_FLOW):
        for flow, sender in enumerate(senders):
            send(sender, address, "flow.%d.%d.%d" % (flow_count, flow, number))
        timeout_s = seconds if number == 0 else seconds / 4
        answers.update(itertools.islice(arrivals(senders, timeout_s), flow_count))
    for sender in senders:
        sender.close()
    return len(answers) == flow_count * DATAGRAMS_PER_FLOW


def run_in_parallel(calls):
    """Run each call in {key: (function, arguments...)} in its own thread, and return {key: result}.

    Raises:
        EnvironmentError: The first such error from any call, once all calls have ended.
    """
    results = {}
    errors = []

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
    """Test a peer for packet loss on several flows, then send it one datagram that the filter must drop.

    Args:
        routed: The peer's address on bridge b. Using that port keeps its answers from competing with its own probes from bridge a.

    Returns:
        The number of flows in the last batch that was sent.
    """
    round_trip_ms(seconds, udp, routed)  # warm up until the two agents have loaded each other's ports
    for flow_count in BATCHES:
        if send_batch(seconds / 5, routed, flow_count):
            break
    with closing(udp_socket(FORBIDDEN_PORT)) as sender:
        send(sender, routed, "forbidden")
    return flow_count


def probe_peer(seconds, bridged, routed):
    """Run every kind of probe against one peer in parallel, and return the round-trip times in milliseconds (None if lost) by name.

    `bridged` is the peer's address on our own bridge, and `routed` its address behind the test's router.
    """
    probes = {
        "udp_ms": (udp, bridged),
        "ping_ms": (ping, bridged),
        "tcp_ms": (tcp, bridged),
        "routed_ping_ms": (ping, routed),
        "routed_tcp_ms": (tcp, routed),
        "routed_udp_ms": (udp, routed),
        "full_size_ms": (udp, bridged, max_payload_bytes()),
        "bulk_ms": (tcp, bridged, BULK_BYTES),
        "reply_ms": (stateful_udp, bridged),
    }
    return run_in_parallel({key: (round_trip_ms, seconds) + probe for key, probe in probes.items()})


def report(kind, name, measured):
    """Print the line "KIND NAME KEY=VALUE...", leaving out measurements that are None."""
    values = ["%s=%s" % (key, value) for key, value in sorted(measured.items()) if value is not None]
    print(" ".join([kind, name] + values))


def peers(seconds, local_host, *other_hosts):
    """Probe this host's second endpoint and then the other hosts, and print a line for each. A host is given as "ADDRESS_A@ADDRESS_B"."""
    enter("a")
    own_bridged, own_routed = local_host.split("@")
    RATE_LIMITER.follow_agent(own_bridged)
    report("probe", own_bridged, {"routed_udp_ms": round_trip_ms(seconds, udp, own_routed)})
    for first in range(0, len(other_hosts), PEERS_AT_ONCE):
        probe_peers(seconds, [peer.split("@") for peer in other_hosts[first : first + PEERS_AT_ONCE]])


def probe_peers(seconds, addresses):
    """Probe several peers in parallel, and print a line for each. `addresses` has each peer's (bridged, routed) addresses."""
    flows = run_in_parallel({bridged: (send_flows, seconds, routed) for bridged, routed in addresses})
    results = run_in_parallel({bridged: (probe_peer, seconds, bridged, routed) for bridged, routed in addresses})
    reached = [address for address in results if results[address]["udp_ms"] is not None]
    established = run_in_parallel({address: (established_udp, seconds, address) for address in reached})
    for address in sorted(results):
        report("probe", address, dict(results[address], flows=flows[address], established_ms=established.get(address)))


def connect_outside(delay_s, seconds, address, port, source_port):
    """Wait `delay_s`, then time a TCP handshake with an external address, or a ping if `port` is empty.

    Retries keep the same source port, which is also the ping's identifier, so that they pass through the same gateways.

    Returns:
        The round-trip time in milliseconds, or None if there was no answer within `seconds`.
    """
    time.sleep(delay_s)
    if port:
        return handshake(seconds, address, int(port), source_port)
    return round_trip_ms(seconds, ping, address, source_port)


def connect_all_outside(seconds, address, port, source_ports):
    """Start one connection from each source port, in order, and return {source port: milliseconds} for those that were answered."""
    delays = {source_port: number * OUTSIDE_GAP_S for number, source_port in enumerate(source_ports)}
    times = run_in_parallel(
        {source_port: (connect_outside, delay_s, seconds, address, port, source_port) for source_port, delay_s in delays.items()}
    )
    return {source_port: elapsed_ms for source_port, elapsed_ms in times.items() if elapsed_ms is not None}


def outside(seconds, target):
    """Open enough connections to an external target to use every gateway, and print which of them were answered.

    `target` is "ADDRESS" to ping, or "ADDRESS:PORT" to connect with TCP.
    """
    enter("x")
    address, _colon, port = target.partition(":")
    probe = (handshake, address, int(port)) if port else (ping, address)
    round_trip_ms(seconds / 2, *probe)  # warm up until the agents have loaded the devices on the path
    source_ports = list(itertools.islice(PORTS, OUTSIDE_CONNECTIONS))
    answers = connect_all_outside(seconds, address, port, source_ports)
    measured = {"answer_ms": min(answers.values()) if answers else None}
    if 0 < len(answers) < len(source_ports):
        # Repeat with the lost connections first. A broken path loses the same ones again, whereas a target with a rate limit answers
        # the earliest connections, or none.
        lost_first = sorted(source_ports, key=lambda source_port: source_port in answers)
        repeated = connect_all_outside(seconds / 2, address, port, lost_first)
        measured["changed"] = len(set(answers) ^ set(repeated))
        answers.update(repeated)
    tags = ["%s.%d" % ("answered" if source_port in answers else "lost", source_port) for source_port in source_ports]
    report("outside", " ".join([target] + tags), measured)


def watch(seconds, *addresses):
    """Send a small and a full-size datagram to each address every second, then print the periods in which they were answered or lost."""
    enter("a")
    sender = udp_socket(WATCH_PORT)
    sizes = {"tunnel": TAG_BYTES, "full_size": max_payload_bytes()}
    started = time.time()
    answers = set()
    for second in range(int(seconds)):
        for address, kind in itertools.product(addresses, sizes):
            send(sender, address, "%s.%d" % (kind, second), sizes[kind])
        answers.update(arrivals([sender], max(0.2, started + second + 1 - time.time())))
    missing = int(seconds) * len(addresses) * len(sizes) - len(answers)
    answers.update(itertools.islice(arrivals([sender], 1), max(0, missing)))

    def state(kind, address, second):
        """Return "up" or "lost" for one datagram, or "unknown" for a full-size datagram that was lost along with the small one."""
        if (address, ("%s.%d" % (kind, second)).encode().ljust(TAG_BYTES)) in answers:
            return "up"
        return "unknown" if kind == "full_size" and state("tunnel", address, second) == "lost" else "lost"

    print("start %.2f" % started)
    for address, kind in itertools.product(addresses, sorted(sizes)):
        print_runs(kind, address, [state(kind, address, second) for second in range(int(seconds))])


def print_runs(kind, address, states):
    """Print "KIND ADDRESS START END COUNT STATE" for each run of equal states.

    `states` has one entry for each second. START and END are in hundredths of a second.
    """
    start = 0
    for value, run in itertools.groupby(states):
        length = len(list(run))
        print("%s %s %d %d %d %s" % (kind, address, start * 100, (start + length) * 100, length, value))
        start += length


def main(action, seconds, *arguments):
    """Run the action "peers", "outside" or "watch", and exit with a one-line message if the endpoint cannot be used."""
    threading.stack_size(256 * 1024)
    try:
        {"peers": peers, "outside": outside, "watch": watch}[action](float(seconds), *arguments)
    except EnvironmentError as error:
        sys.exit("the test endpoint could not be used: %s" % error)


if __name__ == "__main__":
    main(*sys.argv[1:])
