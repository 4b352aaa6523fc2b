# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Listening sockets on the host and in the BGP namespaces."""

from __future__ import annotations

from typing import Any, Dict, List, Tuple

from ..annotated import Annotated
from ..parsers import listening
from . import _parts
from ._context import Evidence, Missing, first_line


class Socket(listening.Socket):
    namespace: Annotated[str | None, "Its BGP namespace; null for the host's own namespace."]


ITEMS: Tuple[str, ...] = ("underlay.sockets",)
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.sockets"


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object per socket."""
    found: List[Dict[str, Any]] = []
    anything = False
    parts = _parts.parts(evidence, _ITEM)
    output = evidence.output(_ITEM)
    complaint = first_line(output.stderr) if output is not None else ""
    if complaint:
        evidence.note_missing(f"{_ITEM}: {complaint}")
    for name, part in parts.items():
        if not part.text.strip():
            evidence.note_missing(f"{_ITEM}: no output for {name}")
        sockets = _parts.read(evidence, _ITEM, part, listening.parse)
        if sockets is not None:
            anything = True
            found.extend({"namespace": name or None, **socket} for socket in sockets)
    if not anything:
        raise Missing(f"{_ITEM}: neither ss nor netstat answered")
    return found
