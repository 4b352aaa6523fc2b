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
from .....module_utils._host.underlay.packet_filter import Chain, Match, Rule, policy_text, without_counters
from ...network import ip
from ...topology.model import group_by
from ..entry import Facts
from ..hosts import Host
from .packet_matches import CONCATENATION, FirstPacket, fields_of, meets_conditions, names_service, number_range, set_mark

Outcome = Literal["accept", "drop", "reject", "redirect", "undecidable"]
# How many packets of one kind a firewall blocks. "some" is the effect of a rate limit.
Stopped = Literal["none", "some", "all"]

_RATE_LIMIT = re.compile(r"(?:^| )(?:-m (?:limit|hashlimit|recent|statistic|quota)|limit rate|numgen|quota) ")
_RATE_OR_RANDOM_MATCH = re.compile(r"(?:^| )(?:-m (?:limit|hashlimit|statistic)|limit rate|numgen) ")
_ADDRESS_LIST = re.compile(r"match-set|[sd]addr (?:!= )?@")
_BLOCKING_TARGETS: dict[str, Outcome] = {"DROP": "drop", "REJECT": "reject"}
# Targets that end a base chain without blocking the packet, which goes on to the next base chain.
_PASSING_TARGETS = frozenset("ACCEPT MASQUERADE SYNPROXY".split())
_REDIRECTING_TARGETS = ("DNAT", "REDIRECT", "NETMAP", "TPROXY")
_QUEUE_TARGETS = ("NFQUEUE", "QUEUE")
_INCOMING_HOOKS = ("ingress", "prerouting", "input", "forward")
_OUTGOING_HOOKS = ("output", "postrouting")
_FIREWALL_HOOKS = ("ingress", "prerouting", "input", "forward", "output")  # without a chain on any of these, no firewall is loaded
_MAX_JUMPS = 32  # the kernel rejects loops between chains, but collected output may still contain them
_MAX_MARKS = 16  # with more branches than this, the packet's mark is treated as unknown


class FilterResult(Struct, frozen=True):
    """A firewall's verdict on a packet.

    Attributes:
        rule: The text of the deciding rule or chain policy.
        packets: The packet counter of that rule or policy, or None if it is unknown.
        blocking_action: "drop", "reject" or "redirect" if the rule blocks the packet or may do so. Empty if the packet is accepted.
        chain: The chain whose rule or policy blocks the packet.
        visited: The chains that a blocked packet may have entered.
    """

    outcome: Outcome
    rule: str
    packets: int | None = None
    blocking_action: str = ""
    chain: str = ""
    visited: frozenset[str] = frozenset()

    @property
    def quoted_rule(self) -> str:
        """The rule as messages quote it, which is the same in every run."""
        return without_counters(self.rule)


class _ChainResult(Struct, frozen=True):
    """A chain's verdict on a packet."""

    outcome: Outcome
    rule: str
    packets: int | None  # the rule's packet counter
    packet: FirstPacket
    chain: str = ""  # set if a blocking rule or the chain's policy decided


class _Branches(Struct):
    """The possible fates of a packet at one point in a chain; undecidable matches lead to more than one."""

    decisions: list[_ChainResult] = field(default_factory=list)
    continuing: set[FirstPacket] = field(default_factory=set)  # to the next rule
    returned: set[FirstPacket] = field(default_factory=set)  # to the calling chain, or to the policy


