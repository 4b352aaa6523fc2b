"""The host's real interfaces and flows, in the form that formats.mm_dpctl prints.

What MidoNet's datapath would do is done by a bridge (br-overlay) with the devices of the virtual machines and a VXLAN tunnel, both
of the kernel or of Open vSwitch. Each flow is counted where it enters the bridge, by nftables or by Open vSwitch: the numbers are
real. A flow is what one sender says to one receiver over one protocol, or one connection under a security group. It is forgotten
after a minute, as MidoNet forgets it.
"""

import json
import subprocess
import time
from pathlib import Path

from standin import openvswitch
from standin.interfaces import members
from standin.policy import DROPPED, ROUTER, TRACKED

FLOW_SECONDS = 60
COUNTERS = ["rxPackets", "txPackets", "rxBytes", "txBytes", "rxErrors", "txErrors", "rxDropped", "txDropped"]
TUNNEL = openvswitch.TUNNEL
ETHERNET_HEADER = 14
MARKS = (0, DROPPED, TRACKED, TRACKED | DROPPED)
TABLE = """\
table bridge midonet {{
  counter hits {{ }}
  counter misses {{ }}
  set known {{
    type ether_addr . ether_addr . ipv4_addr . ipv4_addr . inet_proto
    flags dynamic,timeout
    timeout {seconds}s
  }}
{sets}
  chain prerouting {{
    type filter hook prerouting priority 0
{rules}
  }}
}}
"""
SET = """\
  set {name} {{
    type {fields}
    flags dynamic,timeout
    counter
    timeout {seconds}s
    size 20000
  }}
"""
FLOW = "ether saddr . ether daddr . ip saddr . ip daddr . ip protocol"
FLOW_TYPE = "ether_addr . ether_addr . ipv4_addr . ipv4_addr . inet_proto"
CONNECTION = "ip saddr . ip daddr . ip protocol . th sport . th dport"
CONNECTION_TYPE = "ipv4_addr . ipv4_addr . inet_proto . inet_service . inet_service"
# A lookup also increments the counter of an element, so hits are looked up in a set without counters.
RULES = """\
    iifname "{interface}" ether type ip {flow} @known counter name hits update @known {{ {flow} }} accept
    iifname "{interface}" ether type ip counter name misses add @known {{ {flow} }}
"""


def _counting(interface):
    """(set, type, rule) for each set that counts an interface's packets.

    Each mark (see policy.py) has its own set, INTERFACE/MARK, and connections are counted without MAC addresses in
    INTERFACE/MARK/ports. Other layouts have crashed nft 1.0.6.
    """
    for mark in MARKS:
        name, which = f"{interface}/{mark}", f'    iifname "{interface}" ether type ip meta mark {mark}'
        yield name, FLOW_TYPE, f"{which} update @{name} {{ {FLOW} }}\n"
        if mark & TRACKED and interface != TUNNEL:
            yield f"{name}/ports", CONNECTION_TYPE, f"{which} ip protocol {{ tcp, udp }} update @{name}/ports {{ {CONNECTION} }}\n"


def _sets(interface):
    return "".join(SET.format(name=name, fields=fields, seconds=FLOW_SECONDS) for name, fields, _ in _counting(interface))


def _rules(interface):
    return "".join(rule for _, _, rule in _counting(interface)) + RULES.format(interface=interface, flow=FLOW)


def flows_of(interface, sets):
    """{(MACs, addresses, protocol, mark, ports if any): counters} of one interface, from {set: {key: counters}}."""
    found = {}
    for mark in MARKS:
        counted = sets.get(f"{interface}/{mark}", {})
        # Connection tracking reads a ping's identifier, which the kernel cannot match. So it has no flow, even if it is dropped.
        hidden = ("icmp", "tcp", "udp") if mark & TRACKED and interface != TUNNEL else ()
        found |= {(*flow, mark): counters for flow, counters in counted.items() if flow[4] not in hidden}
        by_addresses = {flow[2:]: flow for flow in counted}
        for key, counters in sets.get(f"{interface}/{mark}/ports", {}).items():
            if flow := by_addresses.get(key[:3]):
                found[(*flow, mark, *key[3:])] = counters
    return found


def _output(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, check=True, text=True).stdout


