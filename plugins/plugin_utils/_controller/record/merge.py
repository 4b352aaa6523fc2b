# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge records from the slices of a run, or from hosts that were queried again.

Records are untrusted directories or tar archives.
"""

from __future__ import annotations

import json
import shutil
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from msgspec import Struct, structs

from .anonymous import Aliases
from .archive import unpack
from .manifest import NovaHosts
from .names import safe_name
from .record import (
    COLLECTION_STATES,
    CONFIRMATION_DIR,
    ERROR_LOG,
    EVIDENCE_CAP,
    JSON_CAP,
    HostEntry,
    Record,
    RecordError,
    is_host_output_file,
    to_json,
)
from .secret_numbering import SecretNumbers

# Settings that must match for all slices to be checked consistently.
_RULES = ("kind", "limits", "waivers", "maintenance", "checks", "roles", "threshold", "accept_incomplete", "require")

# Keys of the manifest that contain the author's local paths. Only old records have the last one.
_LOCAL_KEYS = ("given", "last_healthy", "recheck")

_AGENT_GROUPS = frozenset({"compute", "gateway"})
_DUPLICATE_NOTE = "is in more than one record: the most complete output is used, or the latest if they are equal"

Rewrite = Callable[[str], str]


class _RecordedHost(Struct, frozen=True):
    """A host's answer, and the record that holds it."""

    record: Record
    entry: HostEntry

    @property
    def rank(self) -> tuple[int, int]:
        """Lower for a more complete answer."""
        return COLLECTION_STATES.index(self.entry.state), -len(self.entry.rounds)


@contextmanager
def opened(paths: Sequence[str | Path]) -> Iterator[dict[str, Record]]:
    """Open directories or tar archives as records, keyed by path. Raises RecordError for anything else."""
    with ExitStack() as stack:
        records: dict[str, Record] = {}
        for path in map(Path, paths):
            directory = path
            if path.is_file():
                directory = Path(stack.enter_context(TemporaryDirectory(prefix="midonet-record-")))
                unpack(path, directory)
            records[str(path)] = Record.open(directory)
        yield records


def merge(named: Mapping[str, Record], target: Path, rewrite: Rewrite = str) -> tuple[Record, list[str]]:
    """Merge the records, keyed by display name, into a new one at `target`. Also returns notes about any conflicts.

    If a host is in several records, the most complete answer wins, then the latest. The first record's rules apply. Raises RecordError
    if the new record cannot be created.

    rewrite  transforms each text, including host names
    """
    records = list(named.values())
    notes = list(_rule_conflicts(named))
    best, duplicates = _best_outputs(records)
    notes += [f"{host} {_DUPLICATE_NOTE}" for host in duplicates]
    isolated = _isolated_slices(named, best)
    if isolated:
        notes.append(f"hosts of {', '.join(isolated)} did not probe the other slices: run split first, and gather with midonet_handover")

    merged = Record.create(target, rewrite_json(_merged_manifest(records, best), rewrite))
    try:
        numbers = SecretNumbers()
        for host in sorted(best):
            _copy_output(best[host], merged, numbers, rewrite)
        _copy_error_logs(records, merged, rewrite)
        # Second looks are valid only for the original set of answers, so only a full copy keeps them.
        is_copy = len(records) == 1
        for round_record in records[0].confirmation_rounds() if is_copy and target.parent.name != CONFIRMATION_DIR else ():
            merge({str(round_record.path): round_record}, target / CONFIRMATION_DIR / round_record.path.name, rewrite)
    except BaseException:
        # A partial record would look as if hosts had not answered.
        shutil.rmtree(target, ignore_errors=True)
        raise

    for name, record in named.items():
        notes += [f"{name}: {problem}" for problem in record.problems]
    return merged, list(dict.fromkeys(notes))


def copied(record: Record, target: Path) -> Record:
    """Copy a record with its whole manifest. Raises RecordError."""
    copy, _notes = merge({str(record.path): record}, target)
    copy.update_manifest(record.manifest)
    return copy


def anonymised(record: Record, target: Path) -> tuple[Record, Aliases]:
    """Write an anonymised copy to `target`, and return it with its aliases. Raises RecordError on failure."""
    places: list[str] = []
    for host in record.run.hosts.values():
        places += [host.address or "", *host.labels.values()]
    aliases = Aliases(record.hosts(), places)

    for part in (record, *record.confirmation_rounds()):
        aliases.scan(json.dumps(part.manifest))
        for directory in map(part.directory, part.hosts()):
            for file in part.evidence_files(directory):
                aliases.scan(part.read_text(f"hosts/{directory}/{file}"))

    copy, _notes = merge({str(record.path): record}, target, aliases.rewrite)
    manifest = rewrite_json(record.manifest, aliases.rewrite)
    for key in _LOCAL_KEYS:
        manifest[key] = {}
    manifest["maintenance"] = []  # a pattern is part of a name, and gets no alias
    copy.update_manifest(manifest)
    return copy, aliases