def verdict_of(
    firewall: Firewall, packet: FirstPacket, networks: Sequence[tuple[str, str]] = (), has_counted_packet: bool = True
) -> FilterResult:
    """Run a packet through a host's iptables and nftables chains, and return the verdict.

    A packet must pass every base chain on its path. If a match cannot be evaluated, both branches are followed; the outcome is
    "undecidable" if only some branches block the packet.

    Args:
        networks: The host's ("address/length", interface) pairs, used to find the egress interface of a packet forwarded by DNAT.
        has_counted_packet: The counters were read after such packets had been sent, so that a rule which counted none stops none.
    """
    chains = list(_chains(firewall))
    if not any(chain["hook"] in _FIREWALL_HOOKS for chain in chains):
        return FilterResult("accept", "no firewall is loaded")
    traversal = _Traversal(firewall, networks)
    surviving = {packet}
    blocking_decisions: list[_ChainResult] = []
    accepted = FilterResult("accept", "no rule matches")
    for chain in _base_chains(chains, packet.outgoing):
        decisions = traversal.run_base_chain(chain, surviving)
        accepts = [decision for decision in decisions if decision.outcome == "accept"]
        blocking_decisions += [decision for decision in decisions if decision.outcome != "accept"]
        surviving = {decision.packet for decision in accepts}
        if not surviving:
            return _blocked_verdict(blocking_decisions, traversal.visited)
        accepted = FilterResult("accept", accepts[0].rule, accepts[0].packets)
    suspects = [decision for decision in blocking_decisions if not has_counted_packet or _may_have_matched(firewall, decision)]
    if not suspects:
        return accepted
    first = suspects[0]
    return FilterResult("undecidable", first.rule, first.packets, first.outcome, first.chain, traversal.visited)


def _blocked_verdict(blocking_decisions: list[_ChainResult], visited: frozenset[str]) -> FilterResult:
    """Build the verdict for a packet that is blocked whichever way the undecidable matches go.

    The verdict cites the last blocking rule, which is the unconditional one, but prefers a rule whose packet counter is not 0.

    Args:
        blocking_decisions: The blocking decisions, in the order of traversal.
        visited: The names of the chains that the packet entered.
    """
    with_hits = [decision for decision in blocking_decisions if decision.packets != 0]
    last = with_hits[-1] if with_hits else blocking_decisions[-1]
    return FilterResult(last.outcome, last.rule, last.packets, blocking_action=last.outcome, chain=last.chain, visited=visited)


def _may_have_matched(firewall: Firewall, decision: _ChainResult) -> bool:
    """Return False if the deciding rule or policy has counted no packet, in the first listing and in any second one."""
    return decision.packets != 0 or any(drops["rule"] == decision.rule for drops in firewall.get("new_drops") or ())


def host_rule(firewall: Facts, packet: Facts) -> tuple[str, bool]:
    """Find the firewall rule that may block a packet to or from a host.

    Args:
        firewall: The host's `firewall` facts.
        packet: The fields of a FirstPacket.

    Returns:
        The rule's text and whether it is certain to block the packet, or ("", False) if the packet is accepted.
    """
    return _blocking_rule(verdict_of(cast(Firewall, firewall), FirstPacket(**packet)))


def link_rule(firewall: Facts, hook: str, packet: Facts) -> tuple[str, bool]:
    """Find the nftables rule that may block a packet at an interface's own hook, or at one of ARP.

    Args:
        firewall: The host's `firewall` facts.
        hook: "ingress", "egress", "arp input" or "arp output".
        packet: The fields of a FirstPacket.

    Returns:
        The rule's text and whether it is certain to block the packet, or ("", False) if the packet is accepted.
    """
    return _blocking_rule(link_verdict(cast(Firewall, firewall), hook, FirstPacket(**packet)))


def link_verdict(firewall: Firewall, hook: str, packet: FirstPacket) -> FilterResult:
    """Run a packet through the nftables chains of one hook, as link_rule describes it."""
    nftables = firewall.get("nftables") or Nftables(chains=[], rules=[])
    # Reuse the simulation of the host's own packets: attach this hook's chains to the first one that they pass, and detach all others.
    first_hook = _hooks(packet.outgoing)[0]
    chains = [{**chain, "hook": first_hook if chain["hook"] == hook else None} for chain in nftables["chains"]]
    ruleset = {"chains": chains, "rules": nftables["rules"], "has_queue_listener": firewall.get("has_queue_listener")}
    return verdict_of(cast(Firewall, ruleset), packet)


def _blocking_rule(verdict: FilterResult) -> tuple[str, bool]:
    if not verdict.blocking_action:
        return "", False
    return verdict.quoted_rule, verdict.outcome != "undecidable"


def is_unfiltered(firewall: Firewall, outgoing: bool) -> bool:
    """Return whether the base chains for this direction have no rules and no blocking policy."""
    hooks = _hooks(outgoing)
    policies = {chain["name"]: chain["policy"] for chain in _chains(firewall) if chain["hook"] in hooks}
    if any(policy in _BLOCKING_TARGETS for policy in policies.values()):
        return False
    return not any(rule["chain"] in policies for rule in _rules(firewall))


