# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse the listings of the agent's command-line tools: hosts (mm-ctl), meters (mm-meter) and tracers (mm-trace)."""

from __future__ import annotations

import ipaddress
import re
from typing import Any, Callable, TypedDict, TypeVar

from ..annotated import Annotated
from ..evidence import Evidence, Parser
from ..flows import values
from ..parsing import numbers
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed, blank

T = TypeVar("T")
HOSTS = "agent.hosts"
METERS = "agent.meters"
TRACERS = "agent.tracers"
_SHELL_ERROR = r"ERROR: .*|.*command not found.*|.*No such file.*|.*Permission denied.*|.*: not found"


def read_hosts(evidence: Evidence) -> list[Host] | None:
    """Return the hosts that mm-ctl lists, or None if it was not run, failed or cannot list hosts (2015.06 and newer)."""
    if not evidence.was_collected(HOSTS):
        return None
    if evidence.exit_code(HOSTS) == 0 and not evidence.stdout(HOSTS).strip():
        return None  # the command prints nothing if mm-ctl cannot list hosts
    return evidence.read_optional(HOSTS, parse_mm_ctl)


def read_list(evidence: Evidence, command_id: str, parse: Parser[list[T]]) -> list[T] | None:
    """Parse the list of the agent's tracers or meters, which modules collect but playbooks do not.

    The result is None if the command was not run or failed. An empty list that comes with an error message counts as a failure.
    """
    if not evidence.was_collected(command_id):
        return None
    entries = evidence.read_optional(command_id, parse)
    if entries == [] and evidence.error_line(command_id):
        evidence.note_error_line(command_id)
        return None
    return entries


# --- mm-ctl


class Binding(TypedDict):
    """A virtual port and the interface of the host that it is bound to."""

    port: Annotated[str, "UUID of the port."]
    interface: Annotated[str, "Name of the interface."]


class Host(TypedDict):
    """An agent's host as it is registered in NSDB."""

    id: Annotated[str, "UUID."]
    local: Annotated[bool, "It is this host."]
    name: Annotated[str | None, "Host name."]
    alive: Annotated[bool | None, "Its agent has a session."]
    addresses: Annotated[list[str], "Its addresses."]
    bindings: Annotated[list[Binding], "Virtual ports bound to its interfaces."]


_HOST = re.compile(r"Host: id=(\S{1,64})(?: (\(\*\)))?")
_ADDRESS = re.compile(r"[^/\s]{0,255}/([0-9a-fA-F.:]{2,45})(?:%\S{1,16})?")
# The quoted interface name may be preceded by spaces.
_MAPPING = re.compile(r"VirtualPortMapping\{virtualPortId=([^,\s]{1,64}), *localDeviceName=\s{0,4}'([^'\n]{0,64})'\}")
_CTL_ERROR = re.compile(
    r"Invalid command.*|Failed to get host ID.*|State configuration error.*|Configuration file not found.*|.*Permission denied.*"
    r"|Command failed.*|.*ERROR: .*|Exception in thread .*|This command should be executed by root\.|.*command not found.*|.*No such file.*"
    r"|org\.apache\.commons\.cli\.\S*Exception.*|.*Unrecognized option.*"
)
_STACK_TRACE_LINE = re.compile(r"(?:at |\.\.\. [0-9]+ more|Caused by: )\S.*")


