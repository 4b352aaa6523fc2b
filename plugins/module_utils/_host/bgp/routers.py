# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about a gateway's BGP routers.

The agent runs one router per network namespace. The host's own FRR or Quagga has one per VRF.
"""

from __future__ import annotations

import re
from typing import Dict, Mapping, Optional, TypedDict, TypeVar

from ..annotated import Annotated
from ..evidence import Evidence, Missing, Parser, convert_each, file_sections, sections_by_name, subsystem
from ..parsing.errors import error_message
from ..parsing.lines import each_line, outcome
from ..parsing.parsed import EMPTY, OK, PARTIAL, Parsed, blank
from ..parsing.sections import Section, sections, with_absolute_lines
from ..services import log_summary, shell_variables
from ..underlay import ip_addr, ip_link, ip_neigh
from . import vtysh, vtysh_config, vtysh_neighbors, vtysh_rib, zebra
from .model import VRF_PREFIX, Configured, Router, RouterLink, Software, Version, Zebra


class Files(TypedDict):
    """Configuration files of the routing daemons; null if not requested."""

    files: Annotated[list[str], "The files that were found."]
    daemons: Annotated[list[str], "Daemons that the host starts on its own, outside of the agent's namespaces."]
    vtysh_enable: Annotated[bool | None, "vtysh manages the configuration."]
    default_password: Annotated[bool | None, "A vty still has MidoNet's default password; null if no file sets one."]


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
_ARP_TABLE = "bgp.neighbours"
_SUMMARY = "bgp.summary"
_CONFIG = "bgp.config"
_SESSIONS = "bgp.sessions"
_ROUTES = "bgp.routes"
_PATHS = "bgp.paths"
_ZEBRA = "bgp.zebra"
_LOG = "bgp.log"
_FILES = "bgp.files"

# The commands that print one section per namespace. The ip commands print none for a VRF, because other subsystems cover the
# host's own namespace.
_IP_COMMANDS = (_LINKS, _ADDRESSES, _ARP_TABLE)
# Optional or newer commands, whose absence does not make the facts incomplete.
_OPTIONAL_COMMANDS = (_SESSIONS, _ROUTES, _PATHS, _ZEBRA)
_NAMESPACE_COMMANDS = (*_IP_COMMANDS, _SUMMARY, _CONFIG, *_OPTIONAL_COMMANDS)

_NAMESPACE_HEADER = re.compile(r"mbgp\S*|bgp-\S*|vrf:\S*")
# A namespace's name is a file name. Colons and spaces are excluded so that the shell's error for a missing `ip` does not match.
_LISTED_NAMESPACE = re.compile(r"[^\s:/]{1,255}(?: \(id: [0-9]{1,10}\))?")
_NO_ROUTER = re.compile(r"(?:% |Default )?(?:BGP instance not found|No BGP process is configured)")
_BGPD_PROCESS = re.compile(r"([0-9]{1,10}) (?:\S*/)?bgpd(?: .*)?")
# The command truncates zebra's routes at this many lines.
_MAX_ZEBRA_LINES = 1000

# A command's sections by namespace; None if the command was not obtained.
_Sections = Optional[Dict[str, Section]]


class _NamespaceOutput:
    """The output of the BGP commands for one network namespace or VRF."""

    def __init__(self, evidence: Evidence, name: str, sections_by_command: Mapping[str, _Sections]) -> None:
        self.evidence = evidence
        self.name = name
        self._sections_by_command = sections_by_command

    def section(self, command_id: str) -> Section | None:
        """Return this namespace's section of a command's output, or None if there is none."""
        by_namespace = self._sections_by_command.get(command_id) or {}
        return by_namespace.get(self.name)

    def timed_out(self, command_id: str) -> bool:
        """Return whether the command timed out while it was waiting for this namespace.

        The command visits the namespaces in turn, so the one that hung has the last section, and that section is empty.
        """
        by_namespace = self._sections_by_command.get(command_id)
        if not by_namespace:
            return False
        last_section = list(by_namespace.values())[-1]
        is_waiting = last_section.name == self.name and not last_section.text.strip()
        return is_waiting and self.evidence.timed_out(command_id)

    def reports_no_router(self, command_id: str) -> bool:
        """Return whether this namespace's daemon replied that it has no BGP instance configured."""
        section = self.section(command_id)
        return section is not None and _NO_ROUTER.match(section.text.strip()) is not None

    def read(self, command_id: str, parse: Parser[T], allow_empty: bool = False) -> T | None:
        """Parse this namespace's section of a command's output, or return None if it is unusable or no BGP instance is configured.

        Missing output marks the facts as incomplete only if it was expected.

        Args:
            allow_empty: True if an empty section means "there are no entries", False if it means that the data is unknown.
        """
        section = self.section(command_id)
        if section is None:
            if self._expects_section(command_id):
                self.evidence.note_gap(f"{command_id}: no output for {self.name}", command_id)
            return None
        if self.reports_no_router(command_id):
            return None
        parsed = with_absolute_lines(parse(section.text), section)
        if parsed.state == EMPTY and not allow_empty:
            if command_id not in _OPTIONAL_COMMANDS:
                self.evidence.note_gap(f"{command_id}: no output for {self.name}{_error_suffix(self.evidence, command_id)}", command_id)
            return None
        return self.evidence.unwrap_optional(command_id, parsed)

    def _expects_section(self, command_id: str) -> bool:
        """Return whether the command's output should have a section for this namespace.

        No section is expected from an optional command, from a command that failed altogether, or from an ip command for a VRF.
        """
        if command_id in _OPTIONAL_COMMANDS or self._sections_by_command.get(command_id) is None:
            return False
        return not (_is_vrf(self.name) and command_id in _IP_COMMANDS)


