# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn the output of read_nsdb.py into the text that a record keeps (docs/internals/topology-code.md). Only used on the controller.

The reader prints as it reads, so that it need not hold the topology. It compresses, because Ansible's SSH connection takes quadratic time
for a long output. Each line is a block, in base64 of zlib, with entries of the form

    SECTION <tab> KEY <tab> JSON

A later entry replaces an earlier one with the same section and key, and one without JSON withdraws it. The section "reading" is the header.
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

MAX_BYTES = 1_000_000_000  # unpacked; a host must not be able to fill the controller's memory
_PER_LINE = 100
_HEADER = re.compile(r"### reading\n(.*)")


def unpack(output: Output) -> Output:
    """The output with the last version of each node, by kind and in the order of their keys. It is truncated at a damaged block."""
    sections: defaultdict[str, dict[str, str]] = defaultdict(dict)
    is_cut = False
    try:
        for section, key, text in _entries(output.stdout):
            sections[section][key] = text
    except (ValueError, zlib.error):
        is_cut = True
    header = sections.pop("reading", {}).get("")
    lines = []
    if header:
        lines = ["### reading\n", f"{header}\n"]
        for name in dict.fromkeys([*_listed(_decoded(header)), *sections, "changes"]):
            lines += _section_lines(name, sections.pop(name, {}))
    return replace(output, stdout="".join(lines), truncated=output.truncated or is_cut)


def header_of(unpacked: Output) -> dict[str, Any]:
    """The JSON header of an unpacked output; empty if it is missing or malformed."""
    match = _HEADER.match(unpacked.stdout)
    return _decoded(match[1]) if match else {}


def count_listed(unpacked: Output) -> int:
    """How many nodes the header announces."""
    return sum(_listed(header_of(unpacked)).values())


def _entries(journal: str) -> Iterator[list[str]]:
    """Yield [section, key, JSON] per entry. Raises ValueError or zlib.error at a block that is cut, malformed or beyond MAX_BYTES."""
    bytes_left = MAX_BYTES
    for line in journal.splitlines():
        inflater = zlib.decompressobj()
        block = inflater.decompress(base64.b64decode(line), bytes_left + 1)
        bytes_left -= len(block)
        if bytes_left < 0 or not inflater.eof:
            raise ValueError("the block is cut")
        yield from (entry.split("\t") for entry in block.decode("utf-8").split("\n"))


def _decoded(header: str) -> dict[str, Any]:
    try:
        return dict(json.loads(header))
    except (ValueError, TypeError, RecursionError):
        return {}


def _listed(header: dict[str, Any]) -> dict[str, int]:
    """The number of nodes by kind."""
    counts = header.get("listed")
    return {kind: count for kind, count in counts.items() if isinstance(count, int)} if isinstance(counts, dict) else {}


def _section_lines(name: str, by_key: dict[str, str]) -> Iterator[str]:
    nodes = [by_key[key] for key in sorted(by_key) if by_key[key]]
    yield f"### {name}\n"
    for start in range(0, len(nodes), _PER_LINE):
        yield f"[{','.join(nodes[start : start + _PER_LINE])}]\n"
