# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the output of read_nsdb.py into the text that a record keeps (docs/internals/architecture.md). Only used on the controller.

The reader prints as it reads, so that it need not hold the topology. It compresses, because Ansible's SSH connection takes quadratic time
for a long output. Each line of this journal is a zlib-compressed, base64-encoded block of entries of the form

    SECTION <tab> KEY <tab> JSON

A later entry replaces an earlier one with the same section and key, and one without JSON deletes it. The section "reading" is the header.
"""

from __future__ import annotations

import base64
import json
import re
import zlib
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from .command import Output

MAX_BYTES = 1_000_000_000  # after decompression, so that a host cannot fill the controller's memory
_NODES_PER_LINE = 100
_HEADER_SECTION = "reading"
_HEADER_KEY = ""
_HEADER = re.compile(r"### reading\n(.*)")


def unpack(output: Output) -> Output:
    """Return a copy of read_nsdb.py's output in which the compressed journal is replaced by plain text.

    The text starts with the JSON header, in the section "### reading". A section for each kind of ZooKeeper node follows, with the last
    version of every node, sorted by key. Without a header, the text is empty. Decoding stops at a damaged block, and the result is then
    marked as truncated.
    """
    sections: defaultdict[str, dict[str, str]] = defaultdict(dict)
    is_damaged = False
    try:
        for section, key, text in _decode_entries(output.stdout):
            sections[section][key] = text
    except (ValueError, zlib.error):
        is_damaged = True
    header = sections.pop(_HEADER_SECTION, {}).get(_HEADER_KEY)
    lines = []
    if header:
        lines = ["### reading\n", f"{header}\n"]
        # Every kind of node that the header counts gets a section even if it has no entries, and so does "changes".
        announced_kinds = _announced_counts(_parse_header(header))
        section_names = dict.fromkeys([*announced_kinds, *sections, "changes"])
        for name in section_names:
            lines += _section_lines(name, sections.pop(name, {}))
    return replace(output, stdout="".join(lines), truncated=output.truncated or is_damaged)


def header_of(unpacked: Output) -> dict[str, Any]:
    """Return the JSON header from a result of unpack(), or an empty dict if it is missing or malformed."""
    match = _HEADER.match(unpacked.stdout)
    return _parse_header(match[1]) if match else {}


def count_listed(unpacked: Output) -> int:
    """Return the total number of ZooKeeper nodes that the header announces, given a result of unpack()."""
    return sum(_announced_counts(header_of(unpacked)).values())


def _decode_entries(journal: str) -> Iterator[list[str]]:
    """Decompress the journal, which has one block per line, and yield [section, key, JSON text] for each entry.

    Raises:
        ValueError: A block is truncated or badly encoded, or the decompressed total exceeds MAX_BYTES.
        zlib.error: A block's compressed data is corrupt.
    """
    bytes_left = MAX_BYTES
    for line in journal.splitlines():
        inflater = zlib.decompressobj()
        block = inflater.decompress(base64.b64decode(line), bytes_left + 1)
        bytes_left -= len(block)
        if bytes_left < 0 or not inflater.eof:
            raise ValueError("the block is cut")
        for entry in block.decode("utf-8").split("\n"):
            yield entry.split("\t")


def _parse_header(header: str) -> dict[str, Any]:
    """Parse the journal's JSON header, or return an empty dict if it is malformed."""
    try:
        return dict(json.loads(header))
    except (ValueError, TypeError, RecursionError):
        return {}


def _announced_counts(header: dict[str, Any]) -> dict[str, int]:
    """Return the number of ZooKeeper nodes of each kind that the journal's header announces, ignoring malformed counts."""
    counts = header.get("listed")
    if not isinstance(counts, dict):
        return {}
    return {kind: count for kind, count in counts.items() if isinstance(count, int)}


def _section_lines(name: str, json_by_key: dict[str, str]) -> Iterator[str]:
    """Yield a section's heading, and then its nodes in key order as one JSON array per line.

    A node with empty text was deleted by a later journal entry and is left out.
    """
    nodes = [json_by_key[key] for key in sorted(json_by_key) if json_by_key[key]]
    yield f"### {name}\n"
    for start in range(0, len(nodes), _NODES_PER_LINE):
        yield f"[{','.join(nodes[start : start + _NODES_PER_LINE])}]\n"
