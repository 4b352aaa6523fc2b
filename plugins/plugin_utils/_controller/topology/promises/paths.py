# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What security groups allow gets there and back: between neighbours, to metadata, to the outside, and from each uplink."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import NamedTuple

from ...network.endpoint import METADATA, Endpoint
from ...network.packet import ARP, ICMP, METADATA_ADDRESS, TCP
from ...network.prefixes import MalformedAddress, contains
from ...network.services import TRACKED, Services, services, union
from ..alike import ANYWHERE, Group, Outside, Population, Sweeper
from ..audit import Kind, Problem
from ..explain import drops, names
from ..links import has_static_uplinks, neighbours, subnet_of
from ..model import NotSimulated, Port
from ..reachability import Decider, Decision, Reachability, RoundTrip
from ..reachability.next_hop import next_hop
from ..simulation import DropReason, Ending, StepKind, World, balancer, dhcp
from . import grants

# Other checks name what is disabled or gone.
TOLD_ELSEWHERE = (DropReason.PORT_DOWN, DropReason.BRIDGE_DOWN, DropReason.ROUTER_DOWN, DropReason.MISSING_CHAIN, DropReason.MISSING_GROUP)
_CUTTING_OFF = (Kind.NOT_MADE, Kind.MISSING_CHAIN, Kind.DISABLED)
_WORLD = World(agent_metadata=False, routed_upstream=True)  # ends.py checks the announcements


class _Promise(NamedTuple):
    """granted: the services of each rule that asks for it. vms: the ports of those who are hurt if it is broken."""

    source: Endpoint
    destination: Endpoint
    granted: Sequence[Services]
    vms: Sequence[str]

    @property
    def is_with_outside(self) -> bool:
        return "outside" in (self.source.kind, self.destination.kind)

    def broken_on(self, lost: Services, round_trip: RoundTrip, decision: Decision) -> str:
        dialled = self.destination.dialled
        goal = self.destination.label + (f" at {dialled}" if dialled not in (None, self.destination.address) else "")
        only = "" if lost == union(self.granted) & union(TRACKED) else f" on {names.listing(lost.words())}"
        verb = "gets no reply from" if round_trip.reply else "cannot reach"
        return f"{decision.text}, so {self.source.label} {verb} {goal}{only}"


