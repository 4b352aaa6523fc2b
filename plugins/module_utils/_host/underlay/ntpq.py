# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`ntpq -pn`: the sources of ntpd.

     remote           refid      st t when poll reach   delay   offset  jitter
==============================================================================
*10.0.0.1        203.0.113.9      2 u   33   64  377    0.412   -1.201   0.084
"""

from __future__ import annotations

import re
from typing import TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed


class Peer(TypedDict):
    """One source."""

    tally: str  # the first column: * selected, o selected by pulse per second, + candidate, x falseticker, blank not used, …
    remote: str
    refid: str
    stratum: int | None  # 16: not synchronised
    reach: int | None  # the last eight polls as bits, the newest lowest (printed in octal)
    poll_s: int | None
    delay_s: float | None
    offset_s: float | None  # host's clock minus the source's, seconds (ntpq prints the source's minus the host's, in ms)
    jitter_s: float | None


_TALLY = " x.-#+*o"
_FLOAT = re.compile(r"-?[0-9]{1,12}(?:\.[0-9]{1,9})?")
_OCTAL = re.compile(r"[0-7]{1,4}")
# ntpsec shows how many cookies of NTS are left.
_KIND = re.compile(r"[a-zA-Z0-9-]")
_COLUMNS = 9  # after the source's name


def parse(text: str) -> Parsed[list[Peer]]:
    """The sources in the tool's order."""
    scan = Scan(text)
    peers: list[Peer] = []
    has_heading = False
    wrapped_name = ""  # a long address that stood on a line of its own
    for line, stripped in nonblank(text):
        if stripped.startswith("remote ") or not stripped.strip("="):
            has_heading = True
            continue
        may_start_wrapped_row = has_heading and not wrapped_name and len(stripped.split()) == 1
        peer = _peer(wrapped_name + line.text)
        wrapped_name = ""
        if not line.terminated:
            scan.reject(line)
        elif peer is not None:
            peers.append(peer)
        elif may_start_wrapped_row:
            wrapped_name = line.text.rstrip() + " "
        else:
            scan.reject(line)
    return scan.table_result(peers, has_heading)


def _peer(line: str) -> Peer | None:
    # A name may begin with a letter that is also a tally code; names of -n never do.
    if line[0] not in _TALLY:
        line = " " + line
    words = line[1:].split()
    if len(words) < _COLUMNS + 1:
        return None
    # "when" is the time since the last reply; `reach` is more useful.
    refid, stratum, kind, _when, poll, reach, delay, offset, jitter = words[-_COLUMNS:]
    if not _KIND.fullmatch(kind) or not _OCTAL.fullmatch(reach) or maybe_integer(stratum) is None:
        return None
    return Peer(
        tally=line[0],
        remote=words[0],
        refid=refid,
        stratum=int(stratum),
        reach=int(reach, 8),
        poll_s=maybe_integer(poll),
        delay_s=_seconds(delay),
        offset_s=_seconds(offset, negate=True),
        jitter_s=_seconds(jitter),
    )


def _seconds(milliseconds: str, negate: bool = False) -> float | None:
    if not _FLOAT.fullmatch(milliseconds):
        return None
    seconds = float(milliseconds) / 1000
    if negate and seconds:  # not 0.0, which would become -0.0
        seconds = -seconds
    return round(seconds, 9)