def ports(lab):
    """The datapath's built-in and bound ports as (number, name, type, interface or None)."""
    version = tuple(int(part) for part in lab["version"].split(".")[:2])
    vxlan = lab["zone"]["type"] == "vxlan"
    fixed = [("midonet", "Internal", None), ("tngre-overlay", "Gre", None if vxlan else TUNNEL), ("tnvxlan-overlay", "VXLan", TUNNEL if vxlan else None),
             ("tnvxlan-vtep", "VXLan", None)]  # fmt: skip
    if lab["generation"] == "v5" and version >= (5, 2):
        fixed.append(("tnvxlan-recirc", "VXLan", None))
    if lab["generation"] == "v5" and version >= (5, 4):
        fixed.append(("tnvxlan-fip64", "VXLan", None))
    plugged = [(len(fixed) + number, interface, "NetDev", interface) for interface, number in members(lab).items()]
    return [(number, *port) for number, port in enumerate(fixed)] + sorted(plugged)


def _counters(lab, interface):
    """A port's counters, from the kernel or Open vSwitch. The agent's own ports have none."""
    if interface == TUNNEL and lab["tunnels"] == "openvswitch":
        told = openvswitch.statistics(TUNNEL)
        return {name: told.get(f"{name[:2]}_{name[2:].lower()}", 0) for name in COUNTERS}
    values = []
    for name in COUNTERS:
        side, what = name[:2], name[2:].lower()
        try:
            values.append(int(Path(f"/sys/class/net/{interface}/statistics/{side}_{what}").read_text()))
        except OSError:
            values.append(0)
    return dict(zip(COUNTERS, values, strict=True))


def account(lab, known=frozenset()):
    """Start counting flows on interfaces that the kernel does not count yet. Open vSwitch counts its own.

    All that are counted now.
    """
    there = {interface for _, _, _, interface in ports(lab) if interface}
    if new := sorted(there - known):
        table = TABLE.format(
            seconds=FLOW_SECONDS,
            sets="".join(map(_sets, new)),
            rules="".join(map(_rules, new)),
        )
        subprocess.run(["/usr/sbin/nft", "-f", "-"], input=table, check=False, text=True)
    return known | there


def accounted():
    """The interfaces whose flows the kernel counts."""
    return frozenset(one["set"]["name"].split("/")[0] for one in _table() if "set" in one)


def forget():
    """Remove all flows, as the agent removes those that a change of the topology makes invalid."""
    flush = "".join(f"flush set bridge midonet {one['set']['name']}\n" for one in _table() if "set" in one)
    subprocess.run(["/usr/sbin/nft", "-f", "-"], input=flush, check=False, text=True)


def _table():
    try:
        return json.loads(_output("/usr/sbin/nft", "-j", "list", "table", "bridge", "midonet"))["nftables"]
    except (subprocess.CalledProcessError, ValueError):
        return []


def _counted(lab):
    """({interface: {flow: (packets, bytes of frames, idle seconds)}}, hits, misses) as it was counted."""
    there = {interface for _, _, _, interface in ports(lab)}
    sets, totals = {}, {"hits": 0, "misses": 0}
    for one in _table():
        if "counter" in one:
            totals[one["counter"]["name"]] = one["counter"]["packets"]
        if "set" in one and one["set"]["name"] != "known":
            sets[one["set"]["name"]] = {
                tuple(elem["val"]["concat"]): (elem["counter"]["packets"], elem["counter"]["bytes"] + ETHERNET_HEADER * elem["counter"]["packets"],
                                               FLOW_SECONDS - elem["expires"])
                for elem in (entry["elem"] for entry in one["set"].get("elem", []))
            }  # fmt: skip
    # The flows of an interface that was taken from the datapath went with it.
    flows = {interface: flows_of(interface, sets) for interface in there if interface}
    hits, misses = totals["hits"], totals["misses"]
    if lab["tunnels"] == "openvswitch":
        more = openvswitch.lookups()
        return {**flows, **openvswitch.flows()}, hits + more[0], misses + more[1]
    return flows, hits, misses


def _where(lab):
    """{hardware address: (interface, tunnel address or None)} as the bridge knows it."""
    if lab["tunnels"] == "openvswitch":
        return openvswitch.places()
    places = {}
    for entry in json.loads(_output("bridge", "-j", "fdb", "show")):
        if entry["mac"] == "00:00:00:00:00:00" or (entry.get("state") == "permanent" and "dst" not in entry):
            continue
        if "dst" in entry:
            places[entry["mac"]] = (TUNNEL, entry["dst"])
        elif entry.get("master") == "br-overlay" and entry["ifname"] != TUNNEL:
            places[entry["mac"]] = (entry["ifname"], None)
    return places


def _tunnel(lab, source, destination, ttl):
    return {"key": "Tunnel", "tun_id": lab["vni"], "ipv4_src": source, "ipv4_dst": destination, "tun_flag": 0, "ipv4_tos": 0, "ipv4_ttl": ttl}


