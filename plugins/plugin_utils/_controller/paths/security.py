# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the security groups of two VMs let packets through. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable

from ....module_utils._host.facts.topology import NeutronObjects, Topology
from ....module_utils._host.parsers.neutron_list import Rule
from ..texts import t
from .ends import End
from .packets import ECHO
from .services import ICMP, Service

PROTOCOLS = {1: ("icmp", "1"), 6: ("tcp", "6"), 17: ("udp", "17"), 132: ("sctp", "132")}


def verdict(topology: Topology, a: End, b: End, service: Service) -> tuple[bool | None, str]:
    """Whether the security groups have rules for new connections from a to b (None: not known), and the same in words.

    MidoNet's copy of the groups counts before Neutron's, because that is what the agents enforce. ICMP means pings.
    """
    source = next(
        (side for side in (topology["neutron_copy"], topology["neutron"]) if side and side["security_group_rules"] is not None), None
    )
    unknown = None, t("groups.unknown")
    if source is None or service.protocol is None:
        return unknown
    allowed = []
    by_floating = b["asked"] in b["floating"]
    for own, other, direction in ((a, _as_seen(b, by_floating), "egress"), (b, _as_seen(a, by_floating), "ingress")):
        if own["outside"]:
            continue
        passes, words = _one_side(source, own, other, direction, service)
        if not passes:
            return False, words
        allowed.append(words)
    return (True, "; ".join(allowed)) if all(allowed) else unknown


def _one_side(source: NeutronObjects, own: End, other: End, direction: str, service: Service) -> tuple[bool, str]:
    names = {group["id"]: group["name"] or group["id"] for group in source["security_groups"] or ()}
    groups = {port["id"]: port["security_groups"] for port in source["ports"] or ()}.get(own["port"], own["security_groups"])
    if groups == [] and not own["filtered"]:
        return True, t("groups.none", vm=own["asked"])
    if not groups or not names.keys() >= set(groups):
        return True, ""
    known_as = list(map(names.__getitem__, groups))
    return _by_rules(
        source,
        (*groups, *known_as),
        direction,
        lambda rule: _allows(rule, other, service, names),
        vm=own["asked"],
        groups=", ".join(known_as),
        traffic=str(service),
    )


def _by_rules(
    source: NeutronObjects, ids: tuple[str, ...], direction: str, allows: Callable[[Rule], bool], **words: str
) -> tuple[bool, str]:
    rules = [rule for rule in source["security_group_rules"] or () if rule["group"] in ids]
    if any(rule["direction"] is None for rule in rules):
        return True, ""
    if any(rule["direction"] == direction and allows(rule) for rule in rules):
        return True, t(f"groups.allow_{direction}", **words)
    return False, t(f"groups.deny_{direction}", **words)


def _as_seen(end: End, by_floating: bool) -> End:
    """An end as the other one's rules see it. Traffic to a floating address is translated, and remote groups only hold fixed addresses."""
    return {**end, "addresses": end["floating"], "security_groups": []} if by_floating and not end["outside"] else end


def _allows(rule: Rule, other: End, service: Service, names: dict[str, str]) -> bool:
    """Whether a rule lets packets through; what is not understood does."""
    if rule["ether_type"] == "ipv6":
        return False
    known = PROTOCOLS.get(service.protocol or 0)
    if rule["protocol"] and known and rule["protocol"].lower() not in known:
        return False
    first, _colon, last = (rule["ports"] or "").partition(":")
    if service.port and first.isdecimal() and not int(first) <= service.port <= int(last if last.isdecimal() else first):
        return False
    # In an ICMP rule, the first number is the type.
    if service.protocol == ICMP and first.isdecimal() and int(first) != ECHO:
        return False
    return _admits(rule, other, names)


def _admits(rule: Rule, other: End, names: dict[str, str]) -> bool:
    if rule["remote_group"]:
        groups = [] if other["outside"] else other["security_groups"]
        return groups is None or rule["remote_group"] in {*groups, *(names.get(group) for group in groups)}
    return _covers(rule["remote"], other)


def _covers(network: str | None, other: End) -> bool:
    try:
        inside = ipaddress.ip_network(network or "0.0.0.0/0", strict=False)
        return not other["addresses"] or any(ipaddress.ip_address(one) in inside for one in other["addresses"])
    except ValueError:
        return True