class Paths:
    """Checks the paths of groups of VMs, and remembers which of the audit's dead ends cut VMs off from the outside."""

    def __init__(self, population: Population, decider: Decider) -> None:
        self._population = population
        self._topology = population.topology
        self._realms = population.realms
        self._outside = Outside(population)
        self._sweeper = Sweeper(self._topology, decider)
        self._audited = {problem.text for problem in decider.problems}
        self._audited_rules = {problem.suspect for problem in decider.problems}
        self._cut_off = {vm for problem in decider.problems if problem.kind in _CUTTING_OFF and not problem.suspect for vm in problem.vms}
        self._on_the_way_out: set[str] = set()  # texts of the audit's problems
        self._with_uplinks = {self._realms.of[router] for router in self._topology.uplinks}
        self._on_bridge: dict[str, list[Group]] = defaultdict(list)
        for group in population.vms:
            self._on_bridge[group.device].append(group)

    def check(self, group: Group) -> list[Problem]:
        """What no problem of the audit explains. Never raises."""
        found: list[Problem] = []
        try:
            for promise in (*self._outward(group), *self._inward(group), *self._metadata(group), *self._from_neighbours(group)):
                found += self._check(promise)
        except (NotSimulated, MalformedAddress) as error:
            found.append(_not_simulated(str(error), group.ports))
        return found

    def check_balancer(self, group: Group) -> list[Problem]:
        """Its listeners answer a neighbour, and the outside at its floating IPs. ends.py names the members that are dead. Never raises."""
        topology, vip = self._topology, group.first
        try:
            listeners = balancer.enabled_vips(topology, str(topology.routers[group.device].balancer_id))
            granted = [services(TCP, one.port, one.port) for one in listeners if one.address == vip.address]
            vms = self._population.cloud.behind(group.device)
            promises = [_Promise(self._anywhere(group), vip.endpoint(index), granted, vms) for index in self._served(group)]
            promises += islice(self._clients_of(group, granted, vms), 1)
            return [problem for promise in promises for problem in self._check(promise)]
        except (NotSimulated, MalformedAddress):
            return []

    def _clients_of(self, group: Group, listeners: Sequence[Services], vms: Sequence[str]) -> Iterator[_Promise]:
        """VMs in the subnet of a load balancer that is a router of its own. One that is a part of a tenant's router cannot serve them."""
        topology, vip = self._topology, group.first
        is_own_router = names.device(topology, group.device).kind == "load balancer"
        for bridge in neighbours(topology, group.device) if is_own_router else ():
            for client in (clients.first for clients in self._on_bridge[bridge]):
                sendable = union(grants.granted(topology, client.port, "egress", vip.address))
                if not union(listeners) - sendable and next_hop(topology, client.endpoint(), vip.address) == vip.address:
                    yield _Promise(client.endpoint(), vip.endpoint(), listeners, vms)

    def graded(self, problem: Problem) -> Problem:
        """A dead end is a fault if it is the way out that Neutron promised."""
        is_way_out = problem.kind is Kind.DEAD_END and problem.text in self._on_the_way_out
        return replace(problem, kind=Kind.BROKEN, function="outside") if is_way_out else problem

    # The promises

    def _anywhere(self, group: Group) -> Endpoint:
        host = self._outside.parts(group, "source").get(ANYWHERE)
        if host is None:
            raise NotSimulated("a subnet holds all addresses")
        return host

    def _gateway_of(self, group: Group, towards: str) -> Port | None:
        """The router port that the group's VMs send to. Raises NotSimulated or MalformedAddress."""
        return self._topology.bridges.resolve(group.device).router_port_with(next_hop(self._topology, group.first.endpoint(), towards))

    def _outward(self, group: Group) -> Iterator[_Promise]:
        topology, vm = self._topology, group.first
        anywhere = self._outside.parts(group, "destination").get(ANYWHERE)
        gateway = self._gateway_of(group, str(anywhere.address)) if anywhere else None
        if anywhere is None or gateway is None or not self._gets_replies(group):
            return
        router = gateway.device_id
        if self._population.cloud.gateway_ports.get(router) or router in topology.uplinks or router not in topology.neutron.routers:
            granted = grants.granted(topology, vm.port, "egress", str(anywhere.address))
            yield _Promise(vm.endpoint(), anywhere, granted or [services(ICMP)], group.ports)

    def _gets_replies(self, group: Group) -> bool:
        """A floating IP from a network on one of its router's interfaces gets its traffic over that network, and not by the uplinks."""
        return not any(self._is_on_an_interface(group, floating) for floating in group.first.floating)

    def _is_on_an_interface(self, group: Group, floating: str) -> bool:
        is_inside = any(contains(prefix, floating) for prefix in self._realms.networks[group.realm])
        return is_inside and group.realm not in self._with_uplinks

    def _served(self, group: Group) -> list[int]:
        """The indexes of the floating IPs that uplinks lead to."""
        has_uplinks = not self._with_uplinks.isdisjoint({group.realm, *self._realms.ahead[group.realm]})
        return [
            index for index, floating in enumerate(group.first.floating) if has_uplinks and not self._is_on_an_interface(group, floating)
        ]

    def _inward(self, group: Group) -> Iterator[_Promise]:
        topology, vm = self._topology, group.first
        wanted = {floating.address for floating in topology.neutron.floating_ips_by_port.get(vm.port, ())}
        indexes: list[int | None] = [index for index in self._served(group) if vm.floating[index] in wanted]
        anywhere = self._anywhere(group)
        gateway = self._gateway_of(group, str(anywhere.address))
        if gateway and gateway.device_id in topology.uplinks and vm.port in topology.neutron.ports and not vm.floating:
            indexes.append(None)
        for index in indexes:
            granted = grants.granted(topology, vm.port, "ingress", str(anywhere.address))
            yield _Promise(anywhere, vm.endpoint(index), granted or [services(ICMP)], group.ports)

    def _metadata(self, group: Group) -> Iterator[_Promise]:
        """Only where DHCP sends VMs to Neutron's proxy. The agent's own proxy comes before every rule."""
        topology, vm = self._topology, group.first
        hop = next_hop(topology, vm.endpoint(), METADATA_ADDRESS)
        proxies = [port for port in self._population.cloud.neutron_ports_on(group.device) if port.kind == "network:dhcp"]
        http = services(TCP, dhcp.METADATA_PORT, dhcp.METADATA_PORT)
        if any(hop in (port.addresses or ()) for port in proxies):
            yield _Promise(
                vm.endpoint(), METADATA, [http & union(grants.granted(topology, vm.port, "egress", METADATA_ADDRESS))], group.ports
            )

    def _from_neighbours(self, group: Group) -> Iterator[_Promise]:
        """From its own network, and from each other that has the same router as its gateway: once for each thing that is granted."""
        topology = self._topology
        if group.first.port not in topology.neutron.ports:
            return
        for bridge in self._networks_near(group):
            covered = Services()
            for senders in self._on_bridge[bridge]:
                receiver = group.other_than(senders.first)
                if receiver is None or senders.first.port not in topology.neutron.ports:
                    continue
                sendable = union(grants.granted(topology, senders.first.port, "egress", receiver.address))
                granted = [grant & sendable for grant in grants.granted(topology, receiver.port, "ingress", senders.first.address)]
                if union(granted) - covered and self._are_neighbours(senders, group):
                    covered |= union(granted)
                    yield _Promise(senders.first.endpoint(), receiver.endpoint(), list(filter(None, granted)), group.ports)

    def _networks_near(self, group: Group) -> list[str]:
        topology = self._topology
        subnet = subnet_of(topology, group.device, group.first.address)
        gateway = topology.bridges.resolve(group.device).router_port_with(subnet.gateway) if subnet else None
        peers = [port.peer for port in gateway.device.ports.all()] if gateway else []
        bridges = dict.fromkeys((group.device, *(peer.device_id for peer in peers if peer)))
        return [bridge for bridge in bridges if self._realms.of[bridge] == group.realm]

    def _are_neighbours(self, one: Group, other: Group) -> bool:
        """They share a subnet, or send to each other through the same router."""
        if next_hop(self._topology, one.first.endpoint(), other.first.address) == other.first.address:
            return one.device == other.device
        there, back = self._gateway_of(one, other.first.address), self._gateway_of(other, one.first.address)
        return there is not None and back is not None and there.device_id == back.device_id

    # The verdict on one

    def _check(self, promise: _Promise) -> Iterator[Problem]:
        among = union(promise.granted) & union(TRACKED)
        lost: dict[tuple[str, str], Services] = defaultdict(Services)
        examples: dict[tuple[str, str], tuple[RoundTrip, Decision]] = {}
        for part in self._sweeper.sweep(promise.source, promise.destination, among, _WORLD):
            for round_trip in part.round_trips:
                decision = round_trip.decision
                if decision and round_trip.verdict is Reachability.UNKNOWN:
                    yield _not_simulated(decision.text, promise.vms)
                elif decision and self._is_news(promise, round_trip, decision):
                    key = decision.subject.id, decision.fix
                    lost[key] |= part.services
                    examples.setdefault(key, (round_trip, decision))
        for key, (round_trip, decision) in examples.items():
            problem = replace(Problem.of(decision, promise.vms), function="outside" if promise.is_with_outside else "connections")
            yield replace(problem, kind=self._kind(promise, lost[key], round_trip), text=promise.broken_on(lost[key], round_trip, decision))

    def _kind(self, promise: _Promise, lost: Services, round_trip: RoundTrip) -> Kind:
        ending = _last_ending(round_trip)
        is_selective = ending is not None and ending.rule is not None and ending.packet.ether_type != ARP
        kind = grants.kind_of_loss(lost, promise.granted) if is_selective else Kind.BROKEN
        may_be_unused = promise.destination is METADATA and kind is Kind.BROKEN  # if the agents serve metadata themselves
        return Kind.DEAD_END if may_be_unused else kind

    def _is_news(self, promise: _Promise, round_trip: RoundTrip, decision: Decision) -> bool:
        """Whether a blocked round trip breaks the promise, and nothing else reports why."""
        topology = self._topology
        ending = _last_ending(round_trip)
        misses_member = round_trip.reply is None and _has_met(round_trip, StepKind.BALANCE)
        if ending is None or ending.reason in TOLD_ELSEWHERE or misses_member:
            return False
        if decision.text in self._audited:
            self._on_the_way_out.update([decision.text] if promise.is_with_outside else [])
            return False
        if not any(vm in topology.neutron.ports for vm in promise.vms[:1]):
            # Without Neutron nothing tells what a tenant wants. But nobody wants the edge to drop everything.
            return ending.rule is not None and ending.device in topology.uplinks
        if ending.rule and not drops.guards_snat(topology, ending.rule):
            return self._is_foreign(round_trip, ending)
        ends = (promise.source.port, promise.destination.port)
        if not self._cut_off.isdisjoint(ends) or self._is_handed_to_appliance(round_trip):
            return False
        return not self._is_uplinks_matter(promise, ending)

    def _is_foreign(self, round_trip: RoundTrip, ending: Ending) -> bool:
        """Whether the rule that drops is neither Neutron's, nor in a filter that filters.py has simulated with this packet."""
        topology, rule = self._topology, ending.rule
        if rule is None or rule.id in self._audited_rules or drops.is_default_deny(topology, rule):
            return False
        if rule.chain_id not in topology.chains:  # only its name tells whose it is
            return False
        role, _owner = topology.chain_owner(rule.chain_id)
        is_in_vms_filter = bool(self._population.cloud.among([ending.port]))
        is_request = round_trip.reply is None and ending.packet.ether_type != ARP
        return not role.startswith(("OS_FW_", "OS_PORT_ANTI_SPOOF")) and not (is_in_vms_filter and is_request)

    def _is_handed_to_appliance(self, round_trip: RoundTrip) -> bool:
        """A tenant's route may lead through a VM, which then decides."""
        outcome = round_trip.outcomes[-1]
        hops = [step.route.gateway for step in outcome.steps if step.route and step.route.gateway]
        receivers = filter(None, (self._topology.neutron.ports.get(ending.port or "") for ending in outcome.endings))
        return any(port.may_use(hop) for port in receivers for hop in hops[-1:])

    def _is_uplinks_matter(self, promise: _Promise, ending: Ending) -> bool:
        """The edge has no way to the outside, and the checks of uplinks and BGP know why, and on which host."""
        is_bound_outside = any(
            end.kind == "outside" and end.address == ending.packet.destination for end in (promise.source, promise.destination)
        )
        is_stopped_on_purpose = ending.reason in (DropReason.BLACKHOLE_ROUTE, DropReason.REJECT_ROUTE)
        if not is_bound_outside or is_stopped_on_purpose or ending.device not in self._topology.uplinks:
            return False
        return not has_static_uplinks(self._topology, ending.device) or self._routes_a_part_only(ending.device)

    def _routes_a_part_only(self, edge: str) -> bool:
        """An edge with next hops for some networks, and no default route, is meant to reach only those."""
        uplinks = {uplink.id for uplink in self._topology.uplinks[edge]}
        outward = [route for route in self._topology.routers.resolve(edge).routes.all() if route.port_id in uplinks and route.gateway]
        return bool(outward) and all(route.destination != ANYWHERE for route in outward)


def _last_ending(round_trip: RoundTrip) -> Ending | None:
    """None if nothing was sent."""
    return round_trip.outcomes[-1].endings[0] if round_trip.outcomes else None


def _has_met(round_trip: RoundTrip, kind: StepKind) -> bool:
    return any(step.kind is kind for outcome in round_trip.outcomes for step in outcome.steps)


def _not_simulated(why: str, vms: Sequence[str]) -> Problem:
    return Problem(
        Kind.NOT_SIMULATED,
        names.Named("simulation", "simulation", "of the topology"),
        f"some paths were not simulated, for example because {why}",
        "",
        vms,
    )
