# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follow the test's connections to the outside: which uplink carried each request and each reply, and which replies arrived."""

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
    """The connections that `host` opened, as sets of their ports. Requests are by gateway and uplink, replies by gateway."""

    host: str
    answered: set[int]
    lost: set[int]
    requests: dict[tuple[str, str], set[int]]
    replies: dict[str, set[int]]
    is_erratic: bool


class ProbedUplink(HostEntry, kw_only=True):
    interface: Annotated[str, "The uplink; empty in the entry for those that could not be observed."]
    requests: Annotated[int | None, "Test connections that left by it (count); 0 only if all are known to have taken others."] = None
    replies: Annotated[int | None, "Those whose reply came in by any uplink (count)."] = None
    all_replies: Annotated[int, "The same for the connections of all uplinks (count)."]


class GatewayPair(PairEntry, kw_only=True):
    replies: Annotated[int, "Test connections that left through host, and whose reply came in through peer (count)."]
    delivered: Annotated[int, "Those whose reply reached the endpoint (count)."]
    peer_delivers: Annotated[bool, "The reply to any test connection reached the endpoint through peer."]


@intermediate("external_connections")
def build_external_connections(fleet: Fleet) -> Connections | None:
    """Join what the endpoint and the uplinks saw. Returns None if no host opened connections."""
    tests = {host.name: test for host in fleet.agents if fleet.test_hosts and (test := host.facts["connectivity"])}
    requests: dict[tuple[str, str], set[int]] = {}
    replies: dict[str, set[int]] = defaultdict(set)
    for host, test in tests.items():
        for uplink in test["uplinks"]:
            requests[host, uplink["interface"]] = set(uplink["requests"])
            replies[host].update(uplink["replies"])
    for host, test in tests.items():
        if (outside := test["outside"]) and (outside["answered"] or outside["lost"]):
            return Connections(host, set(outside["answered"]), set(outside["lost"]), requests, replies, outside["is_erratic"])
    return None


@fleet_fact("probed_uplinks")
def build_probed_uplinks(external_connections: Connections | None) -> Built[list[ProbedUplink] | None]:
    """The connectivity test's connections through each uplink; null without midonet_external_address."""
    if external_connections is None:
        return None, about("not_applicable", NO_EXTERNAL_TEST)
    return list(_uplinks(external_connections)), about(evidence=[STOP])


def _uplinks(seen: Connections) -> Iterator[ProbedUplink]:
    opened = seen.answered | seen.lost
    left = opened & set().union(*seen.requests.values())
    returned = opened & set().union(*seen.replies.values())
    replied = returned | seen.answered
    unobserved = seen.answered - (left & returned)
    for (host, interface), ports in seen.requests.items():
        uplink = ProbedUplink(host=host, interface=interface, all_replies=len(replied))
        own = opened & _only_through((host, interface), seen)
        is_unused = left == opened and not ports
        if is_unused or own & replied or (own and not unobserved and not seen.is_erratic):
            uplink.requests, uplink.replies = len(own), len(own & replied)
        else:
            uplink.reason = "no test connection could be followed through this uplink"
        yield uplink
    if unobserved:
        reason = "test connections passed an uplink that could not be observed"
        yield ProbedUplink(host=seen.host, interface="", all_replies=len(replied), reason=reason)


def _only_through(uplink: tuple[str, str], seen: Connections) -> set[int]:
    """Return the connections that left by no other uplink. A repeated request can take another route, and then shows nothing."""
    return seen.requests[uplink].difference(*(ports for other, ports in seen.requests.items() if other != uplink))


@fleet_fact("gateway_pairs")
def build_gateway_pairs(external_connections: Connections | None) -> Built[list[GatewayPair] | None]:
    """The combinations of a request's and its reply's gateway that the connectivity test saw; null without midonet_external_address."""
    if (seen := external_connections) is None:
        return None, about("not_applicable", NO_EXTERNAL_TEST)
    requests: dict[str, set[int]] = defaultdict(set)
    for host, interface in seen.requests:
        requests[host] |= _only_through((host, interface), seen)
    pairs = []
    for peer, returned in seen.replies.items():
        delivered = (returned & seen.answered).difference(*(ports for other, ports in seen.replies.items() if other != peer))
        for host, left in requests.items():
            if replies := len(left & returned & (delivered | seen.lost)):
                count = len(left & delivered)
                pairs.append(GatewayPair(host=host, peer=peer, replies=replies, delivered=count, peer_delivers=bool(delivered)))
    if seen.answered and not pairs:
        return None, about("unknown", "no test connection could be followed out and back")
    return pairs, about(evidence=[PROBE, STOP])
