# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A BGP router with its sessions, routes and configuration. The parsers fill these types, and checks read them."""

from __future__ import annotations

from typing import Literal, TypedDict

from ..annotated import Annotated

# A router in the host's own FRR or Quagga has no namespace of its own, so its "namespace" field is this prefix plus its VRF's name.
VRF_PREFIX = "vrf:"

Software = Literal["quagga", "frr"]
SessionState = Literal[
    "idle",
    "idle_admin",
    "idle_max_prefixes",
    "connect",
    "active",
    "open_sent",
    "open_confirm",
    "established",
    "clearing",
    "deleted",
    "restarting",
]


class RouterLink(TypedDict):
    """An interface in a BGP router's namespace."""

    name: Annotated[str, "Name."]
    admin_up: Annotated[bool | None, "It is enabled."]
    carrier: Annotated[bool | None, "It has a carrier."]
    oper_state: Annotated[str | None, "The kernel's operational state."]
    addresses: Annotated[list[str] | None, "Its addresses, in CIDR notation."]


class Peer(TypedDict):
    """A session as the summary lists it, once for each address family."""

    address: Annotated[str, "The peer's address."]
    family: Annotated[str | None, "Address family as the daemon prints it; null for IPv4 in Quagga."]
    remote_as: Annotated[int | None, "The peer's AS number."]
    state: Annotated[SessionState | None, "State of the session."]
    policy_blocked: Annotated[
        bool | None,
        "Prefixes are held back because no policy is configured; null when the session is not established.",
    ]
    prefixes_received: Annotated[int | None, "Prefixes accepted from the peer (count); null when the session is not established."]
    prefixes_sent: Annotated[int | None, "Prefixes announced to the peer (count); only newer FRR reports it."]
    uptime_s: Annotated[int | None, "Time in this state, in seconds; null: never established."]
    neighbour_state: Annotated[
        str | None,
        "The peer's entry in the neighbour table of the namespace (reachable, stale, failed, incomplete, …), absent when there is"
        " none; null if unknown.",
    ]


class Session(TypedDict):
    """One session in detail."""

    address: Annotated[str, "The peer's address."]
    state: Annotated[SessionState | None, "Session state, or restarting during a graceful restart of the peer."]
    hold_time_s: Annotated[int | None, "Hold time in effect, in seconds."]
    keepalive_s: Annotated[int | None, "Keepalive interval in effect, in seconds."]
    configured_hold_time_s: Annotated[int | None, "Hold time configured here, in seconds; FRR only."]
    configured_keepalive_s: Annotated[int | None, "Keepalive interval configured here, in seconds; FRR only."]
    connect_retry_s: Annotated[int | None, "Connect retry interval, in seconds; FRR only."]
    accepted_prefixes: Annotated[int | None, "Prefixes accepted (count)."]
    in_queue: Annotated[int | None, "Messages in the input queue (count)."]
    out_queue: Annotated[int | None, "Messages in the output queue (count)."]
    opens_received: Annotated[int | None, "OPEN messages received since startup (count)."]
    notifications_sent: Annotated[int | None, "Notifications sent since startup (count)."]
    notifications_received: Annotated[int | None, "Notifications received since startup (count)."]
    connections_established: Annotated[int | None, "Sessions established since startup (count)."]
    connections_dropped: Annotated[int | None, "Sessions lost since startup (count)."]
    last_reset_s: Annotated[int | None, "Time since the last reset, in seconds; null if never reset."]
    last_reset_reason: Annotated[str | None, "The reason as the daemon prints it, with any shutdown message from the peer in quotes."]
    local_as: Annotated[int | None, "The AS number that the daemon uses towards the peer."]
    password: Annotated[bool | None, "The session is protected by a password; null if not reported."]


class Path(TypedDict):
    """One path to one network."""

    network: Annotated[str, "The network in CIDR notation."]
    next_hop: Annotated[str | None, "The next hop."]
    valid: Annotated[bool, "The path is valid."]
    best: Annotated[bool, "It is the best path, and so the one in use."]
    multipath: Annotated[bool, "It is a multipath route, used alongside the best one."]
    internal: Annotated[bool, "It was learned from a peer of the same AS."]
    dampened: Annotated[bool, "It is held back because it has been flapping."]
    metric: Annotated[int | None, "Its multi-exit discriminator."]
    local_preference: Annotated[int | None, "Its local preference; higher is better."]
    weight: Annotated[int | None, "Its weight; 32768 for a network that this router originates."]
    as_path: Annotated[str, "The AS path, as printed."]
    origin: Annotated[str | None, "igp, egp or incomplete."]


