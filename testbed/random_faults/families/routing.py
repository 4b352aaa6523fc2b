"""Add or delete an address, route, policy rule, neighbour or IPsec policy."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Callable

from random_faults.draws import Change, Dice
from random_faults.space import Link, Space

Values = dict[str, object]

ROUTES = {
    **{kind: f"{kind} {{peer_network}}" for kind in ("blackhole", "unreachable", "prohibit", "throw")},
    **{kind: f"{kind} {{peer_network}} dev {{link}}" for kind in ("local", "broadcast", "multicast", "anycast")},
    "gateway": "{peer_network} via {stray} dev {link} onlink",
    "device": "{peer_network} dev {other_link}",
    "multipath": "{peer_network} nexthop {next_hop} weight <1..16> nexthop via {stray} dev {link} onlink weight <1..16>",
    "encapsulation": "{peer_network} encap <mpls <16..100000>|ip id <1..100000> dst {stray}> {next_hop}",
    "source": "{peer_network} {next_hop} src {other_address}",
    "tos": "{peer_network} tos <0x04|0x08|0x10> via {stray} dev {link}",
}
METRICS = (
    "mtu <68..9000>", "mtu lock <68..9000>", "advmss <48..9000>", "hoplimit <1..255>", "window <1..65535>", "initcwnd <1..100>",
    "initrwnd <1..100>", "cwnd lock <1..100>", "ssthresh <1..100>", "rtt <1..60000>ms", "rto_min <1..60000>ms", "reordering <1..300>",
    "features ecn", "quickack 1", "realm <1..255>",
)  # fmt: skip
SELECTORS = (
    "to {peer_network}", "from {own_network}", "from {peer_network}", "iif <lo|{link}>", "oif {link}", "ipproto {protocol}",
    "ipproto {protocol} <sport|dport> {port}", "sport <1~32767>-<32768~65534>", "uidrange 0-<0..65534>", "fwmark <0..255>/<1..255>",
    "not fwmark <1..255>", "not to {own_network}", "tos <0x04|0x08|0x10>",
)  # fmt: skip
RULE_ACTIONS = ("blackhole", "unreachable", "prohibit", "nop", "goto 32767", "lookup <1~250>", "lookup main suppress_prefixlength <0~32>")
ADDRESSES = {
    "the peer's address": "{peer}/<24~32> dev <lo|{link}|{other_link}>",
    "an overlapping network": "{stray}/<16~30> dev {other_link}",
    "a second address": "{stray}/<8~32> dev {link}",
    "a point-to-point address": "{stray} peer {peer} dev <{link}|{other_link}>",
}
NEIGHBOUR_STATES = ("permanent", "noarp", "reachable", "stale", "delay", "probe", "failed", "incomplete", "none")
IPSEC_ACTIONS = {"block": "action block", "template": "tmpl proto <esp|ah|comp> mode transport level <required|use>"}


def _added(kind: str, noun: str, words: str, keyword: object) -> Change:
    return Change(kind, f"{noun} {keyword}", (f"ip {noun} add {words}",), f"ip {noun} del {words}", (noun, str(keyword)))


def _route(dice: Dice, _space: Space, values: Values) -> Change:
    kind, template = dice.entry(ROUTES)
    return _added(f"{kind} route", "route", dice.fill(template, values), values["peer"])


def _route_metric(dice: Dice, _space: Space, values: Values) -> Change:
    route = dice.fill("{peer_network} {next_hop}", values)
    metric = dice.fill(dice.choice(METRICS), values)
    name = metric.split()[0]
    return Change(f"route with {name}", f"route {values['peer']}", (f"ip route add {route} {metric}",), f"ip route del {route}", ("route", name))


def _rule(dice: Dice, _space: Space, values: Values) -> Change:
    action = dice.choice(RULE_ACTIONS)
    rule = dice.fill(f"pref <0..32765> {dice.choice(SELECTORS)} {action}", values)
    return Change(f"{action.split()[0]} rule", f"rule {rule}", (f"ip rule add {rule}",), f"ip rule del {rule}", ("rule",))


def _second_table(dice: Dice, _space: Space, values: Values) -> Change:
    table = dice.randint(1, 250)
    rule = dice.fill(f"pref <1..32765> {dice.choice(SELECTORS)} lookup {table}", values)
    route = dice.fill(f"{dice.entry(ROUTES)[1]} table {table}", values)
    commands = (f"ip rule add {rule}", f"ip route add {route}")
    return Change("route in a second table", f"table {table}", commands, f"ip rule del {rule}; ip route flush table {table}", ("table", str(table)))


def _address(dice: Dice, _space: Space, values: Values) -> Change:
    kind, template = dice.entry(ADDRESSES)
    words = dice.fill(template, values)
    return _added(kind, "address", words, words.split()[-1])


def _neighbour(dice: Dice, _space: Space, values: Values) -> Change:
    state = dice.choice(NEIGHBOUR_STATES)
    entry = f"{values['neighbour']} dev {values['link']}"
    command = dice.fill(f"ip neigh replace {entry} lladdr {{mac}} nud {state} <||router|extern_learn>", values)
    return Change(f"{state} neighbour", f"neighbour {entry}", (command,), f"ip neigh del {entry}", ("neighbour", str(values["neighbour"])))


def _proxy_entry(dice: Dice, _space: Space, values: Values) -> Change:
    return _added("proxy entry", "neigh", dice.fill("proxy <{peer}|{stray}> dev {link}", values), values["link"])


def _ipsec_policy(dice: Dice, _space: Space, values: Values) -> Change:
    kind, action = dice.entry(IPSEC_ACTIONS)
    selector = dice.fill("src {source_network} dst {destination_network} <|proto {protocol}> dir {direction}", values)
    command = f"ip xfrm policy add {selector} {dice.fill(action, values)}"
    return Change(f"IPsec policy with {kind}", "xfrm", (command,), f"ip xfrm policy del {selector}", ("policy",))


def _deletion(dice: Dice, space: Space, values: Values) -> Change:
    noun = dice.choice(["address", "route", "route", "rule"])
    listed = [item for item in space.state.items if item.text.startswith(noun)]
    on_link = [item for item in listed if values["link"] in item.text.split()]
    item = dice.choice(on_link or listed)
    kind = f"deleted local {noun}" if " local" in item.text else f"deleted {noun}"
    return Change(kind, f"listed {noun}", (item.remove,), item.create, (noun,))


def _gateway(space: Space, link: Link, peer: str) -> str:
    """Return the router through which a link reaches a peer, or nothing if the peer is on the link."""
    networks = [ipaddress.ip_network((entry["local"], entry["prefixlen"]), strict=False) for entry in link.attributes["addr_info"]]
    if any(ipaddress.ip_address(peer) in network for network in networks):
        return ""
    routes = "\n".join(item.text for item in space.state.items)
    route = re.search(rf"via (\S+) dev {re.escape(link.name)}\b", routes)
    return route[1] if route else ""


WEIGHTS: dict[Callable[[Dice, Space, Values], Change], int] = {
    _route: 5, _route_metric: 4, _rule: 4, _second_table: 2, _address: 3, _neighbour: 3, _proxy_entry: 1, _ipsec_policy: 1, _deletion: 3,
}  # fmt: skip


def draw(dice: Dice, space: Space) -> Change:
    link, header = dice.host_packet(space)
    values = dice.values(space, link, header)
    gateway = _gateway(space, link, str(values["peer"]))
    addresses = [entry["local"] for other in space.links for entry in other.attributes["addr_info"] if entry["family"] == "inet"]
    values |= {
        "next_hop": f"via {gateway} dev {link.name}" if gateway else f"dev {link.name}",
        "neighbour": gateway or values["peer"],
        "other_address": dice.choice(addresses),
        "port": header.destination_port or header.source_port,
        "direction": "out" if header.outgoing else "in",
    }
    (draw_change,) = dice.choices(list(WEIGHTS), list(WEIGHTS.values()))
    return draw_change(dice, space, values)
