# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make firewall rules that name a sender's MAC address decidable, by finding the IP addresses that it sends from."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from itertools import chain

from ......module_utils._host.underlay.firewall import Firewall
from ......module_utils._host.underlay.packet_filter import Match, Rule
from ....grouping import group_by
from ...hosts import Host

_Senders = Mapping[str, list[str]]


def with_resolved_macs(firewall: Firewall, host: Host, get_actual_macs: Callable[[], dict[str, str]]) -> Firewall:
    """Return a host's firewall with each condition on known source MAC addresses replaced by one on their IP addresses.

    Args:
        get_actual_macs: Returns the MAC address of each IP address in the fleet. It is only called if a rule needs it.
    """
    nftables = firewall.get("nftables")
    rules = chain(firewall["rules"], nftables["rules"] if nftables else ())
    if not any(match["field"] == "source_mac" for rule in rules for match in rule["matches"]):
        return firewall
    senders = _senders_by_mac(host, get_actual_macs())
    return {
        **firewall,
        "rules": [_resolved(rule, senders) for rule in firewall["rules"]],
        "nftables": {**nftables, "rules": [_resolved(rule, senders) for rule in nftables["rules"]]} if nftables else None,
    }


def _senders_by_mac(host: Host, macs: Mapping[str, str]) -> _Senders:
    """Map the MAC addresses on the host's networks to their IP addresses. Routers are left out, because they send from any address."""
    if not host.lists_all("routes"):
        return {}
    routes = chain(host.routes, *(rule["routes"] or () for rule in host.routing_rules))
    routers = {macs.get(route["gateway"]) for route in routes if route["gateway"]}
    on_link = (address for address in macs if host.address_in_subnet_of(address) not in (None, address))
    return group_by((address for address in on_link if macs[address] not in routers), lambda address: macs[address])


def _resolved(rule: Rule, senders: _Senders) -> Rule:
    return {**rule, "matches": [_as_source(match, senders) for match in rule["matches"]]}


def _as_source(match: Match, senders: _Senders) -> Match:
    macs = [mac.lower() for mac in match["one_of"]]
    if match["field"] != "source_mac" or not all(mac in senders for mac in macs):
        return match
    return {**match, "field": "source", "one_of": [address for mac in macs for address in senders[mac]]}
