# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read ``show ip bgp neighbors`` of Quagga and FRR, which midonet-cli also shows as a port's bgp-status.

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
from typing import Any

from ..parsing.lines import Scan, lines, strip_ansi
from ..parsing.parsed import Parsed, blank
from .model import Session
from .vtysh import ERROR, STATES, maybe_as_number, uptime

_SESSION_HEADING = re.compile(
    r"BGP neighbor (?:is|on) (\S{1,64})(?: \S{1,64})?, +remote AS (?:[0-9.]{1,12}|Unspecified), +local AS ([0-9.]{1,12})[^,]{0,60},"
    r" +(?:(?:confed-)?(?:internal|external)|unspecified) link.*"
)
_STATES = {name.lower(): state for name, state in STATES.items()}
_STATE = re.compile(r"BGP state = (\w{1,20})(?:, up for \S{1,30})?( \(NSF passive\))?.*")
_ACCEPTED = re.compile(r"([0-9]{1,12}) accepted(?: prefix(?:es)?.*|, [0-9]{1,12} sent prefixes.*)")
_LAST_RESET = re.compile(r"Last reset ([0-9]\S{0,30}?|never)(?:,? +(?:due to )?(\S.*))?")
# Each group is named after the field that it fills.
_NUMERIC_FIELDS = re.compile(
    r"(?:Hold|Last read .{1,60}, hold) time is (?P<hold_time_s>[0-9]{1,6})(?: seconds)?,"
    r" keepalive interval is (?P<keepalive_s>[0-9]{1,6}) seconds"
    r"|Configured hold time is (?P<configured_hold_time_s>[0-9]{1,6})(?: seconds)?,"
    r" keepalive interval is (?P<configured_keepalive_s>[0-9]{1,6}) seconds"
    r"|Opens: +[0-9]{1,12} +(?P<opens_received>[0-9]{1,12})"
    r"|Notifications: +(?P<notifications_sent>[0-9]{1,12}) +(?P<notifications_received>[0-9]{1,12})"
    r"|Inq depth is (?P<in_queue>[0-9]{1,12})"
    r"|Outq depth is (?P<out_queue>[0-9]{1,12})"
    r"|Connections established (?P<connections_established>[0-9]{1,12}); dropped (?P<connections_dropped>[0-9]{1,12})"
    r"|BGP Connect Retry Timer in Seconds: (?P<connect_retry_s>[0-9]{1,9})"
)
_FAMILY = r"(?:(?:IPv[46]|VPNv[46]|L2VPN|Link-State)[ -][\w/ -]{1,30}|VPNv[46])"
# Lines to ignore, in the order that bgp_show_peer() prints them (bgp_vty.c in Quagga 0.99 to 1.2 and FRR 3 to 10). Most are matched by
# prefix. Any other line is reported as unparsed.
_IGNORED_LINE = re.compile(
    # The peer itself.
    r"(?:Local Role|Remote Role|Domainname): .*|(?:Member of peer-group|Belongs to the subnet range group:?) .*|Last read .*"
    r"|Configured tcp-mss is .*|Configured conditional advertisements interval is .*|Time until conditional advertisements begin is .*"
    r"|Extended Optional Parameters Length is enabled.*|Sender side AS path loop detection .*|Neighbor graceful-shutdown .*"
    r"|Neighbor under common administration|Configured DelayOpenTime is .*"
    r"|Hostname: \S{1,255}|Description: .{1,255}|BGP version [0-9]+, remote router ID [0-9.]{7,15}(?:, local router ID [0-9.]{7,15})?"
    # Negotiated capabilities.
    r"|Neighbor capabilities:.*"
    r"|(?:4 Byte AS|Extended Message|AddPath|Paths-Limit|Dynamic|Role|Extended nexthop|(?:Enhanced )?Route [Rr]efresh"
    r"|Long-lived Graceful Restart|Link-Local Next Hop|[\w -]{2,40} Capabil(?:i)?ty):.*"
    rf"|Address [Ff]amily {_FAMILY}:.*|Address families by peer:|{_FAMILY}: (?:[TR]X )?(?:advertised|received).*|none"
    rf"|Remote Restart timer is .*"
    rf"|{_FAMILY}(?:\((?:not )?preserved\)(?:, {_FAMILY}\((?:not )?preserved\)){{0,9}})?:?"
    # Graceful restart.
    r"|Graceful restart informations?:|End-of-RIB (?:send|received|sent|sent after update): .*|(?:Local|Remote) GR Mode: .*"
    r"|[RFN] bit: .*|Peer has restarted \([RN]-bit is set\)|Timers:"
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
    r"|IPv4 prefixes .*|(?:In|Out)bound updates discarded due to missing policy"
    # The session.
    r"|Peer had exceeded the max\. no\. of prefixes configured\.|Reduce the no\. of prefix .*|(?:External|Internal) BGP neighbor .*"
    r"|Down last reset: .*|Nexthop(?: global| local)?: .*|BGP connection: .*|Next (?:start|connect) timer due in .*|MRAI \(interval .*"
    r"|(?:Im|Ex)port policy for this RS-client .*"
    r"|Estimated round trip time: .*|(?:Local|Foreign) host: \S{1,64}, (?:Local|Foreign) port: [0-9]{1,5}"
    r'|"[^"]{1,64}": ?\{|"lastShutdownDescription": ?".*",?'
    r"|Shutdown .*|Read thread: .*|Message received .*|Message: .*|(?:[0-9A-F]{2,8} )*[0-9A-F]{2,8}|TTL[ -]security.*"
    r"|(?:BFD: )?Type: .*|BFD(?: Hold Time .*|: .*)|Detect Mul(?:tiplier)?: .*|Status: .*|(?:BFD )?[Pp]rofile: .*"
)
_SHUTDOWN_MESSAGE = re.compile(r'^ +"([^"\n]{1,64})": ?\{\n +"lastShutdownDescription": ?(".*"),?$', re.MULTILINE)


