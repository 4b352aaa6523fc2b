# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Map host names to safe directory names, and list the records in a directory in the order of their runs.

An inventory name may be anything: "../../etc", "A" alongside "a", 300 characters long, or in any alphabet.
"""

from __future__ import annotations

import hashlib
import json
import re
from contextlib import suppress
from datetime import datetime
from functools import cache
from pathlib import Path

from .files import Directory

# The names of a directory's records, one a line, oldest first. Neither their names nor their times give that order if the clock is reset.
ORDER_FILE = ".record-order"

# Below the 255 bytes that file systems allow, leaving space for any prefix or suffix that users add.
MAX_LENGTH = 120
_UNESCAPED_BYTES = frozenset(b"abcdefghijklmnopqrstuvwxyz0123456789_-.")
_OUTER_DOT = re.compile(r"\A\.|\.\Z")
_ESCAPED_BYTE = re.compile(rb"%([0-9a-f]{2})")
_SAFE = re.compile(r"[a-z0-9_%-][a-z0-9_%.~-]*\Z")
# Record names: a timestamp, plus a number if several runs started in the same second.
_RECORD_NAME = re.compile(r"(\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d)(?:-(\d+))?")
_CAP = 64 * 1024 * 1024
_WORLD_READABLE = 0o644  # the timer's account must still be able to read it after root has run a playbook by hand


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


def start_of(record: Path) -> float:
    """Return the Unix time at which a record's run began, by its manifest or else by its name; 0 if neither tells."""
    with suppress(OSError, ValueError, LookupError, TypeError, OverflowError, RecursionError):
        data, _truncated = Directory(record).read("manifest.json", cap=_CAP)
        return datetime.fromisoformat(json.loads(data)["started"]).timestamp()
    with suppress(ValueError, OverflowError):
        return datetime.strptime(record.name[:19], "%Y-%m-%dT%H-%M-%S").astimezone().timestamp()
    return 0


def records_in(directory: Path) -> list[Path]:
    """Return the paths of the records that runs have created in a directory, oldest first.

    Only names such as "2026-11-22T03-14-07" or "2026-11-22T03-14-07-2" count, so renamed records are ignored. So are symbolic links.
    """
    with_manifest = {manifest.parent for manifest in directory.glob("*/manifest.json")}
    return [path for path in run_directories_in(directory) if path in with_manifest]


def run_directories_in(directory: Path) -> list[Path]:
    """Return what records_in() does, and in their places the directories with such names that have no manifest.

    One that ORDER_FILE lacks, such as a restored backup, goes after the last one that began no later.
    """
    matches = {path: _RECORD_NAME.fullmatch(path.name) for path in directory.glob("*/") if not path.is_symlink()}
    name_keys = {path: (match[1], int(match[2] or 1)) for path, match in matches.items() if match}
    ordered = [path for name in _listed_names(directory) if (path := directory / name) in name_keys]
    start = cache(start_of)
    for path in sorted(name_keys.keys() - ordered, key=lambda path: (start(path), name_keys[path])):
        position = len(ordered)
        while position and start(ordered[position - 1]) > start(path):
            position -= 1
        ordered.insert(position, path)
    return ordered


def add_as_newest(record: Path) -> None:
    """Put a new record's directory last in the order. If that fails, or a concurrent run overwrites it, its time decides."""
    names = [*(path.name for path in run_directories_in(record.parent) if path != record), record.name]
    with suppress(OSError):
        Directory(record.parent).write(ORDER_FILE, data="".join(f"{name}\n" for name in names).encode(), mode=_WORLD_READABLE)


def _listed_names(directory: Path) -> list[str]:
    try:
        data, _truncated = Directory(directory).read(ORDER_FILE, cap=_CAP)
    except OSError:
        return []
    return list(dict.fromkeys(data.decode(errors="replace").split()))
