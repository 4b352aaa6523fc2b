# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the security groups of two VMs let packets through. PRIVATE to the collection: may change without notice."""

from __future__ import annotations

import ipaddress

from ....module_utils._host.facts.topology import Topology
from ....module_utils._host.parsers.neutron_list import Rule
from ..texts import t
from .ends import ICMP, End, Service
from .packets import ECHO

PROTOCOLS = {1: ("icmp", "1"), 6: ("tcp", "6"), 17: ("udp", "17"), 132: ("sctp", "132")}


def traffic(service: Service) -> str:
    """A service as users write it: icmp, tcp/22."""
    return PROTOCOLS.get(service.protocol or 0, (str(service.protocol),))[0] + (f"/{service.port}" if service.port else "")


def verdict(topology: Topology, a: End, b: End, service: Service) -> tuple[bool | None, str]:
    """Whether the security groups have rules for new connections from a to b (None: not known), and the same in words.

    MidoNet's copy of the groups counts before Neutron's, because that is what the agents enforce. ICMP means pings.
    """
    source = next((one for one in (topology["neutron_copy"], topology["neutron"]) if one and one["security_group_rules"] is not None), None)
    unknown = None, t("groups.unknown")
    if source is None or service.protocol is None:
        return unknown
    names = {one["id"]: one["name"] or one["id"] for one in source["security_groups"] or ()}
    members = {one["id"]: one["security_groups"] for one in source["ports"] or ()}
    allowed = []
    by_floating = b["asked"] in b["floating"]
    for own, other, direction in ((a, _as_seen(b, by_floating), "egress"), (b, _as_seen(a, by_floating), "ingress")):
        if own["outside"]:
            continue
        groups = members.get(own["port"], own["security_groups"])
        known_as = [names.get(group, group) for group in groups or ()]
        rules = [rule for rule in source["security_group_rules"] or () if rule["group"] in (*(groups or ()), *known_as)]
        if groups == [] and not own["filtered"]:
            allowed.append(t("groups.none", vm=own["asked"]))
        elif not groups or not names.keys() >= set(groups) or any(rule["direction"] is None for rule in rules):
            allowed.append("")
        elif any(rule["direction"] == direction and _allows(rule, other, service, names) for rule in rules):
            allowed.append(t(f"groups.allow_{direction}", vm=own["asked"], groups=", ".join(known_as), traffic=traffic(service)))
        else:
            return False, t(f"groups.deny_{direction}", vm=own["asked"], groups=", ".join(known_as), traffic=traffic(service))
    return (True, "; ".join(allowed)) if all(allowed) else unknown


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
