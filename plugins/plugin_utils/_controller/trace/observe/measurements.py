# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What was observed of one direction of a trace. Nothing here changes or concludes. PRIVATE to the collection."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from operator import itemgetter
from typing import Any, Literal, NamedTuple

from .....module_utils._host.facts.path_flows import PathFlow
from .....module_utils._host.facts.topology import Port, Topology
from ...network.ip import is_in_network, membership_test
from ...network.packet import ICMP
from ...network.service import ANY, Service
from ...topology.links import is_uplink
from ...topology.reachability import Decision
from ..direction import Way
from ..endpoints.attachment import Site
from ..endpoints.subnets import Subnet, subnets_of
from ..expected import Simulation, Simulator, Traffic
from ..localize.drop_reason import AGENT_CHECKS, ROUTING_CHECKS
from .capture import Packet
from .flows import FEW, LARGE, SOME, Flows, any_shared, carries, forwarding, in_use, narrow_service, packets_in, protocols_in
from .tools import Results

# (firewall, hook, packet) → the rule of an interface that may stop the packet, and whether it certainly does.
LinkRule = Callable[[Mapping[str, Any], str, Mapping[str, Any]], tuple[str, bool]]
MacField = Literal["from_mac", "to_mac"]

# Multicast, broadcast, DHCP and the metadata service: not the outside.
_LOCAL_NETWORKS = ("224.0.0.0/3", "0.0.0.0/8", "169.254.0.0/16")


class Dependency(NamedTuple):
    """Hosts, and the prefixes of the checks that can fail there."""

    hosts: tuple[str, ...]
    checks: tuple[str, ...]


@dataclass(frozen=True, eq=False)
class Context:
    """What all directions of a trace share."""

    topology: Topology
    simulator: Simulator
    hosts: Mapping[str | None, str]  # by UUID, the inventory name where that is known
    tools: Mapping[str, Results]  # by inventory name
    link_rule: LinkRule | None

    @property
    def probed(self) -> bool:
        return any(results.probed for results in self.tools.values())

    @property
    def captured(self) -> bool:
        return any(results.captured for results in self.tools.values())

    def tools_at(self, site: Site) -> Results:
        return self.tools.get(site.host, Results())

    @property
    def ports(self) -> Iterable[Port]:
        return self.topology["all_ports"] or ()

    @cached_property
    def subnets(self) -> list[Subnet]:
        return subnets_of(self.topology)

    @cached_property
    def is_inside(self) -> Callable[[str], bool]:
        """A test whether an address is one of the cloud's own."""
        return membership_test([*_LOCAL_NETWORKS, *(subnet.network for subnet in self.subnets)])

    @cached_property
    def gateway_addresses(self) -> set[str | None]:
        """The tunnel addresses of the hosts with an uplink."""
        gateways = {port["host_id"] for port in filter(is_uplink, self.ports)}
        return {address for address, host in self._members.items() if host in gateways}

    @cached_property
    def _members(self) -> dict[str | None, str | None]:
        return {member["address"]: member["host_id"] for member in self.topology["members"] or ()}

    def owner_of(self, tunnel_address: str) -> str:
        """The name of the host that has it, else the address."""
        return self.hosts.get(self._members.get(tunnel_address, ""), tunnel_address)

    def gateways_of(self, router: str) -> tuple[str, ...]:
        """The names of the hosts that have a router's uplinks."""
        uplinks = (port for port in filter(is_uplink, self.ports) if port["device"] == router)
        return tuple(dict.fromkeys(self.hosts.get(port["host_id"], str(port["host_id"])) for port in uplinks))


