# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`arping -c N -I IF ADDRESS`, also with -D for duplicate detection. Supports the iputils, busybox and Habets versions.

ARPING 10.20.0.12 from 10.20.0.17 eth1
Unicast reply from 10.20.0.12 [02:21:00:00:00:0D]  0.620ms
Sent 2 probes (1 broadcast(s))
Received 3 response(s)
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.errors import error_message
from ..parsing.lines import Scan, outcome
from ..parsing.parsed import Parsed


class Reply(TypedDict):
    """One answer."""

    address: str
    mac: str
    rtt_s: float | None


class Probe(TypedDict):
    """One run of arping. Replies from two MAC addresses mean that two hosts have the address."""

    address: str | None
    source: str | None  # 0.0.0.0: it asked whether the address is free (-D)
    link: str | None
    replies: list[Reply]
    sent: int | None
    received: int | None


_START = re.compile(r"ARPING (?:to )?(\S{1,64})(?: from (\S{1,64})(?: via)? (\S{1,16}))?")
_REPLY = re.compile(
    r"(?:Unicast|Broadcast) (?:reply|request) from (\S{1,64}) \[([0-9A-Fa-f:]{17})\]"
    r"(?: for \S+ \[[0-9A-Fa-f:]{17}\])? *([0-9.]{1,12}ms|UNSOLICITED\??)?"
)
_REPLY_HABETS = re.compile(r"[0-9]+ bytes from ([0-9A-Fa-f:]{17}) \((\S{1,64})\): index=[0-9]+ time=([0-9.]{1,12}) (msec|usec|sec)")
_SENT = re.compile(r"Sent ([0-9]{1,9}) probe(?:s|\(s\)) \([0-9]{1,9} broadcast\(s\)\)")
_RECEIVED = re.compile(r"Received ([0-9]{1,9}) (?:response|replies)(?:\(s\))?(?: \(.*\))?")
_SUMMARY = re.compile(r"([0-9]{1,9}) packets transmitted, ([0-9]{1,9}) packets received, .*")
_NOTES = re.compile(r"Timeout|---.*---|rtt min/avg/max.*|")
_UNITS = {"msec": 1e-3, "usec": 1e-6, "sec": 1.0}


def parse(text: str) -> Parsed[list[Probe]]:
    """The runs in the order of the text."""
    scan = Scan(text)
    probes: list[Probe] = []
    for line, stripped in scan.complete_lines():
        start = _START.fullmatch(stripped)
        if start:
            address, source, link = start.groups()
            probes.append(Probe(address=address, source=source, link=link, replies=[], sent=None, received=None))
        elif not probes or not _update_probe(probes[-1], stripped):
            scan.reject(line)
    error = None if probes else error_message(text, ("arping: ", "Interface "))
    if error:
        return outcome(text, probes, False, [], error)
    return scan.result(probes, understood=bool(probes))


def _update_probe(probe: Probe, line: str) -> bool:
    """Read a reply or a total. Returns False if the line is not recognised."""
    if reply := _REPLY.fullmatch(line):
        address, mac, timing = reply.groups("")
        rtt = _seconds(timing[: -len("ms")], _UNITS["msec"]) if timing.endswith("ms") else None
        probe["replies"].append(Reply(address=address, mac=mac.lower(), rtt_s=rtt))
    elif reply := _REPLY_HABETS.fullmatch(line):
        mac, address, time, unit = reply.groups()
        probe["replies"].append(Reply(address=address, mac=mac.lower(), rtt_s=_seconds(time, _UNITS[unit])))
    elif sent := _SENT.fullmatch(line):
        probe["sent"] = int(sent.group(1))
    elif received := _RECEIVED.fullmatch(line):
        probe["received"] = int(received.group(1))
    elif summary := _SUMMARY.fullmatch(line):
        probe["sent"], probe["received"] = map(int, summary.groups())
    else:
        return _NOTES.fullmatch(line) is not None
    return True


def _seconds(text: str, unit: float) -> float | None:
    try:
        return round(float(text) * unit, 9)
    except ValueError:
        return None
