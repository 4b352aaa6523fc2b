# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate a host's firewall rules for one packet.

The packet traverses the chains as in the kernel. If a match is undecidable (an ipset, a limit), both branches are followed, and the
verdict is only certain if all branches agree.
"""

from __future__ import annotations

import ipaddress
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import lru_cache
from typing import Literal, NamedTuple

from .. import ip
from ..hosts import Facts, Host

# Of the packets of one kind; some are above a limit.
Stopped = Literal["none", "some", "all"]
_LIMITS = re.compile(r"(?:^| )(?:-m (?:limit|hashlimit|recent|statistic|quota)|limit rate|numgen|quota) ")
_STOPS = {"DROP": "drop", "REJECT": "reject"}
# Other targets that end a chain. The packet continues with the next one.
_PASSES = frozenset("ACCEPT SNAT MASQUERADE NETMAP NFQUEUE QUEUE SYNPROXY TPROXY".split())
_HOOKS = {False: ("ingress", "prerouting", "input", "forward"), True: ("output", "postrouting")}  # incoming, outgoing
_DEEPEST = 32  # jumps; the kernel refuses loops, evidence may not
_MOST_MARKS = 16
_EPHEMERAL = (32768, 60999)
# Bridge ports that lead to VMs and containers.
_GUESTS = ("tap", "vnet", "veth", "vif", "qvb", "qvo", "cali", "lxc")


class Packet(NamedTuple):
    """The first packet of a connection, whole and unmarked: from another host to this one, or the other way round.

    An empty source, destination or link is not known.
    """

    protocol: str
    port: int | None = None
    source: str = ""
    destination: str = ""
    link: str = ""  # ingress interface, or egress for an outgoing packet
    outgoing: bool = False
    mark: int | None = 0  # None if set to an unknown value
    state: str = "NEW"
    forwarded_by: str | None = None  # the interface by which it leaves again after DNAT

    def turned(self) -> Packet:
        """The corresponding outgoing packet."""
        return Packet(self.protocol, self.port, self.destination, self.source, self.link, not self.outgoing)


class Verdict(NamedTuple):
    """accept, drop, reject or undecidable, with the deciding rule or chain policy and its packet count."""

    outcome: str
    rule: str
    packets: int | None = None
    stops: str = ""  # drop or reject, even if the match is undecidable


class _End(NamedTuple):
    """A chain's verdict on a packet."""

    outcome: str
    rule: str
    packets: int | None
    packet: Packet


def verdict_of(firewall: Facts, packet: Packet, networks: Sequence[tuple[str, str]] = ()) -> Verdict:
    """The firewall's verdict on a packet. `networks` lists the host's networks and interfaces, for packets forwarded by DNAT."""
    chains: dict[str, list[Facts]] = {}
    bases: dict[str, list[Facts]] = defaultdict(list)
    for ruleset in (firewall, firewall.get("nftables") or {}):
        for rule in ruleset.get("rules") or ():
            chains.setdefault(rule["chain"], []).append(rule)
        for chain in ruleset.get("chains") or ():
            chains.setdefault(chain["name"], [])
            bases[str(chain.get("hook"))].append(chain)
    if not any(bases[hook] for hook in ("ingress", "prerouting", "input", "output")):
        return Verdict("accept", "no firewall is loaded")
    walk = _Walk(chains, networks)
    packets, stops, passed = {packet}, [], Verdict("accept", "no rule matches")
    for hook in _HOOKS[packet.outgoing]:
        for chain in bases[hook] and sorted(bases[hook], key=lambda one: one.get("priority") or 0):
            ends = [end for one in packets for end in walk.base(chain, one, hook)]
            stops += [end for end in ends if end.outcome != "accept"]
            packets = {end.packet for end in ends if end.outcome == "accept"}
            passed = next((Verdict(*end[:3]) for end in ends if end.outcome == "accept"), passed)
    if not packets:
        # Every branch stops the packet. The last rule is the one that does so unconditionally.
        last = next((end for end in reversed(stops) if end.packets != 0), stops[-1])
        return Verdict(*last[:3], last.outcome)
    # Assume that an undecidable rule does not match if it has never matched a packet.
    possible = next((end for end in stops if end.packets != 0), None)
    return Verdict("undecidable", possible.rule, possible.packets, possible.outcome) if possible else passed


