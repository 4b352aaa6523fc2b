# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`tracepath -n ADDRESS`: the hops to an address and the path MTU.

1?: [LOCALHOST]                      pmtu 1500
1:  10.20.0.18                                            5.494ms
2:  10.21.0.16                                            0.937ms reached
    Resume: pmtu 1500 hops 2 back 2
"""

from __future__ import annotations

import re
from typing import Iterator, TypedDict

from ..parsing.lines import Scan
from ..parsing.numbers import optional_int
from ..parsing.parsed import Parsed


class Hop(TypedDict):
    """One answer, or none, to one probe; a hop may have several."""

    hop: int
    address: str | None  # None: no reply; a name when -n was not given
    rtt_s: float | None
    path_mtu: int | None  # bytes: from here on, when this hop said so
    reached: bool
    error: str | None  # host_unreachable, network_unreachable, prohibited, protocol_unreachable, send_failed


class Path(TypedDict):
    """The path to an address."""

    hops: list[Hop]
    path_mtu: int | None  # bytes: of the whole path, as far as it is known
    hop_count: int | None
    back_count: int | None  # hops of the return path, guessed from the answer's time to live
    reached: bool
    too_many_hops: bool


_HOP = re.compile(r"([0-9]{1,3})\??: {1,2}(\S{1,255}(?: \([0-9a-fA-F.:]{1,45}\))?)((?:\s+\S+)*)")
_RTT = re.compile(r"([0-9]{1,7}\.[0-9]{1,6})ms")
_RESUME = re.compile(r"Resume: pmtu ([0-9]{1,6})(?: hops ([0-9]{1,3}))?(?: back ([0-9]{1,3}))?")
_TOO_MANY = re.compile(r"Too many hops: pmtu ([0-9]{1,6})")
_ERRORS = {"!H": "host_unreachable", "!N": "network_unreachable", "!A": "prohibited", "!P": "protocol_unreachable"}
_NUMBER = re.compile(r"[0-9]{1,6}")
# The words of "(This broken router returned corrupted payload)" after the first.
_REMARK = ("broken", "router", "returned", "corrupted", "payload)", "!")


def parse(text: str) -> Parsed[Path]:
    """The hops in order, and the final summary."""
    scan = Scan(text)
    path = Path(hops=[], path_mtu=None, hop_count=None, back_count=None, reached=False, too_many_hops=False)
    for line, stripped in scan.complete_lines():
        if summary := _RESUME.fullmatch(stripped):
            path["path_mtu"], path["hop_count"], path["back_count"] = map(optional_int, summary.groups())
        elif too_many := _TOO_MANY.fullmatch(stripped):
            path["path_mtu"] = int(too_many.group(1))
            path["too_many_hops"] = True
        elif hop := _hop(stripped):
            path["hops"].append(hop)
        else:
            scan.reject(line)
    path["reached"] = any(hop["reached"] for hop in path["hops"])
    return scan.result(path, understood=bool(path["hops"]) or path["path_mtu"] is not None)


def _hop(line: str) -> Hop | None:
    match = _HOP.fullmatch(line)
    if match is None:
        return None
    number, responder, rest = match.groups()
    hop = Hop(hop=int(number), address=None, rtt_s=None, path_mtu=None, reached=False, error=None)
    words = rest.split()
    if [responder, *words] == ["no", "reply"]:
        return hop
    if [responder, *words] == ["send", "failed"]:
        hop["error"] = "send_failed"
        return hop
    if responder != "[LOCALHOST]":
        hop["address"] = responder
    return hop if _read_details(hop, iter(words)) else None


def _read_details(hop: Hop, words: Iterator[str]) -> bool:
    """Read the words after the address. Returns False if one is not known."""
    for word in words:
        if rtt := _RTT.fullmatch(word):
            hop["rtt_s"] = round(float(rtt.group(1)) / 1000, 9)
        elif word in ("pmtu", "asymm"):
            value = next(words, "")
            if not _NUMBER.fullmatch(value):
                return False
            if word == "pmtu":
                hop["path_mtu"] = int(value)
        elif word == "reached":
            hop["reached"] = True
        elif word in _ERRORS:
            hop["error"] = _ERRORS[word]
        elif not word.startswith("(") and word not in _REMARK:
            return False
    return True
