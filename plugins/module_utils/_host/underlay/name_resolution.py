# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name resolution for the host itself and for the servers in its configuration."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..evidence import COMMAND_NOT_FOUND, Evidence, Missing, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from ..parsing.sections import Section


class Name(TypedDict):
    name: Annotated[str, "The name."]
    own: Annotated[bool, "It is the host's own name."]
    resolves: Annotated[bool | None, "The name resolves on this host; null if the lookup timed out."]
    addresses: Annotated[list[str], "The addresses it resolves to."]


_ADDRESS = re.compile(r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,41}(?:%\S{1,16})?")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}")
_COMMAND = "underlay.names"


@subsystem("names", [_COMMAND])
def build(evidence: Evidence) -> list[Name]:
    """One lookup per section; the first is that of the host's own name."""
    # The exit code reflects the last name. 2 means that it does not resolve, which is a valid result.
    lookups = list(evidence.sections(_COMMAND).values())
    output = evidence.output(_COMMAND)
    if not lookups or output is None or output.exit_code == COMMAND_NOT_FOUND:
        raise Missing(f"{_COMMAND}: getent did not respond")
    if output.truncated:
        # The output ends before the last answer, possibly in the middle of the name.
        lookups.pop()
    if not lookups:
        raise Missing(f"{_COMMAND}: cut off before the first result")
    names = [_name(evidence, lookup, own=index == 0) for index, lookup in enumerate(lookups)]
    if output.state == "timeout" and not output.truncated and not names[-1]["resolves"]:
        names[-1]["resolves"] = None
    return names


def _name(evidence: Evidence, lookup: Section, own: bool) -> Name:
    addresses = evidence.parse_section_if_any(_COMMAND, lookup, parse_getent_hosts) or []
    return Name(name=lookup.name, own=own, resolves=bool(addresses), addresses=list(dict.fromkeys(addresses)))


def parse_getent_hosts(text: str) -> Parsed[list[str]]:
    """`getent hosts NAME …` and `getent ahosts NAME`: what a name resolves to here.

    10.0.0.11       zk1.example.com zk1
    127.0.0.1       STREAM localhost

    Returns the addresses in the tool's order. A name that does not resolve prints nothing (and gives exit code 2).
    """
    scan = Scan(text)
    addresses: list[str] = []
    for line, stripped in scan.complete_lines():
        address, *names = stripped.split()
        if not names or not _ADDRESS.fullmatch(address) or not all(map(_NAME.fullmatch, names)):
            scan.reject(line)
        elif names[0] not in ("DGRAM", "RAW"):  # ahosts repeats each address for every socket type
            addresses.append(address)
    return scan.result(addresses, understood=bool(addresses))
