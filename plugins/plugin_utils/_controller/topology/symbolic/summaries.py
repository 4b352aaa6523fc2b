# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Summarise what happens beyond a device where paths fan out, once for all clients.

Following each sender to each destination would take quadratic time. Instead, requests from an arbitrary client are followed onwards from
such a device, and their replies back to it. Each sender then only needs to be followed as far as the device, and its replies from there,
with its own NAT bindings.
"""

from __future__ import annotations

from collections import defaultdict

from msgspec import Struct
from msgspec.structs import replace

from ..model import Bridge, Port, Router
from .bridge import split_by_neighbour
from .context import Context
from .flow import Flow, State
from .neighbours import ResolvedMac
from .reach import Disposition, FanOut, LazyIntersection
from .round_trip import ReplyLeg, RequestLeg
from .sets import Connections

_ByLocation = dict[str, list[LazyIntersection]]


class Summary(Struct, frozen=True):
    """The outcome of all connections that enter a device in one state.

    Attributes:
        by_disposition: The connections with each disposition except ANSWERED, which depends on the path back to the sender.
        returning: The connections whose replies get back to the device, by the state of those replies.
        per_sender: The connections that must be followed separately for each sender, because their replies take another path or because
            they fan out again at the next device.
        depth: The largest number of devices beyond this one that a delivered request enters.
    """

    by_disposition: dict[Disposition, FanOut]
    returning: dict[State, FanOut]
    per_sender: FanOut
    depth: int


def summarise(context: Context, device: Bridge | Router, entry: State, scope: Connections, include_router_pings: bool) -> Summary:
    """Follow the connections from a device to their receivers and back, for reuse by every sender. Never raises.

    Args:
        entry: The state in which the requests enter the device. Its source must be Space.client.
        scope: The connections to follow. It may constrain only the address and the service that the client sends to.
        include_router_pings: Whether to follow pings to routers. If false, they are put into Summary.per_sender.
    """
    space = context.space
    requests = _Requests(context, device, entry, include_router_pings)
    for flow in split_by_neighbour(Flow(scope, entry)):
        requests.follow(flow)
    return Summary(
        by_disposition={disposition: FanOut(space, by_location) for disposition, by_location in requests.by_disposition.items()},
        returning={state: FanOut(space, by_location) for state, by_location in requests.returning.items()},
        per_sender=FanOut(space, requests.per_sender),
        depth=requests.depth,
    )


class _Requests(RequestLeg):
    """The request leg that starts at the summarised device, and collects the contents of its Summary."""

    def __init__(self, context: Context, device: Bridge | Router, entry: State, include_router_pings: bool) -> None:
        super().__init__(context, entry)
        self.device = device
        self.entry = entry
        self._include_router_pings = include_router_pings
        self._servers = self.space.everything  # the destinations of the current requests
        self.by_disposition: dict[Disposition, _ByLocation] = defaultdict(dict)
        self.returning: dict[State, _ByLocation] = defaultdict(dict)
        self.per_sender: _ByLocation = {}
        self.depth = 0
        self.path: list[Bridge | Router] = []  # the devices that the current requests have crossed

    def follow(self, flow: Flow) -> None:
        """Follow a flow of requests onwards from the summarised device.

        If the flow has a single destination, its address constraint is kept aside in self._servers. The sets computed along the path then
        stay small, and are the same for many destinations.
        """
        everything = self.space.everything
        has_one_server = isinstance(flow.state.destination, str)
        if has_one_server:
            self._servers = flow.connections
            constraints = everything
        else:
            self._servers = everything
            constraints = flow.connections
        self.request = flow.state
        self.attempt(self.cross, self.device, Flow(constraints, flow.state))

    def add_to(self, by_location: _ByLocation, location: str, connections: Connections) -> None:
        """Add connections to one of the result tables, restricted to the destinations that are currently being followed."""
        if connections:
            by_location.setdefault(location, []).append(LazyIntersection(self._servers, connections))

    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        """Add the outcome of some connections to the device's summary. `location` is their receiver, the dropping rule or a reason."""
        if connections:
            self.add_to(self.by_disposition[disposition], location, connections)

    def deliver_to_router(self, router: Router, flow: Flow) -> None:
        """Answer pings to a router if this summary covers them; otherwise leave them to be followed for each sender."""
        if self._include_router_pings:
            super().deliver_to_router(router, flow)
        else:
            self.add_to(self.per_sender, router.id, flow.connections & self.space.pings)

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward requests through a device, and keep track of the devices on their path.

        If the very next device spreads them over many MAC addresses, they are left to be followed for each sender. That
        device may be an external network, whose own summary is too large to repeat in this one.
        """
        is_next_device = flow.state.devices_entered == 1
        if is_next_device and isinstance(flow.state.destination_mac, ResolvedMac):
            self.add_to(self.per_sender, device.id, flow.connections)
            return
        self.path.append(device)
        self.attempt(super().cross, device, flow)
        self.path.pop()

    def replies_from(self, receiver: str, request: State) -> ReplyLeg:
        """Create the leg for a receiver's replies. Also update the length of the longest path, and free unused sets."""
        self.depth = max(self.depth, request.devices_entered + request.mirrors_passed)
        self.space.collect_garbage()
        return _Replies(self, receiver)


class _Replies(ReplyLeg):
    """The reply leg from one receiver back to the summarised device."""

    def __init__(self, requests: _Requests, receiver: str) -> None:
        super().__init__(requests, receiver)
        self._requests = requests

    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        self._requests.record(disposition, connections, location)

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward replies until they are back at the summarised device.

        Replies that take another path cannot be computed for all senders at once, so they are left to be followed for each sender.
        """
        if device is self._requests.device:
            flow = self._store_returned_replies(flow)
        elif isinstance(flow.state.destination_mac, ResolvedMac):
            # The MAC address depends on the client's address, so the client may be on this network.
            self._defer_to_each_sender(flow)
        elif isinstance(device, Router) and device not in self._requests.path:
            # It may be the sender's router, whose NAT bindings are not known here.
            self._requests.add_to(self._requests.per_sender, self.receiver, flow.connections)
            return
        if flow:
            super().cross(device, flow)

    def deliver(self, port: Port, flow: Flow) -> None:
        """Record replies that leave by a port before they are back at the summarised device, to be followed for each sender."""
        self._defer_to_each_sender(flow)

    def _store_returned_replies(self, flow: Flow) -> Flow:
        """Store the replies that are back at the summarised device, so that each sender can resume them from there.

        Returns:
            The replies that were not stored because their addresses or ports do not mirror the request's. Another router may still
            translate them back.
        """
        expected = self.accepted_by_client(flow)
        if expected:
            reply = as_reply_to(self.context, self._requests.entry, flow.state)
            state = self.context.generalise(self._requests.device, reply)
            self._requests.add_to(self._requests.returning[state], self.receiver, expected)
        return flow.without(expected)

    def _defer_to_each_sender(self, flow: Flow) -> None:
        """Mark valid replies that bypass the summarised device, so that their connections are followed for each sender."""
        self._requests.add_to(self._requests.per_sender, self.receiver, self.accepted_by_client(flow))


def as_reply_to(context: Context, request: State, reply: State) -> State:
    """Return `reply` with the request's addresses and ports, swapped, and with the request's NAT bindings.

    A reply that entered at a gateway without the connection's flow state gets no bindings.
    """
    mirrored = context.reply_to(request)
    return replace(
        reply,
        source=mirrored.source,
        destination=mirrored.destination,
        source_port=mirrored.source_port,
        destination_port=mirrored.destination_port,
        bindings=() if reply.lacks_state else request.bindings,
    )