def host_rule(firewall: Facts, packet: Facts) -> tuple[str, bool]:
    """The rule that may stop a packet to or from the host, and whether it certainly does.

    `packet` has the fields of a Packet. The rule is empty if there is none.
    """
    verdict = verdict_of(firewall, Packet(**packet))
    return verdict.rule if verdict.stops else "", verdict.outcome == verdict.stops


def link_rule(firewall: Facts, hook: str, packet: Facts) -> tuple[str, bool]:
    """Like host_rule, at the link's own nftables hook (ingress or egress)."""
    ruleset = firewall.get("nftables") or {}
    chains = [{**one, "hook": "ingress" if one["hook"] == hook else None} for one in ruleset.get("chains") or ()]
    return host_rule({**ruleset, "chains": chains}, packet)


def is_open(firewall: Facts, outgoing: bool) -> bool:
    """Whether a packet in this direction meets no rule at all, and no policy other than ACCEPT."""
    chains = [one for rules in (firewall, firewall.get("nftables") or {}) for one in rules.get("chains") or ()]
    policies = {chain["name"]: chain.get("policy") for chain in chains if chain.get("hook") in _HOOKS[outgoing]}
    return _STOPS.keys().isdisjoint(policies.values()) and not any(rule["chain"] in policies for rule in _rules(firewall))


def stopped_pings(host: Host | None, source: str, address: str, state: str = "NEW") -> Stopped:
    """Which pings to the host its firewall drops. With the state ESTABLISHED, which replies to its own pings."""
    firewall = host and host.facts["firewall"]
    if host is None or not firewall:
        return "none"
    link = next((row["link"] for row in host.facts["addresses"] or () if row["address"] == address), "")
    ping = Packet("icmp", source=source, destination=address, link=link or "", state=state)
    outcome = verdict_of(firewall, ping).outcome
    if outcome == "undecidable":
        # An address list treats all packets from one host the same way.
        return "some" if any(_limits(rule, ping) for rule in _rules(firewall)) else "none"
    return "none" if outcome == "accept" else "all"


def _limits(rule: Facts, packet: Packet) -> bool:
    concerned = _all(holds(match, packet) for match in rule.get("matches") or ()) is not False
    return concerned and _LIMITS.search(str(rule.get("text"))) is not None and rule.get("target") not in (None, "LOG", "NFLOG")


def _rules(firewall: Facts) -> Iterator[Facts]:
    for ruleset in (firewall, firewall.get("nftables") or {}):
        yield from ruleset.get("rules") or ()