@subsystem("bgp", [_NAMESPACES, *_NAMESPACE_COMMANDS, _LOG, _FILES], groups=["gateway"])
def build(evidence: Evidence) -> Bgp:
    """Build a gateway's BGP facts, with one router for each namespace or VRF whose processes were listed.

    Raises:
        Missing: The namespaces could not be listed.
    """
    process_lists = _read_sections(evidence, _NAMESPACES)
    if process_lists is None:
        raise Missing.because_of(evidence.gaps)
    error = _error_suffix(evidence, _NAMESPACES)
    if process_lists and error:
        evidence.note_gap(f"{_NAMESPACES}{error}", _NAMESPACES)
    command_ids = [command_id for command_id in _NAMESPACE_COMMANDS if _should_read(evidence, command_id)]
    sections_by_command = {}
    if process_lists:
        sections_by_command = {command_id: _read_sections(evidence, command_id) for command_id in command_ids}

    routers = []
    software = None
    for name, process_list in sorted(process_lists.items()):
        router, router_software = _read_router(_NamespaceOutput(evidence, name, sections_by_command), process_list)
        routers.append(router)
        software = software or router_software
    _discard_output_of_other_namespaces(evidence, routers)
    return Bgp(
        software=software,
        routers=routers,
        namespaces=_all_namespaces(evidence),
        log=log_summary.build(evidence, _LOG) if routers else None,
        files=_read_config_files(evidence),
    )


# The commands' output


def _is_namespace(header: str) -> bool:
    """Return whether a section header names one of the agent's BGP namespaces (mbgp*, bgp-*) or a VRF (vrf:*)."""
    return _NAMESPACE_HEADER.fullmatch(header) is not None


def _is_vrf(namespace: str) -> bool:
    return namespace.startswith(VRF_PREFIX)


def _round_of(command_id: str) -> int:
    """Return the collection round in which a command runs: 2 for the paths to a prefix, which must be known first, and otherwise 1."""
    return 2 if command_id == _PATHS else 1


def _should_read(evidence: Evidence, command_id: str) -> bool:
    """Return whether the command is required, or is optional and was collected."""
    return command_id not in _OPTIONAL_COMMANDS or evidence.was_collected(command_id, _round_of(command_id))


def _read_sections(evidence: Evidence, command_id: str) -> _Sections:
    """Split a command's output into sections by namespace or VRF, or return None if the output is unavailable."""
    # The exit code of vtysh only reflects the last namespace; the daemons in the others may have responded.
    accept = (0,) if command_id in (_NAMESPACES, *_IP_COMMANDS) else None
    text = evidence.text_optional(command_id, _round_of(command_id), accept)
    if text is None:
        return None
    return {section.name: section for section in sections(text, is_name=_is_namespace) if section.name}


def _error_suffix(evidence: Evidence, command_id: str) -> str:
    """Return the first line of a command's standard error as the message suffix ": error", or "" if there is none."""
    error = evidence.stderr(command_id).strip().split("\n", 1)[0][:160]
    return f": {error}" if error else ""


# The host


def parse_ip_netns(text: str) -> Parsed[list[str]]:
    """Parse the output of `ip netns list` into namespace names, without the ID that newer releases append.

    mbgp1_ns
    bgp-0a1b2c3 (id: 0)
    """
    if error_message(text):
        return outcome(text, [], understood=False, unparsed=[])
    return each_line(text, lambda line: line.partition(" ")[0] if _LISTED_NAMESPACE.fullmatch(line) else None)


def _all_namespaces(evidence: Evidence) -> list[str] | None:
    """Return the sorted names of all the host's network namespaces, not only MidoNet's.

    The command prints them before its first section. The result is None if that list is unusable or missing, as in older records.
    """
    listing = sections_by_name(evidence.stdout(_NAMESPACES), is_name=_is_namespace).get("")
    parsed = parse_ip_netns(listing.text if listing else "")
    if parsed.state == PARTIAL:
        evidence.note_gap(f"{_NAMESPACES}: the list of namespaces was only partly understood", _NAMESPACES)
    elif parsed.state != OK:
        return None
    return sorted(parsed.data)


