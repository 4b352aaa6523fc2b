# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the firewall rules that only a suspected host has.

The firewall checks cannot evaluate every rule: a rate limit, for instance, drops only some packets. So when a cause shows only an effect,
such as lost packets, these rules are reported beside it as remarks.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cache
from itertools import islice

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.underlay.packet_filter import Rule, without_counters
from ..model import Cause, Difference

SUBSYSTEMS = ("firewall", "addresses")

_MAX_REMARKS = 3
_MAX_SUSPECTS = 2
_MAX_PEERS = 50
_MIN_PEERS = 2  # with only one peer, either host could be the odd one out
_IPV4_ADDRESS = re.compile(r"(?:\d{1,3}\.){3}\d{1,3}")
_MAC_OR_PORT_ID = re.compile(r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|[0-9a-f]{8}-[0-9a-f-]*", re.IGNORECASE)

# Maps the normalised form of a rule, which can be compared between hosts, to its text.
_Rules = dict[str, str]


def suspected_hosts(cause: Cause, effect_checks: Collection[str]) -> list[str]:
    """Return the hosts whose firewall rules are worth comparing, for a cause whose real reason is still unknown.

    Such a cause consists only of effects, such as lost packets, or was inferred from warnings. The suspects are the hosts that occur most
    often in its findings or, for a failed path, in all of them. An identified cause, a partition and a mere warning have no suspects.

    Args:
        effect_checks: The IDs of the checks that show an effect but not its reason.
    """
    if not cause.fails or cause.grouped_by == "partition":
        return []
    is_inferred_from_warnings = cause.certainty == "inferred" and all(finding.status == "warn" for finding in cause.findings)
    shows_only_effects = all(finding.check in effect_checks for finding in cause.findings)
    if not (is_inferred_from_warnings or shows_only_effects):
        return []
    mentions: Counter[str] = Counter()
    for finding in cause.findings:
        mentions.update({finding.subject.host, finding.subject.peer} - {""})
    min_mentions = len(cause.findings) if cause.grouped_by == "path" else max(mentions.values(), default=0)
    return sorted(host for host, count in mentions.items() if count >= min_mentions)


def remarks(suspects: Sequence[str], groups: Mapping[str, Collection[str]], facts_of: Callable[[str], HostFacts]) -> tuple[Difference, ...]:
    """Return remarks on the first few firewall rules that a suspected host has and the other hosts lack.

    Args:
        groups: The inventory groups of each host that responded.
        facts_of: Returns a host's facts, which must include SUBSYSTEMS.
    """
    rules_of = cache(lambda host: _rules_by_tool(facts_of(host)))
    return tuple(islice(_unique_rules(suspects, groups, rules_of), _MAX_REMARKS))


def _unique_rules(
    suspects: Sequence[str], groups: Mapping[str, Collection[str]], rules_of: Callable[[str], Mapping[str, _Rules]]
) -> Iterator[Difference]:
    """Yield a remark for each firewall rule of a suspected host that none of its peers has, if there are enough peers to compare.

    Args:
        groups: The inventory groups of each host.
        rules_of: Returns a host's rules as {"iptables" or "nft": {normalised rule: text}}.
    """
    for suspect in suspects[:_MAX_SUSPECTS]:
        peers = _peers(suspect, suspects, groups)
        for tool, rules in rules_of(suspect).items():
            for normalised, text in rules.items():
                rules_of_peers = [rules_of(peer)[tool] for peer in peers if tool in rules_of(peer)]
                is_unique = not any(normalised in peer_rules for peer_rules in rules_of_peers)
                if is_unique and len(rules_of_peers) >= _MIN_PEERS:
                    yield Difference(suspect, f"an {tool} rule that {len(rules_of_peers):,} other hosts don't have: {text}")


def _peers(suspect: str, suspects: Collection[str], groups: Mapping[str, Collection[str]]) -> list[str]:
    """Return the unsuspected hosts to compare a suspect's firewall with, starting with those in the same inventory groups.

    The list is empty if none has the same groups, because an unusual rule could then be normal for the suspect's role.
    """
    others = [host for host in groups if host not in suspects]
    same_groups = [host for host in others if set(groups[host]) == set(groups[suspect])]
    if not same_groups:
        return []
    return list(dict.fromkeys(same_groups + others))[:_MAX_PEERS]


def _rules_by_tool(facts: HostFacts) -> dict[str, _Rules]:
    """Return a host's potentially harmful firewall rules under "iptables" and "nft". A tool is left out unless all its rules were read."""
    firewall = facts["firewall"]
    if firewall is None or facts["about"]["firewall"]["state"] != "known":
        return {}
    own_addresses = {address["address"] for address in facts["addresses"] or ()}
    by_tool = {"iptables": _harmful_rules(firewall["rules"], own_addresses)}
    if firewall["nftables"]:
        by_tool["nft"] = _harmful_rules(firewall["nftables"]["rules"], own_addresses)
    return by_tool


def _harmful_rules(rules: Sequence[Rule], own_addresses: Collection[str | None]) -> _Rules:
    """Return {normalised rule: text} for all rules but ACCEPT rules, with DROP and REJECT rules first.

    Normalising makes rules comparable between hosts: it removes counters, and masks MAC addresses, port IDs and the host's own addresses.
    """
    texts = {}
    for rule in sorted(rules, key=lambda rule: rule["target"] not in ("DROP", "REJECT")):
        if rule["target"] == "ACCEPT":
            continue
        text = without_counters(rule["text"])
        normalised = _MAC_OR_PORT_ID.sub("ID", f"{rule['chain']} {text}")
        normalised = _IPV4_ADDRESS.sub(lambda address: "OWN" if address[0] in own_addresses else address[0], normalised)
        texts[normalised] = text
    return texts
