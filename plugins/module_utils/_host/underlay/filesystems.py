# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Local file systems: space and inodes."""

from __future__ import annotations

import re
from typing import NamedTuple, TypedDict

from ..annotated import Annotated
from ..evidence import Evidence, Missing, sections_by_name, subsystem
from ..parsing.errors import error_message
from ..parsing.lines import Line, Scan, unparsed_line
from ..parsing.memo import memoised
from ..parsing.numbers import maybe_integer
from ..parsing.parsed import Parsed
from ..parsing.sections import placed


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
    space_rows = evidence.take(_COMMAND, placed(parse_df(space_table.text), space_table), empty_is_known=False)
    inode_rows = evidence.parse_section(_COMMAND, tables.get("inodes"), parse_df, empty_is_known=False) or []
    inodes_by_mount = {inodes["mount"]: inodes for inodes in inode_rows}
    return [_filesystem(space, inodes_by_mount.get(space["mount"])) for space in space_rows]


def _filesystem(space: DfRow, inodes: DfRow | None) -> Filesystem:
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


class DfRow(TypedDict):
    """One line of the table; the numbers are in the unit of the heading (`block_bytes`), or inodes."""

    device: str
    mount: str
    total: int | None
    used: int | None
    available: int | None
    used_ratio: float | None  # of what ordinary users may use, as df's percentage; None for a file system without a size
    block_bytes: int | None  # bytes of one unit by the heading; None for inodes or another heading


# From the end of the device to the start of the mount point: three sizes and a percentage.
_SIZES = r"\s+(-?[0-9]{1,20}|-|[0-9]{1,7}(?:[.,][0-9]{1,2})?[KMGTPEZY])" * 3 + r"\s+(-|[0-9]{1,4}%)\s+(?=\S)"
_ROW = re.compile(rf"(?<=\S){_SIZES}")
_TYPED_ROW = re.compile(rf"(?<=\S)\s+\S+{_SIZES}")
_HUMAN = re.compile(r"([0-9]{1,7}(?:[.,][0-9]{1,2})?)([KMGTPEZY])")
_TYPE = re.compile(r"\S+(?: de \S+)? +(?:Type|Typ|Tipo)\b")
_ROUNDED = 0.0100001  # by how much a percentage may be above the numbers beside it
_BLOCKS = re.compile(r"(?:^|\s)([0-9]{1,7})(K)?-")


class _Layout(NamedTuple):
    """What the heading says about the rows below it."""

    block_bytes: int | None = None
    has_type: bool = False
    counts_inodes: bool = False


def parse_df(text: str) -> Parsed[list[DfRow]]:
    """`df -l -P -k` and `df -l -P -i`: file systems with their space or their inodes.

        Filesystem     1024-blocks    Used Available Capacity Mounted on
        /dev/vda1         20511356 8123456  11323344      42% /

    The heading may be in any language. Without -P, a long device name gets its own line. -T adds a type column. Human-readable sizes (-h:
    5.0G) are converted to bytes, and remain approximate.

    Returns the file systems in the tool's order.
    """
    scan = Scan(text)
    filesystems: list[DfRow] = []
    heading: Line | None = None
    layout = _Layout()
    wrapped_device = ""  # a name that stood on a line of its own
    for line, stripped in scan.complete_lines():
        row = wrapped_device + line.text if line.text[0].isspace() else line.text
        wrapped_device = ""
        filesystem = _df_row(row, layout)
        if filesystem is not None:
            filesystems.append(filesystem)
        elif heading is None and _is_heading(line.text):
            heading = line
            layout = _layout(line.text)
        elif heading is not None and len(stripped.split()) == 1:
            wrapped_device = stripped
        else:
            scan.reject(line)
    if not filesystems and heading is not None and not _is_certainly_heading(heading.text):
        scan.unparsed.insert(0, unparsed_line(heading))
    return scan.result(filesystems, understood=bool(filesystems))


@memoised
def _is_heading(line: str) -> bool:
    """Whether a line may be the heading: it has at least five words and no percentage, and is not an error message."""
    words = line.split()
    has_percentage = any(word.endswith("%") and word[:-1].isdecimal() for word in words)
    return len(words) >= 5 and not has_percentage and error_message(line) is None


def _is_certainly_heading(line: str) -> bool:
    """A stricter test than _is_heading(), for output without rows: any five words could be a heading in some language."""
    return "%" in line or line.startswith("Filesystem")


def _layout(heading: str) -> _Layout:
    return _Layout(block_bytes=_block_bytes(heading), has_type=_TYPE.match(heading) is not None, counts_inodes="node" in heading.lower())


def _block_bytes(heading: str) -> int | None:
    match = _BLOCKS.search(heading)
    if match is None:
        return None
    size, in_kibibytes = match.groups()
    return int(size) * 1024 if in_kibibytes else int(size)


def _df_row(line: str, layout: _Layout) -> DfRow | None:
    """Read a line from its percentage outwards, because both names may hold blanks."""
    pattern = _TYPED_ROW if layout.has_type else _ROW
    row = pattern.search(line)
    if row is None:
        return None
    *sizes, percentage = row.groups()
    total, used, available = map(_size, sizes)
    is_human_readable = "".join(sizes).isupper()
    block_bytes = 1 if is_human_readable else layout.block_bytes
    return {
        "device": line[: row.start()].lstrip(),
        "mount": line[row.end() :].rstrip(),
        "total": total,
        "used": used,
        "available": available,
        "used_ratio": _used_ratio(used, available, percentage),
        "block_bytes": None if layout.counts_inodes else block_bytes,
    }


def _size(text: str) -> int | None:
    """A number as printed, or the bytes of a human-readable size; None for "-"."""
    if text.isdigit():
        return int(text)
    match = _HUMAN.fullmatch(text)
    if match is None:
        return maybe_integer(text)
    amount, unit = match.groups()
    unit_bytes = float(1024 ** ("KMGTPEZY".index(unit) + 1))
    return round(float(amount.replace(",", ".")) * unit_bytes)


def _used_ratio(used: int | None, available: int | None, percentage: str) -> float | None:
    """Calculate usage from the sizes, because df rounds its percentage up. If the two conflict, use the higher one."""
    if used is None or available is None or used < 0:
        return None
    # Like df, exclude the space reserved for root. Available is negative if root has used some of it.
    usable = used + max(available, 0)
    if usable == 0:
        return None
    calculated = round(used / usable, 6)
    printed = 0.0 if percentage == "-" else min(int(percentage[:-1]), 100) / 100
    return printed if printed - calculated > _ROUNDED else calculated