def stopped_pings(host: Host | None, source: str, address: str, sent_at_s: float | None, state: str = "NEW") -> Stopped:
    """Return whether a host's firewall blocks "all", "some" or "none" of the pings from `source` to its `address`.

    The result is "none" if the host or its firewall is unknown.

    Args:
        sent_at_s: When the pings began, in seconds since 1970 by the sender's clock; None if that is unknown.
        state: "NEW" to test echo requests, or "ESTABLISHED" to test the replies to the host's own pings.
    """
    if host is None:
        return "none"
    firewall = host.facts["firewall"]
    if not firewall:
        return "none"
    link = next((assigned["link"] for assigned in host.addresses if assigned["address"] == address), "")
    ping = FirstPacket("icmp", source=source, destination=address, link=link or "", state=state, is_reply=state != "NEW")
    # Nobody may have pinged the host since its boot, so only a later listing shows what a rule does to our pings.
    has_counted = sent_at_s is not None and (firewall["counted_at_s"] or 0) > sent_at_s
    outcome = verdict_of(firewall, ping, has_counted_packet=has_counted).outcome
    if outcome in ("drop", "reject"):
        return "all"
    # Only a rate limit explains a partial loss: an address list treats all packets from one host the same way.
    if outcome == "undecidable" and any(_limits_rate(rule, ping) for rule in _rules(firewall)):
        return "some"
    return "none"


def _limits_rate(rule: Rule, packet: FirstPacket) -> bool:
    """Return whether a rule has a rate limit that may apply to the packet, and does more than log or count it."""
    only_logs = rule["target"] in (None, "LOG", "NFLOG")
    if only_logs or not _RATE_LIMIT.search(rule["text"]):
        return False
    return meets_conditions(rule["matches"], packet) is not False


def is_aimed_at(firewall: Firewall, rule_text: str, packet: FirstPacket, is_tunnel: bool) -> bool:
    """Return whether a rule whose match is undecidable nevertheless targets the packet's service.

    It does if it matches on the port, or on the protocol for a packet without ports. Rules that select by an address list never count. A
    rule that selects by rate or at random hits tunnels whatever the port, because they are most of the traffic.

    Args:
        rule_text: The text of a rule that may match the packet, as cited in the verdict.
        is_tunnel: Whether the packet is tunnel traffic.
    """
    rule = next((rule for rule in _rules(firewall) if rule["text"] == rule_text), None)
    if rule is None or _ADDRESS_LIST.search(rule_text):
        return False
    if is_tunnel and _RATE_OR_RANDOM_MATCH.search(rule_text):
        return True
    return names_service(rule["matches"], packet)


def chain_names(firewall: Firewall) -> set[str]:
    """Return the names of all chains of iptables and nftables."""
    return {chain["name"] for chain in _chains(firewall)}


def peer_networks(firewall: Firewall, outgoing: bool = False) -> Iterator[str]:
    """Yield the networks and address ranges on which the rules match: the sources, or for outgoing packets the destinations."""
    for rule in _rules(firewall):
        for match in rule["matches"]:
            yield from _values_of_field(match, "destination" if outgoing else "source")


def lengths_to_try(firewall: Firewall, lengths: range) -> list[int]:
    """Return one of these packet lengths for each stretch that the rules treat alike. The list is empty if no rule tests lengths."""
    tested = (value for rule in _rules(firewall) for match in rule["matches"] if match["field"] == "length" for value in match["one_of"])
    starts = {start for first, last in map(number_range, tested) for start in (first, last + 1)}
    return [length for length in sorted({lengths.start, *starts}) if length in lengths] if starts else []


def peer_classes(firewall: Firewall, addresses: tuple[str, ...], outgoing: bool = False) -> list[list[str]]:
    """Group the addresses of peers that the firewall treats alike, so that testing one address per group is enough."""
    return _group_by_membership(frozenset(peer_networks(firewall, outgoing)), addresses)


@lru_cache(maxsize=64)  # most hosts have the same rules and the same peers
def _group_by_membership(networks: frozenset[str], addresses: tuple[str, ...]) -> list[list[str]]:
    """Group the addresses that are in exactly the same subset of the networks."""
    by_membership = group_by(addresses, lambda address: tuple(ip.is_in_range(address, network) for network in networks))
    return list(by_membership.values())


