# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kernel's table of tracked connections."""

from __future__ import annotations

from typing import Any, Dict, Tuple, TypedDict

from ..annotated import Annotated
from ..parsers import conntrack
from . import _parts
from ._context import Evidence, NotApplicable


class Conntrack(TypedDict):
    """The conntrack table; not applicable without connection tracking."""

    count: Annotated[int | None, "Connections in the table (count)."]
    limit: Annotated[int | None, "The table's capacity (count)."]
    used_ratio: Annotated[float | None, "The share of the table in use (0 to 1)."]


ITEMS: Tuple[str, ...] = ("underlay.resources",)
GROUPS: Tuple[str, ...] = ()

_DIRECTORY = "/proc/sys/net/netfilter/"


def build(evidence: Evidence) -> Dict[str, Any]:
    """One object."""
    files = _parts.resources(evidence)
    text = "".join(f"{path}:{value}" for path, value in files.items() if path.startswith(_DIRECTORY))
    if not text:
        raise NotApplicable("the host tracks no connections")
    table = evidence.take("underlay.resources", conntrack.parse(text), empty_is_known=False)
    count, limit = table["count"], table["limit"]
    return {"count": count, "limit": limit, "used_ratio": round(count / limit, 6) if count is not None and limit else None}
