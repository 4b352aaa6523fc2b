# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two legs of a symbolic round trip. Requests are followed until they are delivered, and their replies start there."""

from __future__ import annotations

from abc import abstractmethod
from functools import partial

from msgspec.structs import replace

from ..model import Bridge, Port, Router
from . import bridge, hosts, router
from .flow import Flow, State
from .leg import Leg
from .neighbours import ResolvedMac
from .reach import Disposition
from .sets import Connections


class RequestLeg(Leg):
    """The leg from the sender to the receivers."""

    @abstractmethod
    def replies_from(self, receiver: str, request: State) -> ReplyLeg:
        """Create the leg for the replies to requests that reached `receiver` (a UUID or OUTSIDE) in the state `request`."""

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward requests through a router or bridge."""
        if isinstance(device, Router):
            router.forward(self, device, flow)
        else:
            bridge.forward(self, device, flow)

    def deliver(self, port: Port, flow: Flow) -> None:
        """Record the requests as ARRIVED, then send replies to all but one-way traffic such as fragments."""
        receiver = hosts.receiver_at(self.topology, port, flow.state)
        self.record(Disposition.ARRIVED, flow.connections, receiver)
        replies = self.replies_from(receiver, flow.state)
        replies.attempt(partial(hosts.send_reply, replies), port, flow.without(self.space.one_way))

    def deliver_to_router(self, router: Router, flow: Flow) -> None:
        """Record pings to the router as ARRIVED, and send its replies, which count as return traffic. Other requests are lost."""
        pings = flow.connections & self.space.pings
        self.record(Disposition.ARRIVED, pings, router.id)
        reply = replace(self.context.reply_to(flow.state), is_made_by_router=True, is_return=self.context.true_if_trackable)
        replies = self.replies_from(router.id, flow.state)
        replies.attempt(replies.cross, router, Flow(pings - self.space.one_way, reply))


class ReplyLeg(Leg):
    """The leg that carries one receiver's replies back to the sender."""

    def __init__(self, requests: RequestLeg, receiver: str) -> None:
        super().__init__(requests.context, requests.request)
        self.receiver = receiver

    def accepted_by_client(self, flow: Flow) -> Connections:
        """Return the connections whose reply the client accepts: it must come from the address and port that the client sent to."""
        return flow.connections & flow.state.where_reply_to(self.space, self.request.source_socket, self.request.destination_socket)

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward replies through a device. On a bridge, they are lost if their destination MAC address varies (a ResolvedMac)."""
        if isinstance(device, Router):
            router.forward(self, device, flow)
        # A reply to a VM has one MAC address. A varying one means that the client is elsewhere, and a VM here merely has its IP address.
        elif not isinstance(flow.state.destination_mac, ResolvedMac):
            bridge.forward(self, device, flow)

    def deliver_to_router(self, router: Router, flow: Flow) -> None:
        """Discard replies that are addressed to a router."""
