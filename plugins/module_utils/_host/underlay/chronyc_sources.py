# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""`chronyc -n sources`: the sources of chronyd; also in the form of -c, and with the legend of -v.

MS Name/IP address         Stratum Poll Reach LastRx Last sample
===============================================================================
^* 10.20.0.17                    3   0   377     0   +336ns[+2148ns] +/-   11us
"""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict

from ..parsing.lines import Scan, nonblank
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed


class Source(TypedDict):
    """One source. Missing fields are None."""

    kind: str  # server, peer, refclock
    state: str  # selected, combined, not_combined, falseticker, variable, unreachable
    name: str
    stratum: int | None
    poll_s: float | None
    reach: int | None  # the last eight polls as bits, the newest lowest (printed in octal)
    last_rx_s: int | None  # age of the last good sample; None: there never was one
    offset_s: float | None  # host's clock minus the source's, as measured last; above 0: the host is ahead
    error_s: float | None


_KINDS = {"^": "server", "=": "peer", "#": "refclock"}
_STATES = {"*": "selected", "+": "combined", "-": "not_combined", "x": "falseticker", "~": "variable", "?": "unreachable"}
_LINE = re.compile(
    r"([\^=#])([*+\-x~?]) (\S{1,64})\s+([0-9]{1,3})\s+(-?[0-9]{1,2})\s+([0-7]{1,3})\s+([0-9]{1,6}[mhdy]?|-)"
    # From ten seconds on with a tenth, then in minutes, hours, days and years.
    r"\s+([+-][0-9]{1,9}(?:[num]?s|\.[0-9]s|[mhdy]))\[\s*([+-]?[0-9]{1,9}(?:[num]?s|\.[0-9]s|[mhdy]))\]"
    r"\s*\+/-\s*([0-9]{1,9}(?:[num]?s|\.[0-9]s|[mhdy]))"
)
_HEADING = re.compile(
    r"MS Name/IP address .*|=+|210 Number of sources = [0-9]+"
    # The legend printed by -v.
    r"| *\.-- Source mode .*| / \.-? Source state .*|\| / +'.*|\|\|.*"
)
_AGES = {"m": 60, "h": 3600, "d": 86400, "y": 31557600}
_UNITS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1.0, **_AGES}
_FLOAT = re.compile(r"[+-]?[0-9]{1,12}(?:\.[0-9]{1,12})?")
_CSV_FIELDS = 10
_CSV_NEVER = 2**32 - 1  # the age of a source that has never answered


class _Row(NamedTuple):
    """The columns that both forms print alike."""

    kind: str
    state: str
    name: str
    stratum: str
    poll: str  # log2 of seconds
    reach: str  # octal


def parse(text: str) -> Parsed[list[Source]]:
    """The sources in the tool's order."""
    scan = Scan(text)
    sources: list[Source] = []
    has_heading = False
    for line, stripped in nonblank(text):
        source = _from_table(stripped) or _from_csv(stripped)
        if source and line.terminated:
            sources.append(source)
        elif not _HEADING.fullmatch(line.text.rstrip()):
            scan.reject(line)
        elif line.text.startswith(("MS ", "210 ")):
            has_heading = True
    return scan.table_result(sources, has_heading)


def _from_table(line: str) -> Source | None:
    match = _LINE.fullmatch(line)
    if match is None:
        return None
    # The first number is the offset as corrected since; the one in brackets is what was measured.
    *columns, age, _adjusted, measured, error = match.groups()
    return _source(_Row(*columns), _age_s(age), _seconds(measured), _seconds(error))


def _from_csv(line: str) -> Source | None:
    fields = line.split(",")
    if len(fields) != _CSV_FIELDS:
        return None
    *columns, age, adjusted, measured, error = fields
    row = _Row(*columns)
    if not _is_valid(row) or not all(map(_FLOAT.fullmatch, (adjusted, measured, error))):
        return None
    age_s = maybe_integer(age)
    if age_s is not None and age_s >= _CSV_NEVER:
        age_s = None
    return _source(row, age_s, float(measured), float(error))


def _is_valid(row: _Row) -> bool:
    poll = maybe_integer(row.poll)
    if poll is None or abs(poll) > 32:
        return False
    return row.kind in _KINDS and row.state in _STATES and re.fullmatch("[0-7]{1,3}", row.reach) is not None


def _source(row: _Row, age_s: int | None, offset_s: float, error_s: float) -> Source:
    reach = int(row.reach, 8)
    has_answered = reach > 0 or age_s is not None
    return Source(
        kind=_KINDS[row.kind],
        state=_STATES[row.state],
        name=row.name,
        stratum=maybe_integer(row.stratum) or None,
        poll_s=2.0 ** int(row.poll),
        reach=reach,
        last_rx_s=age_s,
        offset_s=offset_s if has_answered else None,
        error_s=error_s if has_answered else None,
    )


def _age_s(text: str) -> int | None:
    if text == "-":
        return None
    unit_s = _AGES.get(text[-1])
    return int(text[:-1]) * unit_s if unit_s else int(text)


def _seconds(text: str) -> float:
    unit = text.lstrip("+-.0123456789")
    return round(float(text[: -len(unit)]) * _UNITS[unit], 12)
