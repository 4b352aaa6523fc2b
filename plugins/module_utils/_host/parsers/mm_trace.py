# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read mm-trace list: the tracers that an agent has.

    mm-trace --debug --limit 100 --ip-protocol 6 --ip-src 10.0.0.1 --dst-port 80

One line per tracer, each of them the options of the command that made it; nothing when there is none.
"""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, List, Optional, Tuple, TypedDict

from ..annotated import Annotated
from . import _numbers as n
from ._lines import nonblank, outcome, unread
from ._parsed import Parsed, Unread


class Tracer(TypedDict):
    """Unset criteria are None. Numbers that Java prints signed are converted to unsigned."""

    level: Annotated[str, "debug or trace."]
    limit: Annotated[Optional[int], "Maximum packets to trace (count)."]
    ethertype: Annotated[Optional[int], "EtherType."]
    mac_src: Annotated[Optional[str], "Source MAC address."]
    mac_dst: Annotated[Optional[str], "Destination MAC address."]
    ip_protocol: Annotated[Optional[int], "IP protocol number."]
    ip_src: Annotated[Optional[str], "Source address."]
    ip_dst: Annotated[Optional[str], "Destination address."]
    src_port: Annotated[Optional[int], "Source port."]
    dst_port: Annotated[Optional[int], "Destination port."]


_OPTIONS: Dict[str, Tuple[str, Callable[[str], Any]]] = {
    "--limit": ("limit", n.integer),
    "--ethertype": ("ethertype", n.unsigned16),
    "--mac-src": ("mac_src", n.mac),
    "--mac-dst": ("mac_dst", n.mac),
    "--ip-protocol": ("ip_protocol", n.unsigned8),
    "--ip-src": ("ip_src", str),
    "--ip-dst": ("ip_dst", str),
    "--src-port": ("src_port", n.unsigned16),
    "--dst-port": ("dst_port", n.unsigned16),
}
_REMOVED = re.compile(r"Removed [0-9]{1,9} tracer\(s\)")
_ERROR = re.compile(r"\[mm-trace\] .*|ERROR: .*|.*command not found.*|.*No such file.*|.*Permission denied.*|.*: not found")


def parse(text: str) -> Parsed[List[Tracer]]:
    """Every tracer in the order of the tool."""
    tracers: List[Tracer] = []
    not_read: List[Unread] = []
    error: Optional[str] = None
    cut = removed = False
    for line, stripped in nonblank(text):
        words = stripped.split()
        if not line.terminated:
            cut = True
        elif _REMOVED.fullmatch(line.text.strip()):
            removed = True
        elif _ERROR.fullmatch(line.text.strip()):
            error = error or line.text.strip()[:300]
        else:
            tracer = _tracer(words)
            if tracer is None:
                not_read.append(unread(line))
            else:
                tracers.append(tracer)
    return outcome(text, tracers, bool(tracers) or removed or cut, not_read, error, cut)


def _tracer(words: List[str]) -> Optional[Tracer]:
    if words[0] != "mm-trace" or len(words) < 2 or words[1] not in ("--debug", "--trace") or len(words) > 40:
        return None
    tracer: Tracer = dict.fromkeys(Tracer.__annotations__)  # type: ignore[assignment]
    tracer["level"] = words[1][2:]
    rest = words[2:]
    if len(rest) % 2:
        return None
    for option, value in zip(rest[::2], rest[1::2]):
        if option not in _OPTIONS:
            return None
        name, convert = _OPTIONS[option]
        try:
            tracer[name] = convert(value)  # type: ignore[literal-required]
        except ValueError:
            return None
    return tracer
