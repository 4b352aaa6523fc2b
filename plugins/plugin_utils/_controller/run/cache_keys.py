# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fingerprints of what facts and findings are made from. What is kept in a record is used again only while its stamp matches."""

from __future__ import annotations

import hashlib
import json
from functools import cache

from .. import COLLECTION
from ..record.record import Record, to_json


@cache
def code_version() -> str:
    """Changes whenever our code does: what is kept in a record must not outlive the code that made it."""
    digest = hashlib.sha256()
    for path in sorted((COLLECTION / "plugins").rglob("*.py")):
        status = path.stat()
        digest.update(f"{path.name} {status.st_size} {status.st_mtime_ns}\n".encode())
    return digest.hexdigest()[:16]


def facts_key(record: Record) -> str:
    """Changes when the evidence does, or the code that reads it."""
    digest = hashlib.sha256(code_version().encode())
    digest.update(to_json([record.run.hosts, record.run.nova]).encode())
    # Problems are kept with the facts, and must go when the manifest is fixed.
    digest.update(to_json([problem for problem in record.problems if problem.startswith("manifest.json")]).encode())
    with record.files.holding("hosts"):
        for host in record.hosts():
            digest.update(f"\n{host!r} {record.cache_key(host)}".encode("utf-8", "surrogatepass"))
    return digest.hexdigest()


def findings_key(inputs: object) -> str:
    """Changes when these inputs do, or the code that makes findings of them."""
    text = json.dumps([code_version(), inputs], sort_keys=True, default=str)
    return hashlib.sha256(text.encode()).hexdigest()
