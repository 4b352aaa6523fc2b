# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Random flows, printed as mm-dpctl prints them. Shares no code with the readers.

`flow()` makes one, and `shown()` lists the values that a layout prints of it.
"""

from __future__ import annotations

import random
import re
from collections.abc import Iterator
from typing import Any

from formats import mm_dpctl

OLD, MASKED, NEW = "2014.11", "2015.01-2015.06", "5.x"
LAYOUTS = (OLD, MASKED, NEW)

FRAGMENTS = ("None", "First", "Later")
PORTS = {6: "TCP", 17: "UDP", 132: "SCTP"}


def mac(rng: random.Random) -> str:
    return ":".join(["fa", "16", "3e", *(f"{rng.randrange(256):02x}" for _ in range(3))])


def ipv4(rng: random.Random) -> str:
    return f"10.{rng.randrange(4)}.{rng.randrange(256)}.{rng.randrange(256)}"


def ipv6(rng: random.Random) -> str:
    """Return a random IPv6 address as eight groups of four digits. About half have a run of zeros."""
    groups = [rng.randrange(0x10000) for _ in range(8)]
    if rng.randrange(2):
        groups[2:7] = [0] * 5
    return ":".join(f"{group:04x}" for group in groups)


def tunnel(rng: random.Random, sent: bool) -> dict[str, Any]:
    """Return random tunnel metadata, with this host as the source if `sent` and as the destination otherwise."""
    near, far = "10.0.3.1", f"10.0.3.{rng.randrange(2, 30)}"
    source, destination = (near, far) if sent else (far, near)
    return {"key": rng.randrange(1, 4000), "src": source, "dst": destination, "tos": 0, "ttl": 255 if sent else 64, "flags": 0}


def flow(rng: random.Random) -> dict[str, Any]:
    """Return a random flow, with its values as the kernel holds them."""
    protocol = rng.choice((6, 6, 6, 17, 17, 1, 132, 47, 89, 255))
    kind = rng.choice((0x0800,) * 8 + (0x86DD, 0x0806, 0x88CC))
    if kind == 0x86DD and protocol == 1:
        protocol = 58
    made: dict[str, Any] = {
        "in_port": rng.randrange(1, 240),
        "tunnel": tunnel(rng, sent=False) if rng.randrange(3) == 0 else None,
        "src_mac": mac(rng),
        "dst_mac": "ff:ff:ff:ff:ff:ff" if kind == 0x0806 else mac(rng),
        "vlan": rng.choice((None,) * 9 + (443,)),
        "pcp": rng.randrange(8),
        "ethertype": kind,
        "src": None,
        "dst": None,
        "protocol": protocol,
        "tos": rng.choice((0, 0, 0, 0xB8)),
        "ttl": rng.choice((64, 128, 253, 255)),
        "fragment": rng.choice((0,) * 9 + (1, 2)),
        "label": rng.randrange(1 << 20),
        "arp": rng.choice((1, 2)),
        "src_port": rng.choice((22, 53, 80, 443, rng.randrange(1024, 65536))),
        "dst_port": rng.choice((22, 53, 80, 443, rng.randrange(1024, 65536))),
        "icmp_type": rng.choice((0, 3, 8, 11)),
        "icmp_code": rng.choice((0, 1)),
        "flags": rng.choice((0, 0, 2, 16, 18, 24)),
        "wild": rng.randrange(1 << 16),
        "actions": actions(rng),
        "packets": 0,
        "bytes": 0,
        "used": 0,
    }
    if kind in (0x0800, 0x0806):
        made["src"], made["dst"] = ipv4(rng), ipv4(rng)
    elif kind == 0x86DD:
        made["src"], made["dst"] = ipv6(rng), ipv6(rng)
    if rng.randrange(8):
        made["packets"] = rng.randrange(1, 10 ** rng.randrange(1, 9))
        made["bytes"] = made["packets"] * rng.randrange(42, 1500)
        made["used"] = rng.randrange(1, 1 << 40)
    return made


def actions(rng: random.Random) -> list[tuple]:
    """Return a random list of actions. An empty list means drop."""
    some: list[tuple] = []
    kind = rng.randrange(12)
    if kind == 0:
        return some
    if kind == 1:
        return [("user", rng.randrange(1 << 31))]
    if kind in (2, 3):
        some.append(("set_mac", mac(rng), mac(rng)))
        some.append(("set_ipv4", ipv4(rng), ipv4(rng), rng.choice((6, 17)), 63))
    if kind == 4:
        some.append(("set_ports", rng.choice(("TCP", "UDP")), rng.randrange(1, 65536), rng.randrange(1, 65536)))
    if kind == 5:
        some.append(("pop_vlan",))
    if kind == 6:
        some.append(("push_vlan", rng.randrange(1, 4095), rng.randrange(8)))
    for _copy in range(rng.choice((1, 1, 1, 1, 2, 3))):
        if rng.randrange(3) == 0:
            some.append(("set_tunnel", tunnel(rng, sent=True)))
        some.append(("output", rng.randrange(1, 240)))
    return some


# --- mm-dpctl --------------------------------------------------------------------------------------------------------------------


def key(kind: str, **fields: Any) -> dict[str, Any]:
    return {"key": kind, **fields}


def tunnel_key(one: dict[str, Any]) -> dict[str, Any]:
    return key("Tunnel", tun_id=one["key"], ipv4_src=one["src"], ipv4_dst=one["dst"], tun_flag=0, ipv4_tos=one["tos"], ipv4_ttl=one["ttl"])


def keys_of(made: dict[str, Any]) -> list[dict[str, Any]]:
    """List the flow's keys in the kernel's order."""
    keys = [key("Priority", priority=0), *([tunnel_key(made["tunnel"])] if made["tunnel"] else [])]
    keys += [key("InPort", port=made["in_port"]), key("Ethernet", src=made["src_mac"], dst=made["dst_mac"])]
    inner = [key("EtherType", type=made["ethertype"]), *network_keys(made)]
    if made["vlan"] is None:
        return keys + inner
    return [*keys, key("EtherType", type=0x8100), key("VLAN", tci=made["vlan"] | made["pcp"] << 13), key("Encap", keys=inner)]


def network_keys(made: dict[str, Any]) -> Iterator[dict[str, Any]]:
    kind, protocol = made["ethertype"], made["protocol"]
    if kind == 0x0806:
        yield key("ARP", sip=made["src"], tip=made["dst"], op=made["arp"], sha=made["src_mac"], tha="00:00:00:00:00:00")
    if kind not in (0x0800, 0x86DD):
        return
    common = {"src": made["src"], "dst": made["dst"], "proto": protocol, "frag": made["fragment"]}
    if kind == 0x0800:
        yield key("IPv4", **common, tos=made["tos"], ttl=made["ttl"])
    else:
        yield key("IPv6", **common, label=made["label"], tclass=made["tos"], hlimit=made["ttl"])
    if protocol in PORTS:
        yield key(PORTS[protocol], src=made["src_port"], dst=made["dst_port"])
    if protocol == 6:
        yield key("TCPFlags", names=mm_dpctl.flag_names(made["flags"]))
    if protocol in (1, 58):
        yield key("ICMP" if protocol == 1 else "ICMPv6", type=made["icmp_type"], code=made["icmp_code"])


def mask_of(one: dict[str, Any], exact: bool) -> dict[str, Any]:
    """Return a key's mask. Unless `exact`, it matches only the network part of IPv4 addresses and ignores other values."""
    ones = 0xFFFF if one["key"] in PORTS.values() else 0xFF if one["key"] == "ICMPv6" else -1

    def bits(value: Any) -> Any:
        if isinstance(value, list):
            return [mask_of(inner, exact) for inner in value if isinstance(inner, dict)]
        if isinstance(value, int):
            return ones if exact else 0
        return f"255.255.255.{255 * exact}" if "." in value else re.sub(r"\w", "f" if exact else "0", value)

    return {name: value if name == "key" else bits(value) for name, value in one.items()}