def _values_of_field(match: Match, name: str) -> Iterator[str]:
    """Yield the values that one condition of a rule lists for a field, such as "source".

    An nftables condition can concatenate fields, as in "10.0.0.1 . 2181". Only that field's part of such a value is yielded.
    """
    fields = fields_of(match)
    if name not in fields:
        return
    for value in match["one_of"]:
        parts = value.split(CONCATENATION)
        if len(parts) == len(fields):
            yield parts[fields.index(name)]


# --- the chains and rules of iptables and nftables together


def _rulesets(firewall: Firewall) -> list[Firewall | Nftables]:
    """Return the iptables ruleset, which is the top level of the firewall facts, and the nftables ruleset if there is one."""
    nftables = firewall.get("nftables")
    return [firewall, nftables] if nftables else [firewall]


def _chains(firewall: Firewall) -> Iterator[Chain]:
    for ruleset in _rulesets(firewall):
        yield from ruleset.get("chains") or ()


def _rules(firewall: Firewall) -> Iterator[Rule]:
    for ruleset in _rulesets(firewall):
        yield from ruleset.get("rules") or ()


def _rules_by_chain(firewall: Firewall) -> dict[str, list[Rule]]:
    """Group the rules by chain name, in order, including the chains that have no rules."""
    by_chain: dict[str, list[Rule]] = {chain["name"]: [] for chain in _chains(firewall)}
    for rule in _rules(firewall):
        by_chain.setdefault(rule["chain"], []).append(rule)
    return by_chain


def _hooks(outgoing: bool) -> tuple[str, ...]:
    return _OUTGOING_HOOKS if outgoing else _INCOMING_HOOKS


def _base_chains(chains: list[Chain], outgoing: bool) -> list[Chain]:
    """Return the chains that are attached to the netfilter hooks for this direction, in the kernel's order."""
    hooks = _hooks(outgoing)
    hooked = [chain for chain in chains if chain["hook"] in hooks]
    return sorted(hooked, key=lambda chain: (hooks.index(chain["hook"]), chain["priority"] or 0))


def _applies_to(chain: Chain, packet: FirstPacket) -> bool:
    """Return whether a base chain sees the packet.

    A packet that DNAT sends on to another address passes the forward hook instead of the input hook. A chain that is bound to interfaces
    only sees their packets; if the packet's interface is unknown, the chain is assumed to see it.
    """
    is_forwarded = packet.forward_link is not None
    if chain["hook"] == "input" and is_forwarded:
        return False
    if chain["hook"] == "forward" and not is_forwarded:
        return False
    return not chain["links"] or not packet.link or packet.link in chain["links"]


