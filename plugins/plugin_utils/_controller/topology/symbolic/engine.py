# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The symbolic engine's entry point, which follows all connections of one sender through the topology."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from copy import copy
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
from .reach import OUTSIDE, Branch, Disposition, FanOut, SenderReachability, evaluate_for_client
from .round_trip import ReplyLeg, RequestLeg
from .sets import AddressVariable, Connections
from .space import Space
from .summaries import Summary, as_reply_to, summarise

_MIN_PUBLIC_PREFIX = 16  # a route into the cloud with a shorter prefix would also cover part of the internet
_NEVER_OUTSIDE = ("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3")


class Engine:
    """A calculator of reachability in one topology. It agrees with the simulator under Assumptions(agent_metadata=False).

    No method raises for a broken topology. Connections that cannot be computed get the disposition UNKNOWN.

    Args:
        routed_upstream: Whether to assume that the upstream routers have a route to every address, whatever BGP announces.
    """

    def __init__(self, topology: Topology, space: Space, routed_upstream: bool = False) -> None:
        self.topology = topology
        self.space = space
        self._context = Context(topology, space, routed_upstream)
        self._summary = cache(partial(summarise, self._context))
        self._scope = space.everything

    def narrowed_to(self, scope: Connections) -> Engine:
        """Return an engine that follows only some connections, and so summarises only those. It shares this one's compiled tables.

        Args:
            scope: A set that constrains only the address and the service that the client sends to.
        """
        narrowed = copy(self)
        narrowed._scope = scope
        return narrowed

    def reach(self, vm: RunningVm, among: Connections | None = None) -> SenderReachability:
        """Compute how and where every connection that a VM can open from `vm.address` ends.

        The source address is fixed, so the resulting sets do not depend on Space.client.

        Args:
            among: Follow only these connections. None means all; only then do the cached device summaries include pings to routers.
        """
        self.space.collect_garbage()
        gateways_with_state = self._context.flow_state.gateways_with_state_from(vm.port_id)
        request = self._context.request_headers(
            vm.address, self.space.server, source_mac=vm.mac, first_port=vm.port_id, gateways_with_state=gateways_with_state
        )
        requests = _Requests(self._context, request, vm.port_id, self._summary_for(among))
        flow = Flow(self._scope if among is None else self._scope & among, request)
        requests.attempt(partial(hosts.send_from_vm, requests), vm, flow)
        return requests.reach()

    def reach_from_outside(self, edge: str, among: Connections | None = None) -> SenderReachability:
        """Compute how and where every connection from outside the cloud ends, if it enters at one of an edge router's active uplinks.

        Every active uplink is explored. In the resulting sets, the variable Space.uplink identifies the one that was used.

        Args:
            edge: The UUID of the edge router.
            among: Follow only these connections. None means all; only then do the cached device summaries include pings to routers.
        """
        request = self._context.request_headers(self.space.client, self.space.server)
        requests = _Requests(self._context, request, OUTSIDE, self._summary_for(among))
        uplinks = sorted(filter(is_plugged, self.topology.uplinks.get(edge, [])), key=lambda port: port.id)
        flow = Flow(self.outside_addresses & self._scope, request)
        requests.attempt(requests.enter_by_each_uplink, uplinks, flow if among is None else flow.only(among))
        return requests.reach()

    def _summary_for(self, among: Connections | None) -> Callable[[Bridge | Router, State], Summary]:
        return partial(self._summary, scope=self._scope, include_router_pings=among is None)

    def port_filter(self, port: Port, is_inbound: bool, local: str | AddressVariable, mac: str) -> Filter:
        """Run the first packets of all possible connections through one filter of a VM's port, and return which pass and which do not.

        Args:
            is_inbound: Whether the packets go from the VM into its network. The remote address is then the variable Space.server, and
                otherwise Space.client.
            local: The VM's IP address. If it is an IPv6 address, the remote address is Space.remote_ipv6.
            mac: The VM's MAC address.
        """
        space = self.space
        build_request = self._context.request_headers
        remote = space.server if is_inbound else space.client
        if isinstance(local, str) and not is_ipv4(local):
            remote = space.remote_ipv6
            build_request = partial(build_request, ether_type=IPV6)
        if is_inbound:
            state = build_request(local, remote, source_mac=mac, destination_mac=REMOTE_MAC, first_port=port.id, in_port=port.id)
        else:
            state = build_request(remote, local, source_mac=REMOTE_MAC, destination_mac=mac, out_port=port.id)
        chain = port.in_filter if is_inbound else port.out_filter
        return Filter.of_port(self._context, port, chain, Flow(space.everything, state))

    @cached_property
    def outside_addresses(self) -> Connections:
        """The connections whose client address can be outside the cloud."""
        return self.outside(self.space.client)

    def outside(self, address: AddressVariable) -> Connections:
        """Return the connections for which an address variable can be outside the cloud.

        This excludes reserved addresses and the cloud's public addresses. Tenants' private addresses may also exist outside.
        """
        return ~self._context.within_any(address, self.never_outside)

    @cached_property
    def never_outside(self) -> list[str]:
        """The IPv4 prefixes that cannot belong to an external host: reserved networks, and the cloud's public addresses and networks."""
        topology = self.topology
        neutron = topology.neutron
        prefixes: list[str | None] = [*_NEVER_OUTSIDE]
        prefixes += [subnet.prefix for subnet in neutron.subnets.values() if subnet.network_id in neutron.external_networks]
        # NAT64 takes its addresses from a network that is routed nowhere else.
        prefixes += [route.destination for route in topology.routes.known if route.type == "fip64"]
        prefixes += [port.tunnel_address for port in topology.router_ports]
        nat_addresses = set(filter(is_ipv4, _nat_addresses(topology)))
        for edge in topology.uplinks:
            prefixes += _addresses_behind(topology.routers.resolve(edge), nat_addresses)
        return [str(prefix) for prefix in prefixes if is_ipv4(prefix)]