def _rule_conflicts(named: Mapping[str, Record]) -> Iterator[str]:
    (first_name, first), *others = named.items()
    for name, record in others:
        for rule in _RULES:
            if record.manifest.get(rule) != first.manifest.get(rule):
                yield f"{name} was collected with other {rule} than {first_name}, which takes precedence"


def _best_outputs(records: Iterable[Record]) -> tuple[dict[str, _RecordedHost], list[str]]:
    """The answer to keep for each host, and the hosts with several answers."""
    best: dict[str, _RecordedHost] = {}
    duplicates = []
    for record in sorted(records, key=_start_time):
        for host in record.hosts():
            recorded = _RecordedHost(record, record.host(host))
            earlier = best.get(host)
            if earlier:
                duplicates.append(host)
            if earlier is None or recorded.rank <= earlier.rank:
                best[host] = recorded
    return best, duplicates


def _isolated_slices(named: Mapping[str, Record], best: Mapping[str, _RecordedHost]) -> list[str]:
    """The names of the records whose agents probed only each other. There are none if one record has all agents."""
    agents = {host for host, recorded in best.items() if _AGENT_GROUPS.intersection(recorded.entry.groups)}
    if any(agents.issubset(record.hosts()) for record in named.values()):
        return []

    def is_isolated(record: Record) -> bool:
        return not agents.isdisjoint(record.hosts()) and not record.run.fleet_probes

    return [name for name, record in named.items() if is_isolated(record)]


def _start_time(record: Record) -> str:
    return record.run.started or ""


def _merged_manifest(records: Sequence[Record], best: Mapping[str, _RecordedHost]) -> dict[str, Any]:
    first = records[0].manifest
    manifest = {key: first[key] for key in ("tool", "options", "given", *_RULES) if key in first}
    if len(records) == 1:  # such as the archive of a sliced run, which must keep its diagnosis
        manifest |= {key: first[key] for key in ("left_out", "slices", "lookup") if key in first}
    manifest["nova"] = _hosts_in_nova(best)
    if any(record.run.fleet_probes for record in records):
        manifest["fleet_probes"] = True
    manifest["started"] = min(filter(None, map(_start_time, records)), default=None)

    # If any slice was interrupted, so is the merged run.
    end_times = [record.run.finished or "" for record in records]
    manifest["finished"] = max(end_times) if all(end_times) else None

    manifest["hosts"] = {host: structs.replace(best.record.planned(host), groups=best.entry.groups) for host, best in best.items()}
    return manifest


def _hosts_in_nova(best: Mapping[str, _RecordedHost]) -> NovaHosts:
    """The hosts that are disabled or idle in Nova, each according to the record that its answer comes from."""
    return NovaHosts(
        disabled=sorted(host for host, recorded in best.items() if host in recorded.record.run.nova.disabled),
        idle=sorted(host for host, recorded in best.items() if host in recorded.record.run.nova.idle),
    )


def rewrite_json(data: object, rewrite: Rewrite) -> dict[str, Any]:
    """A mapping or Struct as plain data, with all its texts rewritten."""
    rewritten: dict[str, Any] = json.loads(rewrite(to_json(data)))
    return rewritten


def _copy_output(recorded: _RecordedHost, merged: Record, numbers: SecretNumbers, rewrite: Rewrite) -> None:
    target_directory = safe_name(rewrite(recorded.entry.name))
    for file in filter(is_host_output_file, recorded.record.files.names("hosts", recorded.entry.directory)):
        cap = JSON_CAP if file == "host.json" else EVIDENCE_CAP
        try:
            data, _truncated = recorded.record.files.read("hosts", recorded.entry.directory, file, cap=cap)
        except OSError:
            continue  # a link or directory, which the record's reader reports
        text = data.decode("utf-8", "surrogateescape")
        text = rewrite(numbers.renumber(text, str(recorded.record.path)))
        try:
            merged.files.write("hosts", target_directory, file, data=text.encode("utf-8", "surrogateescape"))
        except OSError as error:
            raise RecordError(f"{merged.path} cannot be written: {error.strerror or error}") from error


def _copy_error_logs(records: Iterable[Record], merged: Record, rewrite: Rewrite) -> None:
    errors = "".join(record.read_text(ERROR_LOG) for record in records if ERROR_LOG in record.files.names())
    if errors:
        merged.write_text(ERROR_LOG, rewrite(errors))
