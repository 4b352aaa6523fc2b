# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Split the output of `grep -H` into the contents of its files.

/proc/stat:cpu  426223 76 85118 464734
/sys/class/net/eth0/carrier_changes:2
"""

from __future__ import annotations

import re

from .memo import memoised
from .sections import without_codes

_LINES_OF_ONE_FILE = re.compile(r"\n(/[^:\n]{1,300}):(.*(?:\n\1:.*)*)(?=\n)")  # consecutive lines with one path


@memoised
def files(text: str) -> dict[str, str]:
    """Split `grep -H` output ("PATH:LINE") into each file's text, keyed by absolute path.

    An unterminated last line may be truncated, so it is dropped.
    """
    if "\r" in text:
        text = "\n".join(line.rstrip("\r") for line in text.split("\n"))
    blocks_by_path: dict[str, list[str]] = {}
    for path, lines in _LINES_OF_ONE_FILE.findall("\n" + without_codes(text)):
        # The pattern has only removed the "PATH:" prefix from the first of these consecutive lines.
        blocks_by_path.setdefault(path, []).append(lines.replace(f"\n{path}:", "\n"))
    return {path: "\n".join(blocks) + "\n" for path, blocks in blocks_by_path.items()}
