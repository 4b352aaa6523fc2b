# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name resolution for the host itself and for the servers in its configuration."""

from __future__ import annotations

from typing import Any, Dict, List, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import getent_hosts
from . import _parts
from ._context import Evidence, Missing


class Name(TypedDict):
    name: Annotated[str, "The name."]
    own: Annotated[bool, "It is the host's own name."]
    resolves: Annotated[bool, "The name resolves on this host."]
    addresses: Annotated[list[str], "The addresses it resolves to."]


ITEMS: Tuple[str, ...] = ("underlay.names",)
GROUPS: Tuple[str, ...] = ()

_ITEM = "underlay.names"
_NOT_FOUND = 127


def build(evidence: Evidence) -> List[Dict[str, Any]]:
    """One object per name."""
    # The exit code reflects the last name. 2 means that it does not resolve, which is a valid result.
    parts = _parts.parts(evidence, _ITEM)
    output = evidence.output(_ITEM)
    if not parts or (output is not None and output.exit_code == _NOT_FOUND):
        raise Missing(f"{_ITEM}: getent did not answer")
    found = []
    cut = output is not None and output.truncated
    for place, (name, part) in enumerate(parts.items()):
        if cut and place == len(parts) - 1:
            # The output ends before the answer, possibly in the middle of the name.
            break
        entries = _parts.read(evidence, _ITEM, part, getent_hosts.parse) or []
        addresses = list(dict.fromkeys(entry["address"] for entry in entries))
        found.append({"name": name, "own": place == 0, "resolves": bool(addresses), "addresses": addresses})
    if cut and not found:
        raise Missing(f"{_ITEM}: cut off before the first answer")
    return found
