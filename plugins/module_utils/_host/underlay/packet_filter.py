# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A common format for iptables and nftables rules."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated

PROTOCOLS = {"1": "icmp", "4": "ipencap", "6": "tcp", "17": "udp", "47": "gre", "50": "esp", "58": "ipv6-icmp", "132": "sctp"}
LEGACY = "legacy"
NF_TABLES = "nf_tables"
UNKNOWN_TARGET = "UNKNOWN"  # a statement of nft that may do anything to a packet
UNLISTED = "?"  # among the values of a condition: the elements that rules may yet add to a set
_MAX_RULE_LENGTH = 500
# Counters, used quotas and rule handles, as iptables-save, iptables -L -v, iptables -S -v and nft print them.
_COUNTERS = re.compile(
    r"^\[\d+:\d+\] |^ *(?:\d+[KMGT]? +){2,3}| -c \d+ \d+| packets \d+ bytes \d+| used \d+ [kmg]?bytes|(?<=last) used \S+| # handle \d+"
)


class Match(TypedDict):
    """One condition of a rule."""

    field: Annotated[
        str | None,
        "The matched field, such as protocol, source, port or state. Concatenations are joined with ' . '. Null if not understood.",
    ]
    one_of: Annotated[
        list[str],
        "The values, networks or ranges to match; eth+ matches all names that begin with eth, "
        "VALUE/MASK matches some bits of a mark or of TCP's flags, and ? stands for what rules may add to a set.",
    ]
    negated: Annotated[bool, "The match is negated."]


class Rule(TypedDict):
    """One rule."""

    chain: Annotated[str, "The rule's chain. Rules are listed in order."]
    backend: Annotated[str, "Where the kernel keeps that chain: legacy or nf_tables."]
    number: Annotated[int, "Its position in the chain, from 1. The statements and map entries of one nftables rule share it."]
    target: Annotated[str | None, "ACCEPT, DROP, REJECT, RETURN, DNAT, …, UNKNOWN, or another chain; null when the rule only counts."]
    goto: Annotated[bool, "The rule is a goto, so evaluation does not return to this chain."]
    option: Annotated[str | None, "The redirect target, the mark to set or copy, or the field that SET overwrites and its value."]
    matches: Annotated[list[Match], "Conditions, all of which must hold; empty for any packet."]
    packets: Annotated[int | None, "Packets that matched since the counters were reset (count)."]
    bytes: Annotated[int | None, "Bytes that matched since the counters were reset (bytes)."]
    text: Annotated[str, "The rule as it was printed."]


class Chain(TypedDict):
    """A chain. Chains with a hook receive packets from the kernel; the others are jump targets."""

    name: Annotated[str, "The chain name: INPUT or 'nat PREROUTING' for iptables, 'family table chain' for nftables."]
    backend: Annotated[str, "Where the kernel keeps it: legacy or nf_tables. Each may have a chain of this name."]
    hook: Annotated[str | None, "The netfilter hook (prerouting, input, forward, output, …); null for a regular chain."]
    type: Annotated[str | None, "filter, nat or route; null for a regular chain."]
    dormant: Annotated[bool, "Its table is switched off, so it sees no packet."]
    priority: Annotated[int | None, "Chains on the same hook are evaluated in this order."]
    policy: Annotated[str | None, "The default policy, ACCEPT or DROP; null for a chain that is only jumped to."]
    packets: Annotated[int | None, "Packets handled by the policy since the counters were reset (count)."]
    bytes: Annotated[int | None, "Bytes handled by the policy since the counters were reset (bytes)."]
    links: Annotated[list[str], "The interfaces it applies to; empty for all."]


def kernel_name(backend: str, chain: str) -> str:
    """Return the name of a chain that is unique in the kernel, whichever tool listed it: "ip filter INPUT" or "legacy nat DOCKER"."""
    family = LEGACY if backend == LEGACY else "ip"
    names = chain.split(" ")
    return " ".join([family, "filter"][: max(0, 3 - len(names))] + names)


def new_condition(field: str | None, values: list[str], negated: bool = False) -> Match:
    """Create a firewall rule's condition, converting protocol numbers to names.

    The field None marks a condition that cannot be evaluated. It is also set if `values` is empty or has been redacted ("***").
    """
    if not values or "***" in " ".join(values):
        field = None
    elif field == "protocol":
        values = [PROTOCOLS.get(value, value.lower()) for value in values]
    return Match(field=field, one_of=values, negated=negated)


def undecidable_condition(keyword: str) -> Match:
    """Create a firewall rule's condition that cannot be evaluated from the listing. `keyword` names it, such as "limit"."""
    return Match(field=None, one_of=[keyword], negated=False)


def on_one_line(remark: re.Match[str]) -> str:
    """Return a comment or log prefix without the line breaks that the tools print as they are."""
    return remark[0].replace("\n", " ")


def policy_text(chain: Chain) -> str:
    """Return the text that stands for a chain's policy wherever a rule is cited."""
    return f"policy of {chain['name']}: {chain['policy'] or 'ACCEPT'}"


def without_counters(rule_text: str) -> str:
    """Return a rule as it was printed, but without the numbers that change while the rule stays the same."""
    return " ".join(_COUNTERS.sub("", rule_text).split())


def new_rule(chain: str, text: str, backend: str, number: int) -> Rule:
    """Create a rule without conditions or a target, for a parser to fill in. `text` is the rule as printed."""
    return Rule(
        chain=chain,
        backend=backend,
        number=number,
        target=None,
        goto=False,
        option=None,
        matches=[],
        packets=None,
        bytes=None,
        text=text[:_MAX_RULE_LENGTH],
    )
