# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follows all connections of one sender through the topology."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cache, cached_property, partial

from msgspec.structs import replace

from ...network.ip import contains, is_ipv4, parse_network
from ...network.packet import IPV6, REMOTE_MAC
from ..model import Bridge, Port, Router, Topology
from ..running_vms import RunningVm
from ..simulation.ports import MAX_DEVICES
from ..simulation.router import is_plugged
from . import hosts
from .chains import Filter
from .context import Context
from .expressions import PickedPort, Piecewise
from .flow import Flow, Socket, State
from .neighbours import ResolvedMac
from .reach import OUTSIDE, Branch, Disposition, FanOut, SenderReachability, of_client
from .round_trip import ReplyLeg, RequestLeg
from .sets import AddressVariable, Connections
from .space import Space
from .summaries import Summary, as_reply_to, summarise

_MIN_PUBLIC_PREFIX = 16  # a wider route into the cloud takes a part of the internet with it
_NEVER_OUTSIDE = ("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3")


class Engine:
    """Computes the connections of one topology, as the simulator would with World(agent_metadata=False).

    routed_upstream  the upstream routers are assumed to have a route to every address, whatever BGP announces
    No method raises for a broken topology: what cannot be computed has the disposition UNKNOWN.
    """

    def __init__(self, topology: Topology, space: Space, routed_upstream: bool = False) -> None:
        self.topology = topology
        self.space = space
        self._context = Context(topology, space, routed_upstream)
        self._summary = cache(partial(summarise, self._context))

    def reach(self, vm: RunningVm, among: Connections | None = None) -> SenderReachability:
        """The dispositions of a VM's connections from one address. among: follow only these. The sets do not mention Space.client."""
        self.space.collect_garbage()
        informed = self._context.flow_state.gateways_informed_by(vm.port_id)
        request = self._context.request(vm.address, self.space.server, source_mac=vm.mac, first_port=vm.port_id, informed=informed)
        requests = _Requests(self._context, request, vm.port_id, partial(self._summary, pings_routers=among is None))
        flow = Flow(self.space.everything if among is None else among, request)
        requests.attempt(partial(hosts.send_from_vm, requests), vm, flow)
        return requests.reach()

    def reach_from_outside(self, edge: str, among: Connections | None = None) -> SenderReachability:
        """The dispositions of connections from outside_addresses into a router's active uplinks. Chance picks the uplink."""
        request = self._context.request(self.space.client, self.space.server)
        requests = _Requests(self._context, request, OUTSIDE, partial(self._summary, pings_routers=among is None))
        uplinks = sorted(filter(is_plugged, self.topology.uplinks.get(edge, [])), key=lambda port: port.id)
        flow = Flow(self.outside_addresses, request)
        requests.attempt(requests.enter_by_one_of, uplinks, flow if among is None else flow.only(among))
        return requests.reach()

    def port_filter(self, port: Port, is_inbound: bool, local: str | AddressVariable, mac: str) -> Filter:
        """What one filter of a VM's port does with the first packets of connections.

        is_inbound  they go from the VM into its network. Then the far end is Space.server, and otherwise Space.client
        local       the VM's address. If it is an IPv6 address, the far end is Space.remote_ipv6
        """
        space, request = self.space, self._context.request
        remote = space.server if is_inbound else space.client
        if isinstance(local, str) and not is_ipv4(local):
            remote, request = space.remote_ipv6, partial(request, ether_type=IPV6)
        if is_inbound:
            state = request(local, remote, source_mac=mac, destination_mac=REMOTE_MAC, first_port=port.id, in_port=port.id)
        else:
            state = request(remote, local, source_mac=REMOTE_MAC, destination_mac=mac, out_port=port.id)
        chain = port.in_filter if is_inbound else port.out_filter
        return Filter(self._context, port.device_id, chain, Flow(space.everything, state))

    @cached_property
    def outside_addresses(self) -> Connections:
        """The connections whose client may be outside."""
        return self.outside(self.space.client)

    def outside(self, address: AddressVariable) -> Connections:
        """Where an address is neither reserved nor one of the cloud's public ones. A tenant's private addresses may exist outside too."""
        return ~self._context.within_any(address, self.never_outside)

    @cached_property
    def never_outside(self) -> list[str]:
        """The reserved networks, and the cloud's public addresses and networks."""
        topology, neutron = self.topology, self.topology.neutron
        prefixes: list[str | None] = [*_NEVER_OUTSIDE]
        prefixes += [subnet.prefix for subnet in neutron.subnets.values() if subnet.network_id in neutron.external_networks]
        # NAT64 takes its addresses from a network that is routed nowhere else.
        prefixes += [route.destination for route in topology.routes.known if route.type == "fip64"]
        translated = set(filter(is_ipv4, _nat_addresses(topology)))
        for edge in topology.uplinks:
            prefixes += _addresses_behind(topology.routers.resolve(edge), translated)
        return [str(prefix) for prefix in prefixes if is_ipv4(prefix)]


def _nat_addresses(topology: Topology) -> Iterator[str]:
    """The new sources of SNAT rules, and the original destinations of DNAT rules."""
    for rule in topology.rules.known:
        if rule.type == "snat":
            yield from rule.targets
        if rule.type == "dnat" and rule.condition.destination:
            yield rule.condition.destination.removesuffix("/32")
        if rule.type == "dnat" and rule.condition.destination_group:
            yield from topology.address_groups.resolve(rule.condition.destination_group).members.known


