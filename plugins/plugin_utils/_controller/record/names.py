# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Names of the directories of records, and of hosts, which may be anything: "../../etc", "A" beside "a", 300 characters, any script."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

# Below the 255 bytes that file systems allow, with room for what people put around it.
MAX_LENGTH = 120
_KEPT = frozenset(b"abcdefghijklmnopqrstuvwxyz0123456789_-.")
_OUTER_DOT = re.compile(r"\A\.|\.\Z")
_ESCAPED_BYTE = re.compile(rb"%([0-9a-f]{2})")
_SAFE = re.compile(r"[a-z0-9_%-][a-z0-9_%.~-]*\Z")
# Record names: a timestamp, plus a number if several runs started in the same second.
_RECORD_NAME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d)(?:-(\d+))?")


def safe_name(name: str) -> str:
    """A directory name for `name`: one path component of lower-case ASCII, different for each name on any file system.

    Each byte other than a lower-case letter, a digit, "_", "-" or an inner "." becomes %xx. That includes upper case, because some file
    systems ignore case. Long names are truncated and end in "~" and a hash.
    """
    raw = name.encode("utf-8", "surrogatepass")
    encoded = "".join(chr(byte) if byte in _KEPT else f"%{byte:02x}" for byte in raw)
    encoded = _OUTER_DOT.sub("%2e", encoded)
    if len(encoded) > MAX_LENGTH:
        encoded = f"{encoded[: MAX_LENGTH - 17]}~{hashlib.sha256(raw).hexdigest()[:16]}"
    return encoded or "%"


def is_safe(directory: str) -> bool:
    """Whether safe_name() could have returned `directory`: a single component that cannot escape its parent."""
    return bool(_SAFE.match(directory)) and len(directory) <= MAX_LENGTH


def name_of(directory: str) -> str:
    """The inverse of safe_name(). A truncated name gives its remaining prefix."""
    if directory == "%":
        return ""
    encoded, _tilde, _hash = directory.partition("~")
    raw = _ESCAPED_BYTE.sub(lambda match: bytes([int(match[1], 16)]), encoded.encode("ascii", "replace"))
    return raw.decode("utf-8", "replace")


def records_in(directory: Path) -> list[Path]:
    """The records that runs have left in a directory, oldest first. Renamed ones and links don't count."""
    records = []
    for manifest in directory.glob("*/manifest.json"):
        path = manifest.parent
        match = _RECORD_NAME.fullmatch(path.name)
        if match and not path.is_symlink():
            timestamp, number = match.groups(default="1")
            records.append((timestamp, int(number), path))
    return [path for _timestamp, _number, path in sorted(records)]
