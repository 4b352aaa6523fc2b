# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluate a host's firewall rules for one packet.

The packet traverses the chains as in the kernel. If a match is undecidable (an ipset, a limit), both branches are followed, and the
verdict is only certain if all branches agree.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import Literal, cast

from msgspec import Struct, field
from msgspec.structs import replace

from .....module_utils._host.underlay.firewall import Firewall, Nftables
from .....module_utils._host.underlay.packet_filter import Chain, Match, Rule
from ...network import ip
from ...topology.model import group_by
from ..entry import Facts
from ..hosts import Host
from .packet_matches import CONCATENATION, FirstPacket, fields_of, rule_matches, set_mark

Outcome = Literal["accept", "drop", "reject", "undecidable"]
# Of the packets of one kind; some are above a limit.
Stopped = Literal["none", "some", "all"]

_RATE_LIMIT = re.compile(r"(?:^| )(?:-m (?:limit|hashlimit|recent|statistic|quota)|limit rate|numgen|quota) ")
_THINNING = re.compile(r"(?:^| )(?:-m (?:limit|hashlimit|statistic)|limit rate|numgen) ")
_ADDRESS_LIST = re.compile(r"match-set|[sd]addr (?:!= )?@")
_STOPPING_TARGETS: dict[str, Outcome] = {"DROP": "drop", "REJECT": "reject"}
# Other targets that end a chain. The packet continues with the next one.
_PASSING_TARGETS = frozenset("ACCEPT SNAT MASQUERADE NETMAP NFQUEUE QUEUE SYNPROXY TPROXY".split())
_INCOMING_HOOKS = ("ingress", "prerouting", "input", "forward")
_OUTGOING_HOOKS = ("output", "postrouting")
_HOOKS_OF_A_FIREWALL = ("ingress", "prerouting", "input", "forward", "output")  # a host without a chain on any of them has none
_MAX_JUMPS = 32  # the kernel refuses loops, evidence may not
_MAX_MARKS = 16


class FilterResult(Struct, frozen=True):
    """The outcome, with the deciding rule or chain policy and its packet count."""

    outcome: Outcome
    rule: str
    packets: int | None = None
    stops: str = ""  # drop or reject, even if the match is undecidable
    chain: str = ""  # the one whose rule or policy stops the packet
    visited: frozenset[str] = frozenset()  # the chains that a stopped packet may have entered


class _ChainResult(Struct, frozen=True):
    """A chain's verdict on a packet."""

    outcome: Outcome
    rule: str
    packets: int | None  # that the rule has matched
    packet: FirstPacket
    chain: str = ""  # only needed if it stops the packet


class _Branches(Struct):
    """Everything that may have become of a packet at some point in a chain."""

    decisions: list[_ChainResult] = field(default_factory=list)
    continuing: set[FirstPacket] = field(default_factory=set)  # to the next rule
    returned: set[FirstPacket] = field(default_factory=set)  # to the calling chain, or to the policy


def verdict_of(firewall: Firewall, packet: FirstPacket, networks: Sequence[tuple[str, str]] = ()) -> FilterResult:
    """The firewall's verdict on a packet. `networks` lists the host's networks and interfaces, for packets forwarded by DNAT."""
    chains = list(_chains(firewall))
    if not any(chain["hook"] in _HOOKS_OF_A_FIREWALL for chain in chains):
        return FilterResult("accept", "no firewall is loaded")
    traversal = _Traversal(_rules_by_chain(firewall), networks)
    surviving = {packet}
    stops: list[_ChainResult] = []
    accepted = FilterResult("accept", "no rule matches")
    for chain in _base_chains(chains, packet.outgoing):
        decisions = traversal.run_base_chain(chain, surviving)
        accepts = [decision for decision in decisions if decision.outcome == "accept"]
        stops += [decision for decision in decisions if decision.outcome != "accept"]
        surviving = {decision.packet for decision in accepts}
        if not surviving:
            return _certain_stop(stops, traversal.visited)
        accepted = FilterResult("accept", accepts[0].rule, accepts[0].packets)
    return _possible_stop(stops, traversal.visited) or accepted


