# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""BGP routers: the agent's, one per network namespace, or the host's own FRR or Quagga, one per VRF."""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, List, Literal, Mapping, Optional, Sequence, Tuple, TypedDict, TypeVar

from ..annotated import Annotated
from ..parsers import (
    ip_addr,
    ip_link,
    ip_neigh,
    ip_netns,
    vtysh,
    vtysh_config,
    vtysh_neighbors,
    vtysh_rib,
    vtysh_rib_summary,
    vtysh_routes,
    vtysh_version,
)
from ..parsers._parsed import EMPTY, Parsed
from ..parsers._sections import Section, placed, sections
from . import _log, _shared
from ._context import Evidence, Missing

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
    name: Annotated[str, "Name."]
    admin_up: Annotated[bool | None, "It is enabled."]
    carrier: Annotated[bool | None, "It has a carrier."]
    oper_state: Annotated[str | None, "The kernel's operational state."]
    addresses: Annotated[list[str] | None, "Its addresses, in CIDR notation."]


class Peer(TypedDict):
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
    address: Annotated[str, "The peer's address."]
    state: Annotated[
        SessionState | None,
        "Session state, or restarting during a graceful restart of the peer.",
    ]
    hold_time_s: Annotated[int | None, "Hold time in effect, in seconds."]
    keepalive_s: Annotated[int | None, "Keepalive interval in effect, in seconds."]
    configured_hold_time_s: Annotated[int | None, "Hold time configured here, in seconds; FRR only."]
    configured_keepalive_s: Annotated[int | None, "Keepalive interval configured here, in seconds; FRR only."]
    connect_retry_s: Annotated[int | None, "Connect retry interval, in seconds; FRR only."]
    accepted_prefixes: Annotated[int | None, "Prefixes accepted (count)."]
    in_queue: Annotated[int | None, "Messages in the input queue (count)."]
    out_queue: Annotated[int | None, "Messages in the output queue (count)."]
    notifications_sent: Annotated[int | None, "Notifications sent since startup (count)."]
    notifications_received: Annotated[int | None, "Notifications received since startup (count)."]
    connections_established: Annotated[int | None, "Sessions established since startup (count)."]
    connections_dropped: Annotated[int | None, "Sessions lost since startup (count)."]
    last_reset_s: Annotated[int | None, "Time since the last reset, in seconds; null if never reset."]
    last_reset_reason: Annotated[str | None, "The reason as the daemon prints it, with any shutdown message from the peer in quotes."]
    local_as: Annotated[int | None, "The AS number that the daemon uses towards the peer."]
    password: Annotated[bool | None, "The session is protected by a password; null if not reported."]


class DefaultRoute(TypedDict):
    network: Annotated[str, "The network in CIDR notation."]
    next_hop: Annotated[str | None, "The next hop."]
    valid: Annotated[bool, "The path is valid."]
    best: Annotated[bool, "It is the best path."]


class OwnRoute(TypedDict):
    network: Annotated[str, "The network in CIDR notation."]
    valid: Annotated[bool, "It can be announced."]
    best: Annotated[bool, "It is in use, so it is announced."]


class Routes(TypedDict):
    """The daemon's table; null if unavailable."""

    networks: Annotated[int | None, "Networks in the table (count)."]
    paths: Annotated[int | None, "Paths in the table (count)."]
    complete: Annotated[bool, "The whole table was seen."]
    default: Annotated[list[DefaultRoute], "Paths for the default route or 0.0.0.0/1."]
    own: Annotated[list[OwnRoute], "Networks that this router originates."]


class NextHop(TypedDict):
    address: Annotated[str | None, "The gateway; null when directly connected."]
    link: Annotated[str | None, "The interface."]
    installed: Annotated[bool, "It is in the kernel's table."]
    discards: Annotated[str | None, "The discard type (blackhole, unreachable, …); null for a normal route."]


class ZebraRoute(TypedDict):
    network: Annotated[str, "The network in CIDR notation."]
    protocol: Annotated[str | None, "The route's source, such as kernel, connected, static or bgp."]
    selected: Annotated[bool, "It is the selected route for its network."]
    distance: Annotated[int | None, "Its administrative distance; lower is better."]
    metric: Annotated[int | None, "Its metric; lower is better."]
    up_s: Annotated[int | None, "Its age in seconds."]
    next_hops: Annotated[list[NextHop], "Its next hops."]


