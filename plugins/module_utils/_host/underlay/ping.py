# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse `ping -n -q` of busybox and of old and new iputils.

The text is a single run, or one section per peer as the collector's shell function `probe` prints them:

### 10.21.0.16
PING 10.21.0.16 (10.21.0.16) 1472(1500) bytes of data.
From 10.20.0.18 icmp_seq=1 Frag needed and DF set (mtu = 1400)

--- 10.21.0.16 ping statistics ---
3 packets transmitted, 0 received, +3 errors, 100% packet loss, time 615ms
rc=1
"""

from __future__ import annotations

import re
from typing import Literal, TypedDict

from ..annotated import Annotated
from ..parsing.lines import Scan
from ..parsing.parsed import EMPTY, OK, PARTIAL, Parsed, UnparsedLine, blank
from ..parsing.sections import sections, with_absolute_lines

PingError = Literal["frag_needed", "message_too_long", "unreachable", "failed"]


class PingRun(TypedDict):
    """One run of ping."""

    peer: Annotated[str | None, "The peer's address."]
    payload_bytes: Annotated[int | None, "Bytes of payload in each ICMP message; the packet is 28 bytes longer."]
    sent: Annotated[int | None, "Packets sent (count)."]
    received: Annotated[int | None, "Replies (count)."]
    duplicates: Annotated[int | None, "Further replies to the same packets (count)."]
    loss_ratio: Annotated[float | None, "Share of packets without a reply (0 to 1)."]
    rtt_avg_ms: Annotated[float | None, "Mean round trip, in milliseconds."]
    error: Annotated[
        PingError | None,
        "frag_needed: a router on the path cannot pass the packet; message_too_long: the host itself cannot send it; unreachable: "
        "no route or no answer to ARP; failed: ping could not run; null: none was reported.",
    ]
    path_mtu: Annotated[int | None, "The MTU reported in the error, in bytes; null without one."]


_HEAD = re.compile(
    r"PING (\S*?)(?: ?\([^()]{0,255}(?:\([^()]{0,255}\))?\))?(?: from \S{1,255}(?: \S{1,64}?)?)?:? ([0-9]{1,6})"
    r"(?:\([0-9]{1,6}\) bytes of data\.?| data bytes| bytes of data\.?)"
)
_SUMMARY = re.compile(r"([0-9]{1,9}) packets transmitted, ([0-9]{1,9}) (?:packets )?received\b(?:, \+?([0-9]{1,9}) duplicates)?.*")
_RTT = re.compile(r"(?:rtt|round-trip) min/avg/max(?:/mdev|/stddev)? = [0-9.]{1,16}/([0-9]{1,9}(?:\.[0-9]{1,6})?)/.*")
_EXIT_CODE_LINE = re.compile(r"rc=[0-9]{1,3}")
_MTU = re.compile(r"mtu ?= ?([0-9]{1,6})")
# Error messages and their meanings. The first match wins.
_ERRORS: tuple[tuple[re.Pattern[str], PingError], ...] = (
    (re.compile(r"(?i).*\b(?:local error: )?message too long\b.*"), "message_too_long"),
    (re.compile(r"(?i).*\bfrag needed\b.*|.*\bfragmentation needed\b.*"), "frag_needed"),
    (re.compile(r"(?i).*\b(?:unreachable|no route to host|packet filtered|communication prohibited)\b.*"), "unreachable"),
    (
        re.compile(
            r"(?i)(?:\S*ping6?|connect|bind)\S*: .*|.*\bcannot assign requested address\b.*|.*: (?:command )?not found|BusyBox v.*"
            r"|Usage: .*|Do you want to ping broadcast.*"
        ),
        "failed",
    ),
)
_ERROR_PRECEDENCE = {"frag_needed": 0, "message_too_long": 1, "unreachable": 2, "failed": 3}
_REPLY_OR_HEADING = re.compile(r"[0-9]{1,6} bytes from \S+ (?:icmp_)?seq=[0-9]+ ttl=.*|--- .* ping statistics ---")
_IGNORED_LINE = re.compile(
    r"[0-9]{1,6} bytes from .*|From .* icmp_seq=.*|.*\bicmp_seq=[0-9]+.*|Warning: .*|WARNING: .*"
    r"|\S+ is alive!.*|pipe [0-9]{1,9}|PATTERN: 0x[0-9a-f]{1,40}"
)
_MAX_LINE_LENGTH = 400


def parse(text: str) -> Parsed[list[PingRun]]:
    """Parse output with one "### PEER" section per ping into a list of results.

    Sections named "PEER PROGRAM" hold follow-up probes and are skipped. Output without a section for any peer is parsed as a single run.
    """
    if not text.strip():
        return Parsed(EMPTY, [])
    pings: list[PingRun] = []
    unparsed: list[UnparsedLine] = []
    has_stray_text = False
    for section in sections(text):
        is_follow_up_probe = " " in section.name
        if is_follow_up_probe:
            continue
        parsed = with_absolute_lines(parse_one(section.text), section)
        unparsed.extend(parsed.unparsed)
        if section.name:
            pings.append({**parsed.data, "peer": section.name})
        elif section.text.strip():
            # Text outside sections does not belong to any peer.
            has_stray_text = True
    if not pings:
        return _parse_without_sections(text)
    return Parsed(PARTIAL if unparsed or has_stray_text else OK, pings, unparsed)


def _parse_without_sections(text: str) -> Parsed[list[PingRun]]:
    """Parse plain ping output into a list with one result, or an empty list if the output is not understood."""
    parsed = parse_one(text)
    pings = [parsed.data] if parsed.state in (OK, PARTIAL) else []
    return Parsed(parsed.state, pings, parsed.unparsed, parsed.error)


def parse_one(text: str) -> Parsed[PingRun]:
    """Parse one run of ping, which may end with the collector's "rc=N" line. The result's `peer` is the target as ping printed it."""
    scan = Scan(text)
    ping = blank(PingRun)
    has_known_line = False
    has_exit_code = False
    for line, stripped in scan.complete_lines():
        if _EXIT_CODE_LINE.fullmatch(stripped):
            has_exit_code = True
        elif _read_line(ping, stripped[:_MAX_LINE_LENGTH]):
            has_known_line = True
        else:
            scan.reject(line)
    if ping["sent"]:
        answered = min(ping["received"] or 0, ping["sent"])
        ping["loss_ratio"] = round(1 - answered / ping["sent"], 6)
    # If ping failed before printing its "PING …" header, the text only counts as a result if it has the "rc=N" line.
    failed_to_start = ping["error"] == "failed" and ping["payload_bytes"] is None
    return scan.result(ping, understood=has_exit_code or (has_known_line and not failed_to_start))


def _read_line(ping: PingRun, line: str) -> bool:
    """Store the values from one line of output in `ping`, and return whether the line was recognised."""
    if _REPLY_OR_HEADING.fullmatch(line):
        return True
    if head := _HEAD.fullmatch(line):
        peer, payload_bytes = head.groups()
        ping["peer"] = peer or None
        ping["payload_bytes"] = int(payload_bytes)
    elif summary := _SUMMARY.fullmatch(line):
        ping["sent"], ping["received"], ping["duplicates"] = map(int, summary.groups("0"))
    elif rtt := _RTT.fullmatch(line):
        ping["rtt_avg_ms"] = float(rtt.group(1))
    else:
        return _read_error(ping, line) or _IGNORED_LINE.fullmatch(line) is not None
    return True


def _classify_error(line: str) -> PingError | None:
    """Return the kind of error that a line of ping reports, or None if it is not an error message."""
    for pattern, error in _ERRORS:
        if pattern.fullmatch(line):
            return error
    return None


def _read_error(ping: PingRun, line: str) -> bool:
    """Update `ping` with the most informative error and the smallest path MTU so far, and return whether the line is an error."""
    error = _classify_error(line)
    if error is None:
        return False
    # The kernel caches a router's error, so later packets fail locally. Prefer the router's error.
    if ping["error"] is None or _ERROR_PRECEDENCE[error] < _ERROR_PRECEDENCE[ping["error"]]:
        ping["error"] = error
    reported_mtu = _MTU.search(line)
    # 0 means that the router reported no next-hop MTU.
    mtu = int(reported_mtu.group(1)) if reported_mtu else 0
    if mtu > 0:
        ping["path_mtu"] = min(mtu, ping["path_mtu"] or mtu)
    return True
