# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What happens beyond a device where paths fan out, computed once for any client.

Walking from each sender to each destination would be quadratic. So requests are followed from such a device for any client, and
their replies back to that device. Each sender then only has to get there, and to resume the replies with its own NAT bindings.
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
    """All connections that enter a device in one state.

    by_disposition  all but ANSWERED, which depends on the way back to the sender
    returning       by the state in which their replies are back at the device
    unsettled       the sender must follow these itself: their replies take another way, or they fan out again at the next device
    depth           the most devices beyond this one that a delivered request enters
    """

    by_disposition: dict[Disposition, FanOut]
    returning: dict[State, FanOut]
    unsettled: FanOut
    depth: int


def summarise(context: Context, device: Bridge | Router, entry: State, pings_routers: bool) -> Summary:
    """Follow all connections that enter a device in the state `entry`, whose source is Space.client. Never raises.

    pings_routers  if false, what is addressed to a router stays unsettled
    """
    space = context.space
    requests = _Requests(context, device, entry, pings_routers)
    for flow in split_by_neighbour(Flow(space.everything, entry)):
        requests.follow(flow)
    return Summary(
        by_disposition={disposition: FanOut(space, found) for disposition, found in requests.by_disposition.items()},
        returning={state: FanOut(space, found) for state, found in requests.returning.items()},
        unsettled=FanOut(space, requests.unsettled),
        depth=requests.depth,
    )


class _Requests(RequestLeg):
    def __init__(self, context: Context, device: Bridge | Router, entry: State, pings_routers: bool) -> None:
        super().__init__(context, entry)
        self.device = device
        self.entry = entry
        self._pings_routers = pings_routers
        self._servers = self.space.everything  # of the requests that are being followed
        self.by_disposition: dict[Disposition, _ByLocation] = defaultdict(dict)
        self.returning: dict[State, _ByLocation] = defaultdict(dict)
        self.unsettled: _ByLocation = {}
        self.depth = 0
        self.path: list[Bridge | Router] = []  # of the requests whose replies are being followed

    def follow(self, flow: Flow) -> None:
        """Once the destination is a constant, the sets need not name it. They are then small, and the same for many servers."""
        everything = self.space.everything
        has_one_server = isinstance(flow.state.destination, str)
        self._servers, rest = (flow.connections, everything) if has_one_server else (everything, flow.connections)
        self.request = flow.state
        self.attempt(self.cross, self.device, Flow(rest, flow.state))

    def note(self, found: _ByLocation, location: str, connections: Connections) -> None:
        if connections:
            found.setdefault(location, []).append(LazyIntersection(self._servers, connections))

    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        if connections:
            self.note(self.by_disposition[disposition], location, connections)

    def deliver_to_router(self, router: Router, flow: Flow) -> None:
        if self._pings_routers:
            super().deliver_to_router(router, flow)
        else:
            self.note(self.unsettled, router.id, flow.connections & self.space.pings)

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward requests, unless they fan out again at the next device. An external network's own summary is too large to repeat."""
        is_next_device = flow.state.devices_entered == 1
        if is_next_device and isinstance(flow.state.destination_mac, ResolvedMac):
            self.note(self.unsettled, device.id, flow.connections)
            return
        self.path.append(device)
        self.attempt(super().cross, device, flow)
        self.path.pop()

    def replies_from(self, receiver: str, request: State) -> ReplyLeg:
        self.depth = max(self.depth, request.devices_entered)
        self.space.collect_garbage()
        return _Replies(self, receiver)


class _Replies(ReplyLeg):
    def __init__(self, requests: _Requests, receiver: str) -> None:
        super().__init__(requests, receiver)
        self._requests = requests

    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        self._requests.record(disposition, connections, location)

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward replies until they are back at the summarised device. Replies that take another way are recorded as unsettled."""
        if device is self._requests.device:
            flow = self._suspend(flow)
        elif isinstance(flow.state.destination_mac, ResolvedMac):
            self._note_astray(flow)
        elif isinstance(device, Router) and device not in self._requests.path:
            # It may be the sender's router, whose NAT bindings are not known here.
            self._requests.note(self._requests.unsettled, self.receiver, flow.connections)
            return
        if flow:
            super().cross(device, flow)

    def deliver(self, port: Port, flow: Flow) -> None:
        self._note_astray(flow)

    def _suspend(self, flow: Flow) -> Flow:
        """Record the replies that the client expects in `returning`. Returns the others, which some router may still translate back."""
        expected = self.expected(flow)
        if expected:
            state = self.context.generalise(self._requests.device, as_reply_to(self.context, self._requests.entry, flow.state))
            self._requests.note(self._requests.returning[state], self.receiver, expected)
        return flow.without(expected)

    def _note_astray(self, flow: Flow) -> None:
        self._requests.note(self._requests.unsettled, self.receiver, self.expected(flow))


def as_reply_to(context: Context, request: State, reply: State) -> State:
    """A reply's state, with its addresses, ports and NAT bindings taken from the request."""
    mirrored = context.reply_to(request)
    return replace(
        reply,
        source=mirrored.source,
        destination=mirrored.destination,
        source_port=mirrored.source_port,
        destination_port=mirrored.destination_port,
        bindings=() if reply.lacks_state else request.bindings,
    )