class Zebra(TypedDict):
    """The routing daemons and all their routes; null if not requested."""

    software: Annotated[Literal["quagga", "frr"] | None, "The routing software."]
    version: Annotated[str | None, "Its release."]
    complete: Annotated[bool | None, "All routes were seen."]
    routes: Annotated[list[ZebraRoute] | None, "One route per network and source."]


class Path(TypedDict):
    network: Annotated[str, "The network in CIDR notation."]
    next_hop: Annotated[str | None, "The next hop."]
    valid: Annotated[bool, "The path is valid."]
    best: Annotated[bool, "It is the best path."]
    multipath: Annotated[bool, "It is a multipath route, used alongside the best one."]
    internal: Annotated[bool, "It was learned from a peer of the same AS."]
    metric: Annotated[int | None, "Its multi-exit discriminator."]
    local_preference: Annotated[int | None, "Its local preference; higher is better."]
    as_path: Annotated[str, "The AS path, as printed."]
    origin: Annotated[str | None, "igp, egp or incomplete."]


class ConfiguredNeighbour(TypedDict):
    address: Annotated[str, "The peer's address."]
    remote_as: Annotated[int | None, 'The peer\'s AS number; null for "external" and "internal".']
    shutdown: Annotated[bool, "It is administratively shut down."]


class Configured(TypedDict):
    """The running configuration; null if not reported."""

    local_as: Annotated[int, "Its AS number."]
    neighbours: Annotated[list[ConfiguredNeighbour], "Configured peers."]
    networks: Annotated[list[str], "Prefixes configured for announcement."]


class Router(TypedDict):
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
    has_router: Annotated[
        bool | None,
        "The daemon has a BGP router configured; null if it did not answer.",
    ]


class Files(TypedDict):
    """Configuration files of the routing daemons; null if not requested."""

    files: Annotated[list[str], "The files that were found."]
    daemons: Annotated[list[str], "Daemons that the host starts on its own, outside of the agent's namespaces."]
    vtysh_enable: Annotated[bool | None, "vtysh manages the configuration."]
    default_password: Annotated[
        bool | None,
        "A vty still has MidoNet's default password; null if no file sets one.",
    ]


class Bgp(TypedDict):
    """The BGP routers that the agent runs on this gateway."""

    software: Annotated[Literal["quagga", "frr"] | None, "The routing software in use."]
    routers: Annotated[list[Router], "One per network namespace."]
    namespaces: Annotated[list[str] | None, "All network namespaces of the host, sorted; null when they were not listed."]
    log: Annotated[_log.Log | None, "Summary of the daemons' recent logs; null if they were not read."]
    files: Files | None


T = TypeVar("T")

_LISTED = "bgp.namespaces"
ITEMS: Tuple[str, ...] = (
    _LISTED,
    "bgp.links",
    "bgp.addresses",
    "bgp.neighbours",
    "bgp.summary",
    "bgp.config",
    "bgp.sessions",
    "bgp.routes",
    "bgp.paths",
    "bgp.zebra",
    "bgp.log",
    "bgp.files",
)
# Commands with one section per namespace.
_OF_NAMESPACES = ITEMS[1:10]
_PATHS = "bgp.paths"
_ZEBRA = "bgp.zebra"
_ZEBRA_LINES = 1000
# Optional or newer commands, whose absence is not a gap.
_LATER = ("bgp.sessions", "bgp.routes", _PATHS, _ZEBRA)
GROUPS: Tuple[str, ...] = ("gateway",)

