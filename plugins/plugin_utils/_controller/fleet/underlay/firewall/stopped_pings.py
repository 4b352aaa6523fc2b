# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell whether a host's firewall explains the loss of our pings."""

from __future__ import annotations

import re
from typing import Literal

from ......module_utils._host.underlay.packet_filter import Rule
from ....linux.netfilter.chains import all_rules
from ....linux.netfilter.matches import FirstPacket, meets_conditions
from ...hosts import Host
from .host_filter import packet_filter_of

# How many packets of one kind a firewall blocks. "some" is the effect of a rate limit.
Stopped = Literal["none", "some", "all"]

_RATE_LIMIT = re.compile(r"(?:^| )(?:-m (?:limit|hashlimit|recent|statistic|quota)|limit rate|numgen|quota) ")


def stopped_pings(host: Host | None, peer: str, address: str, sent_at_s: float | None, are_own: bool = False) -> Stopped:
    """Return whether a host's firewall blocks "all", "some" or "none" of the pings between `peer` and its `address`, or of their replies.

    The result is "none" if the host or its firewall is unknown.

    Args:
        sent_at_s: When the pings began, in seconds since 1970 by the sender's clock; None if that is unknown.
        are_own: The host sends the pings, and the peer answers.
    """
    if host is None:
        return "none"
    firewall = host.facts["firewall"]
    if not firewall:
        return "none"
    link = next((assigned["link"] for assigned in host.addresses if assigned["address"] == address), "")
    received = FirstPacket("icmp", source=peer, destination=address, link=link or "")
    ping = received.reversed() if are_own else received
    # Nobody may have pinged the host since its boot, so only a later listing shows what a rule does to our pings.
    has_counted = sent_at_s is not None and (firewall["counted_at_s"] or 0) > sent_at_s
    outcome = packet_filter_of(host, firewall).connection_verdict(ping, has_counted).outcome
    if outcome in ("drop", "reject"):
        return "all"
    # Only a rate limit explains a partial loss: an address list treats all packets from one host the same way.
    if outcome == "undecidable" and any(_limits_rate(rule, packet) for rule in all_rules(firewall) for packet in (ping, ping.reply())):
        return "some"
    return "none"


def _limits_rate(rule: Rule, packet: FirstPacket) -> bool:
    """Return whether a rule has a rate limit that may apply to the packet, and does more than log or count it."""
    only_logs = rule["target"] in (None, "LOG", "NFLOG")
    if only_logs or not _RATE_LIMIT.search(rule["text"]):
        return False
    return meets_conditions(rule["matches"], packet) is not False
