# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""ip link, ip addr, ip route, ip neigh: of iproute2 3.12 (legacy) and 6.1 (v5)."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping

from formats.agent_ports import DATAPATH

from simulator.model import Generation, Link, Route, network_of

_TAIL_B = "addrgenmode eui64 numtxqueues 1 numrxqueues 1 gso_max_size 65536 gso_max_segs 65535 tso_max_size 65536 tso_max_segs 65535 gro_max_size 65536 "
_TUNNEL_ENDS = "remote any local any ttl inherit nopmtudisc"
_KIND_B = {
    "tun": "tun type tap pi off vnet_hdr on persist on ",
    "bridge": "bridge forward_delay 1500 hello_time 200 max_age 2000 ",
    "veth": "veth ",
    "dummy": "dummy ",
    "openvswitch": "openvswitch ",
    "gre": f"gre {_TUNNEL_ENDS} ",
    "gretap": f"gretap {_TUNNEL_ENDS} ",
    "erspan": f"erspan {_TUNNEL_ENDS} okey 0.0.0.0 erspan_index 0 erspan_ver 1 ",
    "vxlan": "vxlan external id 0 srcport 0 0 dstport {udp_port} nolearning ttl auto ageing 300 udpcsum noudp6zerocsumtx udp6zerocsumrx ",
}
_FLAGS = {"loopback": ("LOOPBACK",), "dummy": ("BROADCAST", "NOARP"), "gre": ("NOARP",)}
# These drivers report no state while they have a carrier.
_STATELESS = ("loopback", "tun", "dummy", "gretap", "vxlan")
_NEVER_UP = ("gre", "gretap", "erspan", "openvswitch")


def flags(link: Link) -> str:
    """Render the flags between < and >."""
    words = list(_FLAGS.get(link.kind, ("BROADCAST", "MULTICAST")))
    if not link.multicast:
        words.remove("MULTICAST")
    if link.admin_up and not link.carrier:
        words.insert(0, "NO-CARRIER")
    if link.admin_up:
        words.append("UP")
    if link.works:
        words.append("LOWER_UP")
    return ",".join(words)


def state(link: Link) -> str:
    """Return the link's operational state."""
    if not link.works:
        return "DOWN"
    return "UNKNOWN" if link.kind in _STATELESS else "UP"


def _queue(link: Link, generation: Generation) -> str:
    if link.kind in _NEVER_UP and not link.admin_up:
        return "noop"
    if link.kind in ("loopback", "bridge", "vxlan"):
        return "noqueue"
    if link.kind == "veth":
        return "noqueue" if generation == "v5" else "pfifo_fast"
    return "fq_codel" if generation == "v5" else "mq"


def _name(number: int, link: Link, generation: Generation) -> str:
    if link.parent:
        return f"{link.name}@{link.parent}"
    if link.kind == "veth" and generation == "v5":
        return f"{link.name}@if{number + 40}"
    return link.name


def _head(number: int, link: Link, generation: Generation, mode: str) -> str:
    master = f"master {link.master} " if link.master else ""
    length = "" if link.kind == "loopback" and generation == "legacy" else "qlen 1000"
    settings = f"mtu {link.mtu} qdisc {_queue(link, generation)} {master}state {state(link)} {mode}group default {length}"
    return f"{number}: {_name(number, link, generation)}: <{flags(link)}> {settings}"


def _hardware(link: Link) -> str:
    if link.kind == "loopback":
        return "link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00"
    if link.kind == "gre":
        return "link/gre 0.0.0.0 brd 0.0.0.0"
    return f"link/ether {link.mac} brd ff:ff:ff:ff:ff:ff"


def _details(link: Link) -> list[str]:
    """Render the lines that `ip -d` of 6.1 adds, beginning with the one that has the hardware address."""
    promiscuity = int(bool(link.master) or link.kind == "openvswitch")
    lines = [f"    {_hardware(link)} promiscuity {promiscuity}  allmulti 0 minmtu 0 maxmtu 65535 "]
    if link.kind == "gretap" and link.master:
        lines.append(f"    gretap external {_TUNNEL_ENDS} ")
    elif link.kind in _KIND_B:
        lines.append(f"    {_KIND_B[link.kind].format(udp_port=link.udp_port)}")
    if link.master:
        lines.append("    openvswitch_slave " if link.master == DATAPATH else "    bridge_slave state forwarding priority 32 cost 2 ")
    lines[-1] += _TAIL_B
    return lines