def _certain_stop(stops: list[_ChainResult], visited: frozenset[str]) -> FilterResult:
    """The verdict when every branch stops the packet. Cites the last (unconditional) rule, preferring one whose counter is not 0."""
    last = next((stop for stop in reversed(stops) if stop.packets != 0), stops[-1])
    return FilterResult(last.outcome, last.rule, last.packets, last.outcome, last.chain, visited)


def _possible_stop(stops: list[_ChainResult], visited: frozenset[str]) -> FilterResult | None:
    """The verdict "undecidable" if some branch stops the packet, else None. Rules that have never matched a packet are ignored."""
    for stop in stops:
        if stop.packets != 0:
            return FilterResult("undecidable", stop.rule, stop.packets, stop.outcome, stop.chain, visited)
    return None


def host_rule(firewall: Facts, packet: Facts) -> tuple[str, bool]:
    """The rule that may stop a packet to or from the host, and whether it certainly does.

    `packet` has the fields of a FirstPacket. The rule is empty if there is none.
    """
    verdict = verdict_of(cast(Firewall, firewall), FirstPacket(**packet))
    if not verdict.stops:
        return "", False
    return verdict.rule, verdict.outcome == verdict.stops


def link_rule(firewall: Facts, hook: str, packet: Facts) -> tuple[str, bool]:
    """Like host_rule, at the link's own nftables hook (ingress or egress)."""
    nftables = firewall.get("nftables")
    if not nftables:
        return "", False
    # Present this hook as the only one that an incoming packet passes.
    chains = [{**chain, "hook": "ingress" if chain["hook"] == hook else None} for chain in nftables["chains"]]
    return host_rule({**nftables, "chains": chains}, packet)


def is_unfiltered(firewall: Firewall, outgoing: bool) -> bool:
    """Whether a packet in this direction meets no rule at all, and no policy other than ACCEPT."""
    hooks = _hooks(outgoing)
    policies = {chain["name"]: chain["policy"] for chain in _chains(firewall) if chain["hook"] in hooks}
    if any(policy in _STOPPING_TARGETS for policy in policies.values()):
        return False
    return not any(rule["chain"] in policies for rule in _rules(firewall))


def stopped_pings(host: Host | None, source: str, address: str, state: str = "NEW") -> Stopped:
    """Which pings to the host its firewall drops. With the state ESTABLISHED, which replies to its own pings."""
    if host is None:
        return "none"
    firewall = host.facts["firewall"]
    if not firewall:
        return "none"
    link = next((assigned["link"] for assigned in host.addresses if assigned["address"] == address), "")
    ping = FirstPacket("icmp", source=source, destination=address, link=link or "", state=state)
    outcome = verdict_of(firewall, ping).outcome
    if outcome in ("drop", "reject"):
        return "all"
    # Of undecidable rules only limits count: an address list treats all packets from one host the same way.
    if outcome == "undecidable" and any(_limits_rate(rule, ping) for rule in _rules(firewall)):
        return "some"
    return "none"


def _limits_rate(rule: Rule, packet: FirstPacket) -> bool:
    only_logs = rule["target"] in (None, "LOG", "NFLOG")
    if only_logs or not _RATE_LIMIT.search(rule["text"]):
        return False
    return rule_matches(rule, packet) is not False


def is_aimed_at(firewall: Firewall, rule_text: str, packet: FirstPacket, is_tunnel: bool) -> bool:
    """Whether a rule names the packet's own service, and picks among its packets by something other than a list of addresses.

    A rule that picks by rate or by chance, whatever the port, hits tunnels too: they are most of the traffic.
    """
    rule = next((rule for rule in _rules(firewall) if rule["text"] == rule_text), None)
    if rule is None or _ADDRESS_LIST.search(rule_text):
        return False
    if is_tunnel and _THINNING.search(rule_text):
        return True
    naming_field = "port" if packet.port else "protocol"
    return any(match["field"] == naming_field and not match["negated"] for match in rule["matches"])