def _nat_addresses(topology: Topology) -> Iterator[str]:
    """Yield the external addresses of all NAT rules: the new sources of SNAT, and the original destinations of DNAT."""
    for rule in topology.rules.known:
        if rule.type == "snat":
            yield from rule.targets
        if rule.type == "dnat" and rule.condition.destination:
            yield rule.condition.destination.removesuffix("/32")
        if rule.type == "dnat" and rule.condition.destination_group:
            yield from topology.address_groups.resolve(rule.condition.destination_group).members.known


def _addresses_behind(edge: Router, nat_addresses: set[str]) -> Iterator[str | None]:
    """Yield the addresses and prefixes that an edge router shows to be the cloud's own, or None where a port has no address.

    These are its ports' addresses, the networks of its links to other virtual devices, and the destinations of its routes to NAT addresses.
    A route to a whole network counts only if it leads into the cloud and is no wider than _MIN_PUBLIC_PREFIX.

    Args:
        nat_addresses: The external addresses of all NAT rules, such as floating IPs.
    """
    link_networks = {port.id: port.network for port in edge.ports.known if port.peer_id}
    yield from (port.address for port in edge.ports.known)
    yield from link_networks.values()
    for route in edge.routes.known:
        prefix = route.destination
        may_be_public = route.port_id in link_networks and is_ipv4(prefix) and parse_network(prefix).prefixlen >= _MIN_PUBLIC_PREFIX
        if prefix.removesuffix("/32") in nat_addresses or (may_be_public and any(contains(prefix, address) for address in nat_addresses)):
            yield prefix