class _Traversal:
    """A simulation of packets passing through one firewall's chains, with the results cached by chain and packet."""

    def __init__(self, firewall: Firewall, networks: Sequence[tuple[str, str]]) -> None:
        self._rules_by_chain = _rules_by_chain(firewall)
        self._has_queue_listener = firewall.get("has_queue_listener")
        self._networks = networks
        self._results_by_chain_and_packet: dict[tuple[str, FirstPacket], _Branches] = {}

    @property
    def visited(self) -> frozenset[str]:
        """The names of the chains that any packet has passed through so far."""
        return frozenset(name for name, _packet in self._results_by_chain_and_packet)

    def run_base_chain(self, chain: Chain, packets: set[FirstPacket]) -> list[_ChainResult]:
        """Run packets through a base chain, and return every decision that its rules or its policy may make.

        A packet that the chain does not see counts as accepted.
        """
        policy = chain["policy"] or "ACCEPT"
        policy_outcome = _BLOCKING_TARGETS.get(policy, "accept")
        decisions = []
        for packet in packets:
            if not _applies_to(chain, packet):
                decisions.append(_ChainResult("accept", rule="", packets=None, packet=packet))
                continue
            branches = self._run_chain(chain["name"], packet, _MAX_JUMPS)
            decisions += branches.decisions
            for undecided in branches.returned:
                decisions.append(_ChainResult(policy_outcome, policy_text(chain), chain["packets"], undecided, chain["name"]))
        return decisions

    def _run_chain(self, name: str, packet: FirstPacket, jumps_left: int) -> _Branches:
        """Run a packet through the named chain, and return the possible decisions and the packets that return to the caller.

        Reaching the end of the chain counts as returning. `jumps_left` limits the depth of further jumps.
        """
        if (name, packet) in self._results_by_chain_and_packet:
            return self._results_by_chain_and_packet[name, packet]
        branches = _Branches(continuing={packet})
        for rule in self._rules_by_chain.get(name, ()):
            self._run_rule(rule, branches, jumps_left)
            if not branches.continuing:
                break
        result = _Branches(branches.decisions, returned=branches.continuing | branches.returned)
        self._results_by_chain_and_packet[name, packet] = result
        return result

    def _run_rule(self, rule: Rule, branches: _Branches, jumps_left: int) -> None:
        """Apply one rule to the packets that are still in the chain, updating `branches` in place.

        If the match is undecidable (None), the packet goes both to the rule's target and to the next rule.
        """
        arriving = branches.continuing
        branches.continuing = set()
        for packet in arriving:
            matches = meets_conditions(rule["matches"], packet)
            if matches is not True:
                branches.continuing.add(packet)
            if matches is not False:
                self._apply_target(rule, packet, branches, jumps_left)
        # Each undecidable MARK rule can double the number of branches. Treating the mark as unknown merges them again.
        if len(branches.continuing) > _MAX_MARKS:
            branches.continuing = {replace(packet, mark=None) for packet in branches.continuing}

    def _apply_target(self, rule: Rule, packet: FirstPacket, branches: _Branches, jumps_left: int) -> None:
        """Apply a matching firewall rule's target to the packet, and add the result to `branches`.

        The packet either gets a verdict (`decisions`), goes back to the calling chain (`returned`), or moves on to the next rule
        (`continuing`). NAT targets accept the packet. Targets such as LOG and MARK do not end the chain.
        """
        target = rule["target"] or ""
        text = rule["text"] or target
        if target in _BLOCKING_TARGETS:
            branches.decisions.append(_ChainResult(_BLOCKING_TARGETS[target], text, rule["packets"], packet, rule["chain"]))
        elif target in self._rules_by_chain:  # the name of a user-defined chain
            self._jump(target, rule["goto"], packet, branches, jumps_left)
        elif target == "RETURN":
            branches.returned.add(packet)
        elif target in _PASSING_TARGETS:
            branches.decisions.append(_ChainResult("accept", text, rule["packets"], packet))
        elif fates := self._possible_fates(rule, packet):
            branches.decisions += (_ChainResult(fate, text, rule["packets"], packet, rule["chain"]) for fate in fates)
        elif target in _REDIRECTING_TARGETS:
            outcome, redirected = self._translate(rule, packet)
            branches.decisions.append(_ChainResult(outcome, text, rule["packets"], redirected, rule["chain"]))
        elif _is_harmful_rewrite(rule, packet):
            branches.decisions.append(_ChainResult("redirect", text, rule["packets"], packet, rule["chain"]))
        else:
            branches.continuing.add(_mangle(rule, packet))

    def _jump(self, chain: str, is_goto: bool, packet: FirstPacket, branches: _Branches, jumps_left: int) -> None:
        """Run the packet through a user-defined chain, and add the results to the calling chain's `branches`.

        A packet that comes back from a jump continues with the next rule; after a goto, it leaves the calling chain too. At the nesting
        limit, both a drop and an accept are recorded, because the outcome is unknown.
        """
        if jumps_left == 0:
            text = f"chains are nested too deeply at {chain}"
            branches.decisions += [
                _ChainResult("drop", text, packets=None, packet=packet),
                _ChainResult("accept", text, packets=None, packet=packet),
            ]
            return
        called = self._run_chain(chain, packet, jumps_left - 1)
        branches.decisions += called.decisions
        if is_goto:
            branches.returned |= called.returned
        else:
            branches.continuing |= called.returned

    def _possible_fates(self, rule: Rule, packet: FirstPacket) -> list[Outcome]:
        """Return the outcomes of a target whose effect may be uncertain, or an empty list for any other target."""
        if _translates_source(rule):
            return self._fates_after_snat(rule)
        if rule["target"] in _QUEUE_TARGETS:
            return self._fates_in_queue(rule)
        if rule["target"] == "SET_ARP" and packet.protocol == "arp":
            return _fates_after_arp_rewrite(rule["option"], packet)
        return []

    def _fates_in_queue(self, rule: Rule) -> list[Outcome]:
        """Return what may happen to a packet that a rule hands to a program. Without a program, only a bypass saves it."""
        if self._has_queue_listener is False:
            return ["accept" if "bypass" in rule["text"] else "drop"]
        return ["accept", "drop"]

    def _fates_after_snat(self, rule: Rule) -> list[Outcome]:
        """Return what may happen after a rule changes a packet's source. Answers to a foreign address need a route back to this host."""
        address = re.split("[-:/]", rule["option"] or "")[0]
        is_own_address = any(network.startswith(f"{address}/") for network, _link in self._networks)
        return ["accept"] if is_own_address else ["accept", "redirect"]

    def _translate(self, rule: Rule, packet: FirstPacket) -> tuple[Outcome, FirstPacket]:
        """Apply a rule that gives a packet another destination. NAT sees only the first packet of a tracked connection."""
        if packet.state != "NEW":
            return "accept", packet
        redirected = self._redirect(packet, rule["option"] or "") if rule["target"] in ("DNAT", "REDIRECT") else packet
        is_unchanged = (redirected.destination, redirected.port) == (packet.destination, packet.port)
        # An incoming packet that is redirected to the host's own address and its own port still arrives.
        still_arrives = is_unchanged and (rule["target"] == "DNAT" or (rule["target"] == "REDIRECT" and not packet.outgoing))
        return ("accept" if packet.may_be_redirected or still_arrives else "redirect"), redirected

    def _redirect(self, packet: FirstPacket, new_destination: str) -> FirstPacket:
        """Return the packet as rewritten by DNAT (to "172.17.0.2:2181") or REDIRECT (to ":8080" or "8080").

        An incoming packet with a new address is forwarded through the interface on that address's network, or "" if that is unknown.
        """
        address, port = _split_destination(new_destination)
        packet = replace(packet, state="DNAT")
        if port.isdecimal():
            packet = replace(packet, port=int(port))
        if not address:
            return packet
        if packet.outgoing:
            return replace(packet, destination=address)
        link = next((link for network, link in self._networks if ip.is_in_range(address, network)), "")
        return replace(packet, destination=address, forward_link=link)


