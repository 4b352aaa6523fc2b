"""The host's real interfaces and flows, in the form that formats.mm_dpctl prints.

What MidoNet's datapath would do is done by a bridge (br-overlay) with the devices of the virtual machines and a VXLAN tunnel, both
of the kernel or of Open vSwitch. Each flow is counted where it enters the bridge, by nftables or by Open vSwitch: the numbers are
real. The lab counts what one sender says to one receiver over one protocol, or one connection under a security group, and forgets
it after a minute. flows.py merges these streams into the flows of a real agent.
"""

import json
import subprocess
import time
from pathlib import Path

from formats import agent_ports

from standin import flows, openvswitch
from standin.interfaces import group, members
from standin.policy import CREATED_GROUP, DROPPED, ROUTER, TRACKED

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
ARP = "ether saddr . ether daddr . arp saddr ip . arp daddr ip . arp operation"
ARP_TYPE = "ether_addr . ether_addr . ipv4_addr . ipv4_addr . arp_op"
CONNECTION = "ip saddr . ip daddr . ip protocol . th sport . th dport"
CONNECTION_TYPE = "ipv4_addr . ipv4_addr . inet_proto . inet_service . inet_service"
# A lookup also increments the counter of an element, so hits are looked up in a set without counters.
RULES = """\
    iifname "{interface}" ether type ip {flow} @known counter name hits update @known {{ {flow} }} accept
    iifname "{interface}" ether type ip counter name misses add @known {{ {flow} }}
"""


def _counting(interface):
    """Yield (set, type, rule) for each nftables set that counts an interface's packets.

    Each mark (see policy.py) has its own set, INTERFACE/MARK, and connections are counted without MAC addresses in
    INTERFACE/MARK/ports. Other layouts have crashed nft 1.0.6. INTERFACE/arp counts the ARP packets that are not dropped.
    """
    passing = f'    iifname "{interface}" ether type arp meta mark & {DROPPED} == 0'
    yield f"{interface}/arp", ARP_TYPE, f"{passing} update @{interface}/arp {{ {ARP} }}\n"
    for mark in MARKS:
        name, which = f"{interface}/{mark}", f'    iifname "{interface}" ether type ip meta mark {mark}'
        yield name, FLOW_TYPE, f"{which} update @{name} {{ {FLOW} }}\n"
        if mark & TRACKED:
            yield f"{name}/ports", CONNECTION_TYPE, f"{which} ip protocol {{ tcp, udp }} update @{name}/ports {{ {CONNECTION} }}\n"


def _sets(interface):
    return "".join(SET.format(name=name, fields=fields, seconds=FLOW_SECONDS) for name, fields, _ in _counting(interface))


def _rules(interface):
    return "".join(rule for _, _, rule in _counting(interface)) + RULES.format(interface=interface, flow=FLOW)


def flows_of(interface, sets):
    """Return {(MACs, addresses, protocol, mark, ports if any): counters} of one interface, from {set: {key: counters}}."""
    found = {(*flow, 0): counters for flow, counters in sets.get(f"{interface}/arp", {}).items()}
    for mark in MARKS:
        counted = sets.get(f"{interface}/{mark}", {})
        # Connection tracking reads a ping's identifier, which the kernel cannot match. So it has no flow, even if it is dropped.
        hidden = ("icmp", "tcp", "udp") if mark & TRACKED else ()
        found |= {(*flow, mark): counters for flow, counters in counted.items() if flow[4] not in hidden}
        by_addresses = {flow[2:]: flow for flow in counted}
        for key, counters in sets.get(f"{interface}/{mark}/ports", {}).items():
            if flow := by_addresses.get(key[:3]):
                found[(*flow, mark, *key[3:])] = counters
    return found


def _output(*command):
    return subprocess.run(command, stdout=subprocess.PIPE, check=True, text=True).stdout


