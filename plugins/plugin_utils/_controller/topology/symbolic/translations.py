# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the addresses and ports that DNAT and load balancers translate to others, such as a floating IP, a forwarded port or a VIP."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator

from msgspec import Struct

from ...grouping import group_by
from ...network.ip import is_ipv4, networks_between, overlap
from ..model import Rule, Topology
from ..relations import translated_prefixes
from ..simulation.conditions import port_range
from ..simulation.value_sets import Prefix
from .sets import Connections
from .space import Space

_ALL_PORTS = range(65536)
_SINGLE_ADDRESS = "/32"


class _Translation(Struct, frozen=True):
    """A rewrite of the destination. `target_ports` is None if the port stays the same. Single addresses have no prefix length."""

    prefix: str
    ports: range
    target: str
    target_ports: range | None


class Translations:
    """An index of a topology's translations by their target. It ignores where they apply, which the simulation decides."""

    def __init__(self, topology: Topology, space: Space) -> None:
        """Index the DNAT rules and VIPs. Raises NotSimulated if a rule's address group was not read."""
        self._space = space
        rules = (rule for rule in topology.rules.known if rule.type == "dnat")
        self._all = [*(entry for rule in rules for entry in _of_rule(topology, rule)), *_of_load_balancers(topology)]
        self._by_target = group_by(self._all, lambda translation: translation.target)
        self._with_several_targets = [translation for translation in self._all if "/" in translation.target]

    def leading_to(self, prefixes: Iterable[str], services: Connections) -> Connections:
        """Return the connections, as clients send them, that may arrive at one of these addresses. Their service counts at any hop."""
        by_prefix = self.services_by_prefix(prefixes, services)
        return self._space.union(self._space.server.within(Prefix(prefix)) & wanted for prefix, wanted in sorted(by_prefix.items()))

    def services_by_prefix(self, prefixes: Iterable[str], services: Connections) -> dict[str, Connections]:
        """Return the result of leading_to() by destination prefix. Single addresses have no prefix length."""
        space = self._space
        services_by_prefix: dict[str, Connections] = defaultdict(lambda: space.nothing)
        pending = [(prefix.removesuffix(_SINGLE_ADDRESS), services) for prefix in prefixes]
        while pending:
            prefix, wanted = pending.pop()
            if wanted - services_by_prefix[prefix]:
                services_by_prefix[prefix] |= wanted
                pending += [(translation.prefix, self._before(translation, wanted)) for translation in self._with_target(prefix)]
        return {prefix: wanted for prefix, wanted in services_by_prefix.items() if wanted}

    def _with_target(self, prefix: str) -> list[_Translation]:
        """Return the translations whose target may lie in a prefix."""
        if "/" in prefix:
            return [translation for translation in self._all if overlap(translation.target, prefix)]
        covering = [translation for translation in self._with_several_targets if overlap(translation.target, prefix)]
        return self._by_target.get(prefix, []) + covering

    def _before(self, translation: _Translation, services: Connections) -> Connections:
        """Return the services that a translation takes, and that are among `services` before it or after it."""
        if translation.target_ports is None:
            return services
        port = self._space.server_port
        arriving = services & self._space.with_ports & port.within(translation.target_ports)
        return ((port.forget(arriving) | services) & port.within(translation.ports)) | (services - self._space.with_ports)


def _of_rule(topology: Topology, rule: Rule) -> Iterator[_Translation]:
    """Yield the translations of a DNAT rule. An inverted condition is taken to match everything."""
    bounds, inverted = rule.condition.destination_ports, set(rule.condition.inverted)
    ports = port_range(bounds) if bounds and inverted.isdisjoint(("all", "destination_ports")) else _ALL_PORTS
    matched = ["0.0.0.0/0"] if "all" in inverted else translated_prefixes(topology, rule)
    prefixes = [prefix.removesuffix(_SINGLE_ADDRESS) for prefix in matched if is_ipv4(prefix)]
    for target in rule.nat_targets:
        last_address = target.last_address or target.first_address
        if not is_ipv4(target.first_address) or not is_ipv4(last_address):
            continue
        target_ports = range(target.first_port, max(target.first_port, target.last_port) + 1) if target.first_port else None
        for network in networks_between(target.first_address, last_address):
            yield from (_Translation(prefix, ports, network.removesuffix(_SINGLE_ADDRESS), target_ports) for prefix in prefixes)


def _of_load_balancers(topology: Topology) -> Iterator[_Translation]:
    """Yield a translation from each VIP to each member of its pool."""
    members = group_by((member for member in topology.pool_members.values() if is_ipv4(member.address)), lambda member: member.pool_id)
    for vip in topology.vips.values():
        for member in members.get(vip.pool_id or "", ()) if is_ipv4(vip.address) else ():
            yield _Translation(str(vip.address), range(vip.port, vip.port + 1), str(member.address), range(member.port, member.port + 1))
