"""The virtual topology as nftables rules, applied where a packet enters the cloud: at a VM's tap, or at a gateway's router device.

The VMs' rules only mark packets. datapath.py counts them with their marks, and then drops those marked DROPPED.
"""

import ipaddress
import re
import uuid

# Bits of the packet mark. TRACKED: the packet reached a security group, so the real agent would have looked up its connection.
DROPPED, TRACKED = 1, 2
ROUTER, TUNNEL = "router", "tnvxlan-overlay"
# forwarder.py carries the frames of the links in this group, and those in the tunnel whose MAC address has this prefix.
CREATED_GROUP, KEY_PREFIX = 77, "0e:6b"
# The router's address for source NAT; `service outside` uses the same.
SHARED_ADDRESS = "198.51.100.254"
RULE = re.compile(r"(in|out):(?:any|(icmp|tcp|udp)(?:(?<=tcp|udp)/(\d+)(?:-(\d+))?)?)(?::([\d./]+))?")
# There is no connection tracking: groups filter the packets that open a connection, and all others pass as replies.
OPENING = ("tcp flags & (syn | ack) == syn", "icmp type echo-request", "udp dport < 32768")
REFUSE = f"meta mark set meta mark | {DROPPED} accept"
TRACK = f"meta mark set {TRACKED}"


def parse(word):
    """Parse a rule such as in:tcp/22, out:any or in:udp/5000-5010:10.0.0.0/24 into Neutron's fields, or raise ValueError."""
    found = RULE.fullmatch(word)
    if not found:
        raise ValueError(f"not a rule: {word}")
    direction, protocol, low, high, prefix = found.groups()
    low, high = (int(low), int(high or low)) if low else (None, None)
    if low is not None and not low <= high <= 65535:
        raise ValueError(f"not a port range: {word}")
    return {
        "direction": "ingress" if direction == "in" else "egress", "protocol": protocol, "port_range_min": low, "port_range_max": high,
        "remote_ip_prefix": prefix and str(ipaddress.ip_network(prefix)),
    }  # fmt: skip


def derived_id(port, name):
    """Derive a stable ID for an object that belongs to a port."""
    return str(uuid.uuid5(uuid.UUID(port), name))


def group(words):
    """Return the fields that give a VM's port a security group with these rules."""
    return {"rules": [parse(word) for word in words], "lost": [], "stale": None}


def lose(vm, word):
    """Return the fields that make MidoNet lose a rule that Neutron keeps, or raise ValueError if the VM has no such rule."""
    if parse(word) not in vm.get("rules", ()):
        raise ValueError(f"the group of {vm['address']} has no rule {word}")
    return {"lost": [*vm["lost"], vm["rules"].index(parse(word))]}


def stale(words):
    """Return the fields that make agents enforce these rules, whatever the API shows."""
    return {"stale": [parse(word) for word in words]}


def _enforced(vm):
    if vm["stale"] is not None:
        return vm["stale"]
    return [rule for number, rule in enumerate(vm["rules"]) if number not in vm["lost"]]


def _match(rule):
    words = ["ether type ip"]
    if rule["remote_ip_prefix"]:
        words.append(f"ip {'saddr' if rule['direction'] == 'ingress' else 'daddr'} {rule['remote_ip_prefix']}")
    if rule["protocol"]:
        words.append(f"ip protocol {rule['protocol']}")
    if rule["port_range_min"] is not None:
        words.append(f"th dport >= {rule['port_range_min']} th dport <= {rule['port_range_max']}")
    return " ".join(words)


def _filter(vm, direction, selector):
    """Return the nftables rules for one direction of a VM's security group, for the packets that `selector` matches."""
    allowed = [f"{selector} {_match(rule)} return" for rule in _enforced(vm) if rule["direction"] == direction]
    return [*allowed, *(f"{selector} {opening} {REFUSE}" for opening in OPENING)]


def _sender(vm, tap):
    selector = f'iifname "{tap}"'
    if vm.get("state") == "down":
        return [f"{selector} {REFUSE}"]
    if "rules" not in vm:
        return []
    spoofed = [f"{selector} ether saddr != {vm['mac']} {REFUSE}", f"{selector} ip saddr != {vm['address']} {REFUSE}"]
    return [*spoofed, f"{selector} {TRACK}", *_filter(vm, "egress", selector)]


def _receiver(vm):
    selector = f"ether daddr {vm['mac']}"
    if vm.get("state") == "down":
        return [f"{selector} {REFUSE}"]
    return [f"{selector} {TRACK}", *_filter(vm, "ingress", selector)] if "rules" in vm else []


def chains(topology, host_id):
    """Return a host's {chain: rules}, which filter in the agent's order: sender's port, network, receiver's port."""
    vms = topology["vm_ports"]
    uplinks = {uplink["port"] for uplink in topology["uplinks"]}
    taps = {row["port"]: row["interface"] for row in topology["bindings"] if row["host_id"] == host_id and row["port"] not in uplinks}
    entrances = ", ".join(f'"{name}"' for name in [ROUTER, *taps.values()])
    return {
        "sender": [rule for vm in vms if vm["port"] in taps for rule in _sender(vm, taps[vm["port"]])],
        "receiver": [rule for vm in vms for rule in _receiver(vm)],
        "entrance": [
            f"iifgroup {CREATED_GROUP} drop",
            # A key is the source when the tunnel itself answers that a packet is too large.
            *(f"ether {field} & ff:ff:00:00:00:00 == {KEY_PREFIX}:00:00:00:00 drop" for field in ("daddr", "saddr")),
            # Packets from a tunnel were filtered by the host that sent them.
            f"iifname != {{ {entrances} }} accept",
            "jump sender",
            *([REFUSE] if topology.get("network_state") == "down" else []),
            "jump receiver",
        ],
        "verdict": [f"meta mark & {DROPPED} != 0 drop", "meta mark set 0"],
        "leaving": [f"oifgroup {CREATED_GROUP} drop"],
    }


def script(topology, host_id):
    """Return the input for `nft -f` that replaces a host's rules.

    Flows are counted between the two prerouting hooks, at priority 0.
    """
    hooks = {"entrance": "prerouting priority -10", "verdict": "prerouting priority 10", "leaving": "postrouting priority 0"}
    lines = ["add table bridge midonet"]
    for name, rules in chains(topology, host_id).items():
        hook = f" {{ type filter hook {hooks[name]}; }}" if name in hooks else ""
        lines += [f"add chain bridge midonet {name}{hook}", f"flush chain bridge midonet {name}"]
        lines += [f"add rule bridge midonet {name} {rule}" for rule in rules]
    return "\n".join(lines) + "\n"


def behind_source_nat(topology):
    """Return the addresses of the VMs whose floating IP was removed."""
    return [vm["address"] for vm in topology["vm_ports"] if vm.get("floating") == "none"]


def nat_script(topology):
    """Return the input for `nft -f` in a gateway's routing namespace that fills the SNAT address set of `service outside`."""
    lines = ["add table ip floating", "add set ip floating shared { type ipv4_addr; }", "flush set ip floating shared"]
    return "\n".join([*lines, *(f"add element ip floating shared {{ {address} }}" for address in behind_source_nat(topology))]) + "\n"
