# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compute the cache keys for facts and findings.

A key is a hash of the inputs, and a result cached in a record is reused only while its key matches.
"""

from __future__ import annotations

import hashlib
import json
from functools import cache

from .. import COLLECTION
from ..record.record import Record, to_json


@cache
def code_version() -> str:
    """Return a hash of the names, sizes and times of the plugins' Python files, so that a code change invalidates cached results."""
    digest = hashlib.sha256()
    for path in sorted((COLLECTION / "plugins").rglob("*.py")):
        status = path.stat()
        digest.update(f"{path.name} {status.st_size} {status.st_mtime_ns}\n".encode())
    return digest.hexdigest()[:16]


def facts_key(record: Record) -> str:
    """Return the cache key for a record's facts, which changes with its hosts, their evidence, or the collection's code."""
    digest = hashlib.sha256(code_version().encode())
    digest.update(to_json([record.run.hosts, record.run.nova]).encode())
    # Read errors are cached with the facts, so repairing the manifest must invalidate the cache.
    digest.update(to_json([problem for problem in record.problems if problem.startswith("manifest.json")]).encode())
    with record.files.keep_open("hosts"):
        for host in record.hosts():
            digest.update(f"\n{host!r} {record.cache_key(host)}".encode("utf-8", "surrogatepass"))
    return digest.hexdigest()


def findings_key(inputs: object) -> str:
    """Return a cache key for findings, which changes with `inputs` or the collection's code.

    `inputs` is hashed as JSON, using str() for values that JSON cannot represent.
    """
    text = json.dumps([code_version(), inputs], sort_keys=True, default=str)
    return hashlib.sha256(text.encode()).hexdigest()