def _addresses_behind(edge: Router, translated: set[str]) -> Iterator[str | None]:
    """An edge's own addresses, the networks of its links, and those that it routes inwards for the addresses of NAT."""
    links = {port.id: port.network for port in edge.ports.known if port.peer_id}
    yield from (port.address for port in edge.ports.known)
    yield from links.values()
    for route in edge.routes.known:
        prefix = route.destination
        may_be_public = route.port_id in links and is_ipv4(prefix) and parse_network(prefix).prefixlen >= _MIN_PUBLIC_PREFIX
        if prefix.removesuffix("/32") in translated or (may_be_public and any(contains(prefix, address) for address in translated)):
            yield prefix


class _Requests(RequestLeg):
    """The requests of one sender, which is the UUID of a port or OUTSIDE."""

    def __init__(self, context: Context, request: State, sender: str, summary: Callable[[Bridge | Router, State], Summary]) -> None:
        super().__init__(context, request)
        self.sender = sender
        self._summary = summary
        self._branches: dict[tuple[Disposition, str, FanOut | None, str | None], Connections] = {}  # by the other fields of Branch

    def reach(self) -> SenderReachability:
        return SenderReachability(self.space, (Branch(connections, *key) for key, connections in self._branches.items()))

    def record(
        self, disposition: Disposition, connections: Connections, location: str, fan_out: FanOut | None = None, seen_as: str | None = None
    ) -> None:
        if connections:
            key = disposition, location, fan_out, seen_as
            self._branches[key] = self._branches.get(key, connections) | connections

    def replies_from(self, receiver: str, request: State) -> ReplyLeg:
        return _Replies(self, receiver)

    def enter_by_one_of(self, uplinks: list[Port], flow: Flow) -> None:
        for uplink, chosen in flow.split_by(self.space.uplink, uplinks):
            informed = self.context.flow_state.gateways_informed_by(uplink.id)
            self.attempt(partial(hosts.send_from_outside, self), uplink, chosen.rewrite(informed=informed))

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Use the device's shared summary where paths fan out (to many neighbours, or at an edge router), and forward the rest as usual."""
        state = flow.state
        fans_out = isinstance(state.destination_mac, ResolvedMac) or device.id in self.topology.uplinks
        if fans_out and not isinstance(state.source, Piecewise) and not self._corrects_mac_table:
            flow = self._cross_by_summary(device, flow)
        if flow:
            super().cross(device, flow)

    @cached_property
    def _corrects_mac_table(self) -> bool:
        """Whether the sender's bridge has its MAC address on another port until it speaks. Summaries know only the table."""
        port = self.topology.ports.get(self.sender)
        if port is None:
            return False
        return self.topology.bridges.resolve(port.device_id).port_of_mac(str(self.request.source_mac)) not in (None, port.id)

    def _cross_by_summary(self, device: Bridge | Router, flow: Flow) -> Flow:
        """Record a flow's dispositions from the device's summary, and follow its replies home. Returns the part left unsettled."""
        state = flow.state
        if isinstance(state.destination_mac, ResolvedMac):
            # A bridge sends nothing back through the port that it came by, which a summary does not know.
            flow = flow.without(state.destination_mac.forwarded_to(self.topology.port(state.in_port)))
        summary = self._summary(device, self._state_of_any_client(device, flow))
        if state.devices_entered + summary.depth >= MAX_DEVICES:
            return flow
        seen_as = state.source if isinstance(state.source, str) else None
        unsettled = flow.only(_after_snat(state, summary.unsettled).united.of(seen_as))
        settled = flow.connections - unsettled.connections
        for disposition, fan_out in summary.by_disposition.items():
            self.record(disposition, settled, "", _after_snat(state, fan_out), seen_as)
        for reply, fan_out in summary.returning.items():
            returning = _after_snat(state, fan_out)
            with_reply = settled & of_client(self.space, seen_as, returning.clients)
            if with_reply:
                replies = _Replies(self, "", returning, seen_as)
                resumed = Flow(with_reply - self.space.one_way, as_reply_to(self.context, state, reply))
                replies.attempt(partial(replies.resume, state), device, resumed)
        return unsettled

    def _state_of_any_client(self, device: Bridge | Router, flow: Flow) -> State:
        any_client = self.context.with_source(flow, Socket(self.space.client, self.space.client_port))
        return self.context.generalise(device, replace(any_client.state, bindings=(), devices_entered=0))


def _after_snat(state: State, fan_out: FanOut) -> FanOut:
    port = state.source_port.port
    return fan_out.behind_snat(port) if isinstance(port, PickedPort) else fan_out


class _Replies(ReplyLeg):
    """The replies of one receiver, or those that a summary has brought back."""

    def __init__(self, requests: _Requests, receiver: str, fan_out: FanOut | None = None, seen_as: str | None = None) -> None:
        super().__init__(requests, receiver)
        self._requests = requests
        self._fan_out = fan_out
        self._seen_as = seen_as

    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        self._requests.record(disposition, connections, location, self._fan_out, self._seen_as)

    def resume(self, request: State, device: Bridge | Router, flow: Flow) -> None:
        """Fill in the MAC address that the summary had to leave open, and go on."""
        mac = flow.state.destination_mac
        if isinstance(mac, ResolvedMac):
            flow = self.resolve(mac.table, flow.state.destination, flow)
        elif mac is None and isinstance(device, Bridge):
            flow = flow.rewrite(destination_mac=request.source_mac)
        self.attempt(self.cross, device, flow)

    def deliver(self, port: Port, flow: Flow) -> None:
        if hosts.receiver_at(self.topology, port, flow.state) == self._requests.sender:
            self.record(Disposition.ANSWERED, self.expected(flow), self.receiver)