def parse(text: str) -> Parsed[list[Session]]:
    """Parse the output of ``show ip bgp neighbors`` into its sessions, in order.

    A peer's shutdown message is appended to the reason for the last reset. The result is partial if a session has no state.
    """
    text = strip_ansi(text)
    scan = Scan(text)
    sessions = _read_sessions(scan)
    messages = _shutdown_messages(text)
    for session in sessions:
        is_truncated = scan.truncated and session is sessions[-1]
        is_frr = session["connect_retry_s"] is not None  # Quagga does not print this timer
        if session["state"] and is_frr and not is_truncated:
            # FRR always reports a password that is set, so "unknown" (None) becomes False.
            session["password"] = bool(session["password"])
        reason = session["last_reset_reason"]
        message = messages.get(session["address"])
        if reason and message:
            session["last_reset_reason"] = f'{reason} "{message}"'[:300]  # worded as in the daemon's log
    return scan.result(sessions, understood=bool(sessions), incomplete=any(session["state"] is None for session in sessions))


def _read_sessions(scan: Scan) -> list[Session]:
    """Parse one session from each "BGP neighbor is …" block, and report errors and unrecognised lines to `scan`.

    An administrative shutdown has a line of its own, so it is combined with the state "idle" into "idle_admin" at the end.
    """
    sessions: list[Session] = []
    shut_down_sessions = []
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if heading := _SESSION_HEADING.fullmatch(stripped):
            address, local_as = heading.groups()
            sessions.append({**blank(Session), "address": address.strip(":,").lstrip("*"), "local_as": maybe_as_number(local_as)})
        elif not sessions and _is_error(stripped):
            scan.note_error(stripped)
        elif sessions and stripped.startswith("Administratively shut down"):
            shut_down_sessions.append(sessions[-1])
        elif not sessions or not _read_detail(sessions[-1], stripped):
            scan.reject(line)
    for session in shut_down_sessions:
        if session["state"] == "idle":
            session["state"] = "idle_admin"
    return sessions


def _is_error(line: str) -> bool:
    """Return whether a line is an error message from vtysh or bgpd."""
    return ERROR.match(line) is not None or line.startswith(("No such neighbor", "BGP instance not found"))


def _read_detail(session: Session, line: str) -> bool:
    """Store the values of one line in a "BGP neighbor is …" block in `session`, and return whether the line was recognised."""
    if numbers := _NUMERIC_FIELDS.fullmatch(line):
        fields: Any = {field: int(digits) for field, digits in numbers.groupdict().items() if digits}
        session.update(fields)
    elif state := _STATE.fullmatch(line):
        name, nsf_passive = state.groups()
        # Graceful restart: the peer's routes stay in use until it is back or the restart timer expires.
        session["state"] = "restarting" if nsf_passive else _STATES.get(name.lower())
    elif accepted := _ACCEPTED.fullmatch(line):  # once for each address family
        session["accepted_prefixes"] = (session["accepted_prefixes"] or 0) + int(accepted[1])
    elif last_reset := _LAST_RESET.fullmatch(line):
        age, reason = last_reset.groups("")
        try:
            session["last_reset_s"] = uptime(age)
        except ValueError:
            return False
        session["last_reset_reason"] = reason[:200] or None
    elif line.startswith("Peer Authentication Enabled"):
        session["password"] = True
    else:
        return _IGNORED_LINE.fullmatch(line) is not None
    return True


def _shutdown_messages(text: str) -> dict[str, str]:
    """Return the peers' shutdown messages by address, from the lines of FRR's JSON that the collector appends to the output."""
    if "lastShutdownDescription" not in text:
        return {}
    quoted_messages = _SHUTDOWN_MESSAGE.findall("\n".join(line.text for line in lines(text)))
    return {address: _unquote(message) for address, message in quoted_messages}


def _unquote(text: str) -> Any:
    """Decode a JSON string, or only strip its quotes if it is not valid JSON."""
    try:
        return json.loads(text)
    except ValueError:
        return text.strip('"')
