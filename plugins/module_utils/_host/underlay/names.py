# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name resolution for the host itself and for the servers in its configuration."""

from __future__ import annotations

from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import COMMAND_NOT_FOUND, Evidence, Missing, subsystem
from ..parsing.sections import Section
from . import getent_hosts


class Name(TypedDict):
    name: Annotated[str, "The name."]
    own: Annotated[bool, "It is the host's own name."]
    resolves: Annotated[bool | None, "The name resolves on this host; null if the lookup timed out."]
    addresses: Annotated[list[str], "The addresses it resolves to."]


_COMMAND = "underlay.names"


@subsystem("names", [_COMMAND])
def build(evidence: Evidence) -> list[Name]:
    """One lookup per section; the first is that of the host's own name."""
    # The exit code reflects the last name. 2 means that it does not resolve, which is a valid result.
    lookups = list(evidence.sections(_COMMAND).values())
    output = evidence.output(_COMMAND)
    if not lookups or output is None or output.exit_code == COMMAND_NOT_FOUND:
        raise Missing(f"{_COMMAND}: getent did not answer")
    if output.truncated:
        # The output ends before the last answer, possibly in the middle of the name.
        lookups.pop()
    if not lookups:
        raise Missing(f"{_COMMAND}: cut off before the first answer")
    names = [_name(evidence, lookup, own=index == 0) for index, lookup in enumerate(lookups)]
    if output.state == "timeout" and not output.truncated and not names[-1]["resolves"]:
        names[-1]["resolves"] = None
    return names


def _name(evidence: Evidence, lookup: Section, own: bool) -> Name:
    entries = evidence.parse_section_if_any(_COMMAND, lookup, getent_hosts.parse) or []
    addresses = list(dict.fromkeys(entry["address"] for entry in entries))
    return Name(name=lookup.name, own=own, resolves=bool(addresses), addresses=addresses)