class Routes(TypedDict):
    """The daemon's table; null if unavailable."""

    networks: Annotated[int | None, "Networks in the table (count)."]
    paths: Annotated[int | None, "Paths in the table (count)."]
    complete: Annotated[bool, "The whole table was seen."]
    default: Annotated[list[Path], "Paths for the default route or 0.0.0.0/1."]
    own: Annotated[list[Path], "Networks that this router originates."]
    table: Annotated[list[Path], "All paths if the table is complete. Otherwise its first thousand lines, and the router's own networks."]


class NextHop(TypedDict):
    """One next hop of a route."""

    address: Annotated[str | None, "The gateway; null when directly connected."]
    link: Annotated[str | None, "The interface."]
    installed: Annotated[bool, "It is in the kernel's table."]
    discards: Annotated[str | None, "The discard type (blackhole, unreachable, …); null for a normal route."]


class ZebraRoute(TypedDict):
    """One protocol's route to a network. If there are several, the selected one is used."""

    network: Annotated[str, "The network in CIDR notation."]
    protocol: Annotated[str | None, "The route's source, such as kernel, connected, static or bgp."]
    selected: Annotated[bool, "It is the selected route for its network."]
    distance: Annotated[int | None, "Its administrative distance; lower is better."]
    metric: Annotated[int | None, "Its metric; lower is better."]
    up_s: Annotated[int | None, "Its age in seconds."]
    next_hops: Annotated[list[NextHop], "Its next hops."]


class Version(TypedDict):
    """The routing software and its release."""

    software: Annotated[Software | None, "The routing software."]
    version: Annotated[str | None, "Its release."]


class Zebra(Version):
    """The routing daemons and all their routes; null if not requested."""

    complete: Annotated[bool | None, "All routes were seen."]
    routes: Annotated[list[ZebraRoute] | None, "One route per network and source."]


class Denial(TypedDict):
    """A route that a filter is certain to block to or from one peer."""

    peer: Annotated[str, "The peer's address."]
    direction: Annotated[str, "in or out."]
    network: Annotated[str, "The network in CIDR notation."]
    filter: Annotated[str, "The kind and name of the filter, such as prefix-list PUBLIC."]


class ConfiguredNeighbour(TypedDict):
    """A peer in the running configuration."""

    address: Annotated[str, "The peer's address."]
    remote_as: Annotated[int | None, 'The peer\'s AS number; null for "external" and "internal".']
    shutdown: Annotated[bool, "It is administratively shut down."]


class Configured(TypedDict):
    """The running configuration; null if not reported."""

    vrf: Annotated[str | None, "Its VRF; null for the default one."]
    local_as: Annotated[int, "Its AS number."]
    neighbours: Annotated[list[ConfiguredNeighbour], "Configured peers that exchange IPv4 routes."]
    networks: Annotated[list[str], "Prefixes configured for announcement."]
    denials: Annotated[list[Denial], "Filters that are certain to block an announced prefix or the incoming default route."]


class Router(TypedDict):
    """A BGP router in one network namespace or VRF."""

    namespace: Annotated[str, "The network namespace."]
    daemon_pids: Annotated[list[int] | None, "PIDs of its BGP daemons; null without root."]
    links: Annotated[list[RouterLink] | None, "Interfaces in the namespace."]
    addresses: Annotated[list[str] | None, "Addresses in the namespace, in CIDR notation."]
    router_id: Annotated[str | None, "BGP identifier."]
    local_as: Annotated[int | None, "Its AS number."]
    peers: Annotated[list[Peer] | None, "Its sessions; null if not reported."]
    sessions: Annotated[list[Session] | None, "Sessions in detail; null if unavailable."]
    filters_out: Annotated[bool | None, "A session has an outbound prefix list, filter or route map; null if unavailable."]
    routes: Routes | None
    zebra: Zebra | None
    paths: Annotated[list[Path] | None, "Paths to the requested prefix; null if not requested or not found."]
    configured: Configured | None
    timed_out: Annotated[bool, "vtysh waited for this daemon until its timeout."]
    has_router: Annotated[bool | None, "The daemon has a BGP router configured; null if it did not respond."]
