# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An endpoint of the connectivity test: a network namespace behind a veth, which answers probes. For Python 2.7 and 3.

Arguments: RUN SECONDS SIDE@ADDRESS@LENGTH@GATEWAY. SIDE is a or b for the test's two bridges, or x for the external network. The
namespace has no name, so the kernel removes it and the veth once this process and its connections have ended.

It writes into its working directory:
    SIDE.ready  "endpoint SIDE ADDRESS KEY=VALUE...", once it is set up or has waited SECONDS for the agent
    SIDE.pid    its process ID, through which probe.py enters the namespace
    SIDE.seen   "seen SENDER TAG" for each datagram with a tag that is counted
"""

from __future__ import absolute_import, division, print_function

import ctypes
import os
import select
import socket
import struct
import subprocess
import sys
import threading
import time

CLONE_NEWNET = 0x40000000
ETH_P_IP = 0x0800
ETH_P_ARP = 0x0806
BROADCAST = b"\xff" * 6
MAC_PREFIX = b"\xd2\xa6\x7e"
LINK = "eth0"
ECHO_PORT = 7100
GUARDED_PORT = 7101
TAG_BYTES = 24
COUNTED_TAGS = (b"flow.", b"forbidden")
DHCP_COOKIE = b"\x63\x82\x53\x63"
DHCP_MTU = 26
# Without an offer, an MTU that fits into any tunnel.
SAFE_MTU = 1280
RETRY_S = 0.5
# A packet that reaches the agent before it has activated the port leaves a flow that drops the next ones, for up to 10 s.
SETTLE_S = 0.5
EARLY_DROP_S = 11
LIBC = ctypes.CDLL(None, use_errno=True)


def check(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def ip(*commands):
    process = subprocess.Popen(["ip", "-batch", "-"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, universal_newlines=True)
    _output, errors = process.communicate("\n".join(commands) + "\n")
    if process.returncode:
        raise OSError("ip %s: %s" % (commands[0], errors.partition("\n")[0]))


def write(path, text):
    with open(path, "a") as stream:
        stream.write(text + "\n")


def disable_ipv6(link):
    """Its autoconfiguration is multicast, which the bridge would flood to every host."""
    path = "/proc/sys/net/ipv6/conf/%s/disable_ipv6" % link
    if os.path.exists(path):
        write(path, "1")


def enter_new_namespace(outer_link, mac):
    host_namespace = os.open("/proc/self/ns/net", os.O_RDONLY)
    check(LIBC.unshare(CLONE_NEWNET))
    own_namespace = os.open("/proc/self/ns/net", os.O_RDONLY)
    disable_ipv6("default")
    ip(
        "link add %s type veth peer name %s" % (LINK, outer_link),
        "link set %s address %s up" % (LINK, ":".join("%02x" % byte for byte in bytearray(mac))),
        "link set %s netns %d" % (outer_link, os.getppid()),
    )
    check(LIBC.setns(host_namespace, CLONE_NEWNET))
    disable_ipv6(outer_link)
    ip("link set %s mtu 65000 up" % outer_link)
    check(LIBC.setns(own_namespace, CLONE_NEWNET))


def broadcast(ethertype, packet, is_answer, seconds):
    """Repeat a packet until it is answered. Returns the answer and the milliseconds that this took, or None twice."""
    link = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ethertype))
    started = time.time()
    try:
        while time.time() < started + seconds:
            link.sendto(packet, (LINK, ethertype, 0, 0, BROADCAST))
            answer = receive(link, is_answer, time.time() + RETRY_S)
            if answer:
                return answer, int((time.time() - started) * 1000)
        return None, None
    finally:
        link.close()


def receive(link, is_answer, deadline):
    while time.time() < deadline:
        if select.select([link], [], [], RETRY_S)[0]:
            packet = link.recv(2048)
            if is_answer(packet):
                return packet
    return None


def arp(mac, sender, target, seconds):
    """Milliseconds until the target's MAC address is known, or None."""
    wanted = socket.inet_aton(target)
    request = struct.pack("!HHBBH6s4s6x4s", 1, ETH_P_IP, 6, 4, 1, mac, socket.inet_aton(sender), wanted)
    return broadcast(ETH_P_ARP, request, lambda packet: packet[14:18] == wanted, seconds)[1]


