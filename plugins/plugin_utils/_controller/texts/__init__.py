# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the sentences of screens and reports share: plurals, alternatives, and the display names of terms.

A sentence stands in the code that decides it, as a plain string, an f-string, or a template string for sentence(). One with a command
goes through shell.advice() instead. Brackets never nest: a reason may have its own, so it goes after a colon or semicolon.

plain.py sanitises and wraps text for display, and clauses.py splits long messages.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from string.templatelib import Interpolation, Template

# Any other noun takes an "s".
_PLURALS = {"check needs": "checks need", "prefix": "prefixes"}
# What something is used for, and the states of a BGP session. A check writes them with {used_for:words}.
_TERMS = {
    "idle_admin": "idle after a shutdown",
    "idle_max_prefixes": "idle at the prefix limit",
    "open_confirm": "OpenConfirm",
    "open_sent": "OpenSent",
    "agent": "the agent's data",
    "cassandra": "Cassandra",
    "default_route": "the default route",
    "trunk": "a VLAN trunk",
    "gateway": "the gateway",
    "minion": "the agent's flow state",
    "vm": "a VM",
    "log": "logs",
    "system": "the system",
    "tunnel": "tunnels",
    "uplink": "the uplink",
    "zookeeper": "ZooKeeper",
    "zookeeper_election": "ZooKeeper elections",
    "nova": "Nova's metadata API",
    "cassandra_gossip": "Cassandra's gossip",
    "zookeeper_peers": "ZooKeeper replication",
}
_FIELD_LABELS = {
    "admin_state_up": "admin state",
    "enable_dhcp": "DHCP",
    "enable_snat": "SNAT",
    "port_security_enabled": "port security",
    "interface_name": "interface",
    "ip_addr_ports": "members",
    "port_range_min": "first port",
    "port_range_max": "last port",
    "dst": "destination",
    "src": "source",
    "addr": "address",
    "as": "AS",
    "bgp": "BGP",
    "cidr": "CIDR",
    "dhcp": "DHCP",
    "dns": "DNS",
    "ip": "IP",
    "ips": "IPs",
    "mac": "MAC",
    "mtu": "MTU",
    "vlan": "VLAN",
}


def sentence(*alternatives: Template) -> str:
    """Render the first template that has no empty or zero value, or else the last.

    An integer gets thousands separators, and its format is a noun: t"{n:host}" gives "1 host" or "1,200 hosts".
    """
    return "".join(part if isinstance(part, str) else value_in_words(part) for part in first_complete(alternatives))


def first_complete(alternatives: Sequence[Template]) -> Template:
    """Return the first template that has no empty or zero value, or else the last."""
    return next((template for template in alternatives if all(template.values)), alternatives[-1])


def value_in_words(field: Interpolation[object]) -> str:
    """Format a value of a template as sentence() does."""
    if not isinstance(field.value, int):
        return str(field.value)
    return count(field.value, field.format_spec) if field.format_spec else f"{field.value:,}"


def count(number: int, noun: str) -> str:
    """Format a number with the singular or plural of a noun: "1 host", "10,000 hosts"."""
    return f"1 {noun}" if number == 1 else f"{number:,} {_PLURALS.get(noun, f'{noun}s')}"


def and_more(text: str, omitted: int) -> str:
    """Append how many others there are, as in "eth0 is down (and 2 more)", unless there are none."""
    return f"{text} (and {omitted:,} more)" if text and omitted else text


def term(value: object) -> str:
    """Return the display form of a fact's value, such as "OpenSent" for open_sent, or the value itself if it has none."""
    return _TERMS.get(str(value), str(value))


def field_label(name: str) -> str:
    """Turn the name of a field into words: "fixed_ip_address" becomes "fixed IP address", and "hostId" becomes "host"."""
    snake_case = re.sub(r"(?<=[a-z])(?=[A-Z])", "_", name).lower()
    without_id = re.sub(r"_id(?=s?$)", "", snake_case)
    return _FIELD_LABELS.get(without_id) or " ".join(_FIELD_LABELS.get(word, word) for word in without_id.split("_"))


def switch_state(name: str, is_on: bool) -> str:
    """Return the value of a boolean field in words: "up" or "down" for an administrative state, and otherwise "on" or "off"."""
    if_on, if_off = ("up", "down") if name.endswith(("_up", "Up")) else ("on", "off")
    return if_on if is_on else if_off