def _actions(lab, numbers, place, came_by_tunnel=False):
    """Output to a local device or a tunnel, or drop. Tunnel packets for another host are dropped too."""
    if place is None or place[0] not in numbers or (came_by_tunnel and place[1]):
        return []
    interface, remote = place
    output = {"action": "Output", "port": numbers[interface]}
    if remote is None:
        return [output]
    return [{"action": "SetKey", "key": _tunnel(lab, lab["underlay"], remote, 255)}, output]


def flows(lab):
    """Recent flows and their actions, least recently used first."""
    counted, _, _ = _counted(lab)
    places, numbers = _where(lab), {interface: number for number, _, _, interface in ports(lab) if interface}
    now, found = int(time.monotonic() * 1000), []
    protocols = {"icmp": 1, "tcp": 6, "udp": 17}
    # `service outside`: what passes the router's cable is shown as passing the uplink.
    if ROUTER in numbers and "eth2" in numbers:
        numbers[ROUTER] = numbers.pop("eth2")
    for interface, number in numbers.items():
        for (source, destination, ip_source, ip_destination, protocol, *more), (packets, size, idle) in counted.get(interface, {}).items():
            # Open vSwitch's flows have no mark.
            mark, *ends = more or [0]
            proto = protocols.get(protocol, protocol if isinstance(protocol, int) else 255)
            sender = lab["senders"].get(source)
            tunnelled = interface == TUNNEL and sender is not None
            match = {"InputPortNumber": number}
            keys = [{"key": "Priority", "priority": 0}]
            masks = [{"key": "Priority", "priority": 0}]
            if tunnelled:
                match.update(TunnelKey=lab["vni"], TunnelSrc=sender, TunnelDst=lab["underlay"], TunnelTOS=0, TunnelTTL=64)
                keys.append(_tunnel(lab, sender, lab["underlay"], 64))
                masks.append({"key": "Tunnel", "tun_id": -1, "ipv4_src": "255.255.255.255", "ipv4_dst": "255.255.255.255", "tun_flag": 0,
                              "ipv4_tos": 0, "ipv4_ttl": 0})  # fmt: skip
            match.update(EthSrc=source, EthDst=destination, EtherType=0x800, NetworkSrc=ip_source, NetworkDst=ip_destination,
                         NetworkProto=proto, NetworkTTL=64, NetworkTOS=0, FragmentType="None")  # fmt: skip
            keys += [
                {"key": "InPort", "port": number},
                {"key": "Ethernet", "src": source, "dst": destination},
                {"key": "EtherType", "type": 0x800},
                {"key": "IPv4", "src": ip_source, "dst": ip_destination, "proto": proto, "tos": 0, "ttl": 64, "frag": 0},
            ]
            masks += [
                {"key": "InPort", "port": -1},
                {"key": "Ethernet", "src": "ff:ff:ff:ff:ff:ff", "dst": "ff:ff:ff:ff:ff:ff"},
                {"key": "EtherType", "type": 0xFFFF},
                {"key": "IPv4", "src": "255.255.255.255", "dst": "255.255.255.255", "proto": 255, "tos": 0, "ttl": 0, "frag": 255},
            ]
            if mark & TRACKED and tunnelled:
                masks[-1].update(src="0.0.0.0", dst="0.0.0.0", proto=0)
            if ends:
                match.update(SrcPort=ends[0], DstPort=ends[1])
                keys.append({"key": protocol.upper(), "src": ends[0], "dst": ends[1]})
                masks.append({"key": protocol.upper(), "src": 0xFFFF, "dst": 0xFFFF})
            actions = [] if mark & DROPPED else _actions(lab, numbers, places.get(destination), tunnelled)
            found.append({
                "keys": keys, "masks_per_key": masks, "match": match, "mask": masks, "actions": actions,
                "packets": packets, "bytes": size, "tcp_flag_names": [], "last_used_ms": now - int(1000 * idle),
            })  # fmt: skip
    return sorted(found, key=lambda flow: flow["last_used_ms"])


def datapath(lab):
    counted, hits, misses = _counted(lab)
    return {
        "name": "midonet",
        "index": 5,
        "supports_megaflows": True,
        "stats": {"flows": sum(map(len, counted.values())), "hits": hits, "lost": 0, "misses": misses},
        "ports": [{"no": number, "name": name, "type": kind, "stats": _counters(lab, interface)} for number, name, kind, interface in ports(lab)],
    }