def _read_config_files(evidence: Evidence) -> Files | None:
    """Summarise the routing daemons' configuration files, or return None if they were not collected; only modules collect them."""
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
    # "bgpd=yes" enables a daemon. Names with an underscore, such as vtysh_enable, are other options.
    enabled_daemons = sorted(name for name, value in variables.items() if value in ("yes", "1") and "_" not in name)
    # Redaction hides passwords, but marks the default one.
    has_default_password = any("REDACTED(default)" in config for config in daemon_configs)
    return Files(
        files=sorted(files),
        daemons=enabled_daemons,
        vtysh_enable={"yes": True, "no": False}.get(variables.get("vtysh_enable", "")),
        default_password=has_default_password if daemon_configs else None,
    )


# One router


def _read_router(namespace: _NamespaceOutput, process_list: Section) -> tuple[Router, Software | None]:
    """Build the facts about the BGP router in one namespace from the output of ip and vtysh.

    Returns:
        (router, software), where the software is "quagga", "frr" or None if unknown.
    """
    daemon_pids = _daemon_pids(namespace.evidence, process_list)
    links = namespace.read(_LINKS, ip_link.parse)
    addresses = namespace.read(_ADDRESSES, ip_addr.parse)
    arp_entries = namespace.read(_ARP_TABLE, ip_neigh.parse, allow_empty=True)
    summary = namespace.read(_SUMMARY, vtysh.parse_summary)
    config = namespace.read(_CONFIG, vtysh_config.parse_running_config)
    sessions = namespace.read(_SESSIONS, vtysh_neighbors.parse)
    routes = namespace.read(_ROUTES, vtysh_rib.parse_vtysh_rib_summary)
    paths = namespace.read(_PATHS, vtysh_rib.parse_part)
    router = Router(
        namespace=namespace.name,
        daemon_pids=daemon_pids,
        links=convert_each(lambda link: _router_link(link, addresses), links),
        addresses=convert_each(_cidr, addresses),
        router_id=None,
        local_as=None,
        peers=None,
        sessions=sessions,
        filters_out=None if sessions is None else _has_outbound_filter(namespace),
        routes=routes,
        paths=None if paths is None else paths["routes"],
        zebra=_read_zebra(namespace.evidence, namespace.section(_ZEBRA)),
        configured=None if config is None else _find_router_config(config, namespace),
        timed_out=namespace.timed_out(_SUMMARY),
        has_router=None,
    )
    if summary:
        router["has_router"] = True
        router["router_id"] = summary["router_id"]
        router["local_as"] = summary["local_as"]
        router["peers"] = summary["peers"]
        for peer in summary["peers"]:
            peer["neighbour_state"] = _neighbour_state(peer["address"], arp_entries)
    elif namespace.reports_no_router(_SUMMARY):
        router["has_router"] = False
        router["peers"] = []
    return router, _detect_software(summary, config)


def _detect_software(*outputs: vtysh.Summary | vtysh_config.Config | None) -> Software | None:
    """Return "quagga" or "frr" from the first parsed vtysh output that identifies the software, or None if none does."""
    for output in outputs:
        if output and output["software"]:
            return output["software"]
    return None


def _daemon_pids(evidence: Evidence, process_list: Section) -> list[int] | None:
    """Return the PIDs of bgpd in a namespace's process list, which has one "PID command" per line.

    An empty list means that bgpd is not running. If none is found but the listing had errors or invalid lines, the result is None.
    """
    lines = [line.strip() for line in process_list.text.split("\n") if line.strip()]
    pids = [int(bgpd[1]) for bgpd in map(_BGPD_PROCESS.fullmatch, lines) if bgpd]
    if evidence.stderr(_NAMESPACES).strip():
        return pids or None
    if not all(line.split(" ", 1)[0].isdigit() for line in lines):
        # An unparsable line may have been the daemon's.
        evidence.note_gap(f"{_NAMESPACES}: a line of {process_list.name} is not a process", _NAMESPACES)
        return pids or None
    return pids


def _router_link(link: ip_link.Link, addresses: list[ip_addr.Address] | None) -> RouterLink:
    """Combine an interface with its own entries among the namespace's `addresses`, which are None if unknown."""
    link_addresses = None
    if addresses is not None:
        link_addresses = [_cidr(address) for address in addresses if address["link"] == link["name"]]
    return RouterLink(
        name=link["name"],
        admin_up=link["admin_up"],
        carrier=link["carrier"],
        oper_state=link["oper_state"],
        addresses=link_addresses,
    )