def match_of(made: dict[str, Any], before_5_2: bool) -> dict[str, Any]:
    """Return the flow's 5.x FlowMatch. Before 5.2 it lacks the tunnel's TOS and TTL, and the packet's TTL is signed."""
    fields = {"InputPortNumber": made["in_port"]}
    if one := made["tunnel"]:
        fields.update(TunnelKey=one["key"], TunnelSrc=one["src"], TunnelDst=one["dst"])
        fields.update({} if before_5_2 else {"TunnelTOS": one["tos"], "TunnelTTL": one["ttl"]})
    fields.update(EthSrc=made["src_mac"], EthDst=made["dst_mac"], EtherType=made["ethertype"])
    if made["vlan"] is not None:
        fields.update(VlanId=[made["vlan"] | made["pcp"] << 13])
    if made["ethertype"] == 0x0806:
        fields.update(NetworkSrc=made["src"], NetworkDst=made["dst"], NetworkProto=made["arp"])
    elif made["src"]:
        fields.update(NetworkSrc=made["src"], NetworkDst=made["dst"], NetworkProto=made["protocol"])
        ttl = mm_dpctl.signed(made["ttl"], 8) if before_5_2 else made["ttl"]
        fields.update(NetworkTTL=ttl, NetworkTOS=made["tos"], FragmentType=FRAGMENTS[made["fragment"]])
        if made["protocol"] in (6, 17):
            fields.update(SrcPort=made["src_port"], DstPort=made["dst_port"])
        elif made["protocol"] == 1:
            fields.update(SrcPort=made["icmp_type"], DstPort=made["icmp_code"])
    return fields