def parse_mm_ctl(text: str) -> Parsed[list[Host]]:
    """Parse the output of `mm-ctl --list-hosts` (MidoNet up to 2015.03).

        Host: id=2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a00 (*)
          name=gateway1
          isAlive=true
          addresses:
            /10.0.0.1
          vport-host-if-bindings:
            VirtualPortMapping{virtualPortId=0df2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000, localDeviceName='eth1'}

    "(*)" marks the local host. The option was removed in 2015.06; use midonet-cli instead.
    """
    scan = Scan(text)
    hosts: list[Host] = []
    succeeded = False
    for line, stripped in scan.complete_lines(reject_truncated=False):
        in_stack_trace = bool(scan.error) and _STACK_TRACE_LINE.fullmatch(stripped) is not None
        if heading := _HOST.fullmatch(stripped):
            host_id, local_mark = heading.groups()
            hosts.append(Host(id=host_id, local=local_mark is not None, name=None, alive=None, addresses=[], bindings=[]))
        elif stripped == "Command succeeded":
            succeeded = True
        elif _CTL_ERROR.fullmatch(stripped):
            scan.note_error(stripped)
        elif hosts and _update_host(hosts[-1], stripped):
            continue
        elif not in_stack_trace:
            scan.reject(line)
    return scan.result(hosts, understood=bool(hosts) or succeeded, incomplete=any(host["alive"] is None for host in hosts))


def _update_host(host: Host, line: str) -> bool:
    """Store one of mm-ctl's lines below a "Host:" heading in `host`, and return whether the line was recognised."""
    if line.startswith("name="):
        host["name"] = line[len("name=") :]
    elif line in ("isAlive=true", "isAlive=false"):
        host["alive"] = line == "isAlive=true"
    elif address := _ADDRESS.fullmatch(line):
        host["addresses"].append(address.group(1))
    elif mapping := _MAPPING.fullmatch(line):
        port, interface = mapping.groups()
        host["bindings"].append(Binding(port=port, interface=interface.strip()))
    else:
        return line in ("addresses:", "vport-host-if-bindings:")
    return True


# --- mm-meter


class Meter(TypedDict):
    """A traffic meter in the agent."""

    key: Annotated[str, "Its name in the agent."]
    kind: Annotated[str, "device, port_tx, port_rx, tunnel or user."]
    id: Annotated[str | None, "The device or port, or the user's name."]
    source: Annotated[str | None, "Tunnel source address; null for other meters."]
    destination: Annotated[str | None, "Tunnel destination address; null for other meters."]


_DEVICE_KEY = re.compile(r"meters:(device|port:tx|port:rx):([0-9a-fA-F-]{36})")
_TUNNEL_KEY = re.compile(r"meters:tunnel:(-?[0-9]{1,10}):(-?[0-9]{1,10})")
_USER_KEY = re.compile(r"meters:user:(\S{1,200})")
_METER_ERROR = re.compile(rf"\[mm-meter\] .*|{_SHELL_ERROR}")


def parse_mm_meter(text: str) -> Parsed[list[Meter]]:
    """Parse the output of `mm-meter list` (2015.01 and newer), which has one meter key per line.

    For example:

        meters:port:tx:0df2c21f-6b3a-4f5e-8a1b-1c2d3e4f5000
        meters:tunnel:167772161:167772162
        meters:user:NAME
    """
    scan = Scan(text)
    meters: list[Meter] = []
    for line, stripped in scan.complete_lines(reject_truncated=False):
        meter = _parse_meter(stripped)
        if meter is not None:
            meters.append(meter)
        elif _METER_ERROR.fullmatch(stripped):
            scan.note_error(stripped)
        else:
            scan.reject(line)
    return scan.result(meters, understood=bool(meters) or scan.truncated)


def _parse_meter(key: str) -> Meter | None:
    """Parse a meter key such as "meters:port:tx:UUID" or "meters:tunnel:167772161:167772162", or return None if it is invalid."""
    if device := _DEVICE_KEY.fullmatch(key):
        kind, device_id = device.groups()
        return Meter(key=key, kind=kind.replace(":", "_"), id=device_id.lower(), source=None, destination=None)
    if user := _USER_KEY.fullmatch(key):
        return Meter(key=key, kind="user", id=user.group(1), source=None, destination=None)
    if tunnel := _TUNNEL_KEY.fullmatch(key):
        source, destination = map(_ipv4_from_java_int, tunnel.groups())
        if source and destination:
            return Meter(key=key, kind="tunnel", id=None, source=source, destination=destination)
    return None


