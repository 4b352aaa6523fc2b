# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse midolman.conf and midonet.conf as MidoNet does, which is with HierarchicalINIConfiguration of Apache Commons.

[zookeeper]
zookeeper_hosts = 10.0.0.1:2181  # a comment
root_key : "/midonet/v1"
"""

from __future__ import annotations

import re

from ..parsing.errors import error_message
from ..parsing.lines import Scan, nonblank
from ..parsing.memo import memoised
from ..parsing.parsed import Parsed

_SETTING = re.compile(r"([^=:]*)[=:]\s*(.*)")
# Whatever follows a quoted value is ignored. Elsewhere a comment needs a blank before it.
_VALUE = re.compile(r"""(["'])(?P<quoted>.*?)(?:\1|$)|(?P<bare>.*?)(?:\s[#;]|$)""")
_MAX_LINE_LENGTH = 4096
_MAX_SERVER_LENGTH = 260


@memoised
def parse(text: str) -> Parsed[dict[str, str]]:
    """Parse a MidoNet configuration file into its values by section and name, such as "zookeeper.root_key".

    If a name is set twice, the first value wins. MidoNet ignores what stands before the first section.
    """
    scan = Scan(text)
    values: dict[str, str] = {}
    section = ""
    understood = False
    remaining = ((line, stripped[:_MAX_LINE_LENGTH]) for line, stripped in nonblank(text))
    for line, stripped in remaining:
        if stripped[0] in "#;":
            understood = True
        elif stripped[0] + stripped[-1] == "[]":
            section, understood = stripped[1:-1], True
        elif section and (setting := _SETTING.fullmatch(stripped)):
            value = _parse_value(setting[2])
            while value == "\\" or value.endswith((" \\", "\t\\")):
                value = value[:-1].rstrip() + _parse_value(next(remaining, (line, ""))[1])
            values.setdefault(f"{section}.{setting[1].rstrip()}", value)
        elif error := error_message(stripped):
            scan.note_error(error)
        else:
            scan.reject(line)
    return scan.result(values, understood)


def _parse_value(text: str) -> str:
    match = _VALUE.match(text)
    return (match["quoted"] or match["bare"] or "").strip() if match else ""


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
