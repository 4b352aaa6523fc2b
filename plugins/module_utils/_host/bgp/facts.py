# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""BGP routers: the agent's, one per network namespace, or the host's own FRR or Quagga, one per VRF."""

from __future__ import annotations

import re
from typing import (
    Any,
    Dict,
    Literal,
    Mapping,
    Optional,
    TypedDict,
    TypeVar,
    cast,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, Parser, convert_each, file_sections, sections_by_name, subsystem
from ..parsing.parsed import EMPTY, OK, PARTIAL
from ..parsing.sections import Section, placed, sections
from ..services import log_summary, shell_variables
from ..underlay import ip_addr, ip_link, ip_neigh
from . import ip_netns, vtysh, vtysh_config, vtysh_neighbors, vtysh_rib, vtysh_rib_summary, vtysh_routes, vtysh_version
from .route_filters import RouteFilters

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
    opens_received: Annotated[int | None, "OPEN messages received since startup (count)."]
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
    dampened: Annotated[bool, "It is held back because it has been flapping."]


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

    software: Annotated[Software | None, "The routing software."]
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


class Denial(TypedDict):
    peer: Annotated[str, "The peer's address."]
    direction: Annotated[str, "in or out."]
    network: Annotated[str, "The network in CIDR notation."]
    filter: Annotated[str, "The kind and name of the filter, such as prefix-list PUBLIC."]


class ConfiguredNeighbour(TypedDict):
    address: Annotated[str, "The peer's address."]
    remote_as: Annotated[int | None, 'The peer\'s AS number; null for "external" and "internal".']
    shutdown: Annotated[bool, "It is administratively shut down."]


class Configured(TypedDict):
    """The running configuration; null if not reported."""

    local_as: Annotated[int, "Its AS number."]
    neighbours: Annotated[list[ConfiguredNeighbour], "Configured peers."]
    networks: Annotated[list[str], "Prefixes configured for announcement."]
    denials: Annotated[list[Denial], "Where a filter is certain to keep one of them in, or the default route out."]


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

    software: Annotated[Software | None, "The routing software in use."]
    routers: Annotated[list[Router], "One per network namespace."]
    namespaces: Annotated[list[str] | None, "All network namespaces of the host, sorted; null when they were not listed."]
    log: Annotated[log_summary.Log | None, "Summary of the daemons' recent logs; null if they were not read."]
    files: Files | None


T = TypeVar("T")

_NAMESPACES = "bgp.namespaces"
_LINKS = "bgp.links"
_ADDRESSES = "bgp.addresses"
_NEIGHBOURS = "bgp.neighbours"
_SUMMARY = "bgp.summary"
_CONFIG = "bgp.config"
_SESSIONS = "bgp.sessions"
_ROUTES = "bgp.routes"
_PATHS = "bgp.paths"
_ZEBRA = "bgp.zebra"
_LOG = "bgp.log"
_FILES = "bgp.files"

# The commands that print one section per namespace. VRFs lack those of ip, because other subsystems cover the host's own namespace.
_IP_COMMANDS = (_LINKS, _ADDRESSES, _NEIGHBOURS)
# Optional or newer commands, whose absence is not a gap.
_OPTIONAL_COMMANDS = (_SESSIONS, _ROUTES, _PATHS, _ZEBRA)
_NAMESPACE_COMMANDS = (*_IP_COMMANDS, _SUMMARY, _CONFIG, *_OPTIONAL_COMMANDS)


_NAMESPACE_HEADER = re.compile(r"mbgp\S*|bgp-\S*|vrf:\S*")
_VRF_PREFIX = "vrf:"
_NO_ROUTER = re.compile(r"(?:% |Default )?(?:BGP instance not found|No BGP process is configured)")
_BGPD_PROCESS = re.compile(r"([0-9]{1,10}) (?:\S*/)?bgpd(?: .*)?")
# The command truncates zebra's routes at this many lines.
_MOST_ZEBRA_LINES = 1000

# A command's sections by namespace; None if the command was not obtained.
_Sections = Optional[Dict[str, Section]]


class _Namespace:
    """What the commands printed for one namespace or VRF."""

    def __init__(self, evidence: Evidence, name: str, sections_by_command: Mapping[str, _Sections]) -> None:
        self.evidence = evidence
        self.name = name
        self._sections_by_command = sections_by_command

    def section(self, command_id: str) -> Section | None:
        by_namespace = self._sections_by_command.get(command_id) or {}
        return by_namespace.get(self.name)

    def reports_no_router(self, command_id: str) -> bool:
        section = self.section(command_id)
        return section is not None and _NO_ROUTER.match(section.text.strip()) is not None

    def read(self, command_id: str, parse: Parser[T], empty_is_known: bool = False) -> T | None:
        """Parse this namespace's section of a command. None if there is nothing, which is a gap where something was due."""
        section = self.section(command_id)
        if section is None:
            if self._expects_section(command_id):
                self.evidence.note_gap(f"{command_id}: no output for {self.name}")
            return None
        if self.reports_no_router(command_id):
            return None
        parsed = placed(parse(section.text), section)
        if parsed.state == EMPTY and not empty_is_known:
            if command_id not in _OPTIONAL_COMMANDS:
                self.evidence.note_gap(f"{command_id}: no output for {self.name}{_error_in_brackets(self.evidence, command_id)}")
            return None
        return self.evidence.take_optional(command_id, parsed)

    def _expects_section(self, command_id: str) -> bool:
        if command_id in _OPTIONAL_COMMANDS or self._sections_by_command.get(command_id) is None:
            return False
        return not (_is_vrf(self.name) and command_id in _IP_COMMANDS)


@subsystem("bgp", [_NAMESPACES, *_NAMESPACE_COMMANDS, _LOG, _FILES], groups=["gateway"])
def build(evidence: Evidence) -> Bgp:
    """One router for each namespace or VRF whose processes were listed."""
    process_lists = _read_sections(evidence, _NAMESPACES)
    if process_lists is None:
        raise Missing(evidence.describe_gaps())
    error = _error_in_brackets(evidence, _NAMESPACES)
    if process_lists and error:
        evidence.note_gap(f"{_NAMESPACES}:{error}")
    command_ids = [command_id for command_id in _NAMESPACE_COMMANDS if _was_due(evidence, command_id)]
    sections_by_command = {}
    if process_lists:
        sections_by_command = {command_id: _read_sections(evidence, command_id) for command_id in command_ids}

    routers = []
    software = None
    for name, process_list in sorted(process_lists.items()):
        router, router_software = _read_router(_Namespace(evidence, name, sections_by_command), process_list)
        routers.append(router)
        software = software or router_software
    _discard_borrowed_answers(evidence, routers)
    return Bgp(
        software=software,
        routers=routers,
        namespaces=_all_namespaces(evidence),
        log=log_summary.build(evidence, _LOG) if routers else None,
        files=_files(evidence),
    )


# The commands' output


def _is_namespace(header: str) -> bool:
    return _NAMESPACE_HEADER.fullmatch(header) is not None


def _is_vrf(namespace: str) -> bool:
    return namespace.startswith(_VRF_PREFIX)


def _round_of(command_id: str) -> int:
    """The round in which a command runs. Paths can only be requested once the prefix is known."""
    return 2 if command_id == _PATHS else 1


def _was_due(evidence: Evidence, command_id: str) -> bool:
    """Whether the command is required, or is optional and was run."""
    return command_id not in _OPTIONAL_COMMANDS or evidence.was_collected(command_id, _round_of(command_id))


def _read_sections(evidence: Evidence, command_id: str) -> _Sections:
    # The exit code of vtysh is the last namespace's; the other ones may have answered.
    accept = (0,) if command_id in (_NAMESPACES, *_IP_COMMANDS) else None
    text = evidence.text_optional(command_id, _round_of(command_id), accept)
    if text is None:
        return None
    return {section.name: section for section in sections(text, is_name=_is_namespace) if section.name}


def _error_in_brackets(evidence: Evidence, command_id: str) -> str:
    """The first line of the command's standard error, to append to a message; empty if there is none."""
    error = evidence.stderr(command_id).strip().split("\n", 1)[0][:160]
    return f" ({error})" if error else ""


# The host


def _all_namespaces(evidence: Evidence) -> list[str] | None:
    """All of the host's network namespaces, not only MidoNet's. None in older records."""
    listing = sections_by_name(evidence.stdout(_NAMESPACES), is_name=_is_namespace).get("")
    parsed = ip_netns.parse(listing.text if listing else "")
    if parsed.state == PARTIAL:
        evidence.note_gap(f"{_NAMESPACES}: the list of namespaces was only partly understood")
    elif parsed.state != OK:
        return None
    return sorted(namespace["name"] for namespace in parsed.data)


def _files(evidence: Evidence) -> Files | None:
    """The routing daemons' start-up configuration, which only modules collect."""
    if not evidence.was_collected(_FILES):
        return None
    text = evidence.text_optional(_FILES, accept=(0, 1)) or ""
    files = {file.name: file for file in file_sections(text)}
    variables: dict[str, str] = {}
    daemon_configs = []
    for path, file in files.items():
        if path.endswith(("/daemons", "/debian.conf")):
            file_variables = evidence.parse_section(_FILES, file, shell_variables.parse)
            variables.update(file_variables or {})
        elif path.endswith(("/bgpd.conf", "/zebra.conf")):
            daemon_configs.append(file.text)
    has_default_password = any("REDACTED(default)" in config for config in daemon_configs)
    return Files(
        files=sorted(files),
        daemons=sorted(name for name, value in variables.items() if value in ("yes", "1") and "_" not in name),
        vtysh_enable={"yes": True, "no": False}.get(variables.get("vtysh_enable", "")),
        default_password=has_default_password if daemon_configs else None,
    )


# One router


def _read_router(namespace: _Namespace, process_list: Section) -> tuple[Router, Software | None]:
    """The router in a namespace, and the software that it runs."""
    daemon_pids = _daemon_pids(namespace.evidence, process_list)
    links = namespace.read(_LINKS, ip_link.parse)
    addresses = namespace.read(_ADDRESSES, ip_addr.parse)
    neighbours = namespace.read(_NEIGHBOURS, ip_neigh.parse, empty_is_known=True)
    summary = namespace.read(_SUMMARY, vtysh.parse_summary)
    config = namespace.read(_CONFIG, vtysh_config.parse_running_config)
    sessions = namespace.read(_SESSIONS, vtysh_neighbors.parse)
    routes = namespace.read(_ROUTES, vtysh_rib_summary.parse)
    paths = namespace.read(_PATHS, vtysh_rib.parse_part)
    router = Router(
        namespace=namespace.name,
        daemon_pids=daemon_pids,
        links=convert_each(lambda link: _link(link, addresses), links),
        addresses=convert_each(_cidr, addresses),
        router_id=None,
        local_as=None,
        peers=None,
        sessions=convert_each(_session, sessions),
        filters_out=None if sessions is None else _has_outbound_filter(namespace),
        routes=None if routes is None else _routes(routes),
        paths=None if paths is None else [_path(path) for path in paths["routes"]],
        zebra=_zebra(namespace.evidence, namespace.section(_ZEBRA)),
        configured=None if config is None else _configured(config, namespace),
        has_router=None,
    )
    if summary:
        router["has_router"] = True
        router["router_id"] = summary["router_id"]
        router["local_as"] = summary["local_as"]
        router["peers"] = [_peer(peer, neighbours) for peer in summary["peers"]]
    elif namespace.reports_no_router(_SUMMARY):
        router["has_router"] = False
        router["peers"] = []
    return router, _software(summary, config)


def _software(*answers: Mapping[str, Any] | None) -> Software | None:
    """The software that the first of the daemon's answers reveals."""
    return next((answer["software"] for answer in answers if answer and answer["software"]), None)


def _daemon_pids(evidence: Evidence, process_list: Section) -> list[int] | None:
    """The PIDs of bgpd in a namespace; None if none is listed and the list cannot be trusted."""
    lines = [line.strip() for line in process_list.text.split("\n") if line.strip()]
    pids = [int(bgpd[1]) for bgpd in map(_BGPD_PROCESS.fullmatch, lines) if bgpd]
    if evidence.stderr(_NAMESPACES).strip():
        return pids or None
    if not all(line.split(" ", 1)[0].isdigit() for line in lines):
        # An unparsable line may have been the daemon's.
        evidence.note_gap(f"{_NAMESPACES}: a line of {process_list.name} is not a process")
        return pids or None
    return pids


def _link(link: ip_link.Link, addresses: list[ip_addr.Address] | None) -> RouterLink:
    own_addresses = None
    if addresses is not None:
        own_addresses = [_cidr(address) for address in addresses if address["link"] == link["name"]]
    return RouterLink(
        name=link["name"],
        admin_up=link["admin_up"],
        carrier=link["carrier"],
        oper_state=link["oper_state"],
        addresses=own_addresses,
    )


def _cidr(address: ip_addr.Address) -> str:
    if address["prefix_length"] is None:
        return address["address"]
    return f"{address['address']}/{address['prefix_length']}"


def _peer(peer: vtysh.Peer, neighbours: list[ip_neigh.Neighbour] | None) -> Peer:
    return Peer(
        address=peer["address"],
        family=peer["family"],
        remote_as=peer["remote_as"],
        state=peer["state"],
        policy_blocked=peer["policy_blocked"],
        prefixes_received=peer["prefixes_received"],
        prefixes_sent=peer["prefixes_sent"],
        uptime_s=peer["uptime_s"],
        neighbour_state=_neighbour_state(peer["address"], neighbours),
    )


def _neighbour_state(address: str, neighbours: list[ip_neigh.Neighbour] | None) -> str | None:
    # Only the IPv4 neighbour table is collected.
    if neighbours is None or ":" in address:
        return None
    for neighbour in reversed(neighbours):
        if neighbour["address"] == address:
            return neighbour["state"].lower() if neighbour["state"] else None
    return "absent"


def _session(neighbour: vtysh_neighbors.Neighbour) -> Session:
    return Session(
        address=neighbour["address"],
        state=cast("SessionState | None", neighbour["state"]),
        hold_time_s=neighbour["hold_time_s"],
        keepalive_s=neighbour["keepalive_s"],
        configured_hold_time_s=neighbour["configured_hold_time_s"],
        configured_keepalive_s=neighbour["configured_keepalive_s"],
        connect_retry_s=neighbour["connect_retry_s"],
        accepted_prefixes=neighbour["accepted_prefixes"],
        in_queue=neighbour["in_queue"],
        out_queue=neighbour["out_queue"],
        opens_received=neighbour["opens_received"],
        notifications_sent=neighbour["notifications_sent"],
        notifications_received=neighbour["notifications_received"],
        connections_established=neighbour["connections_established"],
        connections_dropped=neighbour["connections_dropped"],
        last_reset_s=neighbour["last_reset_s"],
        last_reset_reason=neighbour["last_reset_reason"],
        local_as=neighbour["local_as"],
        password=neighbour["password"],
    )


def _has_outbound_filter(namespace: _Namespace) -> bool:
    sessions = namespace.section(_SESSIONS)
    return sessions is not None and "Outbound path policy configured" in sessions.text


def _routes(table: vtysh_rib_summary.Summary) -> Routes:
    return Routes(
        networks=table["networks"],
        paths=table["paths"],
        complete=table["complete"],
        default=[_default_route(route) for route in table["default"]],
        own=[OwnRoute(network=route["network"], valid=route["valid"], best=route["best"]) for route in table["own"]],
    )


def _default_route(route: vtysh_rib.Route) -> DefaultRoute:
    dampened = not {"damped", "history"}.isdisjoint(route["status"])
    return DefaultRoute(network=route["network"], next_hop=route["next_hop"], valid=route["valid"], best=route["best"], dampened=dampened)


def _path(route: vtysh_rib.Route) -> Path:
    return Path(
        network=route["network"],
        next_hop=route["next_hop"],
        valid=route["valid"],
        best=route["best"],
        multipath=route["multipath"],
        internal=route["internal"],
        metric=route["metric"],
        local_preference=route["local_preference"],
        as_path=route["as_path"],
        origin=route["origin"],
    )


def _configured(config: vtysh_config.Config, namespace: _Namespace) -> Configured | None:
    """The first router configured in the VRF; None if there is none, for example because bgpd is stopped."""
    vrf = namespace.name[len(_VRF_PREFIX) :] if _is_vrf(namespace.name) else ""
    for router in config["routers"]:
        if (router["vrf"] or "default") == (vrf or "default"):
            neighbours = [_configured_neighbour(neighbour) for neighbour in router["neighbours"] if neighbour["ipv4"]]
            return Configured(
                local_as=router["as"], neighbours=neighbours, networks=router["networks"], denials=_denials(router, namespace)
            )
    return None


def _denials(router: vtysh_config.Router, namespace: _Namespace) -> list[Denial]:
    config = namespace.section(_CONFIG)
    # In a partial configuration, a filter would seem to be undefined.
    if config is None or _CONFIG in namespace.evidence.truncated:
        return []
    filters = RouteFilters(config.text)
    routes = [("in", "0.0.0.0/0"), *(("out", network) for network in router["networks"])]
    denials = []
    for neighbour in router["neighbours"]:
        for direction, network in routes:
            denier = filters.denier((neighbour["address"], neighbour["peer_group"]), direction, network)
            if denier:
                denials.append(Denial(peer=neighbour["address"], direction=direction, network=network, filter=denier))
    return denials


def _configured_neighbour(neighbour: Mapping[str, Any]) -> ConfiguredNeighbour:
    return ConfiguredNeighbour(address=neighbour["address"], remote_as=neighbour["remote_as"], shutdown=neighbour["shutdown"])


def _zebra(evidence: Evidence, section: Section | None) -> Zebra | None:
    """The daemon version and routes of one namespace; None if not collected."""
    if section is None:
        return None
    subsections = _zebra_subsections(section)
    version_text = subsections.pop("", None)
    route_table = next(iter(subsections.values()), None)
    version = evidence.parse_section_if_any(_ZEBRA, version_text, vtysh_version.parse)
    routes = evidence.parse_section_if_any(_ZEBRA, route_table, vtysh_routes.parse)
    if version is None and routes is None:
        return None
    complete = None
    if route_table is not None and routes is not None:
        complete = route_table.text.count("\n") < _MOST_ZEBRA_LINES and _ZEBRA not in evidence.truncated
    return Zebra(
        software=_software(version),
        version=version["version"] if version else None,
        complete=complete,
        routes=convert_each(_zebra_route, routes),
    )


def _zebra_subsections(section: Section) -> dict[str, Section]:
    """The version, which has no header, and the route table. Their lines are counted from the start of the command's output."""
    lines_before = section.first_line - 1
    subsections = sections(section.text, is_name=lambda header: header.startswith("routes of "))
    return {inner.name: inner._replace(first_line=lines_before + inner.first_line) for inner in subsections}


def _zebra_route(route: vtysh_routes.Route) -> ZebraRoute:
    return ZebraRoute(
        network=route["network"],
        protocol=route["protocol"],
        selected=route["selected"],
        distance=route["distance"],
        metric=route["metric"],
        up_s=route["up_s"],
        next_hops=[_next_hop(hop) for hop in route["next_hops"]],
    )


def _next_hop(hop: vtysh_routes.NextHop) -> NextHop:
    return NextHop(address=hop["address"], link=hop["link"], installed=hop["installed"], discards=hop["discards"])


# Daemons that share a control socket


def _discard_borrowed_answers(evidence: Evidence, routers: list[Router]) -> None:
    """Namespaces share the file system, so one daemon may answer for all of them, and they then have the same router ID.

    Its answer is assigned to the namespace with the router's address, and the others become unknown.
    """
    for router in routers:
        if _is_vrf(router["namespace"]) or router["router_id"] is None:
            continue
        twins = [other for other in routers if other["router_id"] == router["router_id"]]
        if len(twins) < 2:
            continue
        owners = [twin for twin in twins if _has_router_id_as_address(twin)]
        if len(owners) == 1:
            twins.remove(owners[0])
        for twin in twins:
            evidence.note_gap(f"{_SUMMARY}: {twin['namespace']} was answered by another namespace's daemon")
            _forget_daemon(twin)


def _has_router_id_as_address(router: Router) -> bool:
    return any(cidr.split("/", 1)[0] == router["router_id"] for cidr in router["addresses"] or ())


def _forget_daemon(router: Router) -> None:
    """Make what the daemon reported unknown."""
    router["has_router"] = None
    router["router_id"] = None
    router["local_as"] = None
    router["peers"] = None
    router["sessions"] = None
    router["routes"] = None
    router["paths"] = None
    router["zebra"] = None
    router["configured"] = None
