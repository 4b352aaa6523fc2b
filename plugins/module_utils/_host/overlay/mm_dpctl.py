# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse mm-dpctl's listing of a datapath and its ports. Flow dumps are parsed in flows/.

The layouts of MidoNet 2014.11, 2015.01 to 2015.06 and 5.x are detected, and so are the mixed ones in the printed guide::

    Datapath name   : midonet                     Name: midonet
    Datapath index : 5                            Index: 5
    Datapath Stats:                               Supports megaflows: yes
      Flows :10                                   Stats:
      Hits  :10077                                  Flows  10
    Port #0 "midonet"  Internal  Stats{...}       Port #0 'midonet' Internal Stats{...}

An unterminated line may be truncated, so its last value is ignored. An incomplete port is dropped, and the state is partial.
"""

from __future__ import annotations

import re
from collections import deque
from typing import TypedDict, cast

from ..annotated import Annotated
from ..parsing.lines import Line, Scan, lines
from ..parsing.parsed import Parsed
from ..underlay import links


class Port(TypedDict):
    """A datapath port and its counters."""

    number: Annotated[int, "Port number in the datapath."]
    name: Annotated[str, "The port or interface name."]
    kind: Annotated[str, "The port type, such as internal, netdev (an interface), gre or vxlan."]
    rx_packets: Annotated[int | None, "Packets received since the port was created (count)."]
    tx_packets: Annotated[int | None, "Packets sent since the port was created (count)."]
    rx_bytes: Annotated[int | None, "Bytes received since the port was created."]
    tx_bytes: Annotated[int | None, "Bytes sent since the port was created."]
    rx_errors: Annotated[int | None, "Receive errors since the port was created (count)."]
    tx_errors: Annotated[int | None, "Transmit errors since the port was created (count)."]
    rx_dropped: Annotated[int | None, "Receive drops since the port was created (count)."]
    tx_dropped: Annotated[int | None, "Transmit drops since the port was created (count)."]
    delta: Annotated[links.Delta | None, "Counter deltas between the two samples; null without a second sample or after a reset."]


class Header(TypedDict):
    """A datapath's name, index and counters."""

    name: Annotated[str | None, "Its name."]
    index: Annotated[int | None, "Its interface index."]
    flows: Annotated[int | None, "Installed flows (count)."]
    hits: Annotated[int | None, "Packets that matched a flow since the datapath was created (count)."]
    lost: Annotated[int | None, "Upcalls that did not reach the agent since the datapath was created (count)."]
    misses: Annotated[int | None, "Packets that matched no flow since the datapath was created (count)."]


class Listing(Header):
    """A datapath and its ports, as listed by mm-dpctl."""

    ports: list[Port]


# Errors from mm-dpctl, its wrapper script or its logger. Up to 2015.06, most go to stdout.
_ERROR = re.compile(
    r"ERROR:|Error with the options|Didn't get result in time|\[[^\]]{0,20}mm-dpctl[^\]]{0,20}\]|Unexpected error|Request timeout"
    r"|[0-9:.]{8,14} (?:ERROR|WARN) |Exception in thread|(?:[a-z][\w$]*\.){2,}\w*(?:Exception|Error)\b|Could not find datapath"
)
_STACK = re.compile(r"\s*(?:at [\w.$<>]+\(|\.\.\. [0-9]+ (?:more|common frames omitted)|Caused by: |Wrapped by: )")
# Other loggers in the JVM may print lines before the output.
_LOG = re.compile(r"[0-9:.]{8,14} (?:INFO|DEBUG|TRACE) ")

_NAME = re.compile(r"\s*(?:Datapath name|Name)\s*:\s?(.*)", re.IGNORECASE)
_INDEX = re.compile(r"\s*(?:Datapath index|Index)\s*:\s*([0-9]{1,10})\s*", re.IGNORECASE)
_MEGAFLOWS = re.compile(r"\s*Supports megaflows\s*:\s*(yes|no)\s*", re.IGNORECASE)
_STATS_HEADING = re.compile(r"\s*(?:Datapath Stats|Stats)\s*:\s*", re.IGNORECASE)
_DATAPATH_COUNTER = re.compile(r"\s*(Flows|Hits|Lost|Misses)(?:\s*:)?\s*(-?[0-9]{1,20})\s*", re.IGNORECASE)
_NO_PORT = re.compile(r"\s*Datapath does not contain any port\.?\s*", re.IGNORECASE)
_PORT = re.compile(
    r"""\s*Port\s*#\s*([0-9]{1,10})\s+["'\u201c\u2018](.*)["'\u201d\u2019]\s+([A-Za-z]\w*)\s+(?=Stats\b|null)""",
    re.IGNORECASE,
)
_PORT_START = re.compile(r"\s*Port\s*#", re.IGNORECASE)
# The printed guide wraps a port's line onto two or three lines.
_MAX_LINES_PER_PORT = 4

