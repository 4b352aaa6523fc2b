# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kernel's table of tracked connections."""

from __future__ import annotations

from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, NotApplicable, share, subsystem
from . import conntrack
from .kernel_files import RESOURCES, read_resources


class Conntrack(TypedDict):
    """The conntrack table; not applicable without connection tracking."""

    count: Annotated[int | None, "Connections in the table (count)."]
    limit: Annotated[int | None, "The table's capacity (count)."]
    used_ratio: Annotated[float | None, "The share of the table in use (0 to 1)."]


_DIRECTORY = "/proc/sys/net/netfilter/"


@subsystem("conntrack", [RESOURCES])
def build(evidence: Evidence) -> Conntrack:
    """The table's size and limit, from the netfilter sysctls."""
    files = read_resources(evidence)
    text = "".join(f"{path}:{value}" for path, value in files.items() if path.startswith(_DIRECTORY))
    if not text:
        raise NotApplicable("the host tracks no connections")
    table = evidence.take(RESOURCES, conntrack.parse(text), empty_is_known=False)
    return Conntrack(count=table["count"], limit=table["limit"], used_ratio=share(table["count"], table["limit"]))