def ip_link(links: Iterable[Link], generation: Generation, round: int) -> str:
    """Render `ip -s -s -d link show`."""
    lines: list[str] = []
    for number, link in enumerate(links, start=1):
        lines.append(_head(link.number or number, link, generation, "mode DEFAULT "))
        received, sent = link.rx.at(round), link.tx.at(round)
        missed = (round - 1) * link.more_missed
        if generation == "legacy":
            lines.append(f"    {_hardware(link)} promiscuity 0 ")
            if link.kind in _KIND_B:
                lines.append(f"    {'tun' if link.kind == 'tun' else link.kind} ")
            lines.append("    RX: bytes  packets  errors  dropped overrun mcast   ")
            lines.append("    {:<10} {:<8} {:<7} {:<7} 0       0      ".format(*received))
            lines.append("    RX errors: length  crc     frame   fifo    missed")
            lines.append(f"               0        {received[2]:<7} 0       0       {missed:<7}")
            lines.append("    TX: bytes  packets  errors  dropped carrier collsns ")
            lines.append("    {:<10} {:<8} {:<7} {:<7} 0       0      ".format(*sent))
            lines.append("    TX errors: aborted fifo    window  heartbeat")
            lines.append("               0        0       0       0      ")
            continue
        lines += _details(link)
        lines.append("    RX:  bytes packets errors dropped  missed   mcast           ")
        lines.append("    {:>10} {:>7} {:>6} {:>7} {:>7}       0 ".format(*received, missed))
        lines.append("    RX errors:  length    crc   frame    fifo overrun")
        lines.append(f"    {0:>18} {received[2]:>6}       0       0       0 ")
        lines.append("    TX:  bytes packets errors dropped carrier collsns           ")
        lines.append("    {:>10} {:>7} {:>6} {:>7}       0       0 ".format(*sent))
        lines.append("    TX errors: aborted   fifo  window heartbt transns")
        lines.append("                     0      0       0       0       2 ")
    return "\n".join(lines) + "\n"


def ip_addr(links: Iterable[Link], generation: Generation) -> str:
    """Render `ip addr show`."""
    lines: list[str] = []
    for number, link in enumerate(links, start=1):
        lines += [_head(link.number or number, link, generation, ""), f"    {_hardware(link)}"]
        for address in link.addresses:
            if link.kind == "loopback":
                lines.append(f"    inet {address} scope host {link.name}")
            else:
                broadcast = f"brd {ipaddress.ip_interface(address).network.broadcast_address} " if generation == "legacy" else ""
                lines.append(f"    inet {address} {broadcast}scope global {link.name}")
            lines.append("       valid_lft forever preferred_lft forever")
        if link.kind == "loopback":
            lines += ["    inet6 ::1/128 scope host ", "       valid_lft forever preferred_lft forever"]
        elif link.admin_up and (link.carrier or link.addresses or link.kind == "veth"):
            # The kernel assigns the link-local address when the link first has a carrier, and keeps it.
            lines += [f"    inet6 {link_local(link.mac)}/64 scope link ", "       valid_lft forever preferred_lft forever"]
    return "\n".join(lines) + "\n"


def link_local(mac: str) -> str:
    """Return the IPv6 link-local address that the kernel derives from a MAC address."""
    octets = [int(part, 16) for part in mac.split(":")]
    octets[0] ^= 2
    parts = [octets[0] << 8 | octets[1], octets[2] << 8 | 0xFF, 0xFE00 | octets[3], octets[4] << 8 | octets[5]]
    return str(ipaddress.IPv6Address((0xFE80 << 112) | sum(part << (16 * (3 - place)) for place, part in enumerate(parts))))


def ip_route(table: Iterable[Route], links: Mapping[str, Link]) -> str:
    """Render `ip -4 route show`, then `ip -4 rule show`."""
    lines = []
    for route in sorted(table, key=lambda route: (route.destination != "default", route.destination, route.metric)):
        link = links.get(route.link)
        words = [] if route.type == "unicast" else [route.type]
        words.append(route.destination)
        if route.via:
            words.append(f"via {route.via}")
        if route.link:
            words.append(f"dev {route.link}")
        if link is not None and not route.via and route.type == "unicast":
            source = next((one.split("/")[0] for one in link.addresses if network_of(one) == route.destination), "")
            words.append(f"proto kernel scope link src {source}" if source else "scope link")
        if route.metric:
            words.append(f"metric {route.metric}")
        if link is not None and not link.carrier:
            words.append("linkdown")
        lines.append(" ".join(words) + " ")
    lines += ["### rules", "0:\tfrom all lookup local ", "32766:\tfrom all lookup main ", "32767:\tfrom all lookup default "]
    return "".join(f"{line}\n" for line in lines)


def ip_neigh(neighbours: Mapping[str, tuple[str, str, str]]) -> str:
    """Render `ip -4 neigh show`."""
    return "".join(
        f"{address} dev {link}  {state}\n" if state in ("FAILED", "INCOMPLETE") else f"{address} dev {link} lladdr {mac} {state} \n"
        for address, (link, mac, state) in neighbours.items()
    )
