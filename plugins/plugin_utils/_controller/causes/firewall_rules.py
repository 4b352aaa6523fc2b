# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The firewall rules that only a suspected host has. They are remarks beside a cause that shows just an effect, such as lost packets.

The firewall's checks cannot evaluate every rule: a rate limit, for instance, drops only some packets.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cache
from itertools import islice

from ....module_utils._host.facts import HostFacts
from ....module_utils._host.underlay.packet_filter import Rule
from ..model import Cause, Difference
from ..texts import t

SUBSYSTEMS = ("firewall", "addresses")

_MAX_REMARKS = 3
_MAX_SUSPECTS = 2
_MAX_PEERS = 50
_MIN_PEERS = 2  # if two hosts differ, either may be the odd one
# As iptables-save, iptables -L -v and nft print them.
_COUNTERS = re.compile(r"^\[\d+:\d+\] |^ *(?:\d+[KMGT]? +){2,3}| packets \d+ bytes \d+| # handle \d+")
_IPV4_ADDRESS = re.compile(r"(?:\d{1,3}\.){3}\d{1,3}")
_MAC_OR_PORT_ID = re.compile(r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}|[0-9a-f]{8}-[0-9a-f-]*", re.IGNORECASE)

# The text of each rule, by a form of it that is the same on all hosts.
_Rules = dict[str, str]


def suspected_hosts(cause: Cause, effects: Collection[str]) -> list[str]:
    """The hosts that a cause names most often. Empty for an identified cause, a partition or a warning.

    effects  the checks that show only an effect
    """
    if not cause.fails or cause.folded == "partition":
        return []
    is_clue = cause.certainty == "inferred" and all(finding.status == "warn" for finding in cause.findings)
    is_effect = all(finding.check in effects for finding in cause.findings)
    if not (is_clue or is_effect):
        return []
    mentions: Counter[str] = Counter()
    for finding in cause.findings:
        mentions.update({finding.subject.host, finding.subject.peer} - {""})
    required = len(cause.findings) if cause.folded == "path" else max(mentions.values(), default=0)
    return sorted(host for host, count in mentions.items() if count >= required)


def remarks(suspects: Sequence[str], groups: Mapping[str, Collection[str]], facts_of: Callable[[str], HostFacts]) -> tuple[Difference, ...]:
    """The first few rules that a suspect has and the other hosts lack.

    groups    by host that answered, its inventory groups
    facts_of  a host's facts, with at least SUBSYSTEMS
    """
    rules_of = cache(lambda host: _rules_by_tool(facts_of(host)))
    return tuple(islice(_unique_rules(suspects, groups, rules_of), _MAX_REMARKS))


def _unique_rules(
    suspects: Sequence[str], groups: Mapping[str, Collection[str]], rules_of: Callable[[str], Mapping[str, _Rules]]
) -> Iterator[Difference]:
    for suspect in suspects[:_MAX_SUSPECTS]:
        peers = _peers(suspect, suspects, groups)
        for tool, rules in rules_of(suspect).items():
            for general_form, text in rules.items():
                rules_of_peers = [rules_of(peer)[tool] for peer in peers if tool in rules_of(peer)]
                is_unique = not any(general_form in of_peer for of_peer in rules_of_peers)
                if is_unique and len(rules_of_peers) >= _MIN_PEERS:
                    yield Difference(suspect, t("cause.unique_rule", tool=tool, rule=text, n=len(rules_of_peers)))


def _peers(suspect: str, suspects: Collection[str], groups: Mapping[str, Collection[str]]) -> list[str]:
    """The hosts to compare with, those of the same groups first. Empty if there is no such host, because a rule may be part of a role."""
    others = [host for host in groups if host not in suspects]
    same_groups = [host for host in others if set(groups[host]) == set(groups[suspect])]
    if not same_groups:
        return []
    return list(dict.fromkeys(same_groups + others))[:_MAX_PEERS]


def _rules_by_tool(facts: HostFacts) -> dict[str, _Rules]:
    """The rules of "iptables" and of "nft". A tool is left out unless all its rules were read."""
    firewall = facts["firewall"]
    if firewall is None or facts["about"]["firewall"]["state"] != "known":
        return {}
    own_addresses = {address["address"] for address in facts["addresses"] or ()}
    by_tool = {"iptables": _harmful_rules(firewall["rules"], own_addresses)}
    if firewall["nftables"]:
        by_tool["nft"] = _harmful_rules(firewall["nftables"]["rules"], own_addresses)
    return by_tool


def _harmful_rules(rules: Sequence[Rule], own_addresses: Collection[str | None]) -> _Rules:
    """The rules that do not just accept packets, those that drop them first."""
    texts = {}
    for rule in sorted(rules, key=lambda rule: rule["target"] not in ("DROP", "REJECT")):
        if rule["target"] == "ACCEPT":
            continue
        text = " ".join(_COUNTERS.sub("", rule["text"]).split())
        general_form = _MAC_OR_PORT_ID.sub("ID", f"{rule['chain']} {text}")
        general_form = _IPV4_ADDRESS.sub(lambda address: "OWN" if address[0] in own_addresses else address[0], general_form)
        texts[general_form] = text
    return texts
