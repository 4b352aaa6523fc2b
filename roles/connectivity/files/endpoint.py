# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run an endpoint of the connectivity test: a network namespace behind a veth, which answers probes. For Python 2.7 and 3.

Arguments: RUN SECONDS SIDE@ADDRESS@LENGTH@GATEWAY. SIDE is a or b for the test's two bridges, or x for the external network. The
namespace has no name, so the kernel removes it and the veth once this process and its connections have ended.

It writes into its working directory:
    SIDE.ready  "endpoint SIDE ADDRESS KEY=VALUE...", once it is set up or has waited SECONDS for the agent
    SIDE.pid    its process ID, through which probe.py enters the namespace
    SIDE.seen   "seen SENDER TAG" for each datagram whose payload (its tag) starts with one of COUNTED_TAGS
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
# Used if DHCP offers no MTU. It fits into any tunnel.
SAFE_MTU = 1280
RETRY_S = 0.5
# A packet that reaches the agent before it has activated the port leaves a flow that drops the next ones, for up to 10 s.
SETTLE_S = 0.5
EARLY_DROP_S = 11
LIBC = ctypes.CDLL(None, use_errno=True)


def check_libc_result(result):
    """Raise OSError from errno if a libc call returned a non-zero result."""
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def ip(*commands):
    """Run commands such as "link set eth0 up" in one `ip -batch` process, and raise OSError if it fails."""
    process = subprocess.Popen(["ip", "-batch", "-"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, universal_newlines=True)
    _output, errors = process.communicate("\n".join(commands) + "\n")
    if process.returncode:
        raise OSError("ip %s: %s" % (commands[0], errors.partition("\n")[0]))


def append_line(path, text):
    """Append a line to a file, creating the file if necessary."""
    with open(path, "a") as stream:
        stream.write(text + "\n")


def disable_ipv6(link):
    """Disable IPv6 on an interface, because autoconfiguration sends multicast that the bridge would flood to every host."""
    path = "/proc/sys/net/ipv6/conf/%s/disable_ipv6" % link
    if os.path.exists(path):
        append_line(path, "1")


def enter_new_namespace(outer_link, mac):
    """Move this process into a new network namespace that a veth pair connects to the host.

    Args:
        outer_link: The name of the veth's end on the host, to which the MidoNet port is bound.
        mac: The MAC address of the end inside the namespace, as 6 bytes.
    """
    host_namespace = os.open("/proc/self/ns/net", os.O_RDONLY)
    check_libc_result(LIBC.unshare(CLONE_NEWNET))
    new_namespace = os.open("/proc/self/ns/net", os.O_RDONLY)
    disable_ipv6("default")
    ip(
        "link add %s type veth peer name %s" % (LINK, outer_link),
        "link set %s address %s up" % (LINK, ":".join("%02x" % byte for byte in bytearray(mac))),
        "link set %s netns %d" % (outer_link, os.getppid()),
    )
    check_libc_result(LIBC.setns(host_namespace, CLONE_NEWNET))
    disable_ipv6(outer_link)
    ip("link set %s mtu 65000 up" % outer_link)
    check_libc_result(LIBC.setns(new_namespace, CLONE_NEWNET))


def broadcast(ethertype, packet, is_answer, seconds):
    """Broadcast a packet repeatedly, for up to `seconds`, until a packet arrives that `is_answer` accepts.

    Returns:
        (answer, elapsed milliseconds), or (None, None) on timeout. Packets have no Ethernet header.
    """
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
    """Return the first packet from the socket `link` that `is_answer` accepts, or None at the deadline (Unix time)."""
    while time.time() < deadline:
        if select.select([link], [], [], RETRY_S)[0]:
            packet = link.recv(2048)
            if is_answer(packet):
                return packet
    return None


def arp(mac, sender, target, seconds):
    """Send ARP requests for the address `target`, and return the milliseconds until it answers, or None after `seconds`."""
    packed_target = socket.inet_aton(target)
    request = struct.pack("!HHBBH6s4s6x4s", 1, ETH_P_IP, 6, 4, 1, mac, socket.inet_aton(sender), packed_target)
    return broadcast(ETH_P_ARP, request, lambda packet: packet[14:18] == packed_target, seconds)[1]


def dhcp(mac, seconds):
    """Broadcast a DHCP DISCOVER, and wait up to `seconds` for the agent's offer.

    Returns:
        A dict with "dhcp_ms" (the wait), "offered" (the address) and "mtu" (None if not offered). It is empty if no offer came.
    """
    transaction = os.urandom(4)
    discover = struct.pack("!BBBx4s20x16s192x4s", 1, 1, 6, transaction, mac, DHCP_COOKIE)
    # Options: message type (53) DISCOVER, and a request (55) for the netmask, the router and the MTU.
    discover += struct.pack("!9B", 53, 1, 1, 55, 3, 1, 3, DHCP_MTU, 255)
    datagram = struct.pack("!4H", 68, 67, 8 + len(discover), 0) + discover
    # An IPv4 header from 0.0.0.0 to 255.255.255.255, as 16-bit words. Word 5 is the checksum.
    header = [0x4500, 20 + len(datagram), 0, 0, 0x4011, 0, 0, 0, 0xFFFF, 0xFFFF]
    header[5] = -sum(header) % 0xFFFF
    offer, elapsed_ms = broadcast(ETH_P_IP, struct.pack("!10H", *header) + datagram, lambda packet: packet[32:36] == transaction, seconds)
    if not offer:
        return {}
    return {"dhcp_ms": elapsed_ms, "offered": socket.inet_ntoa(offer[44:48]), "mtu": offered_mtu(bytearray(offer[268:]))}


def offered_mtu(options):
    """Return the interface MTU from a bytearray of DHCP options, or None if that option is missing."""
    while len(options) >= 4:
        code, length = options[:2]
        if code == DHCP_MTU:
            return options[2] * 256 + options[3]
        # Option 0 is a single byte of padding.
        options = options[2 + length if code else 1 :]
    return None


def wait_until_plugged(outer_link, seconds):
    """Wait for the agent to add an interface to the datapath, and return the milliseconds that this took, or None on timeout.

    Kernels before 3.11 do not show the datapath as the interface's master, so the wait always times out on them.
    """
    started = time.time()
    while time.time() < started + seconds:
        if os.path.exists("/sys/class/net/%s/master" % outer_link):
            return int((time.time() - started) * 1000)
        time.sleep(0.05)
    return None


def refuse_used_address(mac, address, is_plugged):
    """Raise OSError unless an ARP probe shows that an address is free on the external network.

    The probe has no sender address (RFC 5227), so it changes no ARP cache. The lack of an answer only counts if the port is known to be in
    the datapath (`is_plugged`).
    """
    if not is_plugged:
        raise OSError("the external port was not seen in the datapath, so %s is not known to be free" % address)
    if arp(mac, "0.0.0.0", address, EARLY_DROP_S) is not None:
        raise OSError("%s is in use: something on the external network answers ARP for it" % address)


def set_up(run, seconds, side, address, prefix_length, gateway):
    """Create the endpoint's namespace, wait for the agent to serve its port, and configure its address and default route.

    The arguments are described in the module's docstring. Only side "a" has DHCP leases.

    Returns:
        The measurements "plugged_ms" and "arp_ms" (each None on timeout), plus the result of dhcp() if it was tried.

    Raises:
        EnvironmentError: The setup failed, or the external address is not known to be free.
    """
    outer_link = "mdt" + run + side
    # Keep in step with mac_of() in objects.py. The external MAC address is the same in every run, because the edge router caches it.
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
        "address add %s/%s dev %s" % (address, prefix_length, LINK),
        "route add default via " + gateway,
    )
    return measured