class _Requests(RequestLeg):
    """The request leg of one sender, which also collects the results of the replies."""

    def __init__(self, context: Context, request: State, sender: str, summary: Callable[[Bridge | Router, State], Summary]) -> None:
        """Prepare to follow one sender's requests.

        Args:
            request: The headers as the sender sends them.
            sender: The UUID of the sender's port, or OUTSIDE.
            summary: A cached function that returns what happens beyond a device to packets that enter it in a given state.
        """
        super().__init__(context, request)
        self.sender = sender
        self._summary = summary
        self._branches: dict[tuple[Disposition, str, FanOut | None, str | None], Connections] = {}  # by the other fields of Branch

    def reach(self) -> SenderReachability:
        """Return all recorded results as the sender's row of the reachability matrix."""
        return SenderReachability(self.space, (Branch(connections, *key) for key, connections in self._branches.items()))

    def record(
        self,
        disposition: Disposition,
        connections: Connections,
        location: str,
        fan_out: FanOut | None = None,
        source_after_nat: str | None = None,
    ) -> None:
        """Record how and where some connections end, merging them with earlier connections that ended in the same way.

        Args:
            location: The receiver, the dropping rule or the reason (see Disposition). Empty if `fan_out` supplies the locations.
            fan_out: The shared results beyond a device, if the connections were followed only as far as that device.
            source_after_nat: The sender's address at that device after any NAT, or None if it is not a single address.
        """
        if connections:
            key = disposition, location, fan_out, source_after_nat
            self._branches[key] = self._branches.get(key, connections) | connections

    def replies_from(self, receiver: str, request: State) -> ReplyLeg:
        """Create the leg that follows replies from `receiver` (a UUID or OUTSIDE) back to this sender."""
        return _Replies(self, receiver)

    def enter_by_each_uplink(self, uplinks: list[Port], flow: Flow) -> None:
        """Send external traffic into the cloud through every uplink in turn, because the upstream routers may pick any of them.

        Each copy is marked with its uplink (Space.uplink), and with the gateways to which that uplink sends connection and NAT state.
        """
        for uplink, via_uplink in flow.split_by(self.space.uplink, uplinks):
            gateways_with_state = self.context.flow_state.gateways_with_state_from(uplink.id)
            self.attempt(partial(hosts.send_from_outside, self), uplink, via_uplink.rewrite(gateways_with_state=gateways_with_state))

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward requests through a device, reusing the summary that all senders share if paths fan out there.

        Paths fan out at an edge router, and where the destination MAC address varies (a ResolvedMac). The summary cannot be used if NAT has
        made the source address vary by connection (a Piecewise), or if the MAC table has the sender on the wrong port. Packets that the
        summary does not cover are forwarded normally.
        """
        state = flow.state
        fans_out = isinstance(state.destination_mac, ResolvedMac) or device.id in self.topology.uplinks
        depends_on_sender = isinstance(state.source, Piecewise) or self._sender_has_stale_mac_entry
        # A part has only the paths of its own VMs. Those of a whole host are enough to be worth a summary.
        is_known_beyond = not self.topology.is_partial_read or bool(self.topology.searched_hosts)
        if fans_out and is_known_beyond and not depends_on_sender and not self._may_lose_arp_on(device):
            flow = self._cross_by_summary(device, flow)
        if flow:
            super().cross(device, flow)

    def _may_lose_arp_on(self, device: Bridge | Router) -> bool:
        """Return whether a rule on a bridge may drop the ARP of a receiver that asks for this sender."""
        return isinstance(device, Bridge) and self.context.address_resolution.has_filters(device)

    @cached_property
    def _sender_has_stale_mac_entry(self) -> bool:
        """Whether the sender's bridge has the sender's MAC address on another port.

        The sender's first packet corrects the entry, but shared summaries are computed from the stored table, and so do not apply.
        """
        port = self.topology.ports.get(self.sender)
        if port is None:
            return False
        return self.topology.bridges.resolve(port.device_id).port_of_mac(str(self.request.source_mac)) not in (None, port.id)

    def _cross_by_summary(self, device: Bridge | Router, flow: Flow) -> Flow:
        """Record the results for a flow from the device's summary, which describes once for all senders what happens beyond the device.

        Returns:
            The part of the flow that the summary does not cover, which the caller must forward itself. This is the whole flow if the path
            could reach MidoNet's limit on traversed devices.
        """
        state = flow.state
        if isinstance(state.destination_mac, ResolvedMac):
            # A bridge never sends a packet back through its input port. The shared summary does not know that port.
            flow = flow.without(state.destination_mac.forwarded_to(self.topology.port(state.in_port)))
        summary = self._summary(device, self._state_of_any_client(device, flow))
        if state.devices_entered + summary.depth >= MAX_DEVICES:
            return flow
        # The sender's address after any NAT, or None if it is still a variable.
        source_after_nat = state.source if isinstance(state.source, str) else None
        per_sender = flow.only(_after_snat(state, summary.per_sender).at_any_location.for_client(source_after_nat))
        summarised = flow.connections - per_sender.connections
        for disposition, fan_out in summary.by_disposition.items():
            self.record(disposition, summarised, location="", fan_out=_after_snat(state, fan_out), source_after_nat=source_after_nat)
        # The summary follows replies only as far as this device. From here, they need this sender's NAT bindings.
        for reply, fan_out in summary.returning.items():
            returning = _after_snat(state, fan_out)
            with_reply = summarised & evaluate_for_client(self.space, source_after_nat, returning.clients)
            if with_reply:
                replies = _Replies(self, receiver="", fan_out=returning, source_after_nat=source_after_nat)
                resumed = Flow(with_reply - self.space.one_way, as_reply_to(self.context, state, reply))
                replies.attempt(partial(replies.resume, state), device, resumed)
        return per_sender

    def _state_of_any_client(self, device: Bridge | Router, flow: Flow) -> State:
        """Return the flow's state without the details of this sender, as the key for a device summary that many senders share.

        The source address and port become variables, and the NAT bindings and the count of traversed devices are reset.
        """
        any_client = self.context.with_source(flow, Socket(self.space.client, self.space.client_port))
        return self.context.generalise(device, replace(any_client.state, bindings=(), devices_entered=0))


def _after_snat(state: State, fan_out: FanOut) -> FanOut:
    """Adapt a device's shared results (`fan_out`) to a sender whose source port SNAT has replaced. Otherwise return them unchanged."""
    port = state.source_port.port
    return fan_out.behind_snat(port) if isinstance(port, PickedPort) else fan_out


