"""List a host's network state, and compute the commands that restore an earlier listing."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator

import msgspec

from random_faults.channel import Channel

# One process lists all of these, because starting a program is slow on some hosts.
IP_LISTINGS = ("link show", "address show", "route show table all", "rule show", "neigh show nud permanent nud noarp", "neigh show proxy")
FIREWALL_TOOLS = ("iptables", "iptables-legacy", "arptables")
# iptables creates these in nftables on first use, and they stay behind empty.
IPTABLES_TABLES = ("filter", "nat", "mangle", "raw", "security")
# These follow from the link's carrier or its master.
DERIVED_FLAGS = {"LOWER_UP", "NO-CARRIER", "M-DOWN"}
# The kernel changes these by itself, or derives them from another key.
VOLATILE_SYSCTLS = re.compile(r"/(stable_secret|tcp_fastopen_key|nf_log/\d+|ipv6/conf/[^/]+/mtu)$")

LINK = re.compile(r"\d+: (?P<name>[^:@ ]+)\S*: <(?P<flags>[^>]*)> mtu (?P<mtu>\d+)")
LINK_SETTING = re.compile(r"\b(?:master|mode|group|qlen|brd|alias|protodown) [^\s\\]+")
MAC = re.compile(r"link/(?:ether|loopback) (\S+)")
ADDRESS = re.compile(r"\d+: (?P<link>\S+) +inet (?P<address>.*? scope \S+)")
RULE = re.compile(r"(?P<priority>\d+):\t(?P<rule>.*)")
NEIGHBOUR = re.compile(r"(?P<entry>\S+ dev \S+)(?P<mac> lladdr \S+)?.* (?P<state>PERMANENT|NOARP|proxy)$")
AUTOMATIC_NEIGHBOUR = re.compile(r"(dev lo|lladdr (01:00:5e|ff:ff:ff)\S+) .*NOARP|^0\.0\.0\.0 ")


class Item(msgspec.Struct, frozen=True):
    """One piece of state, with the commands that create and remove it where there are any."""

    text: str
    create: str = ""
    remove: str = ""


class State(msgspec.Struct, frozen=True):
    items: tuple[Item, ...]
    sysctls: dict[str, str]


def sysctl_command(key: str, value: str) -> str:
    return f"echo {shlex.quote(value)} >/proc/sys/{key}"


def _link(line: str, link: re.Match[str]) -> Item:
    flags = sorted(set(link["flags"].split(",")) - DERIVED_FLAGS)
    address = "".join(f" address {mac}" for mac in MAC.findall(line))
    settings = f"dev {link['name']} mtu {link['mtu']}{address} {'up' if 'UP' in flags else 'down'}"
    return Item(" ".join(["link", settings, *flags, *LINK_SETTING.findall(line)]), f"ip link set {settings}")


def _neighbour(neighbour: re.Match[str]) -> Item:
    entry, state = neighbour["entry"], neighbour["state"].lower()
    if state == "proxy":
        return _ip_object("neigh", f"proxy {entry}")
    return _ip_object("neigh", f"{entry}{neighbour['mac'] or ''} nud {state}")


def _ip_object(kind: str, words: str) -> Item:
    # `route add` refuses a second route to a destination.
    verb = {"route": "append", "neigh": "replace"}.get(kind, "add")
    return Item(f"{kind} {words}", f"ip {kind} {verb} {words}", f"ip {kind} del {words}")


def _ip_item(line: str) -> Item:
    if link := LINK.match(line):
        return _link(line, link)
    if address := ADDRESS.match(line):
        return _ip_object("address", f"{address['address']} dev {address['link']}")
    if rule := RULE.match(line):
        return _ip_object("rule", f"pref {rule['priority']} {rule['rule']}")
    if neighbour := NEIGHBOUR.match(line):
        return _neighbour(neighbour)
    return _ip_object("route", " ".join(word for word in line.split() if word not in ("linkdown", "\\")))


def ip_items(listing: str) -> list[Item]:
    """Parse the output of IP_LISTINGS."""
    lines = [line.strip() for line in listing.splitlines()]
    items = [_ip_item(line) for line in lines if line and not AUTOMATIC_NEIGHBOUR.search(line)]
    # A route through a gateway can only be added after the route to that gateway.
    return sorted(items, key=lambda item: " via " in item.text)


def firewall_items(tool: str, listing: str) -> Iterator[Item]:
    """Parse the output of a command such as iptables-save."""
    command = tool
    for line in listing.splitlines():
        if line.startswith("*"):
            command = f"{tool} -t {line[1:]}"
        elif line.startswith("-A "):
            yield Item(f"{command} {line}", f"{command} {line}", f"{command} -D {line[3:]}")
        elif policy := re.match(r":(\S+) DROP", line):
            drop = f"{command} -P {policy[1]} DROP"
            yield Item(drop, drop, f"{command} -P {policy[1]} ACCEPT")


def _nft_items(listing: str) -> list[Item]:
    tables = [line for line in listing.splitlines() if line.startswith("table ")]
    return [Item(table, remove=f"nft delete {table}") for table in tables if table.split()[-1] not in IPTABLES_TABLES]


def _queue_items(channel: Channel, links: list[str]) -> list[Item]:
    filters = [f"filter show dev {link} {hook}" for link in links for hook in ("root", "ingress", "egress")]
    (listing,) = channel.run([_batch("tc", ["qdisc show", *filters])])
    return [Item(re.sub(r" refcnt \d+", "", line)) for line in listing.text.splitlines() if line.startswith(("qdisc", "filter"))]


def _batch(tool: str, commands: list[str]) -> str:
    return f"{tool} -force -batch - 2>/dev/null <<END\n" + "\n".join(commands) + "\nEND"


def read_state(channel: Channel) -> State:
    ip, policies, nft, *firewalls = channel.run([
        # With -4, `link show` keeps all links, and the other listings leave out IPv6, which follows the links by itself.
        _batch("ip -4 -oneline", list(IP_LISTINGS)),
        "ip -oneline xfrm policy 2>/dev/null",
        "nft list tables",
        *(f"{tool}-save" for tool in FIREWALL_TOOLS),
    ])  # fmt: skip
    links = [link["name"] for link in LINK.finditer(ip.text)]
    items = [*ip_items(ip.text), *map(Item, policies.text.splitlines()), *_nft_items(nft.text), *_queue_items(channel, links)]
    for tool, listing in zip(FIREWALL_TOOLS, firewalls, strict=True):
        items += firewall_items(tool, listing.text)
    sysctls = {key: value for key, value in channel.request("sysctls").items() if not VOLATILE_SYSCTLS.search(key)}
    return State(tuple(items), sysctls)


def differences(healthy: State, current: State) -> dict[str, str]:
    """Describe each difference, and map it to the command that repairs it, or to nothing."""
    extra = {f"unexpected: {item.text}": item.remove for item in current.items if item not in healthy.items}
    missing = {f"missing: {item.text}": item.create for item in healthy.items if item not in current.items}
    # Keys come and go with kernel modules and links.
    changed = {
        f"changed: {key}": sysctl_command(key, value) for key, value in healthy.sysctls.items() if current.sysctls.get(key, value) != value
    }
    return extra | missing | changed
