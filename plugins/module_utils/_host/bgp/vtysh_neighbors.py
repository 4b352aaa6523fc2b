# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read ``show ip bgp neighbors`` of Quagga and FRR; also what midonet-cli shows as a port's bgp-status.

    BGP neighbor is 203.0.113.1, remote AS 64512, local AS 64513, external link
      BGP version 4, remote router ID 203.0.113.1, local router ID 203.0.113.10
      BGP state = Established, up for 00:00:34
      Hold time is 9 seconds, keepalive interval is 3 seconds
        Notifications:          0          0
      2 accepted prefixes
      Connections established 1; dropped 0
      Last reset 00:00:34,  No AFI/SAFI activated for peer

Only FRR's JSON has the peer's shutdown message. The collector appends these lines to the text:

      "203.0.113.1":{
        "lastShutdownDescription":"maintenance until noon",
"""

from __future__ import annotations

import json
import re
from typing import Any, Callable, TypedDict

from ..parsing.lines import Scan, lines, strip_ansi
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed, blank
from .vtysh import ERROR, maybe_as_number, uptime


class Neighbour(TypedDict):
    """One session in detail. Times are in seconds."""

    address: str
    remote_as: int | None
    local_as: int | None
    external: bool | None
    state: str | None  # as in the summary: idle, idle_admin, connect, active, open_sent, open_confirm, established, …; or restarting
    admin_down: bool
    remote_router_id: str | None  # None while no session was up
    local_router_id: str | None
    hostname: str | None
    description: str | None
    up_s: int | None  # of the session that is up
    hold_time_s: int | None  # in force; negotiated while a session is up
    keepalive_s: int | None
    configured_hold_time_s: int | None
    configured_keepalive_s: int | None
    connect_retry_s: int | None
    accepted_prefixes: int | None  # of all families together
    policy_blocked: bool | None  # FRR discards everything of a peer without a policy
    opens_received: int | None
    notifications_sent: int | None
    notifications_received: int | None
    in_queue: int | None
    out_queue: int | None
    connections_established: int | None
    connections_dropped: int | None
    last_reset_s: int | None  # seconds ago; None: never
    last_reset_reason: str | None  # with the message of the peer's operator in quotation marks
    password: bool | None  # whether one is set; None if not reported
    local_address: str | None
    local_port: int | None
    foreign_port: int | None


_START = re.compile(
    r"BGP neighbor (?:is|on) (\S{1,64})(?: \S{1,64})?, +remote AS (?:([0-9.]{1,12})|Unspecified), +local AS ([0-9.]{1,12})[^,]{0,60},"
    r" +(?:(?:confed-)?(internal|external)|unspecified) link.*"
)
_STATES = {
    "idle": "idle",
    "connect": "connect",
    "active": "active",
    "opensent": "open_sent",
    "openconfirm": "open_confirm",
    "established": "established",
    "clearing": "clearing",
    "deleted": "deleted",
}
# Gets the neighbour and the groups of a line's pattern. Raises ValueError for an invalid value.
_Handler = Callable[..., None]


def _setter(*fields: str) -> _Handler:
    """A handler that stores each group in a field, as a number if it is one."""

    def store(peer: Neighbour, *groups: str) -> None:
        for field, group in zip(fields, groups):
            number = maybe_integer(group)
            peer[field] = group if number is None else number  # type: ignore[literal-required]

    return store


def _flag_setter(field: str) -> _Handler:
    """A handler that sets a field to True."""

    def store(peer: Neighbour) -> None:
        peer[field] = True  # type: ignore[literal-required]

    return store


def _read_state(peer: Neighbour, state: str, up_for: str | None, nsf_passive: str | None) -> None:
    # Graceful restart: the peer's routes stay in use until it is back, or its time is over.
    peer["state"] = "restarting" if nsf_passive else _STATES.get(state.lower())
    peer["up_s"] = uptime(up_for) if up_for else None


def _read_router_ids(peer: Neighbour, remote: str, local: str | None) -> None:
    peer["remote_router_id"] = None if remote == "0.0.0.0" else remote
    peer["local_router_id"] = local


def _read_accepted(peer: Neighbour, prefixes: str) -> None:
    peer["accepted_prefixes"] = (peer["accepted_prefixes"] or 0) + int(prefixes)


def _read_last_reset(peer: Neighbour, age: str, reason: str | None) -> None:
    peer["last_reset_s"] = uptime(age)
    reason = (reason or "").strip()
    if reason.startswith("due to "):
        reason = reason[len("due to ") :]
    peer["last_reset_reason"] = reason[:200] or None


# Handlers for each line, matched without its indentation.
_LINES: tuple[tuple[re.Pattern[str], _Handler], ...] = tuple(
    (re.compile(pattern), handler)
    for pattern, handler in (
        (r"BGP version [0-9]+, remote router ID ([0-9.]{7,15})(?:, local router ID ([0-9.]{7,15}))?", _read_router_ids),
        (r"BGP state = (\w{1,20})(?:, up for (\S{1,30}))?(?: (\(NSF passive\)))?.*", _read_state),
        (r"Hold time is ([0-9]{1,6})(?: seconds)?, keepalive interval is ([0-9]{1,6}) seconds", _setter("hold_time_s", "keepalive_s")),
        (
            r"Last read .{1,60}, hold time is ([0-9]{1,6}), keepalive interval is ([0-9]{1,6}) seconds",
            _setter("hold_time_s", "keepalive_s"),
        ),
        (
            r"Configured hold time is ([0-9]{1,6})(?: seconds)?, keepalive interval is ([0-9]{1,6}) seconds",
            _setter("configured_hold_time_s", "configured_keepalive_s"),
        ),
        (r"Opens: +[0-9]{1,12} +([0-9]{1,12})", _setter("opens_received")),
        (r"Notifications: +([0-9]{1,12}) +([0-9]{1,12})", _setter("notifications_sent", "notifications_received")),
        (r"Inq depth is ([0-9]{1,12})", _setter("in_queue")),
        (r"Outq depth is ([0-9]{1,12})", _setter("out_queue")),
        (r"([0-9]{1,12}) accepted(?: prefix(?:es)?.*|, [0-9]{1,12} sent prefixes.*)", _read_accepted),
        (r"Connections established ([0-9]{1,12}); dropped ([0-9]{1,12})", _setter("connections_established", "connections_dropped")),
        (r"Last reset ([0-9]\S{0,30}?|never)(?:,? +(\S.*))?", _read_last_reset),
        (r"BGP Connect Retry Timer in Seconds: ([0-9]{1,9})", _setter("connect_retry_s")),
        (r"Administratively shut down.*", _flag_setter("admin_down")),
        (r"Peer Authentication Enabled.*", _flag_setter("password")),
        (r"(?:Inbound|Outbound) updates discarded due to missing policy", _flag_setter("policy_blocked")),
        (r"Hostname: (\S{1,255})", _setter("hostname")),
        (r"Description: (.{1,255})", _setter("description")),
        (r"Local host: (\S{1,64}), Local port: ([0-9]{1,5})", _setter("local_address", "local_port")),
        (r"Foreign host: \S{1,64}, Foreign port: ([0-9]{1,5})", _setter("foreign_port")),
    )
)
_FAMILY = r"(?:(?:IPv[46]|VPNv[46]|L2VPN|Link-State)[ -][\w/ -]{1,30}|VPNv[46])"
# Lines to ignore, in the order that bgp_show_peer() prints them (bgp_vty.c in Quagga 0.99 to 1.2 and FRR 3 to 10). Most are matched by
# prefix. Any other line is reported as unparsed.
_OTHER = re.compile(
    # The peer itself.
    r"(?:Local Role|Remote Role|Domainname): .*|(?:Member of peer-group|Belongs to the subnet range group:?) .*|Last read .*"
    r"|Configured tcp-mss is .*|Configured conditional advertisements interval is .*|Time until conditional advertisements begin is .*"
    r"|Extended Optional Parameters Length is enabled.*|Sender side AS path loop detection .*|Neighbor graceful-shutdown .*"
    r"|Neighbor under common administration|Configured DelayOpenTime is .*"
    # Negotiated capabilities.
    r"|Neighbor capabilities:.*"
    r"|(?:4 Byte AS|Extended Message|AddPath|Paths-Limit|Dynamic|Role|Extended nexthop|(?:Enhanced )?Route [Rr]efresh"
    r"|Long-lived Graceful Restart|Link-Local Next Hop|[\w -]{2,40} Capabil(?:i)?ty):.*"
    rf"|Address [Ff]amily {_FAMILY}:.*|Address families by peer:|{_FAMILY}: (?:[TR]X )?(?:advertised|received).*|none"
    rf"|Remote Restart timer is .*"
    rf"|{_FAMILY}(?:\((?:not )?preserved\)(?:, {_FAMILY}\((?:not )?preserved\)){{0,9}})?:?"
    # Graceful restart.
    r"|Graceful restart informations?:|End-of-RIB (?:send|received|sent|sent after update): .*|(?:Local|Remote) GR Mode: .*"
    r"|[RFN] bit: .*|Timers:"
    r"|(?:(?:Configured|Received|LLGR) )*(?:Restart|Stale Path|Selection Deferral)(?: Time)?(?: Remaining)?\(sec\): ?[0-9]*"
    r"|The remaining time of (?:restart|stalepath) timer is .*|Restart timer is .*"
    # Messages.
    r"|Message statistics:|Sent +Rcvd|(?:Updates|Keepalives|Route Refresh|Capability|Total): +[0-9]+ +[0-9]+"
    r"|Prefix statistics:"
    r"|(?:Inbound filtered|AS-PATH loop|Originator loop|Cluster loop|Invalid next-hop|Withdrawn|Attributes discarded): [0-9]+"
    r"|Update delay timer is .*|Minimum time between advertisement runs is .*|Update source is .*|Default weight [0-9]+"
    # One address family.
    rf"|For address family: .*|\S{{1,64}} peer-group member|Index [0-9]+, Offset [0-9]+, Mask 0x[0-9a-f]+|Not part of any update group"
    r"|Update group [0-9]+, subgroup [0-9]+|Packet Queue length [0-9]+|AF-depend[ae]nt capabilities:|Outbound Route Filter \(ORF\).*"
    r"|(?:Send|Receive)-mode: .*|First update is deferred until ORF .*|Route-(?:Reflector|Server) Client.*"
    r"|Inbound soft reconfiguration allowed.*"
    r"|Private AS numbers? .*|Override ASNs .*|NEXT_HOP is .*|(?:AS_PATH|MED|Nexthop) is propagated unchanged.*"
    r"|Advertise (?:all|best|a best) ?.*"
    r"|Community attribute sent to this neighbor.*|Default information originate.*|(?:In|Out)bound path policy configured"
    r"|(?:Incoming|Outgoing) update .*|Route map for .*|Condition \S+, Condition-map .*|Local AS allowed .*|Weight [0-9]+"
    r"|Maximum (?:prefixes allowed|allowed prefixes sent) [0-9]+.*|Threshold for warning message .*"
    r"|advertise-(?:all-vni|svi-ip|default-gw).*"
    r"|Do not .*|Send .*attribute.*|Labels? .*|Dampening .*|Prefix-Count .*|Accept(?:ing)? .*|Site[ -]of[ -]Origin.*|SOO .*"
    r"|IPv4 prefixes .*"
    # The session.
    r"|Peer had exceeded the max\. no\. of prefixes configured\.|Reduce the no\. of prefix .*|(?:External|Internal) BGP neighbor .*"
    r"|Down last reset: .*|Nexthop(?: global| local)?: .*|BGP connection: .*|Next (?:start|connect) timer due in .*|MRAI \(interval .*"
    r"|(?:Im|Ex)port policy for this RS-client .*"
    r"|Estimated round trip time: .*"
    r'|"[^"]{1,64}": ?\{|"lastShutdownDescription": ?".*",?'
    r"|Shutdown .*|Read thread: .*|Message received .*|Message: .*|(?:[0-9A-F]{2,8} )*[0-9A-F]{2,8}|TTL[ -]security.*"
    r"|(?:BFD: )?Type: .*|BFD(?: Hold Time .*|: .*)|Detect Mul(?:tiplier)?: .*|Status: .*|(?:BFD )?[Pp]rofile: .*"
)


_MESSAGE = re.compile(r'^ +"([^"\n]{1,64})": ?\{\n +"lastShutdownDescription": ?(".*"),?$', re.MULTILINE)


def parse(text: str) -> Parsed[list[Neighbour]]:
    """Every neighbour in its order."""
    text = strip_ansi(text)
    scan = Scan(text)
    peers: list[Neighbour] = []
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if heading := _START.fullmatch(stripped):
            peers.append(_from_heading(heading))
        elif not peers and _is_error(stripped):
            scan.note_error(stripped)
        elif not peers or not _read_detail(peers[-1], stripped):
            scan.reject(line)
    messages = _shutdown_messages(text)
    for peer in peers:
        _apply_admin_down(peer)
        is_truncated = scan.truncated and peer is peers[-1]
        if peer["state"] is not None and not is_truncated:
            _interpret_absent_lines(peer)
        if peer["address"] in messages:
            peer["last_reset_reason"] = _with_message(peer["last_reset_reason"], _unquote(messages[peer["address"]]))
    return scan.result(peers, understood=bool(peers), incomplete=any(peer["state"] is None for peer in peers))


def _new_neighbour(address: str) -> Neighbour:
    return {**blank(Neighbour), "address": address, "admin_down": False}


def _is_error(line: str) -> bool:
    return ERROR.match(line) is not None or line.startswith(("No such neighbor", "BGP instance not found"))


def _from_heading(heading: re.Match[str]) -> Neighbour:
    address, remote_as, local_as, link_type = heading.groups("")
    peer = _new_neighbour(address.strip(":,").lstrip("*"))
    peer["remote_as"] = maybe_as_number(remote_as)
    peer["local_as"] = maybe_as_number(local_as)
    peer["external"] = link_type == "external" if link_type else None
    return peer


def _read_detail(peer: Neighbour, line: str) -> bool:
    """Read a line below a neighbour's heading. Returns False if it is not recognised."""
    for pattern, handler in _LINES:
        match = pattern.fullmatch(line)
        if match is None:
            continue
        try:
            handler(peer, *match.groups())
        except ValueError:
            return False
        return True
    return _OTHER.fullmatch(line) is not None


def _apply_admin_down(peer: Neighbour) -> None:
    if peer["admin_down"] and peer["state"] == "idle":
        peer["state"] = "idle_admin"


def _interpret_absent_lines(peer: Neighbour) -> None:
    """The lines about a password and a missing policy are only printed if they apply."""
    if peer["connect_retry_s"] is not None:
        peer["password"] = bool(peer["password"])
    shows_prefixes = peer["state"] == "established" and peer["accepted_prefixes"] is not None
    peer["policy_blocked"] = bool(peer["policy_blocked"]) if shows_prefixes else None


def _shutdown_messages(text: str) -> dict[str, str]:
    """The JSON strings that the collector appended, by neighbour."""
    if "lastShutdownDescription" not in text:
        return {}
    return dict(_MESSAGE.findall("\n".join(line.text for line in lines(text))))


def _unquote(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return text.strip('"')


def _with_message(reason: str | None, message: str | None) -> str | None:
    """The reset reason with the peer's shutdown message, worded as in the daemon's log."""
    if reason is None:
        return None
    if message:
        reason = f'{reason} "{message}"'
    return reason[:300]