class _Replies(ReplyLeg):
    """The leg that carries replies to the sender, either from one receiver or from a summarised device."""

    def __init__(self, requests: _Requests, receiver: str, fan_out: FanOut | None = None, source_after_nat: str | None = None) -> None:
        """Prepare to follow the replies to `requests`.

        Args:
            receiver: The UUID of the replying port or router, or OUTSIDE. Empty if the replies come from a device's shared summary.
            fan_out: For a summary, the connections whose replies get back to its device, by receiver.
            source_after_nat: For a summary, the sender's address at its device after any NAT.
        """
        super().__init__(requests, receiver)
        self._requests = requests
        self._fan_out = fan_out
        self._source_after_nat = source_after_nat

    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        """Add the outcome of some replies to the results of the sender's requests."""
        self._requests.record(disposition, connections, location, self._fan_out, self._source_after_nat)

    def resume(self, request: State, device: Bridge | Router, flow: Flow) -> None:
        """Continue following replies from the device at which a shared summary left them.

        The summary does not know the sender, so the destination MAC address may still need to be filled in: by ARP if it varies (a
        ResolvedMac), or on a bridge from the request's source MAC address.

        Args:
            request: The state in which the requests entered the device.
        """
        mac = flow.state.destination_mac
        if isinstance(mac, ResolvedMac):
            flow = self.resolve_arp(mac.table, flow.state.destination, flow)
        elif mac is None and isinstance(device, Bridge):
            flow = flow.rewrite(destination_mac=request.source_mac)
        self.attempt(self.cross, device, flow)

    def deliver(self, port: Port, flow: Flow) -> None:
        """Record connections as ANSWERED if their replies reach the original sender, from the address and port that it sent to."""
        if hosts.receiver_at(self.topology, port, flow.state) == self._requests.sender:
            self.record(Disposition.ANSWERED, self.accepted_by_client(flow), self.receiver)
