# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two legs of a round trip: requests go until they are delivered, and there their replies begin."""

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
    """The way from the sender to the receivers."""

    @abstractmethod
    def replies_from(self, receiver: str, request: State) -> ReplyLeg:
        """The leg for the replies to requests that have arrived in this state."""

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        if isinstance(device, Router):
            router.forward(self, device, flow)
        else:
            bridge.forward(self, device, flow)

    def deliver(self, port: Port, flow: Flow) -> None:
        receiver = hosts.receiver_at(self.topology, port, flow.state)
        self.record(Disposition.ARRIVED, flow.connections, receiver)
        replies = self.replies_from(receiver, flow.state)
        replies.attempt(partial(hosts.send_reply, replies), port, flow.without(self.space.one_way))

    def deliver_to_router(self, router: Router, flow: Flow) -> None:
        """A router answers pings, and its reply counts as return traffic."""
        pings = flow.connections & self.space.pings
        self.record(Disposition.ARRIVED, pings, router.id)
        reply = replace(self.context.reply_to(flow.state), is_made_by_router=True, is_return=self.context.if_trackable)
        replies = self.replies_from(router.id, flow.state)
        replies.attempt(replies.cross, router, Flow(pings - self.space.one_way, reply))


class ReplyLeg(Leg):
    """The replies of a receiver to the requests of one RequestLeg."""

    def __init__(self, requests: RequestLeg, receiver: str) -> None:
        super().__init__(requests.context, requests.request)
        self.receiver = receiver

    def expected(self, flow: Flow) -> Connections:
        """The connections whose reply the client accepts: it must come from the address and port that the client sent to."""
        return flow.connections & flow.state.where_reply_to(self.space, self.request.source_socket, self.request.destination_socket)

    def cross(self, device: Bridge | Router, flow: Flow) -> None:
        """Forward replies through a device. On a bridge, they are lost if their destination MAC address varies (a ResolvedMac)."""
        if isinstance(device, Router):
            router.forward(self, device, flow)
        # A reply to a VM has one MAC address. A varying one means that the client is elsewhere, and a VM here merely has its IP address.
        elif not isinstance(flow.state.destination_mac, ResolvedMac):
            bridge.forward(self, device, flow)

    def deliver_to_router(self, router: Router, flow: Flow) -> None:
        """A reply that is addressed to a router is lost."""