class _Walk:
    """Traverses the chains."""

    def __init__(self, chains: dict[str, list[Facts]], networks: Sequence[tuple[str, str]]) -> None:
        self._chains, self._networks = chains, networks
        self._known: dict[tuple[str, Packet], tuple[list[_End], set[Packet]]] = {}

    def base(self, chain: Facts, packet: Packet, hook: str) -> list[_End]:
        """Run a packet through a base chain. A packet that the chain does not apply to is accepted."""
        name, links = str(chain["name"]), chain.get("links")
        if (hook in ("input", "forward") and (hook == "forward") is (packet.forwarded_by is None)) or (
            links and packet.link and packet.link not in links
        ):
            return [_End("accept", "", None, packet)]
        ends, left = self._through(name, packet, _DEEPEST)
        policy = str(chain.get("policy") or "ACCEPT")
        told = f"policy of {name}: {policy}"
        return ends + [_End(_STOPS.get(policy, "accept"), told, chain.get("packets"), one) for one in left]

    def _through(self, name: str, packet: Packet, depth: int) -> tuple[list[_End], set[Packet]]:
        """Return a chain's verdicts, and the packets that reach its end."""
        known = self._known.get((name, packet))
        if known is not None:
            return known
        ends: list[_End] = []
        here, out = {packet}, set()
        for rule in self._chains.get(name, ()):
            after = set()
            for one in here:
                fits = _all([holds(match, one) for match in rule.get("matches") or ()])
                if not fits:
                    after.add(one)
                if fits is not False:
                    found, on, returned = self._apply(rule, one, depth)
                    ends += found
                    after |= on
                    out |= returned
            here = after if len(after) <= _MOST_MARKS else {one._replace(mark=None) for one in after}
            if not here:
                break
        self._known[name, packet] = ends, here | out
        return ends, here | out

    def _apply(self, rule: Facts, packet: Packet, depth: int) -> tuple[list[_End], set[Packet], set[Packet]]:
        """Apply a matching rule. Returns its verdicts, the packets that continue, and the packets that leave the chain."""
        target, option = str(rule.get("target") or ""), rule.get("option")
        text, packets = str(rule.get("text") or target), rule.get("packets")
        if target in self._chains and target not in _STOPS:
            if depth == 0:
                text = f"chains are nested too deeply at {target}"
                return [_End(outcome, text, None, packet) for outcome in ("drop", "accept")], set(), set()
            ends, left = self._through(target, packet, depth - 1)
            return (ends, set(), left) if rule.get("goto") else (ends, left, set())
        if target == "RETURN":
            return [], set(), {packet}
        if target in _STOPS or target in _PASSES:
            return [_End(_STOPS.get(target, "accept"), text, packets, packet)], set(), set()
        if target in ("DNAT", "REDIRECT"):
            return [_End("accept", text, packets, self._redirected(packet, str(option or "")))], set(), set()
        if target == "MARK":
            packet = packet._replace(mark=_marked(packet.mark, option))
        elif target == "NOTRACK" or (target == "CT" and "--notrack" in text):
            packet = packet._replace(state="UNTRACKED")
        return [], {packet}, set()

    def _redirected(self, packet: Packet, to: str) -> Packet:
        """A packet after DNAT ("172.17.0.2:2181") or REDIRECT (":8080", "8080")."""
        address, _colon, port = to.rpartition(":") if ":" in to or to.isdigit() else (to, "", "")
        number = int(port) if port.isdigit() else packet.port
        if not address or packet.outgoing:
            return packet._replace(port=number, destination=address or packet.destination, state="DNAT")
        link = next((link for network, link in self._networks if _in(address, network)), "")
        return packet._replace(port=number, destination=address, state="DNAT", forwarded_by=link)


def _marked(mark: int | None, option: object) -> int | None:
    """A mark after --set-xmark VALUE/MASK."""
    value, mask = _masked(str(option))
    return None if value is None or (mark is None and mask != _ALL) else ((mark or 0) & ~mask) ^ value


# --- conditions, in three values: None is open


def _all(values: Iterable[bool | None]) -> bool | None:
    found = set(values)
    return False if False in found else None if None in found else True


def _any(values: Iterable[bool | None]) -> bool | None:
    found = set(values)
    return True if True in found else None if None in found else False


def holds(match: Facts, packet: Packet) -> bool | None:
    """Whether a condition of a rule holds for a packet."""
    fields = str(match.get("field") or "").split(" . ")
    values = match.get("one_of")
    if values is None or not all(map(_FIELDS.get, fields)):
        return None
    if len(fields) == 1:
        found = _any([_FIELDS[fields[0]](str(one), packet) for one in values])
    else:
        found = _any(
            _all(_FIELDS[field](part, packet) for field, part in zip(fields, str(one).split(" . "), strict=False)) for one in values
        )
    return found if found is None else found is not match.get("negated", False)


def _of_address(value: str, address: str) -> bool | None:
    if value in ("0.0.0.0/0", "anywhere"):
        return True
    if not address:
        return False if value.startswith("127.") else None
    return _in(address, value)


def _in(address: str, value: str) -> bool | None:
    span, number = _span(value), ip.ipv4(address)
    return None if span is None or number is None else span[0] <= number <= span[1]


@lru_cache(maxsize=20000)
def _span(value: str) -> tuple[int, int] | None:
    """The first and last address of a network or range. IPv6 gives an empty range."""
    first, _dash, last = value.partition("-")
    try:
        if ":" in value:
            return (1, 0)
        if last:
            return int(ipaddress.IPv4Address(first)), int(ipaddress.IPv4Address(last))
        network = ipaddress.IPv4Network(value, strict=False)
        return int(network.network_address), int(network.broadcast_address)
    except ValueError:
        return None


def _of_link(value: str, link: str | None) -> bool | None:
    if link is None:
        return False
    if not link:
        return True if value == "+" else False if value == "lo" else None
    return link.startswith(value[:-1]) if value.endswith("+") else link == value


# Names of the cloud's ports in /etc/services, which nft prints before 0.9.1.
_SERVICES = {"eforward": 2181, "spcsdlobby": 2888, "ciphire-serv": 3888, "http-alt": 8080, "webcache": 8080, "intermapper": 8181}


