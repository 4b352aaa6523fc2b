# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The services that pass from each group of VMs, and from the outside, to each other group and to the outside."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable
from dataclasses import dataclass
from typing import NamedTuple

from ...network.prefixes import is_within, network
from ...network.services import EVERY_SERVICE, NO_SERVICE, Services, union
from ..alike import ANYWHERE, Group, Outside, Part, Population, Sweeper
from ..model import Topology
from ..reachability import Reachability, Undecided, worst

# Groups in one realm need a sweep for each pair. A cloud in which nearly every VM is treated differently must not take hours.
_WALKS_FOR_ANY_CLOUD = 100_000
_WALKS_FOR_EACH_GROUP = 50


class Access(NamedTuple):
    """What passes, with its reply. partly: on some of the possible paths only. Every other service is blocked."""

    reaches: Services = NO_SERVICE
    partly: Services = NO_SERVICE
    unknown: Services = NO_SERVICE
    why_unknown: str = ""


NO_ACCESS = Access()
LEFT_OUT = Access(unknown=EVERY_SERVICE, why_unknown="there are too many pairs of groups to simulate them all")


class Target(NamedTuple):
    """A group at its fixed addresses, or at the floating IP with this index."""

    group: Group
    floating: int | None = None


@dataclass(frozen=True, eq=False)
class Strangers:
    """Groups behind different routers' SNAT that look alike from beyond it. One of them stands for all towards a public address."""

    groups: tuple[Group, ...]


