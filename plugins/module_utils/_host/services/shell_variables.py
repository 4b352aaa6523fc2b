# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse files of shell variables, such as midolman-env.sh, cassandra-env.sh, Quagga's daemons and debian.conf.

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
    """Parse the variable assignments of a shell script into values by name, skipping all other lines.

    Only the first line of a multi-line value is kept. If the text ends inside a quoted value without a newline, that assignment is dropped
    as truncated.
    """
    scan = Scan(text)
    variables: dict[str, str] = {}
    understood = False
    for line, stripped in nonblank(text):
        if stripped.startswith("#"):
            understood = True
        elif assignment := _ASSIGNMENT.fullmatch(line.text[:_MAX_LENGTH]):
            understood = True
            name = assignment.group(1)
            raw_value = assignment.group(2).rstrip()
            if not line.terminated and _has_unclosed_quote(raw_value):
                scan.truncated = True
            else:
                variables[name] = _evaluate(raw_value, variables)
    return scan.result(variables, understood)


def _has_unclosed_quote(raw_value: str) -> bool:
    if raw_value.startswith("'"):
        return "'" not in raw_value[1:]
    return raw_value.startswith('"') and _closing_double_quote(raw_value) is None


def _evaluate(raw_value: str, variables: dict[str, str]) -> str:
    """Evaluate the text after the "=" of a shell assignment: take its first word or quoted string, and expand known variables.

    As in the shell, nothing is expanded inside single quotes.
    """
    if raw_value.startswith("'"):
        return raw_value[1:].partition("'")[0]
    if raw_value.startswith('"'):
        return _expand(raw_value[1 : _closing_double_quote(raw_value)], variables)
    return _expand(re.split(r"[\s;&|]", raw_value, maxsplit=1)[0], variables)


def _expand(word: str, variables: dict[str, str]) -> str:
    """Expand $NAME, ${NAME} and ${NAME:-default}. An unknown variable without a default is left as it is."""

    def replacement(reference: re.Match[str]) -> str:
        bare_name, braced_name, default = reference.groups()
        name = bare_name or braced_name
        if default is not None:
            return variables.get(name) or default
        return variables.get(name, reference.group())

    return _VARIABLE.sub(replacement, word)[:_MAX_LENGTH]


def _closing_double_quote(raw_value: str) -> int | None:
    """Return the offset of the unescaped double quote that closes the one at offset 0, or None if there is none."""
    quoted = re.match(r'"(?:[^"\\]|\\.)*"', raw_value)
    return quoted.end() - 1 if quoted else None
