# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read mm-trace list: the tracers that an agent has.

    mm-trace --debug --limit 100 --ip-protocol 6 --ip-src 10.0.0.1 --dst-port 80

One line per tracer, each of them the options of the command that made it; nothing when there is none.
"""

from __future__ import annotations

import re
from typing import Any, Callable, TypedDict

from ..annotated import Annotated
from ..parsing import numbers
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed, blank


class Tracer(TypedDict):
    """Unset criteria are None. Numbers that Java prints signed are converted to unsigned."""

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


_OPTIONS: dict[str, tuple[str, Callable[[str], Any]]] = {
    "--limit": ("limit", numbers.integer),
    "--ethertype": ("ethertype", numbers.unsigned16),
    "--mac-src": ("mac_src", numbers.mac),
    "--mac-dst": ("mac_dst", numbers.mac),
    "--ip-protocol": ("ip_protocol", numbers.unsigned8),
    "--ip-src": ("ip_src", str),
    "--ip-dst": ("ip_dst", str),
    "--src-port": ("src_port", numbers.unsigned16),
    "--dst-port": ("dst_port", numbers.unsigned16),
}
_LEVELS = {"--debug": "debug", "--trace": "trace"}
_MAX_WORDS = 40
_REMOVED = re.compile(r"Removed [0-9]{1,9} tracer\(s\)")
_ERROR = re.compile(r"\[mm-trace\] .*|ERROR: .*|.*command not found.*|.*No such file.*|.*Permission denied.*|.*: not found")


def parse(text: str) -> Parsed[list[Tracer]]:
    """Every tracer in the order of the tool."""
    scan = Scan(text)
    tracers: list[Tracer] = []
    reports_removal = False
    for line, stripped in scan.complete_lines(reject_truncated=False):
        if _REMOVED.fullmatch(stripped):
            reports_removal = True
        elif _ERROR.fullmatch(stripped):
            scan.note_error(stripped)
        elif tracer := _tracer(stripped.split()):
            tracers.append(tracer)
        else:
            scan.reject(line)
    return scan.result(tracers, understood=bool(tracers) or reports_removal or scan.truncated)


def _tracer(words: list[str]) -> Tracer | None:
    """Read the program, the level, and then pairs of option and value."""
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