# mm-dpctl's name for each counter of Port.
PORT_COUNTERS = {
    "rx_packets": "rxPackets",
    "tx_packets": "txPackets",
    "rx_bytes": "rxBytes",
    "tx_bytes": "txBytes",
    "rx_errors": "rxErrors",
    "tx_errors": "txErrors",
    "rx_dropped": "rxDropped",
    "tx_dropped": "txDropped",
}
_PORT_STATS = re.compile(r"Stats\s*\{([^{}]*)\}\s*", re.IGNORECASE)
_COUNTER = re.compile(r"(?:^|,)\s*(\w{1,20})\s*=\s*(-?[0-9]{1,20})\s*(?=,|$)")


def parse_show(text: str) -> Parsed[Listing]:
    """Parse the output of ``mm-dpctl --show-dp`` or ``mm-dpctl datapath --show`` into a datapath and its ports.

    Values that the text does not show are None. So is each port's delta, which needs a second sample.
    """
    scan = Scan(text)
    datapath = Listing(name=None, index=None, flows=None, hits=None, lost=None, misses=None, ports=[])
    understood = False
    pending = deque(lines(text))
    while pending:
        line = pending.popleft()
        if _read_header(datapath, line):
            understood = True
            scan.truncated = not line.terminated
        elif _is_noise(line):
            continue
        elif _PORT_START.match(line.text):
            understood = True
            _add_port(datapath, line, pending, scan)
        elif _is_error(line):
            scan.note_error(line.text.strip())
        elif understood and not line.terminated:
            scan.truncated = True
        else:
            scan.reject(line)
    return scan.result(datapath, understood)


def _is_noise(line: Line) -> bool:
    """Return whether a line is blank, part of a Java stack trace, or a log message below the warning level."""
    return not line.text.strip() or bool(_STACK.match(line.text) or _LOG.match(line.text))


def _is_error(line: Line) -> bool:
    """Return whether a line is an error message from mm-dpctl, its wrapper script or its logger."""
    return _ERROR.match(line.text.lstrip()) is not None


def _read_header(datapath: Listing, line: Line) -> bool:
    """Store a header line's name, index or counter in `datapath`, and return whether the line belongs to the header.

    An unterminated line may be truncated, so it is recognised but its value is ignored.
    """
    if counter := _DATAPATH_COUNTER.fullmatch(line.text):
        if line.terminated:
            datapath[counter[1].lower()] = int(counter[2])  # type: ignore[literal-required]
    elif name := _NAME.fullmatch(line.text):
        if line.terminated:
            datapath["name"] = name.group(1).strip()
    elif index := _INDEX.fullmatch(line.text):
        if line.terminated:
            datapath["index"] = int(index.group(1))
    else:  # header lines with nothing to store
        return bool(_MEGAFLOWS.fullmatch(line.text) or _STATS_HEADING.fullmatch(line.text) or _NO_PORT.fullmatch(line.text))
    return True


def _add_port(datapath: Listing, first_line: Line, pending: deque[Line], scan: Scan) -> None:
    """Parse the port that starts on `first_line` and add it to `datapath`.

    Text copied from a printed page may wrap a port onto several lines, which are taken from the front of `pending`. A truncated or
    malformed port is reported to `scan`.
    """
    text = first_line.text
    port_lines = [first_line]
    while _is_unclosed(text) and pending and len(port_lines) < _MAX_LINES_PER_PORT and not _ends_port(pending[0]):
        port_lines.append(pending.popleft())
        text += " " + port_lines[-1].text.strip()
    port = _parse_port(text)
    if port is not None:
        datapath["ports"].append(port)
    elif not port_lines[-1].terminated:
        scan.truncated = True
    else:
        scan.reject(first_line)
        # The following lines did not continue this port after all, so put them back.
        pending.extendleft(reversed(port_lines[1:]))


def _is_unclosed(text: str) -> bool:
    """Return whether a port's text still lacks its end: the closing brace of "Stats{...}", or "null" in place of the counters."""
    return "null" not in text[-5:] and "}" not in text


def _ends_port(line: Line) -> bool:
    """Return whether a line cannot continue a wrapped port, because it is blank, starts another port or is an error."""
    return not line.text.strip() or _PORT_START.match(line.text) is not None or _is_error(line)


def _parse_port(text: str) -> Port | None:
    """Parse a line such as "Port #0 'midonet' Internal Stats{...}", or return None if it is malformed.

    If the line has "null" in place of the statistics, all counters are None.
    """
    head = _PORT.match(text)
    if head is None:
        return None
    rest = text[head.end() :]
    counters = dict.fromkeys(PORT_COUNTERS) if rest.strip() == "null" else _parse_counters(rest)
    if counters is None:
        return None
    number, name, kind = head.groups()
    return cast(Port, {"number": int(number), "name": name, "kind": kind.lower(), **counters, "delta": None})


def _parse_counters(text: str) -> dict[str, int | None] | None:
    """Parse "Stats{rxPackets=1, …}" into the counter fields of Port, or return None unless it has exactly the expected counters."""
    match = _PORT_STATS.fullmatch(text)
    if match is None:
        return None
    counts = {name: int(count) for name, count in _COUNTER.findall(match[1])}
    field_count = match[1].count(",") + 1
    if counts.keys() != set(PORT_COUNTERS.values()) or field_count != len(PORT_COUNTERS):
        return None
    # Java prints a count above 2^63 as a negative number.
    return {field: counts[name] if counts[name] >= 0 else None for field, name in PORT_COUNTERS.items()}
