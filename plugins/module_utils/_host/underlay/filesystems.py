# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Local file systems: space and inodes."""

from __future__ import annotations

from typing import (
    TypedDict,
)

from ..annotated import Annotated
from ..evidence import Evidence, Missing, sections_by_name, subsystem
from ..parsing.sections import placed
from . import df


class Filesystem(TypedDict):
    device: Annotated[str, "The device or file system type."]
    mount: Annotated[str, "The mount point."]
    size_bytes: Annotated[int | None, "Its size, in bytes."]
    available_bytes: Annotated[int | None, "Space available to ordinary users, in bytes; negative when root has used some of its reserve."]
    used_ratio: Annotated[float | None, "The fraction of non-reserved space in use (0 to 1); null for a file system without a size."]
    inodes_used_ratio: Annotated[float | None, "The share of inodes in use (0 to 1); null if inodes are unlimited."]


_COMMAND = "underlay.filesystems"


_KIBIBYTE = 1024  # the requested unit, used if the heading has none


@subsystem("filesystems", [_COMMAND])
def build(evidence: Evidence) -> list[Filesystem]:
    """Join df's table of space with its table of inodes, by mount point."""
    tables = sections_by_name(evidence.text(_COMMAND))
    space_table = tables.get("")
    if space_table is None:
        raise Missing(f"{_COMMAND} printed no disk usage table")
    space_rows = evidence.take(_COMMAND, placed(df.parse(space_table.text), space_table), empty_is_known=False)
    inode_rows: list[df.FileSystem] = []
    if "inodes" in tables:
        inode_rows = evidence.parse_section(_COMMAND, tables["inodes"], df.parse, empty_is_known=False) or []
    inodes_by_mount = {inodes["mount"]: inodes for inodes in inode_rows}
    return [_filesystem(space, inodes_by_mount.get(space["mount"])) for space in space_rows]


def _filesystem(space: df.FileSystem, inodes: df.FileSystem | None) -> Filesystem:
    block_bytes = space["block_bytes"] or _KIBIBYTE
    return Filesystem(
        device=space["device"],
        mount=space["mount"],
        size_bytes=_in_bytes(space["total"], block_bytes),
        available_bytes=_in_bytes(space["available"], block_bytes),
        used_ratio=space["used_ratio"],
        inodes_used_ratio=inodes["used_ratio"] if inodes else None,
    )


def _in_bytes(blocks: int | None, block_bytes: int) -> int | None:
    return None if blocks is None else blocks * block_bytes