def dhcp(mac, seconds):
    """What the agent offers; empty if it does not answer."""
    transaction = os.urandom(4)
    discover = struct.pack("!BBBx4s20x16s192x4s", 1, 1, 6, transaction, mac, DHCP_COOKIE)
    discover += struct.pack("!9B", 53, 1, 1, 55, 3, 1, 3, DHCP_MTU, 255)
    datagram = struct.pack("!4H", 68, 67, 8 + len(discover), 0) + discover
    header = [0x4500, 20 + len(datagram), 0, 0, 0x4011, 0, 0, 0, 0xFFFF, 0xFFFF]
    header[5] = -sum(header) % 0xFFFF
    offer, elapsed_ms = broadcast(ETH_P_IP, struct.pack("!10H", *header) + datagram, lambda packet: packet[32:36] == transaction, seconds)
    if not offer:
        return {}
    return {"dhcp_ms": elapsed_ms, "offered": socket.inet_ntoa(offer[44:48]), "mtu": offered_mtu(bytearray(offer[268:]))}


def offered_mtu(options):
    while len(options) >= 4:
        code, length = options[:2]
        if code == DHCP_MTU:
            return options[2] * 256 + options[3]
        options = options[2 + length if code else 1 :]
    return None


def wait_until_plugged(outer_link, seconds):
    """Milliseconds until the link is in the datapath, or None. Kernels before 3.11 never show it."""
    started = time.time()
    while time.time() < started + seconds:
        if os.path.exists("/sys/class/net/%s/master" % outer_link):
            return int((time.time() - started) * 1000)
        time.sleep(0.05)
    return None


def refuse_used_address(mac, address, is_plugged):
    """A probe without a sender (RFC 5227) changes no ARP cache."""
    if not is_plugged:
        raise OSError("the external port was not seen in the datapath, so %s is not known to be free" % address)
    if arp(mac, "0.0.0.0", address, EARLY_DROP_S) is not None:
        raise OSError("%s is in use: something on the external network answers ARP for it" % address)


def set_up(run, seconds, side, address, length, gateway):
    """Returns what was measured on the way."""
    outer_link = "mdt" + run + side
    # As in objects.py. The external one is the same in every run, because the edge router remembers it.
    mac = MAC_PREFIX + struct.pack("B", 0 if side == "x" else int(run[:2], 16)) + socket.inet_aton(address)[2:]
    enter_new_namespace(outer_link, mac)
    measured = {"plugged_ms": wait_until_plugged(outer_link, seconds)}
    time.sleep(SETTLE_S)
    if side == "x":
        refuse_used_address(mac, address, is_plugged=measured["plugged_ms"] is not None)
    measured["arp_ms"] = arp(mac, address, gateway, EARLY_DROP_S + seconds / 2)
    if side == "a" and measured["arp_ms"] is not None:
        measured.update(dhcp(mac, seconds))
    ip(
        "link set %s mtu %d" % (LINK, measured.get("mtu") or SAFE_MTU),
        "address add %s/%s dev %s" % (address, length, LINK),
        "route add default via " + gateway,
    )
    return measured


def listen(kind, port):
    listener = socket.socket(socket.AF_INET, kind)
    listener.bind(("", port))
    return listener


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments).start()


def answer_datagrams(listener, side):
    """Only the tag is sent back, so that a large datagram tests one direction."""
    while True:
        tag, sender = listener.recvfrom(TAG_BYTES)
        if tag == b"open":
            continue
        if tag.startswith(COUNTED_TAGS):
            write(side + ".seen", "seen %s %s" % (sender[0], tag.decode("ascii", "ignore").strip()))
        try:
            listener.sendto(tag, socket.MSG_DONTWAIT, sender)
        except socket.error:
            pass


def answer_connections(listener):
    while True:
        in_background(confirm_stream, listener.accept()[0])


def confirm_stream(connection):
    """Read to the end, and send back the number of bytes."""
    try:
        size = sum(map(len, iter(lambda: connection.recv(65536), b"")))
        connection.sendall(str(size).encode())
    except socket.error:
        pass
    connection.close()


def serve(side):
    streams = listen(socket.SOCK_STREAM, ECHO_PORT)
    streams.listen(128)
    in_background(answer_connections, streams)
    for port in (ECHO_PORT, GUARDED_PORT):
        in_background(answer_datagrams, listen(socket.SOCK_DGRAM, port), side)


def main(run, seconds, endpoint):
    side, address, length, gateway = endpoint.split("@")
    try:
        measured = set_up(run, float(seconds), side, address, length, gateway)
        if side != "x":  # nothing listens where strangers can reach it
            serve(side)
    except EnvironmentError as error:
        write(side + ".ready", "error %s %s" % (side, error))
        return
    write(side + ".pid", str(os.getpid()))
    values = ["%s=%s" % pair for pair in sorted(measured.items()) if pair[1] is not None]
    write(side + ".ready", " ".join(["endpoint", side, address] + values))
    while os.path.exists("undo"):
        time.sleep(1)


if __name__ == "__main__":
    main(*sys.argv[1:])
    os._exit(0)