def chain_names(firewall: Firewall) -> set[str]:
    """Return the names of all chains of iptables and nftables."""
    return {chain["name"] for chain in _chains(firewall)}


def _policy_text(chain: Chain) -> str:
    return f"policy of {chain['name']}: {chain['policy'] or 'ACCEPT'}"


def source_networks(firewall: Firewall) -> Iterator[str]:
    """The source networks and ranges that the rules match on."""
    for rule in _rules(firewall):
        for match in rule["matches"]:
            yield from _source_values(match)


def source_classes(firewall: Firewall, addresses: tuple[str, ...]) -> list[list[str]]:
    """Group the addresses so that no rule distinguishes those of a group."""
    return _classes(frozenset(source_networks(firewall)), addresses)


@lru_cache(maxsize=64)  # most hosts have the same rules and the same peers
def _classes(networks: frozenset[str], addresses: tuple[str, ...]) -> list[list[str]]:
    return list(group_by(addresses, lambda address: tuple(ip.is_in_range(address, network) for network in networks)).values())


def _source_values(match: Match) -> Iterator[str]:
    fields = fields_of(match)
    if "source" not in fields:
        return
    for value in match["one_of"]:
        parts = value.split(CONCATENATION)
        if len(parts) == len(fields):
            yield parts[fields.index("source")]


# --- the chains and rules of iptables and nftables together


def _rulesets(firewall: Firewall) -> list[Firewall | Nftables]:
    nftables = firewall.get("nftables")
    return [firewall, nftables] if nftables else [firewall]


def _chains(firewall: Firewall) -> Iterator[Chain]:
    for ruleset in _rulesets(firewall):
        yield from ruleset.get("chains") or ()


def _rules(firewall: Firewall) -> Iterator[Rule]:
    for ruleset in _rulesets(firewall):
        yield from ruleset.get("rules") or ()


def _rules_by_chain(firewall: Firewall) -> dict[str, list[Rule]]:
    by_chain: dict[str, list[Rule]] = {chain["name"]: [] for chain in _chains(firewall)}
    for rule in _rules(firewall):
        by_chain.setdefault(rule["chain"], []).append(rule)
    return by_chain


def _hooks(outgoing: bool) -> tuple[str, ...]:
    return _OUTGOING_HOOKS if outgoing else _INCOMING_HOOKS


def _base_chains(chains: list[Chain], outgoing: bool) -> list[Chain]:
    """The hooked chains that a packet in this direction traverses, in the kernel's order."""
    hooks = _hooks(outgoing)
    hooked = [chain for chain in chains if chain["hook"] in hooks]
    return sorted(hooked, key=lambda chain: (hooks.index(chain["hook"]), chain["priority"] or 0))


def _applies_to(chain: Chain, packet: FirstPacket) -> bool:
    is_forwarded = packet.forwarded_by is not None
    if chain["hook"] == "input" and is_forwarded:
        return False
    if chain["hook"] == "forward" and not is_forwarded:
        return False
    return not chain["links"] or not packet.link or packet.link in chain["links"]


