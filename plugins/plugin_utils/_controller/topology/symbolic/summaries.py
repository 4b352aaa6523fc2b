# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What happens beyond a device where paths fan out, computed once for any client.

Walking from each sender to each destination would be quadratic. So requests are followed from such a device for any client, and
their replies back to that device. Each sender then only has to get there, and to resume the replies with its own NAT bindings.
"""

from __future__ import annotations

from collections import defaultdict
from typing import NamedTuple

from ..model import Bridge, Port, Router
from .context import Context
from .flow import Flow, State
from .neighbours import ResolvedMac
from .reach import Disposition, FanOut
from .round_trip import ReplyLeg, RequestLeg
from .sets import Connections

_ByLocation = dict[str, list[Connections]]


class Summary(NamedTuple):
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


def summarise(context: Context, device: Bridge | Router, entry: State) -> Summary:
    """Follow all connections that enter a device in the state `entry`, whose source is Space.client. Never raises."""
    space = context.space
    requests = _Requests(context, device, entry)
    requests.attempt(requests.cross, device, Flow(space.everything, entry))

    def fan_out(found: _ByLocation) -> FanOut:
        return FanOut(space, {location: space.union(sets) for location, sets in found.items()})

    return Summary(
        by_disposition={disposition: fan_out(found) for disposition, found in requests.by_disposition.items()},
        returning={state: fan_out(found) for state, found in requests.returning.items()},
        unsettled=fan_out(requests.unsettled),
        depth=requests.depth,
    )


class _Requests(RequestLeg):
    def __init__(self, context: Context, device: Bridge | Router, entry: State) -> None:
        super().__init__(context, entry)
        self.device = device
        self.by_disposition: dict[Disposition, _ByLocation] = defaultdict(lambda: defaultdict(list))
        self.returning: dict[State, _ByLocation] = defaultdict(lambda: defaultdict(list))
        self.unsettled: _ByLocation = defaultdict(list)
        self.depth = 0
        self.path: list[Bridge | Router] = []  # of the requests whose replies are being followed

    def record(self, disposition: Disposition, connections: Connections, location: str) -> None:
        if connections:
            self.by_disposition[disposition][location].append(connections)

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward requests, unless they fan out again at the next device. An external network's own summary is too large to repeat."""
        is_next_device = flow.state.devices_entered == 1
        if is_next_device and isinstance(flow.state.destination_mac, ResolvedMac):
            self.unsettled[device.id].append(flow.connections)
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
            self._requests.unsettled[self.receiver].append(flow.connections)
            return
        if flow:
            super().cross(device, flow)

    def deliver(self, port: Port, flow: Flow) -> None:
        self._note_astray(flow)

    def _suspend(self, flow: Flow) -> Flow:
        """Record the replies that the client expects in `returning`. Returns the others, which some router may still translate back."""
        expected = self.expected(flow)
        if expected:
            state = self.context.generalise(self._requests.device, as_reply_to(self.context, self.request, flow.state))
            self._requests.returning[state][self.receiver].append(expected)
        return flow.without(expected)

    def _note_astray(self, flow: Flow) -> None:
        expected = self.expected(flow)
        if expected:
            self._requests.unsettled[self.receiver].append(expected)


def as_reply_to(context: Context, request: State, reply: State) -> State:
    """A reply's state, with its addresses, ports and NAT bindings taken from the request."""
    mirrored = context.reply_to(request)
    return reply._replace(
        source=mirrored.source,
        destination=mirrored.destination,
        source_port=mirrored.source_port,
        destination_port=mirrored.destination_port,
        bindings=request.bindings,
    )