def ports(lab):
    """Return the datapath's built-in and bound ports as (number, name, type, interface or None)."""
    overlay = agent_ports.VXLAN_PORT if lab["zone"]["type"] == "vxlan" else agent_ports.GRE_PORT
    fixed = [(port.name, port.type, TUNNEL if port.name == overlay else None) for port in agent_ports.built_in(lab["version"])]
    plugged = [(len(fixed) + number, interface, "NetDev", interface) for interface, number in members(lab).items()]
    return [(number, *port) for number, port in enumerate(fixed)] + sorted(plugged)


def _counters(lab, interface):
    """Return a port's counters, from the kernel or Open vSwitch. A port without a link has none."""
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

    Return all the interfaces that are now counted.
    """
    there = {TUNNEL} | {interface for interface in members(lab) if group(interface) not in (None, CREATED_GROUP)}
    if new := sorted(there - known):
        table = TABLE.format(
            seconds=FLOW_SECONDS,
            sets="".join(map(_sets, new)),
            rules="".join(map(_rules, new)),
        )
        subprocess.run(["/usr/sbin/nft", "-f", "-"], input=table, check=False, text=True)
    return known | there


def accounted():
    """Return the interfaces whose flows the kernel counts."""
    return frozenset(one["set"]["name"].split("/")[0] for one in _table() if "set" in one)


def forget():
    """Remove all flows, as the agent removes those that a change of the topology makes invalid."""
    flush = "".join(f"flush set bridge midonet {one['set']['name']}\n" for one in _table() if "set" in one)
    subprocess.run(["/usr/sbin/nft", "-f", "-"], input=flush, check=False, text=True)
    flows.LEDGER.unlink(missing_ok=True)


def _table():
    try:
        return json.loads(_output("/usr/sbin/nft", "-j", "list", "table", "bridge", "midonet"))["nftables"]
    except (subprocess.CalledProcessError, ValueError):
        return []


def _counted(lab):
    """Read the counters as ({interface: {flow: (packets, bytes of frames, idle seconds)}}, hits, misses)."""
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
    counted = {interface: flows_of(interface, sets) for interface in there if interface}
    hits, misses = totals["hits"], totals["misses"]
    if lab["tunnels"] == "openvswitch":
        more = openvswitch.lookups()
        return {**counted, **openvswitch.flows()}, hits + more[0], misses + more[1]
    return counted, hits, misses


def _where(lab):
    """Return {hardware address: (interface, tunnel address or None)} as the bridge knows it."""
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


def _installed(lab, counted):
    """Return the flows that an agent would have for the counted traffic, least recently used first."""
    numbers = {interface: number for number, _, _, interface in ports(lab) if interface}
    # `service outside`: what passes the router's cable is shown as passing the uplink.
    if ROUTER in numbers and flows.UPLINK in numbers:
        numbers[ROUTER] = numbers.pop(flows.UPLINK)
    counts = {
        flows.Stream(interface, *fields): flows.Count(*counters)
        for interface in numbers
        for fields, counters in counted.get(interface, {}).items()
    }
    switch = flows.Switch(numbers, _where(lab))
    installed, ledger = flows.installed(lab, switch, counts, flows.read_ledger(), int(time.monotonic() * 1000))
    flows.write_ledger(ledger)
    return installed


def dump(lab):
    """Return the flows for `mm-dpctl … dump`."""
    counted, _, _ = _counted(lab)
    return _installed(lab, counted)


def _link_of(name, interface):
    """Return the link whose counters a port shows. In a GRE zone the VXLAN link does the work of the GRE port."""
    if interface:
        return interface
    return None if name == TUNNEL else name


def datapath(lab):
    """Return the datapath for `mm-dpctl … show`."""
    counted, hits, misses = _counted(lab)
    return {
        "name": agent_ports.DATAPATH,
        "index": 5,
        "supports_megaflows": True,
        "stats": {"flows": len(_installed(lab, counted)), "hits": hits, "lost": 0, "misses": misses},
        "ports": [
            {"no": number, "name": name, "type": kind, "stats": _counters(lab, _link_of(name, interface))}
            for number, name, kind, interface in ports(lab)
        ],
    }
