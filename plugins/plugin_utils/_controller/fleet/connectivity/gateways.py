# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Match the connectivity test's external connections with the uplinks that carried their requests and replies."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import Annotated

from msgspec import Struct

from .....module_utils._host.connectivity.results import PROBE, STOP
from ..builders import fleet_fact, intermediate
from ..entry import Built, HostEntry, PairEntry, about
from ..index import Fleet

NO_EXTERNAL_TEST = "needs a connectivity test with midonet_external_address"


class Connections(Struct, frozen=True):
    """The connections that a test endpoint opened to the external address, each identified by its port number.

    Attributes:
        host: The inventory name of the endpoint's host.
        answered: The connections whose reply reached the endpoint.
        lost: The connections for which the endpoint got no reply.
        requests_by_uplink: The connections whose request was seen on each uplink, keyed by (gateway, interface).
        replies_by_gateway: The connections whose reply was seen on an uplink of each gateway, keyed by gateway.
        is_erratic: Whether many connections had the opposite result when they were repeated.
    """

    host: str
    answered: set[int]
    lost: set[int]
    requests_by_uplink: dict[tuple[str, str], set[int]]
    replies_by_gateway: dict[str, set[int]]
    is_erratic: bool


class ProbedUplink(HostEntry, kw_only=True):
    """The connectivity test's results for one uplink."""

    interface: Annotated[str, "The uplink; empty in the entry for those that could not be observed."]
    requests: Annotated[int | None, "Test connections that left by it (count); 0 only if all are known to have taken others."] = None
    replies: Annotated[int | None, "Those whose reply came in by any uplink (count)."] = None
    all_replies: Annotated[int, "The same for the connections of all uplinks (count)."]


class GatewayPair(PairEntry, kw_only=True):
    """The test connections that left through one gateway (host) and returned through the same or another one (peer)."""

    replies: Annotated[int, "Test connections that left through host, and whose reply came in through peer (count)."]
    delivered: Annotated[int, "Those whose reply reached the endpoint (count)."]
    peer_delivers: Annotated[bool, "The reply to any test connection reached the endpoint through peer."]


@intermediate("external_connections")
def build_external_connections(fleet: Fleet) -> Connections | None:
    """Combine the connectivity test's external connections with the requests and replies seen on the gateways' uplinks.

    The connections are those of the first host that opened any. If none did, the result is None.
    """
    if not fleet.test_hosts:
        return None
    tests = {host.name: test for host in fleet.agents if (test := host.facts["connectivity"])}
    requests: dict[tuple[str, str], set[int]] = {}
    replies: dict[str, set[int]] = defaultdict(set)
    for host, test in tests.items():
        for uplink in test["uplinks"]:
            requests[host, uplink["interface"]] = set(uplink["requests"])
            replies[host].update(uplink["replies"])
    for host, test in tests.items():
        outside = test["outside"]
        if outside and (outside["answered"] or outside["lost"]):
            return Connections(host, set(outside["answered"]), set(outside["lost"]), requests, replies, outside["is_erratic"])
    return None


@fleet_fact("probed_uplinks")
def build_probed_uplinks(external_connections: Connections | None) -> Built[list[ProbedUplink] | None]:
    """Count the connectivity test's connections through each uplink; null without midonet_external_address."""
    if external_connections is None:
        return None, about("not_applicable", NO_EXTERNAL_TEST)
    return list(_uplink_entries(external_connections)), about(evidence=[STOP])


def _uplink_entries(connections: Connections) -> Iterator[ProbedUplink]:
    """Yield the number of test requests and replies for each uplink, or the reason why they are unknown.

    Zero replies would blame the uplink, so that count is reported only if the losses were repeatable and every answered connection was seen
    both leaving and returning. If one was not, it used an uplink that nobody observed, and a final entry reports that.
    """
    # Each set holds connections, identified by their port numbers.
    opened = connections.answered | connections.lost
    request_on_uplink = opened & set().union(*connections.requests_by_uplink.values())
    reply_on_uplink = opened & set().union(*connections.replies_by_gateway.values())
    got_reply = reply_on_uplink | connections.answered
    unobserved = connections.answered - (request_on_uplink & reply_on_uplink)
    are_losses_reliable = not unobserved and not connections.is_erratic
    for (host, interface), ports in connections.requests_by_uplink.items():
        uplink = ProbedUplink(host=host, interface=interface, all_replies=len(got_reply))
        sent_here = opened & _sent_only_through((host, interface), connections)
        is_unused = request_on_uplink == opened and not ports
        got_reply_here = sent_here & got_reply
        if is_unused or got_reply_here or (sent_here and are_losses_reliable):
            uplink.requests = len(sent_here)
            uplink.replies = len(got_reply_here)
        else:
            uplink.reason = "no test connection could be followed through this uplink"
        yield uplink
    if unobserved:
        reason = "test connections passed an uplink that could not be observed"
        yield ProbedUplink(host=connections.host, interface="", all_replies=len(got_reply), reason=reason)


def _sent_only_through(uplink: tuple[str, str], connections: Connections) -> set[int]:
    """Return the port numbers of the connections whose requests left only through this (gateway, interface).

    A retransmitted request can take another route, and then the result cannot be attributed to either uplink.
    """
    return connections.requests_by_uplink[uplink].difference(
        *(ports for other, ports in connections.requests_by_uplink.items() if other != uplink)
    )


@fleet_fact("gateway_pairs")
def build_gateway_pairs(external_connections: Connections | None) -> Built[list[GatewayPair] | None]:
    """Count the connectivity test's replies for each pair of outgoing and incoming gateway; null without midonet_external_address."""
    connections = external_connections
    if connections is None:
        return None, about("not_applicable", NO_EXTERNAL_TEST)
    requests: dict[str, set[int]] = defaultdict(set)
    for host, interface in connections.requests_by_uplink:
        requests[host] |= _sent_only_through((host, interface), connections)
    pairs = []
    # Each set holds connections, identified by their port numbers. They left through `host`, and came back through `peer`.
    for peer, reply_on_uplink in connections.replies_by_gateway.items():
        # If replies came in through several gateways, there is no telling which of them reached the endpoint.
        returned_elsewhere = [ports for other, ports in connections.replies_by_gateway.items() if other != peer]
        delivered = (reply_on_uplink & connections.answered).difference(*returned_elsewhere)
        undelivered = reply_on_uplink & connections.lost
        for host, request_on_uplink in requests.items():
            if replies := len(request_on_uplink & (delivered | undelivered)):
                count = len(request_on_uplink & delivered)
                pairs.append(GatewayPair(host=host, peer=peer, replies=replies, delivered=count, peer_delivers=bool(delivered)))
    if connections.answered and not pairs:
        return None, about("unknown", "no test connection could be followed out and back")
    return pairs, about(evidence=[PROBE, STOP])