ACTIONS = {
    "output": lambda port: {"action": "Output", "port": port},
    "user": lambda socket: {"action": "ToUserspace", "socket": socket, "data": None},
    "pop_vlan": lambda: {"action": "PopVLAN"},
    "push_vlan": lambda vlan, pcp: {"action": "PushVLAN", "tpid": 0x8100, "tci": vlan | 0x1000 | pcp << 13},
    "set_tunnel": lambda one: {"action": "SetKey", "key": tunnel_key(one)},
    "set_mac": lambda src, dst: {"action": "SetKey", "key": key("Ethernet", src=src, dst=dst)},
    "set_ipv4": lambda src, dst, ip, ttl: {"action": "SetKey", "key": key("IPv4", src=src, dst=dst, proto=ip, tos=0, ttl=ttl, frag=0)},
    "set_ports": lambda kind, src, dst: {"action": "SetKey", "key": key(kind, src=src, dst=dst)},
}


def midonet(made: dict[str, Any], layout: str) -> str:
    """Format the flow as mm-dpctl prints it."""
    keys = keys_of(made)
    masks = [None if layout == OLD else mask_of(one, bool(made["wild"] & 1)) for one in keys]
    flags = mm_dpctl.flag_names(made["flags"] if made["protocol"] == 6 and made["packets"] else 0)
    rest = {"packets": made["packets"], "bytes": made["bytes"], "tcp_flag_names": flags, "last_used_ms": made["used"]}
    if layout == OLD:  # it prints no zeros
        rest = {name: value or None for name, value in rest.items()}
    rest["actions"] = [ACTIONS[kind](*values) for kind, *values in made["actions"]]
    if layout == NEW:
        return mm_dpctl.flow_b({"match": match_of(made, bool(made["wild"] & 2)), "mask": masks, **rest})
    return mm_dpctl.flow_a({"keys": keys, "masks_per_key": masks, **rest})


# --- dumps -----------------------------------------------------------------------------------------------------------------------


def dump(flows: list[dict[str, Any]], layout: str, announced: int | None = None) -> bytes:
    """Format a complete dump. `announced` overrides the flow count in its header."""
    number = len(flows) if announced is None else announced
    word = "flow" if layout == NEW and number == 1 else "flows"
    return (f"{number} {word}\n" + "".join(midonet(one, layout) for one in flows)).encode()


# --- truth -----------------------------------------------------------------------------------------------------------------------


def shown(made: dict[str, Any], layout: str) -> dict[str, set]:
    """Return the flow's searchable values in this layout, by filter criterion."""
    tunnels = [one[1] for one in made["actions"] if one[0] == "set_tunnel"]
    has_ports = made["ethertype"] in (0x0800, 0x86DD) and made["protocol"] in PORTS
    # FlowMatch has no ports of SCTP.
    has_ports = has_ports and not (layout == NEW and made["protocol"] == 132)
    found = {
        "src": {made["src"]} - {None},
        "dst": {made["dst"]} - {None},
        "src_mac": {made["src_mac"]},
        "dst_mac": {made["dst_mac"]},
        "src_port": {made["src_port"]} if has_ports else set(),
        "dst_port": {made["dst_port"]} if has_ports else set(),
        "tunnel_key": {one["key"] for one in [*tunnels, *([made["tunnel"]] if made["tunnel"] else [])]},
        "in_port": {made["in_port"]},
        "out_port": {one[1] for one in made["actions"] if one[0] == "output"},
    }
    found["address"] = found["src"] | found["dst"]
    found["mac"] = found["src_mac"] | found["dst_mac"]
    found["port"] = found["src_port"] | found["dst_port"]
    return found


def sums(flows: list[dict[str, Any]], layout: str) -> dict[str, Any]:
    """Return the flows' totals under the keys that the reducer uses."""
    tables: dict[str, dict] = {name: {} for name in ("in_ports", "out_ports", "tunnel_peers", "ethertypes", "drops")}

    def add(table: str, name: object, made: dict[str, Any]) -> None:
        entry = tables[table].setdefault(name, [0, 0, 0])
        for at, value in enumerate((1, made["packets"], made["bytes"])):
            entry[at] += value

    for made in flows:
        add("in_ports", made["in_port"], made)
        any_ethertype = layout != OLD and not made["wild"] & 1
        add("ethertypes", None if any_ethertype else f"0x{made['ethertype']:04x}", made)
        for port in {one[1] for one in made["actions"] if one[0] == "output"}:
            add("out_ports", port, made)
        for peer in {one[1]["dst"] for one in made["actions"] if one[0] == "set_tunnel"}:
            add("tunnel_peers", (peer, "to"), made)
        if made["tunnel"]:
            add("tunnel_peers", (made["tunnel"]["src"], "from"), made)
        if not made["actions"]:
            add("drops", made["in_port"], made)
    return {
        "flows": len(flows),
        "packets": sum(made["packets"] for made in flows),
        "bytes": sum(made["bytes"] for made in flows),
        "never_used": sum(made["used"] == 0 for made in flows),
        **tables,
    }
