# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Listening sockets on the host and in the BGP namespaces."""

from __future__ import annotations

from ..annotated import Annotated
from ..evidence import Evidence, Missing, subsystem
from . import listening


class Socket(listening.Socket):
    namespace: Annotated[str | None, "Its BGP namespace; null for the host's own namespace."]


_COMMAND = "underlay.sockets"


@subsystem("sockets", [_COMMAND])
def build(evidence: Evidence) -> list[Socket]:
    """The sockets of all namespaces. Each has a section, and that of the host's own has no name."""
    listings = evidence.sections(_COMMAND)
    evidence.note_error_line(_COMMAND)
    sockets: list[Socket] = []
    any_answered = False
    for namespace, listing in listings.items():
        if not listing.text.strip():
            evidence.note_gap(f"{_COMMAND}: no output for {namespace}")
            continue
        listeners = evidence.parse_section(_COMMAND, listing, listening.parse)
        if listeners is not None:
            any_answered = True
            sockets.extend(Socket(namespace=namespace or None, **listener) for listener in listeners)
    if not any_answered:
        raise Missing(f"{_COMMAND}: neither ss nor netstat answered")
    return sockets