_NAMESPACE = re.compile(r"mbgp\S*|bgp-\S*|vrf:\S*")
_VRF = "vrf:"
# Other subsystems cover the host's own namespace.
_NOT_OF_VRFS = ("bgp.links", "bgp.addresses", "bgp.neighbours")
_NO_ROUTER = re.compile(r"(?:% |Default )?(?:BGP instance not found|No BGP process is configured)")
_PROCESS = re.compile(r"([0-9]{1,10}) (?:\S*/)?bgpd(?: .*)?")
_SESSION = (
    "address",
    "state",
    "hold_time_s",
    "keepalive_s",
    "configured_hold_time_s",
    "configured_keepalive_s",
    "connect_retry_s",
    "accepted_prefixes",
    "in_queue",
    "out_queue",
    "notifications_sent",
    "notifications_received",
    "connections_established",
    "connections_dropped",
    "last_reset_s",
    "last_reset_reason",
    "local_as",
    "password",
)
_PATH = ("network", "next_hop", "valid", "best", "multipath", "internal", "metric", "local_preference", "as_path", "origin")
_PEER = ("address", "family", "remote_as", "state", "policy_blocked", "prefixes_received", "prefixes_sent", "uptime_s")


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    processes = _parts(evidence, _LISTED)
    if processes is None:
        raise Missing("; ".join(evidence.gaps))
    if processes and _said(evidence, _LISTED):
        evidence.note_missing(f"{_LISTED}:{_said(evidence, _LISTED)}")
    asked = [item for item in _OF_NAMESPACES if item not in _LATER or _was_asked(evidence, item)]
    others = {item: _parts(evidence, item) if processes else {} for item in asked}
    routers = [_router(evidence, name, part, others) for name, part in sorted(processes.items())]
    _tell_apart(evidence, routers)
    software = [router.pop("software") for router in routers]
    return {
        "software": next((name for name in software if name), None),
        "routers": routers,
        "namespaces": _namespaces(evidence),
        "log": _log.build(evidence, "bgp.log") if processes and _log.asked(evidence, "bgp.log") else None,
        "files": _files(evidence),
    }


def _namespaces(evidence: Evidence) -> Optional[List[str]]:
    """All of the host's network namespaces, not only MidoNet's. None in older records."""
    output = evidence.output(_LISTED)
    text = output.stdout or "" if output is not None else ""
    listed = next((part.text for part in sections(text, is_name=_is_namespace) if not part.name), "")
    parsed = ip_netns.parse(listed)
    if parsed.state == "partial":
        evidence.note_missing(f"{_LISTED}: the list of namespaces was only partly understood")
    return sorted(one["name"] for one in parsed.data) if parsed.state in ("ok", "partial") else None


def _files(evidence: Evidence) -> Optional[Dict[str, Any]]:
    """The routing daemons' start-up configuration, which only modules collect."""
    if not _log.asked(evidence, "bgp.files"):
        return None
    parts = {part.name: part for part in _parts_of(evidence, "bgp.files").values() if part.name}
    variables: Dict[str, str] = {}
    for name, part in parts.items():
        if name.endswith(("/daemons", "/debian.conf")):
            found = evidence.try_take("bgp.files", placed(_shared.parse_shell_variables(part.text), part))
            variables = {**variables, **(found or {})}
    texts = [part.text for name, part in parts.items() if name.endswith(("/bgpd.conf", "/zebra.conf"))]
    return {
        "files": sorted(parts),
        "daemons": sorted(name for name, value in variables.items() if value in ("yes", "1") and "_" not in name),
        "vtysh_enable": {"yes": True, "no": False}.get(variables.get("vtysh_enable", "")),
        "default_password": any("REDACTED(default)" in text for text in texts) if texts else None,
    }


def _parts_of(evidence: Evidence, item: str) -> Dict[str, Section]:
    try:
        return {part.name: part for part in sections(evidence.text(item, accept=(0, 1)), is_name=lambda name: name.startswith("/"))}
    except Missing as missing:
        evidence.note_missing(str(missing))
        return {}


def _is_namespace(name: str) -> bool:
    return _NAMESPACE.fullmatch(name) is not None


def _was_asked(evidence: Evidence, item: str) -> bool:
    if evidence.output(item, _round(item)) is not None:
        return True
    evidence.items.remove(item)
    return False


def _round(item: str) -> int:
    """The round in which a command runs. Paths can only be requested once the prefix is known."""
    return 2 if item == _PATHS else 1