class Matrix:
    """The whole matrix of a topology. Never raises.

    inward    target → network outside → access. ANYWHERE stands for all that no narrower network holds
    outward   group → network outside → access
    between   target → source → access. The source is a Group if it is near the target, and else its Strangers
    left_out  the number of pairs of groups that were not simulated, because there are too many
    """

    def __init__(self, topology: Topology) -> None:
        self.topology = topology
        self.population = Population(topology)
        self.outside = Outside(self.population)
        self._realms = self.population.realms
        self._sweeper = Sweeper(topology, Undecided(topology))
        self._known: dict[Access, Access] = {}  # a set of services takes 16 KB, and a cloud has few different ones
        self._leaving: dict[Group, Access] = {}
        self.groups = [*self.population.vms, *self.population.balancers]
        self.targets = [Target(group, index) for group in self.groups for index in (None, *range(len(group.first.floating)))]
        self.outward = {group: self._outward(group) for group in self.population.vms}
        self.inward = {target: self._inward(target) for target in self.targets if self._is_public(target)}
        self._in_realm: dict[str, list[Group]] = defaultdict(list)
        for group in self.population.vms:
            self._in_realm[group.realm].append(group)
        self.strangers = self._strangers()
        self._strangers_of = {group: strangers for strangers in self.strangers for group in strangers.groups}
        self.left_out = 0
        self._cut_short: set[Target] = set()
        self.between = {target: self._between(target) for target in self.targets}

    @property
    def walks(self) -> int:
        """The number of connections that were simulated."""
        return self._sweeper.walks

    def party(self, source: Group, target: Target) -> Group | Strangers:
        """What stands for a source in a target's row of `between`."""
        return source if source.realm in self._near(target) else self._strangers_of.get(source, source)

    def access(self, source: Group, target: Target) -> Access:
        """From each member of a group to each member of the target that is on another port."""
        return self.between[target].get(self.party(source, target), LEFT_OUT if target in self._cut_short else NO_ACCESS)

    def _access(self, parts: Iterable[Part]) -> Access:
        by_verdict: dict[Reachability, Services] = defaultdict(Services)
        why_unknown = ""
        for part in parts:
            by_verdict[part.verdict] |= part.services
            if part.verdict is Reachability.UNKNOWN and (decision := worst(part.round_trips).decision):
                why_unknown = why_unknown or decision.text
        return self._shared(
            Access(by_verdict[Reachability.REACHES], by_verdict[Reachability.DEPENDS], by_verdict[Reachability.UNKNOWN], why_unknown)
        )

    def _shared(self, access: Access) -> Access:
        return self._known.setdefault(access, access)

    # To and from the outside

    def _outward(self, group: Group) -> dict[str, Access]:
        row = {}
        for prefix, host in self.outside.parts(group, "destination").items():
            parts = list(self._sweeper.sweep(group.first.endpoint(), host))
            row[prefix] = self._access(parts)
            if prefix == ANYWHERE:
                self._leaving[group] = self._shared(Access(union(part.services for part in parts if self._leaves_realm(group, part))))
        return _without_repeats(row)

    def _leaves_realm(self, group: Group, part: Part) -> bool:
        request = part.round_trips[0].request
        return request is not None and self._realms.of.get(request.steps[-1].device if request.steps else "") != group.realm

    def _is_public(self, target: Target) -> bool:
        """Behind SNAT, replies do not come from a VM's fixed address, so nobody beyond it can connect to that."""
        return target.floating is not None or not self._realms.ahead[target.group.realm]

    def _inward(self, target: Target) -> dict[str, Access]:
        destination = target.group.first.endpoint(target.floating)
        hosts = self.outside.parts(target.group, "source")
        return _without_repeats({prefix: self._access(self._sweeper.sweep(host, destination)) for prefix, host in hosts.items()})

    # Between groups

    def _near(self, target: Target) -> frozenset[str]:
        """The realms whose groups are simulated one by one."""
        realm = target.group.realm
        return frozenset([realm]) if target.floating is None else self._realms.ahead[realm] | {realm}

    def _between(self, target: Target) -> dict[Group | Strangers, Access]:
        near = self._near(target)
        from_afar = self.strangers if near & self._realms.outer else []
        if self.walks > _WALKS_FOR_ANY_CLOUD + _WALKS_FOR_EACH_GROUP * len(self.groups):
            self._cut_short.add(target)
            self.left_out += len(from_afar) + sum(len(self._in_realm[realm]) for realm in near)
            return {}
        senders: list[tuple[Group | Strangers, Group | None]] = [
            (group, group) for realm in sorted(near) for group in self._in_realm[realm]
        ]
        senders += [(strangers, self._spokesman(strangers, near)) for strangers in from_afar]
        row = {}
        for party, sender in senders:
            receiver = sender and target.group.other_than(sender.first)
            if sender and receiver:
                row[party] = self._access(self._sweeper.sweep(sender.first.endpoint(), receiver.endpoint(target.floating)))
        return row

    def _spokesman(self, strangers: Strangers, near: frozenset[str]) -> Group | None:
        """None if they are all near, or their way out does not pass the target."""
        if near.isdisjoint(self._realms.ahead[strangers.groups[0].realm]):
            return None
        return next((group for group in strangers.groups if group.realm not in near), None)

    def _strangers(self) -> list[Strangers]:
        alike: dict[Hashable, list[Group]] = defaultdict(list)
        for group in self.population.vms:
            if self._realms.ahead[group.realm]:
                alike[self._appearance(group)].append(group)
        return [Strangers(tuple(groups)) for groups in alike.values()]

    def _appearance(self, group: Group) -> Hashable:
        """All that decides how a group fares towards public addresses. What it does with the outside shows its own side of the path."""
        population, realm = self.population, group.realm
        to_anywhere = self.outward[group].get(ANYWHERE, NO_ACCESS)
        if not to_anywhere.reaches or self._tells_public_addresses_apart(realm):
            return group
        gateways = self._realms.gateways[realm]
        addresses = [*group.first.floating, *filter(None, (gateway.address for gateway in gateways))]
        said = tuple(population.describe(population.everywhere, address) for address in addresses)
        networks = frozenset(self.topology.port(gateway.peer_id).device_id for gateway in gateways)
        return networks, said, to_anywhere, self._leaving[group]

    def _tells_public_addresses_apart(self, realm: str) -> bool:
        """Whether a rule, a route or a group in a realm treats a part of the networks ahead differently from the outside."""
        mentions = self.population.mentions[realm]
        ahead = self._realms.networks_ahead(realm)
        connected = {network(str(gateway.network)) for gateway in self._realms.gateways[realm] if gateway.network}
        named = [prefix for prefix in mentions.prefixes - connected if prefix.prefixlen and str(prefix) not in self._next_hops(realm)]
        if any(prefix.overlaps(network(public)) for prefix in named for public in ahead):
            return True
        return any(
            is_within(address, ahead)
            for group in mentions.groups
            for address in self.topology.address_groups.resolve(group).known_ipv4_addresses
        )

    def _next_hops(self, realm: str) -> set[str]:
        routers = {gateway.device_id for gateway in self._realms.gateways[realm]}
        return {f"{route.gateway}/32" for router in routers for route in self.topology.routers.resolve(router).routes.known}


def access_from(row: dict[str, Access], prefix: str) -> Access:
    """The entry of a row of `inward` or `outward` for a network: that of the narrowest one that holds it."""
    return row.get(narrowest(row, prefix), NO_ACCESS)


def narrowest(networks: Iterable[str], prefix: str) -> str:
    """The narrowest of the networks that holds `prefix`; empty if none does."""
    return max((one for one in networks if is_within(prefix, [one])), key=lambda one: network(one).prefixlen, default="")


def _without_repeats(row: dict[str, Access]) -> dict[str, Access]:
    """Without the networks that fare like the one around them."""
    kept: dict[str, Access] = {}
    for prefix, access in row.items():
        if not kept or access[:3] != access_from(kept, prefix)[:3]:
            kept[prefix] = access
    return kept
