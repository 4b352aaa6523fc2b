# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find out how a host resolves its own name and the names of the servers in its configuration."""

from __future__ import annotations

import re
from typing import TypedDict

from ..annotated import Annotated
from ..collector.command import COMMAND_NOT_FOUND
from ..evidence import FINISHED, Evidence, Missing, subsystem
from ..parsing.lines import Scan
from ..parsing.parsed import Parsed
from ..parsing.sections import Section


class Name(TypedDict):
    """The result of looking up one host name."""

    name: Annotated[str, "The name."]
    own: Annotated[bool, "It is the host's own name."]
    resolves: Annotated[bool | None, "The name resolves on this host; null if the lookup timed out."]
    addresses: Annotated[list[str], "The addresses it resolves to."]


_ADDRESS = re.compile(r"[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,41}(?:%\S{1,16})?")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}")
_COMMAND = "underlay.names"


@subsystem("names", [_COMMAND])
def build(evidence: Evidence) -> list[Name]:
    """List the results of the host's name lookups.

    The output has one section per name. The first is the host's own name.

    Raises:
        Missing: getent is missing, or the output has no complete lookup.
    """
    # sections() accepts any exit code. That matters because getent exits with 2 if the last name does not resolve, a valid result.
    lookups = list(evidence.sections(_COMMAND).values())
    output = evidence.output(_COMMAND)
    if not lookups or output is None or output.exit_code == COMMAND_NOT_FOUND:
        raise Missing(f"{_COMMAND}: getent did not respond", _COMMAND)
    if output.truncated:
        # The output ends before the last result, possibly in the middle of the name.
        lookups.pop()
    if not lookups:
        raise Missing(f"{_COMMAND}: cut off before the first result", _COMMAND)
    names = [_lookup_result(evidence, lookup, is_own_hostname=index == 0) for index, lookup in enumerate(lookups)]
    if output.state not in FINISHED and not output.truncated and not names[-1]["resolves"]:
        # The last lookup was still running, so its result is unknown.
        names[-1]["resolves"] = None
    return names


def _lookup_result(evidence: Evidence, lookup: Section, is_own_hostname: bool) -> Name:
    """Build the result of one lookup from its section of getent output, whose title is the name that was looked up."""
    addresses = evidence.parse_nonblank_section(_COMMAND, lookup, parse_getent_hosts) or []
    return Name(name=lookup.name, own=is_own_hostname, resolves=bool(addresses), addresses=list(dict.fromkeys(addresses)))


def parse_getent_hosts(text: str) -> Parsed[list[str]]:
    """Parse `getent hosts NAME …` or `getent ahosts NAME` into a list of addresses, in the order printed.

    Example input:
        10.0.0.11       zk1.example.com zk1
        127.0.0.1       STREAM localhost

    For a name that does not resolve, getent prints nothing and exits with 2.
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