def _parts(evidence: Evidence, item: str) -> Optional[Dict[str, Section]]:
    """The item's sections by namespace; None when it was not obtained."""
    try:
        # The code is the last namespace's; the other ones may have answered.
        accept = None if item in ("bgp.summary", "bgp.config", *_LATER) else (0,)
        text = evidence.text(item, _round(item), accept)
    except Missing as missing:
        evidence.note_missing(str(missing))
        return None
    return {part.name: part for part in sections(text, is_name=_is_namespace) if part.name}


def _router(evidence: Evidence, name: str, processes: Section, others: Dict[str, Optional[Dict[str, Section]]]) -> Dict[str, Any]:
    def read(item: str, parse: Callable[[str], Parsed[T]], empty_is_known: bool = False) -> Optional[T]:
        parts = others.get(item)
        part = (parts or {}).get(name)
        if part is None:
            if parts is not None and item not in _LATER and not (name.startswith(_VRF) and item in _NOT_OF_VRFS):
                evidence.note_missing(f"{item}: no output for {name}")
            return None
        if _NO_ROUTER.match(part.text.strip()):
            return None
        parsed = placed(parse(part.text), part)
        if parsed.state == EMPTY and item in _LATER:
            return None
        if parsed.state == EMPTY and not empty_is_known:
            evidence.note_missing(f"{item}: no output for {name}" + _said(evidence, item))
            return None
        return evidence.try_take(item, parsed)

    lines = [line.strip() for line in processes.text.split("\n") if line.strip()]
    pids = [int(process.group(1)) for process in map(_PROCESS.fullmatch, lines) if process]
    # An unparsable line may have been the daemon's.
    unsure = bool(_said(evidence, _LISTED)) or not all(line.split(" ", 1)[0].isdigit() for line in lines)
    if unsure and not _said(evidence, _LISTED):
        evidence.note_missing(f"{_LISTED}: a line of {name} is not a process")
    links = read("bgp.links", ip_link.parse)
    addresses = read("bgp.addresses", ip_addr.parse)
    neighbours = read("bgp.neighbours", ip_neigh.parse, empty_is_known=True)
    summary = read("bgp.summary", vtysh.parse_summary)
    config = read("bgp.config", vtysh_config.parse_running_config)
    sessions = read("bgp.sessions", vtysh_neighbors.parse)
    routes = read("bgp.routes", vtysh_rib_summary.parse)
    paths = read(_PATHS, vtysh_rib.parse_part)
    zebra = _zebra(evidence, (others.get(_ZEBRA) or {}).get(name))
    summarised, detailed = ((others.get(item) or {}).get(name) for item in ("bgp.summary", "bgp.sessions"))
    has_router = True if summary else False if summarised and _NO_ROUTER.match(summarised.text.strip()) else None
    states = None if neighbours is None else {one["address"]: (one["state"] or "").lower() or None for one in neighbours}
    return {
        "namespace": name,
        "daemon_pids": pids if pids or not unsure else None,
        "links": None if links is None else [_link(link, addresses) for link in links],
        "addresses": None if addresses is None else [_cidr(one) for one in addresses],
        "router_id": summary["router_id"] if summary else None,
        "local_as": summary["local_as"] if summary else None,
        "peers": [_peer(peer, states) for peer in summary["peers"]] if summary else [] if has_router is False else None,
        "sessions": None if sessions is None else [_named(one, _SESSION) for one in sessions],
        "filters_out": "Outbound path policy configured" in detailed.text if detailed and sessions is not None else None,
        "routes": _routes(routes),
        "paths": None if paths is None else [_named(one, _PATH) for one in paths["routes"]],
        "zebra": zebra,
        "configured": _configured(config, name),
        "has_router": has_router,
        "software": (summary and summary["software"]) or (config and config["software"]) or None,
    }


def _zebra(evidence: Evidence, part: Optional[Section]) -> Optional[Dict[str, Any]]:
    """The daemon version and routes of one namespace; None if not collected."""
    if part is None:
        return None
    inner = {one.name: one for one in sections(part.text, is_name=lambda name: name.startswith("routes of "))}
    told = {name: Section(name, part.first_line + one.first_line - 1, one.text) for name, one in inner.items()}
    shown, table = told.get(""), next((one for name, one in told.items() if name), None)
    version = evidence.try_take(_ZEBRA, placed(vtysh_version.parse(shown.text), shown)) if shown and shown.text.strip() else None
    routes = evidence.try_take(_ZEBRA, placed(vtysh_routes.parse(table.text), table)) if table and table.text.strip() else None
    if version is None and routes is None:
        return None
    return {
        "software": version["software"] if version else None,
        "version": version["version"] if version else None,
        # The output was truncated.
        "complete": None if routes is None or table is None else table.text.count("\n") < _ZEBRA_LINES and _ZEBRA not in evidence.cut,
        "routes": None if routes is None else [_zebra_route(one) for one in routes],
    }


