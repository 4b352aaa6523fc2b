# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ping -n -q`, of iputils old and new and of busybox, as one answer or as the sections that `probe` prints.

### 10.21.0.16
PING 10.21.0.16 (10.21.0.16) 1472(1500) bytes of data.
From 10.20.0.18 icmp_seq=1 Frag needed and DF set (mtu = 1400)

--- 10.21.0.16 ping statistics ---
3 packets transmitted, 0 received, +3 errors, 100% packet loss, time 615ms
rc=1
"""

from __future__ import annotations

import re
from typing import List, Optional, TypedDict

from ._lines import Line, nonblank, outcome, unread
from ._parsed import EMPTY, OK, PARTIAL, Parsed, Unread, blank
from ._sections import placed, sections


class Ping(TypedDict):
    """One run of ping. Missing fields are None."""

    peer: Optional[str]
    payload_bytes: Optional[int]  # of the ICMP message, without its and IP's header
    sent: Optional[int]
    received: Optional[int]
    loss_ratio: Optional[float]
    rtt_avg_ms: Optional[float]
    error: Optional[str]  # frag_needed (a router says so), message_too_long (the host itself), unreachable, failed
    path_mtu: Optional[int]  # from the error message, in bytes
    exit_code: Optional[int]


_HEAD = re.compile(
    r"PING (\S*?)(?: ?\([^()]{0,255}(?:\([^()]{0,255}\))?\))?(?: from \S{1,255}(?: \S{1,64}?)?)?:? ([0-9]{1,6})"
    r"(?:\([0-9]{1,6}\) bytes of data\.?| data bytes| bytes of data\.?)"
)
_SUMMARY = re.compile(r"([0-9]{1,9}) packets transmitted, ([0-9]{1,9}) (?:packets )?received\b.*")
_RTT = re.compile(r"(?:rtt|round-trip) min/avg/max(?:/mdev|/stddev)? = [0-9.]{1,16}/([0-9]{1,9}(?:\.[0-9]{1,6})?)/.*")
_EXIT = re.compile(r"rc=([0-9]{1,3})")
_MTU = re.compile(r"mtu ?= ?([0-9]{1,6})")
# Error messages and their meanings. The first match wins.
_ERRORS = (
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
_RANK = {"frag_needed": 0, "message_too_long": 1, "unreachable": 2, "failed": 3}
_CHATTER = re.compile(
    r"[0-9]{1,6} bytes from .*|--- .* ping statistics ---|From .* icmp_seq=.*|.*\bicmp_seq=[0-9]+.*|Warning: .*|WARNING: .*"
    r"|\S+ is alive!.*|pipe [0-9]{1,9}|PATTERN: 0x[0-9a-f]{1,40}"
)
_LONGEST = 400
# A whole run of iputils' ping that got its answers. A large fleet has hundreds of thousands; anything else is read line by line.
_USUAL = re.compile(
    r"### ([0-9.]{7,15})\nPING \1 \(\1\) (?:from [0-9.]{7,15} : )?([0-9]{1,6})\([0-9]{1,6}\) bytes of data\.\n"
    r"(?:[0-9]{1,6} bytes from \1: icmp_seq=[0-9]+ ttl=[0-9]+ time=[0-9.]+ ms\n)*\n--- \1 ping statistics ---\n"
    r"([1-9][0-9]{0,8}) packets transmitted, \3 received, 0% packet loss, time [0-9]+ms\n"
    r"rtt min/avg/max/mdev = [0-9.]{1,16}/([0-9]{1,9}\.[0-9]{1,6})/[0-9./]+ ms\nrc=0\n|((?s:.+))"
)


def parse(text: str) -> Parsed[List[Ping]]:
    """Every section of an item's output, by peer; a section whose "rc=" line is missing was cut and has no exit code.

    Sections with a two-word name hold another program's output for that peer, and are skipped.
    """
    return _parse_usual(text) or _parse_sections(text)


def _parse_usual(text: str) -> Optional[Parsed[List[Ping]]]:
    runs = _USUAL.findall(text)
    if not runs or runs[-1][-1]:
        return None
    answered: Ping = {**blank(Ping), "loss_ratio": 0.0, "exit_code": 0}
    found: List[Ping] = [
        {**answered, "peer": peer, "payload_bytes": int(size), "sent": int(sent), "received": int(sent), "rtt_avg_ms": float(rtt)}
        for peer, size, sent, rtt, _rest in runs
    ]
    return Parsed(OK, found)


def _parse_sections(text: str) -> Parsed[List[Ping]]:
    found: List[Ping] = []
    not_read: List[Unread] = []
    stray = False
    for part in sections(text):
        if " " in part.name:
            continue
        if usual := _parse_usual(f"### {part.name}\n{part.text}"):
            found += usual.data
            continue
        parsed = parse_one(part.text)
        ping = parsed.data
        ping["peer"] = part.name or ping["peer"]
        not_read.extend(placed(parsed, part).unread)
        if part.name:
            found.append(ping)
        elif part.text.strip():
            # Text outside sections does not belong to any peer.
            stray = True
    if not text.strip():
        return Parsed(EMPTY, [])
    if not found:
        # Without any section the text is one answer.
        alone = parse_one(text)
        return Parsed(alone.state, [alone.data] if alone.state in (OK, PARTIAL) else [], alone.unread, alone.error)
    return Parsed(PARTIAL if not_read or stray else OK, found, not_read)


def parse_one(text: str) -> Parsed[Ping]:
    """Parse one run of ping. `peer` is the target as ping printed it."""
    ping = blank(Ping)
    not_read = []
    anything = False
    for line, _stripped in nonblank(text):
        if line.terminated and _line(ping, line):
            anything = True
        else:
            not_read.append(unread(line))
    # An error message alone is not a ping result.
    anything = anything and (ping["error"] != "failed" or ping["payload_bytes"] is not None or ping["exit_code"] is not None)
    if ping["sent"]:
        ping["loss_ratio"] = round(1 - min(ping["received"] or 0, ping["sent"]) / ping["sent"], 6)
    return outcome(text, ping, anything, not_read)


def _line(ping: Ping, line: Line) -> bool:
    said = line.text.strip()[:_LONGEST]
    head, summary, rtt, code = _HEAD.fullmatch(said), _SUMMARY.fullmatch(said), _RTT.fullmatch(said), _EXIT.fullmatch(said)
    if head is not None:
        ping["peer"], ping["payload_bytes"] = head.group(1) or None, int(head.group(2))
    elif summary is not None:
        ping["sent"], ping["received"] = int(summary.group(1)), int(summary.group(2))
    elif rtt is not None:
        ping["rtt_avg_ms"] = float(rtt.group(1))
    elif code is not None:
        ping["exit_code"] = int(code.group(1))
    else:
        error = next((name for pattern, name in _ERRORS if pattern.fullmatch(said)), None)
        if error is not None:
            mtu = _MTU.search(said)
            # The kernel caches a router's error, so later packets fail locally. Prefer the router's error.
            if ping["error"] is None or _RANK[error] < _RANK[ping["error"]]:
                ping["error"] = error
            if mtu is not None and int(mtu.group(1)) > 0:
                # 0 means that the router reported no next-hop MTU.
                ping["path_mtu"] = min(int(mtu.group(1)), ping["path_mtu"] or int(mtu.group(1)))
        return error is not None or _CHATTER.fullmatch(said) is not None
    return True
