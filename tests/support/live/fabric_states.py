# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Designs and faults for the lab's fleet `fabric`. Each is a list of changes, and lists can be combined."""

from __future__ import annotations

from itertools import count, product
from typing import NamedTuple

# The agents' addresses end with 31 or more. Sparing the servers lets the next case start from a healthy cloud.
AGENTS = "ip saddr & 0.0.0.255 >= 0.0.0.31 ip daddr & 0.0.0.255 >= 0.0.0.31"
_RACKS = (1, 2, 3)
_SPINES = (1, 2, 3, 4)
_SWITCHES = (*(f"leaf{rack}" for rack in _RACKS), *(f"spine{spine}" for spine in _SPINES))
_COMPUTES = tuple(f"compute{number}" for number in range(1, 7))
_AGENT_HOSTS = ("gw1", "gw2", *_COMPUTES)
_PROBE = "udp dport 6677 @th,64,8 0"  # without the VNI flag
_tables = count()


class Change(NamedTuple):
    """A shell command for a host or switch, and the one that undoes it. Without that, the lab must be built again."""

    host: str
    do: str
    undo: str = ""


def _rules(host: str, hook: str, *rules: str, declarations: str = "") -> list[Change]:
    table = f"ip state{next(_tables)}"
    chain = f"chain rules {{ type filter hook {hook} priority 0; {'; '.join(rules)}; }}"
    return [Change(host, f"nft 'table {table} {{ {declarations}{chain}; }}'", f"nft delete table {table}")]


def forwarding(switch: str, *rules: str) -> list[Change]:
    """Apply nftables rules to what a switch forwards."""
    return _rules(switch, "forward", *rules)


def on_leaves(rule: str) -> list[Change]:
    """Apply a rule to what each leaf forwards."""
    return [change for rack in _RACKS for change in forwarding(f"leaf{rack}", rule)]


def on_link(switch: str, nic: str, rule: str) -> list[Change]:
    """Apply a rule to the agents' traffic that a switch forwards through a NIC, in both directions. The switch still answers traces."""
    return forwarding(switch, *(f"{side} {nic} {AGENTS} {rule}" for side in ("iifname", "oifname")))


def cable(rack: int, spine: int, rule: str) -> list[Change]:
    """Apply a rule to the agents' traffic on a cable, before its far end can answer a trace."""
    ends = ((f"leaf{rack}", f"eth{spine}"), (f"spine{spine}", f"eth{rack}"))
    return [change for switch, nic in ends for change in _rules(switch, "prerouting", f"iifname {nic} {AGENTS} {rule}")]


def outage_of_one_second(switch: str) -> list[Change]:
    """Let a switch drop UDP for one second, from the first probe on."""
    declarations = "set out { type inet_proto; flags dynamic, timeout; timeout 1s; }; "
    begin = f"{_PROBE} limit rate 1/hour burst 1 packets add @out {{ ip protocol }}"
    return _rules(switch, "forward", begin, "ip protocol @out drop", declarations=declarations)


def _setting(name: str, value: int, usual: int) -> list[Change]:
    return [Change(switch, f"sysctl -qw net.ipv4.{name}={value}", f"sysctl -qw net.ipv4.{name}={usual}") for switch in _SWITCHES]


def _address(switch: str, address: str, nic: str) -> Change:
    return Change(switch, f"ip addr add {address}/31 dev {nic}", f"ip addr del {address}/31 dev {nic}")


def _spraying(rack: int) -> list[Change]:
    leaf = f"leaf{rack}"
    changes = _rules(leaf, "prerouting", f"iifname eth5 {AGENTS} ip daddr != 172.16.{rack}.0/24 meta mark set numgen random mod 4 offset 1")
    for spine in _SPINES:
        hop = f"$(ip route show 10.255.0.{spine} | grep -o 'fe80[^ ]*')"
        route = f"ip -4 route replace default via inet6 {hop} dev eth{spine} table {spine}"
        changes.append(Change(leaf, f"{route}; ip rule add fwmark {spine} table {spine}", f"ip rule del fwmark {spine}"))
    return changes


NUMBERED_LINKS = [
    *(_address(f"spine{spine}", f"10.{spine}.{rack}.0", f"eth{rack}") for spine, rack in product(_SPINES, _RACKS)),
    *(_address(f"leaf{rack}", f"10.{spine}.{rack}.1", f"eth{spine}") for spine, rack in product(_SPINES, _RACKS)),
    *_setting("icmp_errors_use_inbound_ifaddr", 1, usual=0),
]
ADDRESS_HASH = _setting("fib_multipath_hash_policy", 0, usual=3)
SPRAYING = [change for rack in _RACKS for change in _spraying(rack)]
POLICER = on_leaves("iifname eth5 udp dport != 6677 meter hosts { ip saddr limit rate over 500/second burst 100 packets } drop")
ONLY_VALID_VXLAN = on_leaves(f"{_PROBE} drop")
CLOSED_PORT = [change for host in _AGENT_HOSTS for change in _rules(host, "input", "iifname eth1 udp dport 6699 drop")]
SPARE_ZONE = [Change("api1", "/opt/lab/nsdb spare-zone", "/opt/lab/nsdb restore")]
TRAFFIC = [Change(host, "/opt/lab/service overlay talk", "/opt/lab/service overlay hush") for host in _COMPUTES]
# With this version, the probes go to udp/6699.
_OLD_UNAME = r"""
printf '#!/bin/sh\n/usr/bin/uname "$@" | sed "s/%s/3.10.0/"\n' "$(uname -r)" >/usr/local/bin/uname
chmod +x /usr/local/bin/uname
ln -s "$(/usr/bin/uname -r)" /lib/modules/3.10.0
"""
OLD_KERNEL = [Change(host, _OLD_UNAME, "rm /usr/local/bin/uname /lib/modules/3.10.0") for host in _AGENT_HOSTS]
