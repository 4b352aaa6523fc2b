# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask guests for their addresses with ARP probes (RFC 5227), which leave no entry in a guest's ARP table.

The argument has pairs of a tap and an address, separated by spaces. For each pair it prints
"TAP ADDRESS sent N taken N answer MAC", with "none" for no answer. Runs on Python 2.7 and 3.
"""

from __future__ import absolute_import, division, print_function

import array
import errno
import socket
import struct
import sys
import time

ATTEMPTS = 6
INTERVAL_S = 0.5
OUR_MAC = b"\x02\x00\x00\x00\x4d\x44"
BROADCAST = b"\xff" * 6
# The EtherType, then Ethernet and IPv4 with the lengths of their addresses, then the operation.
ARP_REQUEST = struct.pack("!HHHBBH", 0x0806, 1, 0x0800, 6, 4, 1)
ARP_REPLY = struct.pack("!HHHBBH", 0x0806, 1, 0x0800, 6, 4, 2)
ETH_P_ALL = 3
SO_ATTACH_FILTER = 26
# Classic BPF: load the EtherType, skip one unless it is ARP, accept 64 bytes, reject.
ONLY_ARP = [(0x28, 0, 0, 12), (0x15, 0, 1, 0x0806), (0x06, 0, 0, 64), (0x06, 0, 0, 0)]


def open_tap(tap):
    """The datapath takes a tap's frames before sockets for one protocol see them. So this one listens to all, behind a filter."""
    raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    program = array.array("B", b"".join(struct.pack("HBBI", *instruction) for instruction in ONLY_ARP))
    raw.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HP", len(ONLY_ARP), program.buffer_info()[0]))
    raw.bind((tap, ETH_P_ALL))
    raw.setblocking(False)
    return raw


def frames_taken(tap):
    """A tap counts a frame as sent when its guest reads it."""
    with open("/proc/net/dev") as table:
        counters = dict(line.strip().rsplit(":", 1) for line in table if ":" in line)
    return int(counters[tap].split()[9])


class Probe:
    def __init__(self, tap, address):
        self.tap = tap
        self.address = address
        self.socket = open_tap(tap)
        self.taken_before = frames_taken(tap)
        self.sent = 0
        self.answer = None

    def send(self):
        self.sent += 1
        sender, target = OUR_MAC + b"\0" * 4, b"\0" * 6 + socket.inet_aton(self.address)
        try:
            self.socket.send(BROADCAST + OUR_MAC + ARP_REQUEST + sender + target)
        except EnvironmentError as error:
            if error.errno not in (errno.ENOBUFS, errno.EAGAIN):  # the queue of a guest that reads nothing is full
                raise

    def receive(self):
        while self.answer is None:
            try:
                frame, (_tap, _protocol, kind, _hardware, _source) = self.socket.recvfrom(64)
            except EnvironmentError:
                return
            is_reply = kind != socket.PACKET_OUTGOING and frame[12:22] == ARP_REPLY
            if is_reply and frame[28:32] == socket.inet_aton(self.address):
                self.answer = ":".join("%02x" % byte for byte in bytearray(frame[22:28]))

    def result(self):
        taken = frames_taken(self.tap) - self.taken_before
        return "%s %s sent %d taken %d answer %s" % (self.tap, self.address, self.sent, taken, self.answer or "none")


def main():
    words = sys.argv[1].split()
    probes = [Probe(tap, address) for tap, address in zip(words[::2], words[1::2])]
    for _attempt in range(ATTEMPTS):
        waiting = [probe for probe in probes if probe.answer is None]
        if not waiting:
            break
        for probe in waiting:
            probe.send()
        time.sleep(INTERVAL_S)
        for probe in waiting:
            probe.receive()
    for probe in probes:
        print(probe.result())


if __name__ == "__main__":
    try:
        main()
    except (EnvironmentError, KeyError) as failure:
        sys.exit("a tap is missing, down or not accessible: %s" % failure)
