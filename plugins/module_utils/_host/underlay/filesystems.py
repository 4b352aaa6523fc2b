# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the facts about the space and inode usage of local file systems."""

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
from ..parsing.sections import with_absolute_lines


class Filesystem(TypedDict):
    """One local file system."""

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
    """List the file systems by joining df's tables of space and of inodes on the mount point.

    Raises:
        Missing: The table of space is unavailable. The table of inodes is optional.
    """
    tables = sections_by_name(evidence.text(_COMMAND))
    space_table = tables.get("")  # printed first, without a section header
    if space_table is None:
        raise Missing(f"{_COMMAND} printed no disk usage table", _COMMAND)
    space_rows = evidence.unwrap(_COMMAND, with_absolute_lines(parse_df(space_table.text), space_table), allow_empty=False)
    inode_rows = evidence.parse_section(_COMMAND, tables.get("inodes"), parse_df, allow_empty=False) or []
    inodes_by_mount = {inodes["mount"]: inodes for inodes in inode_rows}
    return [_build_filesystem(space, inodes_by_mount.get(space["mount"])) for space in space_rows]


def _build_filesystem(space: DfRow, inodes: DfRow | None) -> Filesystem:
    """Combine a file system's rows from `df` and, if available, `df -i`, converting its sizes to bytes."""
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
    """One row of df's table. The numbers count blocks of `block_bytes` bytes, or inodes."""

    device: str
    mount: str
    total: int | None
    used: int | None
    available: int | None
    used_ratio: float | None  # 0 to 1, excluding root's reserve as df does; None for a file system without a size
    block_bytes: int | None  # the unit of the sizes, in bytes; None for inodes, or if the heading names no unit


# From the end of the device to the start of the mount point: three sizes and a percentage.
_SIZES = r"\s+(-?[0-9]{1,20}|-|[0-9]{1,7}(?:[.,][0-9]{1,2})?[KMGTPEZY])" * 3 + r"\s+(-|[0-9]{1,4}%)\s+(?=\S)"
_SIZE_COLUMNS = re.compile(rf"(?<=\S){_SIZES}")
_TYPE_AND_SIZE_COLUMNS = re.compile(rf"(?<=\S)\s+\S+{_SIZES}")
_HUMAN_READABLE_SIZE = re.compile(r"([0-9]{1,7}(?:[.,][0-9]{1,2})?)([KMGTPEZY])")
_TYPE_HEADING = re.compile(r"\S+(?: de \S+)? +(?:Type|Typ|Tipo)\b")
_ROUNDING_TOLERANCE = 0.0100001  # df rounds up, so its percentage may exceed the exact ratio by this much
_BLOCKS = re.compile(r"(?:^|\s)([0-9]{1,7})(K)?-")


class _Layout(NamedTuple):
    """The format of df's rows according to the heading: the block size, whether there is a type column, and whether it counts inodes."""

    block_bytes: int | None = None
    has_type_column: bool = False
    counts_inodes: bool = False


def parse_df(text: str) -> Parsed[list[DfRow]]:
    """Parse the output of `df -l -P -k` (space) or `df -l -P -i` (inodes) into one row for each file system, in order.

    The heading may be in any language. Other options work too: without -P, a long device name gets its own line; -T adds a type column; and
    the sizes of -h, such as 5.0G, are converted to an approximate number of bytes.

    Example:
        Filesystem     1024-blocks    Used Available Capacity Mounted on
        /dev/vda1         20511356 8123456  11323344      42% /
    """
    scan = Scan(text)
    filesystems: list[DfRow] = []
    heading: Line | None = None
    layout = _Layout()
    wrapped_device = ""  # a long device name that df printed on a line of its own
    for line, stripped in scan.complete_lines():
        row = wrapped_device + line.text if line.text[0].isspace() else line.text
        wrapped_device = ""
        filesystem = _parse_row(row, layout)
        if filesystem is not None:
            filesystems.append(filesystem)
        elif heading is None and _may_be_heading(line.text):
            heading = line
            layout = _parse_heading(line.text)
        elif heading is not None and len(stripped.split()) == 1:
            wrapped_device = stripped
        else:
            scan.reject(line)
    if not filesystems and heading is not None and not _is_certainly_heading(heading.text):
        # No rows followed, so the supposed heading was probably some other text.
        scan.unparsed.insert(0, unparsed_line(heading))
    return scan.result(filesystems, understood=bool(filesystems))


@memoised
def _may_be_heading(line: str) -> bool:
    """Return whether a line could be df's heading in some language: five or more words, no percentage, and not an error."""
    words = line.split()
    has_percentage = any(word.endswith("%") and word[:-1].isdecimal() for word in words)
    return len(words) >= 5 and not has_percentage and error_message(line) is None


def _is_certainly_heading(line: str) -> bool:
    """Return whether a possible heading is clearly df's.

    This stricter test is for output without rows, because any five words could be a heading in some language.
    """
    return "%" in line or line.startswith("Filesystem")


def _parse_heading(heading: str) -> _Layout:
    """Work out the format of df's rows from its heading."""
    return _Layout(
        block_bytes=_block_bytes(heading),
        has_type_column=_TYPE_HEADING.match(heading) is not None,
        counts_inodes="node" in heading.lower(),  # as in "Inodes"
    )


def _block_bytes(heading: str) -> int | None:
    """Return the block size in bytes from df's heading ("1024-blocks" or "1K-blocks"), or None if it names none."""
    match = _BLOCKS.search(heading)
    if match is None:
        return None
    size, in_kibibytes = match.groups()
    return int(size) * 1024 if in_kibibytes else int(size)


def _parse_row(line: str, layout: _Layout) -> DfRow | None:
    """Parse one row of df's table, or return None if the line is not a row.

    The device and the mount point may both contain spaces, so the numeric columns are found first, and the names are the text on either
    side.
    """
    pattern = _TYPE_AND_SIZE_COLUMNS if layout.has_type_column else _SIZE_COLUMNS
    row = pattern.search(line)
    if row is None:
        return None
    *sizes, percentage = row.groups()
    total, used, available = map(_parse_size, sizes)
    is_human_readable = "".join(sizes).isupper()  # a size has a unit letter, as in "5.0G"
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


def _parse_size(text: str) -> int | None:
    """Parse a size from df: a plain number as it is, a size such as "5.0G" as bytes, and "-" as None."""
    if text.isdigit():
        return int(text)
    match = _HUMAN_READABLE_SIZE.fullmatch(text)
    if match is None:
        return maybe_integer(text)  # a negative number, or "-"
    amount, unit = match.groups()
    unit_bytes = float(1024 ** ("KMGTPEZY".index(unit) + 1))
    return round(float(amount.replace(",", ".")) * unit_bytes)


def _used_ratio(used: int | None, available: int | None, percentage: str) -> float | None:
    """Return the fraction of a file system that is in use (0 to 1), or None if its sizes are unknown or zero.

    The fraction is calculated from the sizes, because df rounds up. The printed percentage, such as "42%", is only used if it is higher
    than rounding can explain.
    """
    if used is None or available is None or used < 0:
        return None
    # Like df, exclude the space reserved for root. Available is negative if root has used some of it.
    usable = used + max(available, 0)
    if usable == 0:
        return None
    calculated = round(used / usable, 6)
    printed = 0.0 if percentage == "-" else min(int(percentage[:-1]), 100) / 100
    return printed if printed - calculated > _ROUNDING_TOLERANCE else calculated