def _cidr(address: ip_addr.Address) -> str:
    """Format an address in CIDR notation, or without a prefix length if that is unknown."""
    if address["prefix_length"] is None:
        return address["address"]
    return f"{address['address']}/{address['prefix_length']}"


def _neighbour_state(address: str, arp_entries: list[ip_neigh.Neighbour] | None) -> str | None:
    """Return the state of a peer's ARP entry in lower case, "absent" if it has no entry, or None if that is unknown.

    The state of an IPv6 peer is always unknown, because only the IPv4 neighbour table is collected.
    """
    if arp_entries is None or ":" in address:
        return None
    for neighbour in reversed(arp_entries):
        if neighbour["address"] == address:
            return neighbour["state"].lower() if neighbour["state"] else None
    return "absent"


def _has_outbound_filter(namespace: _NamespaceOutput) -> bool:
    """Return whether `show ip bgp neighbors` reports an outbound policy for any session in the namespace."""
    sessions = namespace.section(_SESSIONS)
    return sessions is not None and "Outbound path policy configured" in sessions.text


def _find_router_config(config: vtysh_config.Config, namespace: _NamespaceOutput) -> Configured | None:
    """Return the first "router bgp" configuration in the namespace's VRF, which is the default VRF for a network namespace.

    The result is None if there is none, for example because bgpd is stopped. If the configuration was truncated, the list of routes that
    filters deny is emptied, because it cannot be trusted.
    """
    vrf = namespace.name[len(VRF_PREFIX) :] if _is_vrf(namespace.name) else ""
    for router in config["routers"]:
        if (router["vrf"] or "default") == (vrf or "default"):
            # In a partial configuration, a filter would seem to be undefined.
            return {**router, "denials": []} if _CONFIG in namespace.evidence.incomplete_commands else router
    return None


def _read_zebra(evidence: Evidence, section: Section | None) -> Zebra | None:
    """Parse one namespace's daemon version and zebra route table, or return None if neither is available.

    The table counts as complete if it is shorter than the command's line limit and the output was not truncated.
    """
    if section is None:
        return None
    subsections = _zebra_subsections(section)
    version_section = subsections.pop("", None)
    route_table = next(iter(subsections.values()), None)
    version = evidence.parse_nonblank_section(_ZEBRA, version_section, zebra.parse_vtysh_version)
    routes = evidence.parse_nonblank_section(_ZEBRA, route_table, zebra.parse_vtysh_routes)
    if version is None and routes is None:
        return None
    complete = None
    if route_table is not None and routes is not None:
        complete = route_table.text.count("\n") < _MAX_ZEBRA_LINES and _ZEBRA not in evidence.incomplete_commands
    return Zebra(**(version or blank(Version)), complete=complete, routes=routes)


def _zebra_subsections(section: Section) -> dict[str, Section]:
    """Split a namespace's zebra output into the version (key "") and the route table (key "routes of …").

    Line numbers are counted from the start of the command's whole output, so that parse errors point at the right line.
    """
    lines_before = section.first_line - 1
    subsections = sections(section.text, is_name=lambda header: header.startswith("routes of "))
    return {subsection.name: subsection._replace(first_line=lines_before + subsection.first_line) for subsection in subsections}


# Daemons that share a control socket


def _discard_output_of_other_namespaces(evidence: Evidence, routers: list[Router]) -> None:
    """Clear the facts of routers whose vtysh output may have come from another namespace's daemon.

    Namespaces share the file system, and so the control socket. One daemon may therefore respond for all of them, which shows as a
    duplicate router ID. If exactly one of those namespaces has that ID as an address, it keeps the output; otherwise none does.
    """
    for router in routers:
        if _is_vrf(router["namespace"]) or router["router_id"] is None:
            continue
        duplicates = [other for other in routers if other["router_id"] == router["router_id"]]
        if len(duplicates) < 2:
            continue
        owners = [duplicate for duplicate in duplicates if _has_router_id_as_address(duplicate)]
        if len(owners) == 1:
            duplicates.remove(owners[0])
        for duplicate in duplicates:
            evidence.note_gap(f"{_SUMMARY}: {duplicate['namespace']} got its output from another namespace's daemon", _SUMMARY)
            clear_daemon_facts(duplicate)


def _has_router_id_as_address(router: Router) -> bool:
    """Return whether the BGP router ID is one of the addresses in the router's namespace."""
    return any(cidr.split("/", 1)[0] == router["router_id"] for cidr in router["addresses"] or ())


def clear_daemon_facts(router: Router) -> None:
    """Reset every field of the router that its routing daemon reported to None (unknown), in place."""
    router["has_router"] = None
    router["router_id"] = None
    router["local_as"] = None
    router["peers"] = None
    router["sessions"] = None
    router["filters_out"] = None
    router["routes"] = None
    router["paths"] = None
    router["zebra"] = None
    router["configured"] = None
