# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Detect changes in a record, and compute the cache keys for its saved results.

A key is a hash of the inputs, and a result cached in a record is reused only while its key matches.
"""

from __future__ import annotations

import hashlib
import json
from functools import cache
from pathlib import Path

from msgspec import Struct
from msgspec.structs import asdict

from .. import COLLECTION
from ..check_files import mechanisms, role_files
from ..fleet.known_messages import known_messages
from ..record.record import ERROR_LOG, Record, to_json
from .vm_names import LATE_NAMES

# The fields of the manifest that no finding depends on. All others outdate the findings, including any that are added later.
_FIELDS_OF_DIAGNOSIS_ONLY = frozenset({"format", "finished", "threshold", "accept_incomplete", "require", "judged_by"})


class RecordVersion(Struct, frozen=True):
    """Hashes of the parts of a record that an analysis reads, grouped by the first result that depends on them.

    Attributes:
        first_collection: The hosts' evidence and most of the manifest, on which everything depends.
        confirmation_rounds: The evidence and manifest of each round, on which the findings depend.
        rest: What only the diagnosis reads, such as the end of the run, internal errors, and names that were looked up late.
    """

    first_collection: str
    confirmation_rounds: tuple[str, ...]
    rest: str

    @classmethod
    def of(cls, record: Record) -> RecordVersion:
        """Determine a record's version from its manifest and the sizes and times of its files, without reading any evidence."""
        rest = (
            [getattr(record.run, name) for name in sorted(_FIELDS_OF_DIAGNOSIS_ONLY)],
            record.files.cache_keys().get(ERROR_LOG),
            record.files.cache_keys("findings").get(f"{LATE_NAMES}.json"),
        )
        return cls(_collection_key(record), tuple(map(_collection_key, record.confirmation_rounds())), to_json(rest))

    def continues(self, earlier: RecordVersion) -> bool:
        """Return whether all that was collected in the earlier version is unchanged, although rounds may have been added."""
        shared_rounds = self.confirmation_rounds[: len(earlier.confirmation_rounds)]
        return self.first_collection == earlier.first_collection and shared_rounds == earlier.confirmation_rounds

    @property
    def findings_key(self) -> str:
        """The cache key of the findings, which also changes with the collection's checks and thresholds."""
        return findings_key([self.first_collection, self.confirmation_rounds, _definitions_key()])


@cache
def _definitions_key() -> str:
    """Return a hash of the collection's checks, thresholds and known messages, which a process loads only once too."""
    role_texts = [path.read_text("utf-8") for path in _files_of_checks()]
    return _digest([role_texts, str(mechanisms()), known_messages()])


def _files_of_checks() -> list[Path]:
    """Return the roles' check files, and the files with their default thresholds."""
    return [*role_files(), *sorted(COLLECTION.glob("roles/*/defaults/main.yml"))]


def _collection_key(record: Record) -> str:
    """Return a hash of the evidence of a record or a confirmation round, and of the settings that its findings depend on."""
    settings = {name: value for name, value in asdict(record.run).items() if name not in _FIELDS_OF_DIAGNOSIS_ONLY}
    return findings_key([facts_key(record), to_json(settings, sort_keys=True)])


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
    return _digest([code_version(), inputs])


def _digest(data: object) -> str:
    return hashlib.sha256(json.dumps(data, sort_keys=True, default=str).encode()).hexdigest()