def bound_socket(kind, port):
    """Return an IPv4 socket of this kind (SOCK_STREAM or SOCK_DGRAM) that is bound to a port on all addresses."""
    listener = socket.socket(socket.AF_INET, kind)
    listener.bind(("", port))
    return listener


def in_background(function, *arguments):
    """Call a function in a new thread."""
    threading.Thread(target=function, args=arguments).start()


def answer_datagrams(listener, side):
    """Echo the tag (the first TAG_BYTES) of each datagram forever, and log the COUNTED_TAGS in the file SIDE.seen.

    Only the tag is sent back, so that a large datagram tests one direction. An "open" datagram only creates flow state, and gets no reply.
    """
    while True:
        tag, sender = listener.recvfrom(TAG_BYTES)
        if tag == b"open":
            continue
        if tag.startswith(COUNTED_TAGS):
            append_line(side + ".seen", "seen %s %s" % (sender[0], tag.decode("ascii", "ignore").strip()))
        try:
            listener.sendto(tag, socket.MSG_DONTWAIT, sender)
        except socket.error:
            pass


def answer_connections(listener):
    """Accept TCP connections forever, and serve each in its own thread."""
    while True:
        in_background(confirm_stream, listener.accept()[0])


def confirm_stream(connection):
    """Read a TCP connection to its end, send back the number of bytes received, and close it."""
    try:
        size = sum(map(len, iter(lambda: connection.recv(65536), b"")))
        connection.sendall(str(size).encode())
    except socket.error:
        pass
    connection.close()


def serve(side):
    """Start the threads that answer TCP and UDP probes."""
    tcp_listener = bound_socket(socket.SOCK_STREAM, ECHO_PORT)
    tcp_listener.listen(128)
    in_background(answer_connections, tcp_listener)
    for port in (ECHO_PORT, GUARDED_PORT):
        in_background(answer_datagrams, bound_socket(socket.SOCK_DGRAM, port), side)


def main(run, seconds, endpoint):
    """Set up the endpoint, write the result to SIDE.ready, and keep running until the test's clean-up removes the file "undo"."""
    side, address, prefix_length, gateway = endpoint.split("@")
    try:
        measured = set_up(run, float(seconds), side, address, prefix_length, gateway)
        if side != "x":  # open no ports on the external network
            serve(side)
    except EnvironmentError as error:
        append_line(side + ".ready", "error %s %s" % (side, error))
        return
    append_line(side + ".pid", str(os.getpid()))
    values = ["%s=%s" % pair for pair in sorted(measured.items()) if pair[1] is not None]
    append_line(side + ".ready", " ".join(["endpoint", side, address] + values))
    while os.path.exists("undo"):
        time.sleep(1)


if __name__ == "__main__":
    main(*sys.argv[1:])
    os._exit(0)
