# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse midolman.conf and midonet.conf, either in INI format or with the nested blocks and dotted keys that mn-conf accepts.

[zookeeper]                                  zookeeper {
zookeeper_hosts = 10.0.0.1:2181                zookeeper_hosts = "10.0.0.1:2181"
root_key = /midonet/v1                       }
                                             cassandra.servers : "10.0.0.7"
"""

from __future__ import annotations

import re

from ..parsing.errors import error_message
from ..parsing.lines import Scan, lines, outcome, strip_ansi
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed
from ..parsing.strings import split_commas, unquote

_NAME = r'"?([A-Za-z0-9_][A-Za-z0-9_.-]{0,150})"?'
_SECTION = re.compile(r"\[\s*([A-Za-z0-9_.-]{1,150})\s*\]")
_BLOCK_START = re.compile(_NAME + r"\s*[:=]?\s*\{")
_BLOCK_END = re.compile(r"\}\s*,?")
_ASSIGN = re.compile(_NAME + r"\s*(?:[:=]|\+=)\s*(.*)")
_COMMENT = ("#", ";", "//")
_MAX_LINE_LENGTH = 4096
_MAX_SERVER_LENGTH = 260
# Real files nest three levels deep. Without a limit, dotted names would grow with the input.
_MAX_DEPTH = 32


@memoised
def parse(text: str) -> Parsed[dict[str, str]]:
    """Parse a MidoNet configuration file into its values by dotted name, such as "zookeeper.root_key".

    If a name is set twice, the last value wins. The last line does not need a newline.
    """
    scan = Scan(text)
    reader = _Reader()
    understood = False
    for line in lines(text):
        stripped = line.text[:_MAX_LINE_LENGTH].strip()
        if not stripped:
            continue
        if stripped.startswith(_COMMENT) or reader.read_structure(stripped):
            understood = True
        elif reader.is_at_top_level() and (error := error_message(stripped)):
            # An error message ("program: …") looks like a setting outside any section.
            scan.note_error(error)
        elif reader.read_setting(stripped):
            understood = True
        else:
            scan.reject(line)
    # Without any setting in a section or block, the whole text may be an error message.
    has_dotted_name = any("." in name for name in reader.values)
    if not has_dotted_name and error_message(strip_ansi(text)):
        return outcome(text, {}, understood=False, unparsed=[], error=scan.error)
    return scan.result(reader.values, understood)


class _Reader:
    """The parser's state: the current section, the open blocks and the values read so far."""

    def __init__(self) -> None:
        self.values: dict[str, str] = {}
        self._section = ""
        self._blocks: list[str] = []

    def is_at_top_level(self) -> bool:
        """Return whether the next line is outside any section or block."""
        return not self._section and not self._blocks

    def read_structure(self, line: str) -> bool:
        """Track a "[section]" heading, or the start or end of a "name { … }" block, and return whether the line is one of these."""
        if section := _SECTION.fullmatch(line):
            self._section = section.group(1)
            self._blocks = []
        elif block := _BLOCK_START.fullmatch(line):
            self._blocks.append(block.group(1))
        elif self._blocks and _BLOCK_END.fullmatch(line):
            self._blocks.pop()
        else:
            return False
        return True

    def read_setting(self, line: str) -> bool:
        """Store a "name = value" line under its full dotted name, and return whether the line was understood.

        An include is accepted but not followed. A setting that is nested too deeply is rejected.
        """
        assignment = _ASSIGN.fullmatch(line)
        if assignment is None:
            return line.startswith("include ")
        if len(self._blocks) > _MAX_DEPTH:
            return False
        name, value = assignment.groups()
        path = filter(None, [self._section, *self._blocks, name])
        self.values[".".join(path)] = _parse_value(value)
        return True


def _parse_value(text: str) -> str:
    """Strip a value's quotes and trailing comma, and flatten a list such as ["a", "b"] to "a,b"."""
    value = text.strip().rstrip(",").rstrip()
    if value.startswith("[") and value.endswith("]"):
        elements = split_commas(value.replace("[", "").replace("]", ""))
        return ",".join(map(_parse_value, elements))
    return unquote(value)


def servers(value: str, port: int) -> list[str]:
    """Split a comma-separated server list into "host:port" entries, with `port` as the default.

    For example, "10.0.0.1, zk2:2182/midonet" with port 2181 gives ["10.0.0.1:2181", "zk2:2182"]. Entries that are empty, contain spaces or
    are too long for a host name are skipped.
    """
    endpoints = []
    for entry in value.split(","):
        server = entry.partition("/")[0].strip()
        is_one_word = len(server.split()) == 1
        if is_one_word and len(server) <= _MAX_SERVER_LENGTH:
            endpoints.append(_with_port(server, port))
    return endpoints


def _with_port(server: str, default_port: int) -> str:
    """Append the default port unless the server already has one, putting a bare IPv6 address in brackets."""
    ends_in_number = server.rpartition(":")[2].isdecimal()
    has_port_separator = server.count(":") == 1 or "]:" in server  # "host:port" or "[IPv6]:port"
    if ends_in_number and has_port_separator:
        return server
    is_bare_ipv6 = ":" in server and "[" not in server
    if is_bare_ipv6:
        return f"[{server}]:{default_port}"
    return f"{server}:{default_port}"