def _zebra_route(route: vtysh_routes.Route) -> Dict[str, Any]:
    hops = [{name: hop[name] for name in ("address", "link", "installed", "discards")} for hop in map(dict, route["next_hops"])]
    return {**_named(route, ("network", "protocol", "selected", "distance", "metric", "up_s")), "next_hops": hops}


def _said(evidence: Evidence, item: str) -> str:
    output = evidence.output(item)
    words = (output.stderr or "").strip().split("\n", 1)[0][:160] if output is not None else ""
    return f" ({words})" if words else ""


def _link(link: Mapping[str, Any], addresses: Optional[Sequence[Mapping[str, Any]]]) -> Dict[str, Any]:
    state = _named(link, ("name", "admin_up", "carrier", "oper_state"))
    if addresses is None:
        return {**state, "addresses": None}
    return {**state, "addresses": [_cidr(address) for address in addresses if address["link"] == link["name"]]}


def _cidr(address: Any) -> str:
    return f"{address['address']}/{address['prefix_length']}" if address["prefix_length"] is not None else str(address["address"])


def _peer(peer: Dict[str, Any], states: Optional[Dict[Any, Any]]) -> Dict[str, Any]:
    # Only the IPv4 neighbour table is collected.
    known = states is not None and ":" not in peer["address"]
    return {
        **{name: peer[name] for name in _PEER},
        "neighbour_state": (states or {}).get(peer["address"], "absent") if known else None,
    }


def _named(record: Mapping[str, Any], names: Tuple[str, ...]) -> Dict[str, Any]:
    return {name: record[name] for name in names}


def _routes(table: Optional[vtysh_rib_summary.Summary]) -> Optional[Dict[str, Any]]:
    if table is None:
        return None
    return {
        "networks": table["networks"],
        "paths": table["paths"],
        "complete": table["complete"],
        "default": [_named(one, ("network", "next_hop", "valid", "best")) for one in table["default"]],
        "own": [_named(one, ("network", "valid", "best")) for one in table["own"]],
    }


def _configured(config: Optional[Dict[str, Any]], name: str) -> Optional[Dict[str, Any]]:
    """The first router configured in the VRF; None if there is none, for example because bgpd is stopped."""
    vrf = name[len(_VRF) :] if name.startswith(_VRF) else ""
    router = next((one for one in (config or {}).get("routers") or () if (one["vrf"] or "default") == (vrf or "default")), None)
    if router is None:
        return None
    return {
        "local_as": router["as"],
        "neighbours": [{name: one[name] for name in ("address", "remote_as", "shutdown")} for one in router["neighbours"] if one["ipv4"]],
        "networks": router["networks"],
    }


def _tell_apart(evidence: Evidence, routers: List[Dict[str, Any]]) -> None:
    """Handle daemons that share a control socket. Namespaces share the file system, so one daemon may answer for all of them.

    Its answer is assigned to the namespace with the router's address, and the others become unknown.
    """
    for router in routers:
        if router["namespace"].startswith(_VRF):
            continue
        twins = [one for one in routers if one["router_id"] is not None and one["router_id"] == router["router_id"]]
        if len(twins) < 2:
            continue
        owners = [one for one in twins if any(text.split("/", 1)[0] == one["router_id"] for text in one["addresses"] or ())]
        for one in twins:
            if len(owners) == 1 and one is owners[0]:
                continue
            evidence.note_missing(f"bgp.summary: {one['namespace']} was answered by another namespace's daemon")
            one.update(router_id=None, local_as=None, peers=None, sessions=None, routes=None, paths=None, zebra=None, configured=None)
            one["has_router"] = None