def _ports(value: str) -> tuple[int, int]:
    """The first and last port of "22", "2000-3000" or "ssh"."""
    first, _dash, last = value.partition("-")
    if first.isdigit() and (last or first).isdigit():
        return int(first), int(last or first)
    return _SERVICES.get(value, 0), _SERVICES.get(value, 0)


def _port(value: str, packet: Packet) -> bool | None:
    first, last = _ports(value)
    return packet.port is not None and first <= packet.port <= last


def _source_port(value: str, packet: Packet) -> bool | None:
    first, last = _ports(value)
    if packet.port is None or last < 1024:  # the ports of servers
        return False
    return True if first <= _EPHEMERAL[0] and last >= _EPHEMERAL[1] else None


def _flags(value: str, packet: Packet) -> bool | None:
    """SYN alone: "syn", or "SYN/FIN,SYN,RST,ACK"."""
    if packet.protocol != "tcp":
        return False
    wanted, _slash, mask = value.lower().partition("/")
    if not mask:
        return wanted == "syn"
    if not mask.replace(",", "").isalpha():
        return None
    compared = {"syn"} if mask == "all" or "syn" in mask.split(",") else set()
    return compared == set(wanted.split(",")) - {"none", "0x0", "0", ""}


_ALL = 0xFFFFFFFF


def _masked(value: str) -> tuple[int | None, int]:
    number, _slash, mask = value.partition("/")
    try:
        return int(number, 0), int(mask, 0) if mask else _ALL
    except ValueError:
        return None, _ALL


def _mark(value: str, packet: Packet) -> bool | None:
    wanted, mask = _masked(value)
    return None if wanted is None or packet.mark is None else packet.mark & mask == wanted


def _type(value: str, packet: Packet, local: bool) -> bool:
    return value.upper() == ("LOCAL" if local else "UNICAST")


def _bridge_port(value: str, packet: Packet) -> bool | None:
    return False if value == "+" or value.startswith(_GUESTS) else None


# Other ICMP packets are not asked about.
_PINGS, _ANSWERS = ("any", "8", "8/0", "echo-request", "ping"), ("any", "0", "0/0", "echo-reply", "pong")
_FIELDS: dict[str, Callable[[str, Packet], bool | None]] = {
    "protocol": lambda value, packet: value == packet.protocol,
    "source": lambda value, packet: _of_address(value, packet.source),
    "destination": lambda value, packet: _of_address(value, packet.destination),
    "in_link": lambda value, packet: _of_link(value, None if packet.outgoing else packet.link),
    "out_link": lambda value, packet: _of_link(value, packet.link if packet.outgoing else packet.forwarded_by),
    "port": _port,
    "source_port": _source_port,
    "state": lambda value, packet: value.upper() == packet.state or (value.upper() == "NEW" and packet.state == "DNAT"),
    "mark": _mark,
    "flags": _flags,
    "fragment": lambda value, _packet: value != "yes",  # "0/0x1fff": none
    "family": lambda value, _packet: value.lower() in ("ipv4", "ip"),
    "packet_type": lambda value, _packet: value.lower() in ("host", "unicast"),
    "icmp_type": lambda value, packet: packet.protocol == "icmp" and value in (_PINGS if packet.state == "NEW" else _ANSWERS),
    "bridge_port": _bridge_port,
    "reverse_path": lambda value, _packet: value not in ("missing", "0", "false"),
    "source_type": lambda value, packet: _type(value, packet, packet.outgoing),
    "destination_type": lambda value, packet: _type(value, packet, not packet.outgoing and packet.forwarded_by is None),
}


def source_networks(firewall: Facts) -> Iterator[str]:
    """The source networks and ranges that the rules match on."""
    for rule in _rules(firewall):
        for match in rule.get("matches") or ():
            fields = str(match.get("field") or "").split(" . ")
            if "source" in fields:
                place = fields.index("source")
                yield from (parts[place] for value in match.get("one_of") or () if len(parts := value.split(" . ")) == len(fields))


def sender_class(address: str, networks: Iterable[str]) -> tuple[bool | None, ...]:
    """A key that is equal for addresses that no rule distinguishes."""
    return tuple(_in(address, network) for network in networks)
