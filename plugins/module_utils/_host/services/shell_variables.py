# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Variables that a file of shell assignments sets: midolman-env.sh, cassandra-env.sh, Quagga's daemons and debian.conf.

    # Amount of memory to allocate for the JVM heap.
    MAX_HEAP_SIZE="2048M"
    export JMX_PORT=7200
    JVM_OPTS="$JVM_OPTS -Xmx${MAX_HEAP_SIZE}"
    if [ "x$JMXENABLE" = "xtrue" ] ; then
        JVM_OPTS="$JVM_OPTS -Dcom.sun.management.jmxremote"
    fi

The file is not executed. Conditions are ignored, the last assignment wins, and previously set variables are expanded.
"""

from __future__ import annotations

import re

from ..parsing.lines import Scan, nonblank
from ..parsing.parsed import Parsed

_ASSIGNMENT = re.compile(r"\s{0,200}(?:export\s+|declare\s+-x\s+)?([A-Za-z_][A-Za-z0-9_]{0,80})=(.*)")
_VARIABLE = re.compile(r"\$(?:([A-Za-z_][A-Za-z0-9_]{0,80})|\{([A-Za-z_][A-Za-z0-9_]{0,80})(?::?-([^}$]{0,200}))?\})")
_MAX_LENGTH = 4096


def parse(text: str) -> Parsed[dict[str, str]]:
    """Values by name, skipping other lines. Only the first line of a multi-line value is kept."""
    scan = Scan(text)
    variables: dict[str, str] = {}
    understood = False
    for line, stripped in nonblank(text):
        if stripped.startswith("#"):
            understood = True
        elif assignment := _ASSIGNMENT.fullmatch(line.text[:_MAX_LENGTH]):
            understood = True
            name = assignment.group(1)
            raw = assignment.group(2).strip()
            if not line.terminated and _may_be_truncated(raw):
                scan.truncated = True
            else:
                variables[name] = _value(raw, variables)
    return scan.result(variables, understood)


def _may_be_truncated(raw: str) -> bool:
    if raw.startswith("'"):
        return "'" not in raw[1:]
    return raw.startswith('"') and _closing_double_quote(raw) is None


def _value(raw: str, variables: dict[str, str]) -> str:
    """The first word, unquoted and with known variables expanded."""
    if raw.startswith("'"):
        return raw[1:].partition("'")[0]
    if raw.startswith('"'):
        return _expand(raw[1 : _closing_double_quote(raw)], variables)
    return _expand(re.split(r"[\s;&|#]", raw, maxsplit=1)[0], variables)


def _expand(word: str, variables: dict[str, str]) -> str:
    """Replace $NAME, ${NAME} and ${NAME:-default}. A variable that is not known stays as it is."""

    def replacement(reference: re.Match[str]) -> str:
        bare_name, braced_name, default = reference.groups()
        name = bare_name or braced_name
        if default is not None:
            return variables.get(name) or default
        return variables.get(name, reference.group())

    return _VARIABLE.sub(replacement, word)[:_MAX_LENGTH]


def _closing_double_quote(raw: str) -> int | None:
    """The offset of the first unescaped double quote after the opening one."""
    offset = raw.find('"', 1)
    while offset > 0 and raw[offset - 1] == "\\":
        offset = raw.find('"', offset + 1)
    return offset if offset > 0 else None