@dataclass(frozen=True, eq=False)
class Direction:
    """The packets of one service from a sender to a receiver. On the way back, the sender is the trace's far end."""

    way: Way
    sender: Site
    receiver: Site
    service: Service
    context: Context
    requests: int = 0  # on the way back: how many packets await a reply
    absent: bool = False  # a capture proves that the sender sends none of the packets
    lost: tuple[Packet, ...] = ()  # the packets that a capture saw it send in vain

    # The ends

    @property
    def is_local(self) -> bool:
        """Whether both ends are on one host."""
        return self.sender.host == self.receiver.host

    @property
    def is_bridged(self) -> bool:
        """Whether packets pass no router, which might translate their addresses."""
        ends = (self.sender.end, self.receiver.end)
        by_floating_address = any(end["asked"] in end["floating"] for end in ends)
        return self.sender.end["network"] == self.receiver.end["network"] and not by_floating_address

    @property
    def is_on_link(self) -> bool:
        """Whether the sender addresses its frames to the receiver itself."""
        addresses = [*self.sender.end["addresses"][:1], *self.receiver.end["addresses"][:1]]
        if not self.is_bridged or len(addresses) != 2:
            return False
        return any(
            is_in_network(subnet.network, addresses[0]) and is_in_network(subnet.network, addresses[1]) for subnet in self.context.subnets
        )

    def means(self, addresses: list[str], site: Site) -> bool:
        """Whether the addresses of a flow mean an end. A flow for any address does, and so does each when a VM's own are not known."""
        if site.addresses:
            return not addresses or not site.addresses.isdisjoint(addresses)
        if not site.outside:
            return True
        floating = {*self.sender.end["floating"], *self.receiver.end["floating"]}
        return floating.isdisjoint(addresses) and not any(map(self.context.is_inside, addresses))

    def _is_ours(self, flow: PathFlow) -> bool:
        is_between = self.means(flow["sources"], self.sender) and self.means(flow["destinations"], self.receiver)
        return is_between and carries(flow, self.service, self.way)

    def _flows_at(self, site: Site) -> Iterable[PathFlow]:
        return filter(self._is_ours, site.flows or ())

    # The sender's host

    @cached_property
    def leaving(self) -> Flows:
        """The flows that take packets from the sender's tap, used or not."""
        return list(filter(self.sender.takes_from_tap, self._flows_at(self.sender)))

    @cached_property
    def used(self) -> Flows:
        """Those of them that IP packets used between the samples."""
        return in_use(self.leaving)

    @property
    def entering(self) -> Flows:
        """The flows that show the packets entering the datapath."""
        return [] if self.absent else self.used

    @cached_property
    def used_by_any_service(self) -> Flows:
        return replace(self, service=ANY).used

    @cached_property
    def sent(self) -> Flows:
        """The flows that forward the packets; for pings without any, those that stand in for them."""
        return self.arrived if self.pings_are_counted else forwarding(self.entering)

    @property
    def sends_only_large(self) -> bool:
        return min((flow["mean_bytes"] for flow in self.sent), default=0) >= LARGE

    @property
    def asks_by_arp(self) -> bool:
        return any(flow["active"] and flow["arp"] for flow in self.leaving)

    @cached_property
    def foreign_source(self) -> str:
        """An address other than its own with which the sender's port sends to the receiver; empty if there is none."""
        if self.sender.outside:
            return ""
        for flow in filter(self.sender.takes_from_tap, in_use(self.sender.flows or ())):
            is_foreign = flow["sources"] and self.sender.addresses.isdisjoint(flow["sources"])
            if is_foreign and self.means(flow["destinations"], self.receiver):
                return flow["sources"][0]
        return ""

    def macs(self, field: MacField) -> set[str | None]:
        """The MAC addresses in the sender's frames; None stands for a flow that matches any."""
        captured = {getattr(packet, field) for packet in self.lost} - {"-"}
        return captured or {flow[field] for flow in self.used}

    def other_mac(self, field: MacField, site: Site) -> str:
        """The MAC address that the sender's frames have in place of the site's own; empty if there is none."""
        macs = self.macs(field)
        if site.end["mac"] and macs.isdisjoint((site.end["mac"], None)):
            return min(map(str, macs), default="")
        return ""

    @property
    def wrong_mac(self) -> str:
        """The MAC address that the sender uses for a neighbour in its subnet, if it is not that of the neighbour's port."""
        return self.other_mac("to_mac", self.receiver) if self.is_on_link else ""

    @property
    def traced(self) -> Results:
        """The tools' results that hold the agent's own account of these packets. Only the forward path has a tracer."""
        return self.context.tools_at(self.sender) if self.way == "there" else Results()

    # What the topology should do with the packets

    @property
    def simulation(self) -> Simulation:
        """Of the request and its reply, whichever of them this direction is."""
        return self.context.simulator.simulate(self._traffic)

    @cached_property
    def _traffic(self) -> Traffic:
        """The packets that were seen, else those that were asked for."""
        if self.lost:
            return self._traffic_between(self.service, [self.lost[0].source], [self.lost[0].destination])
        flows = filter(self._may_be_of_a_request, self.sent) if self.sent else self.entering
        busiest = max(flows, key=itemgetter("more"), default=None)
        if busiest is None:
            return Traffic(self.service)
        return self._traffic_between(narrow_service(self.service, busiest, self.way), busiest["sources"], busiest["destinations"])

    def _may_be_of_a_request(self, flow: PathFlow) -> bool:
        """The sender may also answer the receiver's own connections, which come from a higher port than they go to."""
        return bool(self.service.port) or (flow["to_port"] or 0) <= (flow["from_port"] or 0)

    def _traffic_between(self, service: Service, sources: list[str], destinations: list[str]) -> Traffic:
        """A flow has an address and its translation. The outside can only reach a VM by the address that the simulation chooses."""
        if self.sender.outside:
            return Traffic(service, outside=next(iter(sources), ""))
        if self.receiver.outside:
            return Traffic(service, outside=next(iter(destinations), ""))
        floating = [address for address in destinations if address in self.receiver.end["floating"]]
        return Traffic(service, dialled=next(iter(floating or destinations), "") if self.way == "there" else "")

    def hosts_behind(self, decision: Decision | None) -> Dependency | None:
        """Where to look further if the topology only reflects the state of hosts: a port that is not active, or learnt routes."""
        if decision is None:
            return None
        for site in (self.sender, self.receiver):
            if site.is_unplugged and site.end["port"] == decision.subject.id:
                return Dependency((site.where,), AGENT_CHECKS)
        gateways = self.context.gateways_of(decision.subject.id)
        return Dependency(gateways, ROUTING_CHECKS) if gateways and (self.sender.outside or self.receiver.outside) else None

    # Pings that leave no flow

    @property
    def may_leave_no_flow(self) -> bool:
        """Connection tracking and NAT read the ICMP identifier, which the kernel cannot match: the agent forwards each ping itself."""
        earlier_pings_left_one = any(flow["protocol"] == ICMP and not flow["arp"] for flow in forwarding(self.leaving))
        if earlier_pings_left_one or self.service.protocol not in (None, ICMP):
            return False
        return self.sender.end["filtered"] or self.receiver.end["filtered"] or not self.is_bridged

    @property
    def _is_quiet(self) -> bool:
        """Whether the sender's tap received too little for the packets to be among it, and none reached the other host."""
        if self.sender.counters is None or in_use(self._from_tunnel):
            return False
        expected = self.requests / 2 if self.requests >= FEW else 0
        return self.sender.outside_flows("received") <= expected

    @cached_property
    def is_flowless(self) -> bool:
        """Whether no flow shows the packets on the sender's host, and yet they may be pings that the agent forwards."""
        if self.absent or self.sender.flows is None or self.used:
            return False
        return self.may_leave_no_flow and not self._is_quiet and not self.foreign_source

    @property
    def is_unobserved(self) -> bool:
        """Whether the flows of the sender's host cannot tell anything about the packets."""
        return self.is_flowless or (self.sender.flows is None and not self.absent)

    @cached_property
    def pings_arrive(self) -> bool:
        """Whether pings reach the receiver's host, although they left no flow on the sender's."""
        if not self.is_flowless or self.used_by_any_service:
            return False
        return packets_in(self._received) > SOME and self.is_only_sender

    @cached_property
    def pings_are_counted(self) -> bool:
        """Whether all of these pings arrive: the tap's counter agrees, or every request has its reply."""
        if not self.pings_arrive:
            return False
        arrived = packets_in(self._received)
        tap_agrees = self.sender.counters is not None and abs(self.sender.without_flow() - arrived) < SOME
        return tap_agrees or abs(self.requests - arrived) <= 1

    # The receiver's host

    def _comes_from_tunnel(self, flow: PathFlow) -> bool:
        """Whether a flow of the receiver's host takes the packets from the tunnel."""
        from_sender = flow["tunnel_from"] in self.sender.tunnel_addresses
        if flow["sources"] or flow["destinations"]:
            return from_sender if self.sender.outside else flow["tunnel_from"] is not None
        # A flow for any address serves one host and one port.
        for_another_port = self.receiver.port and flow["out_ports"] and not self.receiver.to_tap([flow])
        return from_sender and not for_another_port

    @cached_property
    def _from_tunnel(self) -> Flows:
        return list(filter(self._comes_from_tunnel, self._flows_at(self.receiver)))

    @cached_property
    def arriving(self) -> Flows:
        """The flows that take the packets on the receiver's host, used or not."""
        if self.is_local:
            return [flow for flow in self._flows_at(self.receiver) if not flow["tunnel_from"]]
        return self._from_tunnel

    @cached_property
    def _received(self) -> Flows:
        return in_use(self.arriving)

    @cached_property
    def arrived(self) -> Flows:
        """Those of them that IP packets used between the samples."""
        if self.pings_are_counted:
            return [{**flow, "protocol": ICMP} for flow in self._received]
        return self._received

    @property
    def is_only_sender(self) -> bool:
        """Whether the packets that arrived are the sender's: their flows say so, or its host's other taps received too few."""
        if not any_shared(self._received):
            return True
        if not (self.sender.datapath_ports and self.sender.counters) or self.sender.outside:
            return False
        return 2 * self.sender.received_on_other_taps() < packets_in(self._received)

    @property
    def is_delivered(self) -> bool:
        """Whether packets provably pass the receiver's tap: its counter agrees with the flows, and has little else."""
        if self.receiver.counters is None:
            return False
        arrived = packets_in(self.arrived)
        return 0 < self.receiver.outside_flows("sent") + arrived <= 2 * arrived + SOME

    @property
    def protocols(self) -> set[int | None]:
        """The IP protocols of the packets; None stands for any."""
        return protocols_in(self.sent) or {self.service.protocol}