def _ipv4_from_java_int(number: str) -> str | None:
    """Convert an IPv4 address that Java printed as a signed 32-bit number to dotted notation, or to None if it is invalid."""
    try:
        return str(ipaddress.IPv4Address(values.signed32(number) & 0xFFFFFFFF))  # type: ignore[no-untyped-call]
    except ValueError:
        return None


# --- mm-trace


class Tracer(TypedDict):
    """A packet tracer in the agent. Unset criteria are null. Numbers that Java prints signed are converted to unsigned."""

    level: Annotated[str, "debug or trace."]
    limit: Annotated[int | None, "Maximum packets to trace (count)."]
    ethertype: Annotated[int | None, "EtherType."]
    mac_src: Annotated[str | None, "Source MAC address."]
    mac_dst: Annotated[str | None, "Destination MAC address."]
    ip_protocol: Annotated[int | None, "IP protocol number."]
    ip_src: Annotated[str | None, "Source address."]
    ip_dst: Annotated[str | None, "Destination address."]
    src_port: Annotated[int | None, "Source port."]
    dst_port: Annotated[int | None, "Destination port."]


# For each option of mm-trace: the field of Tracer that it sets, and the function that converts its value.
_OPTIONS: dict[str, tuple[str, Callable[[str], Any]]] = {
    "--limit": ("limit", numbers.integer),
    "--ethertype": ("ethertype", values.unsigned16),
    "--mac-src": ("mac_src", values.mac),
    "--mac-dst": ("mac_dst", values.mac),
    "--ip-protocol": ("ip_protocol", values.unsigned8),
    "--ip-src": ("ip_src", str),
    "--ip-dst": ("ip_dst", str),
    "--src-port": ("src_port", values.unsigned16),
    "--dst-port": ("dst_port", values.unsigned16),
}
_LEVELS = {"--debug": "debug", "--trace": "trace"}
_MAX_WORDS = 40
_REMOVED = re.compile(r"Removed [0-9]{1,9} tracer\(s\)")
_TRACE_ERROR = re.compile(rf"\[mm-trace\] .*|{_SHELL_ERROR}")


def parse_mm_trace(text: str) -> Parsed[list[Tracer]]:
    """Parse the output of `mm-trace list` into the agent's packet tracers.

    Each tracer is printed as the command that created it. The output is empty if there are none. The confirmation "Removed N tracer(s)"
    is also accepted as valid output.

    Example:
        mm-trace --debug --limit 100 --ip-protocol 6 --ip-src 10.0.0.1 --dst-port 80
    """
    scan = Scan(text)
    tracers: list[Tracer] = []
    reports_removal = False
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if _REMOVED.fullmatch(stripped):
            reports_removal = True
        elif _TRACE_ERROR.fullmatch(stripped):
            scan.note_error(stripped)
        elif tracer := _parse_tracer(stripped.split()):
            tracers.append(tracer)
        else:
            scan.reject(line)
    return scan.result(tracers, understood=bool(tracers) or reports_removal or scan.truncated)


def _parse_tracer(words: list[str]) -> Tracer | None:
    """Parse the words of a line such as "mm-trace --debug --dst-port 80", or return None if they do not describe a tracer.

    The program and log level are followed by pairs of option and value, so the number of words must be even.
    """
    if len(words) % 2 or len(words) > _MAX_WORDS:
        return None
    program, level, *options = words
    if program != "mm-trace" or level not in _LEVELS:
        return None
    tracer: Tracer = {**blank(Tracer), "level": _LEVELS[level]}
    for option, value in zip(options[::2], options[1::2]):
        if option not in _OPTIONS:
            return None
        field, convert = _OPTIONS[option]
        try:
            tracer[field] = convert(value)  # type: ignore[literal-required]
        except ValueError:
            return None
    return tracer
