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
    flow_values: dict[str, Any] = {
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
        flow_values["src"], flow_values["dst"] = ipv4(rng), ipv4(rng)
    elif kind == 0x86DD:
        flow_values["src"], flow_values["dst"] = ipv6(rng), ipv6(rng)
    if rng.randrange(8):
        flow_values["packets"] = rng.randrange(1, 10 ** rng.randrange(1, 9))
        flow_values["bytes"] = flow_values["packets"] * rng.randrange(42, 1500)
        flow_values["used"] = rng.randrange(1, 1 << 40)
    return flow_values


def actions(rng: random.Random) -> list[tuple]:
    """Return a random list of actions. An empty list means drop."""
    chosen: list[tuple] = []
    kind = rng.randrange(12)
    if kind == 0:
        return chosen
    if kind == 1:
        return [("user", rng.randrange(1 << 31))]
    if kind in (2, 3):
        chosen.append(("set_mac", mac(rng), mac(rng)))
        chosen.append(("set_ipv4", ipv4(rng), ipv4(rng), rng.choice((6, 17)), 63))
    if kind == 4:
        chosen.append(("set_ports", rng.choice(("TCP", "UDP")), rng.randrange(1, 65536), rng.randrange(1, 65536)))
    if kind == 5:
        chosen.append(("pop_vlan",))
    if kind == 6:
        chosen.append(("push_vlan", rng.randrange(1, 4095), rng.randrange(8)))
    for _copy in range(rng.choice((1, 1, 1, 1, 2, 3))):
        if rng.randrange(3) == 0:
            chosen.append(("set_tunnel", tunnel(rng, sent=True)))
        chosen.append(("output", rng.randrange(1, 240)))
    return chosen


# --- mm-dpctl --------------------------------------------------------------------------------------------------------------------


def key(kind: str, **fields: Any) -> dict[str, Any]:
    return {"key": kind, **fields}


def tunnel_key(tunnel: dict[str, Any]) -> dict[str, Any]:
    return key(
        "Tunnel",
        tun_id=tunnel["key"],
        ipv4_src=tunnel["src"],
        ipv4_dst=tunnel["dst"],
        tun_flag=0,
        ipv4_tos=tunnel["tos"],
        ipv4_ttl=tunnel["ttl"],
    )


def keys_of(flow_values: dict[str, Any]) -> list[dict[str, Any]]:
    """List the flow's keys in the kernel's order."""
    keys = [key("Priority", priority=0), *([tunnel_key(flow_values["tunnel"])] if flow_values["tunnel"] else [])]
    keys += [key("InPort", port=flow_values["in_port"]), key("Ethernet", src=flow_values["src_mac"], dst=flow_values["dst_mac"])]
    inner = [key("EtherType", type=flow_values["ethertype"]), *network_keys(flow_values)]
    if flow_values["vlan"] is None:
        return keys + inner
    return [*keys, key("EtherType", type=0x8100), key("VLAN", tci=flow_values["vlan"] | flow_values["pcp"] << 13), key("Encap", keys=inner)]


def network_keys(flow_values: dict[str, Any]) -> Iterator[dict[str, Any]]:
    kind, protocol = flow_values["ethertype"], flow_values["protocol"]
    if kind == 0x0806:
        yield key(
            "ARP",
            sip=flow_values["src"],
            tip=flow_values["dst"],
            op=flow_values["arp"],
            sha=flow_values["src_mac"],
            tha="00:00:00:00:00:00",
        )
    if kind not in (0x0800, 0x86DD):
        return
    common = {"src": flow_values["src"], "dst": flow_values["dst"], "proto": protocol, "frag": flow_values["fragment"]}
    if kind == 0x0800:
        yield key("IPv4", **common, tos=flow_values["tos"], ttl=flow_values["ttl"])
    else:
        yield key("IPv6", **common, label=flow_values["label"], tclass=flow_values["tos"], hlimit=flow_values["ttl"])
    if protocol in PORTS:
        yield key(PORTS[protocol], src=flow_values["src_port"], dst=flow_values["dst_port"])
    if protocol == 6:
        yield key("TCPFlags", names=mm_dpctl.flag_names(flow_values["flags"]))
    if protocol in (1, 58):
        yield key("ICMP" if protocol == 1 else "ICMPv6", type=flow_values["icmp_type"], code=flow_values["icmp_code"])


def mask_of(flow_key: dict[str, Any], exact: bool) -> dict[str, Any]:
    """Return a key's mask. Unless `exact`, it matches only the network part of IPv4 addresses and ignores other values."""
    ones = 0xFFFF if flow_key["key"] in PORTS.values() else 0xFF if flow_key["key"] == "ICMPv6" else -1

    def bits(value: Any) -> Any:
        if isinstance(value, list):
            return [mask_of(inner, exact) for inner in value if isinstance(inner, dict)]
        if isinstance(value, int):
            return ones if exact else 0
        return f"255.255.255.{255 * exact}" if "." in value else re.sub(r"\w", "f" if exact else "0", value)

    return {name: value if name == "key" else bits(value) for name, value in flow_key.items()}


def match_of(flow_values: dict[str, Any], before_5_2: bool) -> dict[str, Any]:
    """Return the flow's 5.x FlowMatch. Before 5.2 it lacks the tunnel's TOS and TTL, and the packet's TTL is signed."""
    fields = {"InputPortNumber": flow_values["in_port"]}
    if metadata := flow_values["tunnel"]:
        fields.update(TunnelKey=metadata["key"], TunnelSrc=metadata["src"], TunnelDst=metadata["dst"])
        fields.update({} if before_5_2 else {"TunnelTOS": metadata["tos"], "TunnelTTL": metadata["ttl"]})
    fields.update(EthSrc=flow_values["src_mac"], EthDst=flow_values["dst_mac"], EtherType=flow_values["ethertype"])
    if flow_values["vlan"] is not None:
        fields.update(VlanId=[flow_values["vlan"] | flow_values["pcp"] << 13])
    if flow_values["ethertype"] == 0x0806:
        fields.update(NetworkSrc=flow_values["src"], NetworkDst=flow_values["dst"], NetworkProto=flow_values["arp"])
    elif flow_values["src"]:
        fields.update(NetworkSrc=flow_values["src"], NetworkDst=flow_values["dst"], NetworkProto=flow_values["protocol"])
        ttl = mm_dpctl.signed(flow_values["ttl"], 8) if before_5_2 else flow_values["ttl"]
        fields.update(NetworkTTL=ttl, NetworkTOS=flow_values["tos"], FragmentType=FRAGMENTS[flow_values["fragment"]])
        if flow_values["protocol"] in (6, 17):
            fields.update(SrcPort=flow_values["src_port"], DstPort=flow_values["dst_port"])
        elif flow_values["protocol"] == 1:
            fields.update(SrcPort=flow_values["icmp_type"], DstPort=flow_values["icmp_code"])
    return fields


ACTIONS = {
    "output": lambda port: {"action": "Output", "port": port},
    "user": lambda socket: {"action": "ToUserspace", "socket": socket, "data": None},
    "pop_vlan": lambda: {"action": "PopVLAN"},
    "push_vlan": lambda vlan, pcp: {"action": "PushVLAN", "tpid": 0x8100, "tci": vlan | 0x1000 | pcp << 13},
    "set_tunnel": lambda tunnel: {"action": "SetKey", "key": tunnel_key(tunnel)},
    "set_mac": lambda src, dst: {"action": "SetKey", "key": key("Ethernet", src=src, dst=dst)},
    "set_ipv4": lambda src, dst, ip, ttl: {"action": "SetKey", "key": key("IPv4", src=src, dst=dst, proto=ip, tos=0, ttl=ttl, frag=0)},
    "set_ports": lambda kind, src, dst: {"action": "SetKey", "key": key(kind, src=src, dst=dst)},
}


def midonet(flow_values: dict[str, Any], layout: str) -> str:
    """Format the flow as mm-dpctl prints it."""
    keys = keys_of(flow_values)
    masks = [None if layout == OLD else mask_of(item, bool(flow_values["wild"] & 1)) for item in keys]
    flags = mm_dpctl.flag_names(flow_values["flags"] if flow_values["protocol"] == 6 and flow_values["packets"] else 0)
    rest = {"packets": flow_values["packets"], "bytes": flow_values["bytes"], "tcp_flag_names": flags, "last_used_ms": flow_values["used"]}
    if layout == OLD:  # it prints no zeros
        rest = {name: value or None for name, value in rest.items()}
    rest["actions"] = [ACTIONS[kind](*values) for kind, *values in flow_values["actions"]]
    if layout == NEW:
        return mm_dpctl.flow_b({"match": match_of(flow_values, bool(flow_values["wild"] & 2)), "mask": masks, **rest})
    return mm_dpctl.flow_a({"keys": keys, "masks_per_key": masks, **rest})


# --- dumps -----------------------------------------------------------------------------------------------------------------------


def dump(flows: list[dict[str, Any]], layout: str, announced: int | None = None) -> bytes:
    """Format a complete dump. `announced` overrides the flow count in its header."""
    number = len(flows) if announced is None else announced
    word = "flow" if layout == NEW and number == 1 else "flows"
    return (f"{number} {word}\n" + "".join(midonet(flow_values, layout) for flow_values in flows)).encode()


# --- truth -----------------------------------------------------------------------------------------------------------------------


def shown(flow_values: dict[str, Any], layout: str) -> dict[str, set]:
    """Return the flow's searchable values in this layout, by filter criterion."""
    tunnels = [item[1] for item in flow_values["actions"] if item[0] == "set_tunnel"]
    has_ports = flow_values["ethertype"] in (0x0800, 0x86DD) and flow_values["protocol"] in PORTS
    # FlowMatch has no ports of SCTP.
    has_ports = has_ports and not (layout == NEW and flow_values["protocol"] == 132)
    found = {
        "src": {flow_values["src"]} - {None},
        "dst": {flow_values["dst"]} - {None},
        "src_mac": {flow_values["src_mac"]},
        "dst_mac": {flow_values["dst_mac"]},
        "src_port": {flow_values["src_port"]} if has_ports else set(),
        "dst_port": {flow_values["dst_port"]} if has_ports else set(),
        "tunnel_key": {item["key"] for item in [*tunnels, *([flow_values["tunnel"]] if flow_values["tunnel"] else [])]},
        "in_port": {flow_values["in_port"]},
        "out_port": {item[1] for item in flow_values["actions"] if item[0] == "output"},
    }
    found["address"] = found["src"] | found["dst"]
    found["mac"] = found["src_mac"] | found["dst_mac"]
    found["port"] = found["src_port"] | found["dst_port"]
    return found


def sums(flows: list[dict[str, Any]], layout: str) -> dict[str, Any]:
    """Return the flows' totals under the keys that the reducer uses."""
    tables: dict[str, dict] = {name: {} for name in ("in_ports", "out_ports", "tunnel_peers", "ethertypes", "drops")}

    def add(table: str, name: object, flow_values: dict[str, Any]) -> None:
        entry = tables[table].setdefault(name, [0, 0, 0])
        for at, value in enumerate((1, flow_values["packets"], flow_values["bytes"])):
            entry[at] += value

    for flow_values in flows:
        add("in_ports", flow_values["in_port"], flow_values)
        any_ethertype = layout != OLD and not flow_values["wild"] & 1
        add("ethertypes", None if any_ethertype else f"0x{flow_values['ethertype']:04x}", flow_values)
        for port in {action[1] for action in flow_values["actions"] if action[0] == "output"}:
            add("out_ports", port, flow_values)
        for peer in {action[1]["dst"] for action in flow_values["actions"] if action[0] == "set_tunnel"}:
            add("tunnel_peers", (peer, "to"), flow_values)
        if flow_values["tunnel"]:
            add("tunnel_peers", (flow_values["tunnel"]["src"], "from"), flow_values)
        if not flow_values["actions"]:
            add("drops", flow_values["in_port"], flow_values)
    return {
        "flows": len(flows),
        "packets": sum(flow_values["packets"] for flow_values in flows),
        "bytes": sum(flow_values["bytes"] for flow_values in flows),
        "never_used": sum(flow_values["used"] == 0 for flow_values in flows),
        **tables,
    }
