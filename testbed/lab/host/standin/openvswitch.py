"""Counters, flows and forwarding from Open vSwitch, in labs where it carries the tunnels."""

import ipaddress
import re
import subprocess

BRIDGE = "br-overlay"
TUNNEL = "tnvxlan-overlay"
# What Open vSwitch calls a tunnel's port in its datapath.
TUNNEL_PORT = re.compile(r"vxlan_sys_\d+")
FLOW = re.compile(r"in_port\((?P<port>[^)]+)\).*\beth\(src=(?P<src>[0-9a-f:]+),dst=(?P<dst>[0-9a-f:]+)\),eth_type\(0x0800\),"
                  r"ipv4\(src=(?P<ip_src>[\d.]+),dst=(?P<ip_dst>[\d.]+),proto=(?P<proto>\d+),.*"
                  r"packets:(?P<packets>\d+), bytes:(?P<bytes>\d+), used:(?:(?P<idle>[\d.]+)s|never)")  # fmt: skip
# The tunnel's far end is shown as a number.
RULE_REMOTE = re.compile(r"dl_dst=(?P<mac>[0-9a-f:]{17}) .*load:(?P<peer>0x[0-9a-f]+)->NXM_NX_TUN_IPV4_DST")
RULE_LOCAL = re.compile(r"dl_dst=(?P<mac>[0-9a-f:]{17}) .*output:\"?(?P<port>[^\",]+)\"?$", re.M)


def _output(*command):
    """Run a tool and return its output, or "" if it fails or times out."""
    try:
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=True, text=True, timeout=5).stdout
    except (subprocess.SubprocessError, OSError):
        return ""


def numbers():
    """Return {interface: OpenFlow port number} for the overlay bridge."""
    output = _output(
        "ovs-vsctl", "--timeout=3", "--format=csv", "--", "--columns=name,ofport", "list", "interface", "--", "list-ports", BRIDGE
    )
    numbered = {name: int(number) for name, number in re.findall(r'^"?([^",]+)"?,(\d+)$', output, re.M)}
    return {name: numbered[name] for name in output.splitlines() if name in numbered}


def statistics(interface):
    """Return a port's counters under Open vSwitch's names, such as rx_packets and tx_bytes."""
    output = _output("ovs-vsctl", "--timeout=3", "get", "interface", interface, "statistics")
    return {name: int(value) for name, value in re.findall(r"(\w+)=(\d+)", output)}


def flows():
    """Return the datapath's IPv4 flows by input interface, merging those that differ only in TCP or UDP ports.

    Returns:
        {interface: {(source MAC, destination MAC, source IP, destination IP, protocol): [packets, frame bytes, idle seconds]}}.
    """
    found = {}
    for match in FLOW.finditer(_output("ovs-appctl", "--timeout=3", "dpctl/dump-flows", "--names")):
        interface = TUNNEL if TUNNEL_PORT.fullmatch(match["port"]) else match["port"]
        key = (match["src"], match["dst"], match["ip_src"], match["ip_dst"], int(match["proto"]))
        packets, size, idle = found.setdefault(interface, {}).get(key, (0, 0, None))
        since = float(match["idle"] or 0)
        found[interface][key] = [packets + int(match["packets"]), size + int(match["bytes"]), since if idle is None else min(idle, since)]
    return found


def lookups():
    """Return the flow table's (hits, misses)."""
    match = re.search(r"lookups: hit:(\d+) missed:(\d+)", _output("ovs-appctl", "--timeout=3", "dpctl/show"))
    return (int(match[1]), int(match[2])) if match else (0, 0)


def places():
    """Return where the OpenFlow rules send frames, as {MAC address: (interface, tunnel address or None)}."""
    output = _output("ovs-ofctl", "--names", "dump-flows", BRIDGE)
    here = {match["mac"]: (match["port"], None) for match in RULE_LOCAL.finditer(output)}
    return {**here, **{match["mac"]: (TUNNEL, str(ipaddress.ip_address(int(match["peer"], 16)))) for match in RULE_REMOTE.finditer(output)}}