def _translates_source(rule: Rule) -> bool:
    return rule["target"] == "SNAT" or (rule["target"] == "NETMAP" and rule["chain"] in ("nat POSTROUTING", "nat INPUT"))


def _is_harmful_rewrite(rule: Rule, packet: FirstPacket) -> bool:
    """Return whether a rule overwrites a field that the packet needs. For a service, that may be stateless NAT."""
    return rule["target"] == "SET" and not packet.may_be_redirected and packet.survives_rewrite(rule["option"] or "") is False


def _fates_after_arp_rewrite(new_address: str | None, packet: FirstPacket) -> list[Outcome]:
    """Return what may happen after a rule overwrites an address in ARP.

    Writing one that the packet already has does no harm. Newer versions of nft do not show the address that arptables writes.
    """
    if not packet.source or new_address is None:
        return ["accept", "redirect"]
    is_unchanged = new_address in (packet.source, packet.destination, packet.own_mac)
    return ["accept" if is_unchanged else "redirect"]


def _split_destination(destination: str) -> tuple[str, str]:
    """Split a NAT destination such as "10.0.0.1:80", "10.0.0.1" or "80" into (address, port), with "" for a missing part."""
    if ":" not in destination and not destination.isdecimal():
        return destination, ""
    address, _colon, port = destination.rpartition(":")
    return address, port


def _mangle(rule: Rule, packet: FirstPacket) -> FirstPacket:
    """Return the packet after a non-terminating rule, which may set its mark or exempt it from connection tracking."""
    target = rule["target"]
    if target == "MARK":
        return replace(packet, mark=set_mark(packet.mark, rule["option"] or ""))
    if target == "NOTRACK" or (target == "CT" and "--notrack" in rule["text"]):
        return replace(packet, state="UNTRACKED")
    return packet
