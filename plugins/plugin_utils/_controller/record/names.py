# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Map host names to safe directory names, and recognise record directories by name.

An inventory name may be anything: "../../etc", "A" alongside "a", 300 characters long, or in any alphabet.
"""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

# Below the 255 bytes that file systems allow, leaving space for any prefix or suffix that users add.
MAX_LENGTH = 120
_UNESCAPED_BYTES = frozenset(b"abcdefghijklmnopqrstuvwxyz0123456789_-.")
_OUTER_DOT = re.compile(r"\A\.|\.\Z")
_ESCAPED_BYTE = re.compile(rb"%([0-9a-f]{2})")
_SAFE = re.compile(r"[a-z0-9_%-][a-z0-9_%.~-]*\Z")
# Record names: a timestamp, plus a number if several runs started in the same second.
_RECORD_NAME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d)(?:-(\d+))?")


def safe_name(name: str) -> str:
    """Encode a name as a single lower-case ASCII path component that is unique on any file system.

    Each byte other than a lower-case letter, a digit, "_", "-" or an inner "." becomes %xx, so "Gw/1" gives "%47w%2f1". Upper case is
    escaped because some file systems ignore case. Long names are truncated and end in "~" and a hash. The empty name becomes "%".
    """
    raw = name.encode("utf-8", "surrogatepass")
    encoded = "".join(chr(byte) if byte in _UNESCAPED_BYTES else f"%{byte:02x}" for byte in raw)
    encoded = _OUTER_DOT.sub("%2e", encoded)
    if len(encoded) > MAX_LENGTH:
        encoded = f"{encoded[: MAX_LENGTH - 17]}~{hashlib.sha256(raw).hexdigest()[:16]}"
    return encoded or "%"


def is_safe(directory: str) -> bool:
    """Return whether `directory` looks like a result of safe_name(): a single path component that cannot escape its parent."""
    return bool(_SAFE.match(directory)) and len(directory) <= MAX_LENGTH


def name_of(directory: str) -> str:
    """Decode a directory name made by safe_name(), recovering only the beginning if the name was truncated."""
    if directory == "%":
        return ""
    encoded, _tilde, _hash = directory.partition("~")
    raw = _ESCAPED_BYTE.sub(lambda match: bytes([int(match[1], 16)]), encoded.encode("ascii", "replace"))
    return raw.decode("utf-8", "replace")


def time_in_name(record: Path) -> str:
    """Return the local time at which a run created a record, such as "2026-11-22T03-14-07", or "" if it has been renamed."""
    match = _RECORD_NAME.fullmatch(record.name)
    return match[1] if match else ""


def records_in(directory: Path) -> list[Path]:
    """Return the paths of the records that runs have created in a directory, oldest first.

    Only names such as "2026-11-22T03-14-07" or "2026-11-22T03-14-07-2" count, so renamed records are ignored. So are symbolic links.
    """
    records = []
    for manifest in directory.glob("*/manifest.json"):
        path = manifest.parent
        match = _RECORD_NAME.fullmatch(path.name)
        if match and not path.is_symlink():
            timestamp, number = match.groups(default="1")
            records.append((timestamp, int(number), path))
    return [path for _timestamp, _number, path in sorted(records)]