class _Traversal:
    """Runs packets through the chains."""

    def __init__(self, rules_by_chain: dict[str, list[Rule]], networks: Sequence[tuple[str, str]]) -> None:
        self._rules_by_chain = rules_by_chain
        self._networks = networks
        self._results: dict[tuple[str, FirstPacket], _Branches] = {}

    @property
    def visited(self) -> frozenset[str]:
        return frozenset(name for name, _packet in self._results)

    def run_base_chain(self, chain: Chain, packets: set[FirstPacket]) -> list[_ChainResult]:
        """The decisions of a chain's rules and policy. A packet that the chain does not apply to is accepted."""
        policy = chain["policy"] or "ACCEPT"
        policy_outcome = _STOPPING_TARGETS.get(policy, "accept")
        policy_text = _policy_text(chain)
        decisions = []
        for packet in packets:
            if not _applies_to(chain, packet):
                decisions.append(_ChainResult("accept", "", None, packet))
                continue
            branches = self._run_chain(chain["name"], packet, _MAX_JUMPS)
            decisions += branches.decisions
            decisions += [_ChainResult(policy_outcome, policy_text, chain["packets"], rest, chain["name"]) for rest in branches.returned]
        return decisions

    def _run_chain(self, name: str, packet: FirstPacket, jumps_left: int) -> _Branches:
        """Run a packet through a chain's rules. If it reaches the end, it counts as returned."""
        if (name, packet) in self._results:
            return self._results[name, packet]
        branches = _Branches(continuing={packet})
        for rule in self._rules_by_chain.get(name, ()):
            self._run_rule(rule, branches, jumps_left)
            if not branches.continuing:
                break
        result = _Branches(branches.decisions, returned=branches.continuing | branches.returned)
        self._results[name, packet] = result
        return result

    def _run_rule(self, rule: Rule, branches: _Branches, jumps_left: int) -> None:
        """Advance the branches by one rule. A packet that may match takes both branches."""
        arriving = branches.continuing
        branches.continuing = set()
        for packet in arriving:
            matches = rule_matches(rule, packet)
            if matches is not True:
                branches.continuing.add(packet)
            if matches is not False:
                self._apply_target(rule, packet, branches, jumps_left)
        # Each undecidable MARK rule can double the number of branches.
        if len(branches.continuing) > _MAX_MARKS:
            branches.continuing = {replace(packet, mark=None) for packet in branches.continuing}

    def _apply_target(self, rule: Rule, packet: FirstPacket, branches: _Branches, jumps_left: int) -> None:
        """Add what a matching rule does with a packet to the branches."""
        target = rule["target"] or ""
        text = rule["text"] or target
        if target in _STOPPING_TARGETS:
            branches.decisions.append(_ChainResult(_STOPPING_TARGETS[target], text, rule["packets"], packet, rule["chain"]))
        elif target in self._rules_by_chain:
            self._jump(target, rule["goto"], packet, branches, jumps_left)
        elif target == "RETURN":
            branches.returned.add(packet)
        elif target in _PASSING_TARGETS:
            branches.decisions.append(_ChainResult("accept", text, rule["packets"], packet))
        elif target in ("DNAT", "REDIRECT"):
            redirected = self._redirect(packet, rule["option"] or "")
            branches.decisions.append(_ChainResult("accept", text, rule["packets"], redirected))
        else:
            branches.continuing.add(_mangle(rule, packet))

    def _jump(self, chain: str, is_goto: bool, packet: FirstPacket, branches: _Branches, jumps_left: int) -> None:
        if jumps_left == 0:
            text = f"chains are nested too deeply at {chain}"
            branches.decisions += [_ChainResult("drop", text, None, packet), _ChainResult("accept", text, None, packet)]
            return
        called = self._run_chain(chain, packet, jumps_left - 1)
        branches.decisions += called.decisions
        if is_goto:
            branches.returned |= called.returned
        else:
            branches.continuing |= called.returned

    def _redirect(self, packet: FirstPacket, new_destination: str) -> FirstPacket:
        """A packet after DNAT ("172.17.0.2:2181") or REDIRECT (":8080", "8080")."""
        address, port = _split_destination(new_destination)
        packet = replace(packet, state="DNAT")
        if port.isdecimal():
            packet = replace(packet, port=int(port))
        if not address:
            return packet
        if packet.outgoing:
            return replace(packet, destination=address)
        link = next((link for network, link in self._networks if ip.is_in_range(address, network)), "")
        return replace(packet, destination=address, forwarded_by=link)


def _split_destination(destination: str) -> tuple[str, str]:
    """The address and the port, either of which may be empty."""
    if ":" not in destination and not destination.isdecimal():
        return destination, ""
    address, _colon, port = destination.rpartition(":")
    return address, port


def _mangle(rule: Rule, packet: FirstPacket) -> FirstPacket:
    """The packet after a rule that lets it continue."""
    target = rule["target"]
    if target == "MARK":
        return replace(packet, mark=set_mark(packet.mark, rule["option"] or ""))
    if target == "NOTRACK" or (target == "CT" and "--notrack" in rule["text"]):
        return replace(packet, state="UNTRACKED")
    return packet
