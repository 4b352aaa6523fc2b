# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Write requests into taps, and print how the VMs answer. Runs on Python 2.7 and 3.

The argument has pairs of a tap and a frame in hexadecimal (ARP, ping or TCP SYN), separated by spaces. For each it prints
"TAP SOURCE DESTINATION SERVICE sent N taken N answer WORD", and likewise for a VM's own ARP requests that nobody answers.
"""

from __future__ import absolute_import, division, print_function

import array
import binascii
import collections
import errno
import socket
import struct
import sys
import time

ATTEMPTS = 6
INTERVAL_S = 0.5
MAX_FRAMES = 1000  # read from a tap in one interval
ETH_P_ALL, IPV4, ARP = 3, 0x0800, 0x0806
ICMP, TCP = 1, 6
ARP_REQUEST, ARP_REPLY = 1, 2
ECHO_REPLY, UNREACHABLE, TIME_EXCEEDED = 0, 3, 11
RESET = 0x04
NO_ADDRESS = b"\0" * 4
PROBE_PORT = 0x4D44
ETHERNET_BYTES, SNAP_BYTES = 14, 80
SO_ATTACH_FILTER = 26
LOAD_SHORT, LOAD_BYTE, JUMP_IF_EQUAL, RETURN = 0x28, 0x30, 0x15, 0x06
# Classic BPF for "arp or icmp or dst port PROBE_PORT", so that a busy VM's traffic does not crowd out the answers.
FILTER = [
    (LOAD_SHORT, 0, 0, 12),
    (JUMP_IF_EQUAL, 5, 0, ARP),
    (JUMP_IF_EQUAL, 0, 5, IPV4),
    (LOAD_BYTE, 0, 0, 23),
    (JUMP_IF_EQUAL, 2, 0, ICMP),
    (LOAD_SHORT, 0, 0, 36),
    (JUMP_IF_EQUAL, 0, 1, PROBE_PORT),
    (RETURN, 0, 0, SNAP_BYTES),
    (RETURN, 0, 0, 0),
]

Request = collections.namedtuple("Request", "source destination service")


def is_arp(frame, operation):
    """Return whether an Ethernet frame is ARP with this operation (ARP_REQUEST or ARP_REPLY)."""
    return struct.unpack_from("!12xH6xH", frame) == (ARP, operation)


def parse_request(frame):
    """Return the Request that identifies an Ethernet frame with an ARP request, a ping or a TCP SYN."""
    if is_arp(frame, ARP_REQUEST):
        return Request(frame[28:32], frame[38:42], "arp")
    return ip_request(frame[ETHERNET_BYTES:])


def ip_request(packet):
    """Return the Request that identifies an IPv4 packet without options. Any protocol but TCP is taken to be ICMP."""
    protocol, source, destination, port = struct.unpack_from("!9xB2x4s4s2xH", packet)
    return Request(source, destination, "tcp/%d" % port if protocol == TCP else "icmp")


def parse_answer(frame):
    """Return (the Request that an Ethernet frame answers, the answer), or (None, None) if the frame is not an answer.

    The answer is a MAC address for ARP. Otherwise it is "accepted", "refused" (TCP reset), "rejected" (ICMP unreachable) or "forwarded"
    (ICMP time exceeded, so the VM tried to route the request onwards).
    """
    if is_arp(frame, ARP_REPLY):
        return Request(frame[38:42], frame[28:32], "arp"), ":".join("%02x" % byte for byte in bytearray(frame[22:28]))
    packet = frame[ETHERNET_BYTES:]
    protocol, source, destination, port, flags = struct.unpack_from("!9xB2x4s4sH11xB", packet)
    if protocol == TCP:
        return Request(destination, source, "tcp/%d" % port), "refused" if flags & RESET else "accepted"
    # The ICMP type is where TCP has the high byte of the source port.
    icmp_type = port >> 8 if protocol == ICMP else None
    if icmp_type == ECHO_REPLY:
        return Request(destination, source, "icmp"), "accepted"
    if icmp_type in (UNREACHABLE, TIME_EXCEEDED):  # the requests have a TTL of 1
        return ip_request(packet[28:]), "rejected" if icmp_type == UNREACHABLE else "forwarded"
    return None, None


def open_tap(name):
    """Open a non-blocking packet socket on a tap.

    The datapath takes a tap's frames before sockets for a single protocol see them. This socket therefore listens to all protocols, and
    uses a BPF filter instead.
    """
    raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    program = array.array("B", b"".join(struct.pack("HBBI", *instruction) for instruction in FILTER))
    raw.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(FILTER), program.buffer_info()[0]))
    raw.bind((name, ETH_P_ALL))
    raw.setblocking(False)
    return raw


def frames_taken(name):
    """Return how many frames the VM has read from a tap. The tap counts a frame as transmitted when the VM reads it."""
    with open("/proc/net/dev") as table:
        counters = dict(line.strip().rsplit(":", 1) for line in table if ":" in line)
    return int(counters[name].split()[9])


class Tap:
    """A VM's tap, with the request frames to write into it and the answers seen so far."""

    def __init__(self, name, frames):
        self.name = name
        self.frames = {parse_request(frame): frame for frame in frames}
        self.socket = open_tap(name)
        self.taken_before = frames_taken(name)
        self.sent = collections.Counter()  # by Request, including the VM's own ARP requests
        self.answers = {}

    def waiting(self):
        """Return the Requests that the VM has not answered yet."""
        return [request for request in self.frames if request not in self.answers]

    def send(self):
        """Write each unanswered request into the tap once."""
        for request in self.waiting():
            self.sent[request] += 1
            try:
                self.socket.send(self.frames[request])
            except EnvironmentError as error:
                if error.errno not in (errno.ENOBUFS, errno.EAGAIN):  # the tap's queue fills up if the VM does not read it
                    raise

    def receive(self):
        """Process the frames that are queued on the socket, up to MAX_FRAMES, without blocking."""
        for _number in range(MAX_FRAMES):
            try:
                frame, (_name, _protocol, direction, _hardware, _source) = self.socket.recvfrom(SNAP_BYTES)
            except EnvironmentError:
                return
            self.record_frame(frame.ljust(SNAP_BYTES, b"\0"), is_from_vm=direction != socket.PACKET_OUTGOING)

    def record_frame(self, frame, is_from_vm):
        """Record a captured frame: count an ARP request from the VM, or keep the first answer to a request.

        Only the VM can answer our probes. Frames towards the VM matter because they may answer its own ARP requests.
        """
        if is_arp(frame, ARP_REQUEST):
            if is_from_vm and frame[28:32] != NO_ADDRESS:
                self.sent[parse_request(frame)] += 1
            return
        request, answer = parse_answer(frame)
        if request in self.frames and not is_from_vm:
            return
        if is_from_vm and is_arp(frame, ARP_REPLY):  # systems differ in the target address with which they answer a probe
            request = request._replace(source=NO_ADDRESS)
        self.answers.setdefault(request, answer)

    def print_results(self):
        """Print a line for each probe, and for each ARP request from the VM that went unanswered."""
        taken = frames_taken(self.name) - self.taken_before
        unanswered = [request for request in self.sent if request not in self.frames and request not in self.answers]
        for request in sorted(self.frames) + sorted(unanswered):
            ends = socket.inet_ntoa(request.source), socket.inet_ntoa(request.destination)
            result = "sent %d taken %d answer %s" % (self.sent[request], taken, self.answers.get(request, "none"))
            print(self.name, " ".join(ends), request.service, result)


def main():
    """Send the requests from the command line up to ATTEMPTS times, until all are answered, and print the results."""
    words = sys.argv[1].split()
    frames = collections.defaultdict(list)
    for name, frame in zip(words[::2], words[1::2]):
        frames[name].append(binascii.unhexlify(frame))
    taps = [Tap(name, frames[name]) for name in sorted(frames)]
    for _attempt in range(ATTEMPTS):
        if not any(tap.waiting() for tap in taps):
            break
        for tap in taps:
            tap.send()
        time.sleep(INTERVAL_S)
        for tap in taps:
            tap.receive()
    for tap in taps:
        tap.print_results()


if __name__ == "__main__":
    try:
        main()
    except (EnvironmentError, KeyError) as failure:
        sys.exit("a tap is missing, down or not accessible: %s" % failure)
