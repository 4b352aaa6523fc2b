# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merge, copy and anonymise records.

Merging combines the slices of a run (parts of the fleet that were collected separately), or adds hosts that were collected again. The input
records are untrusted.
"""

from __future__ import annotations

import fnmatch
import json
import shutil
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from msgspec import Struct, structs

from ..inventory.nova_vms import NovaState, merge_states
from .anonymous import Aliases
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
    to_json,
)
from .secret_numbering import SecretNumbers

# Settings that must match for all slices to be checked consistently.
_SHARED_SETTINGS = (
    "kind", "limits", "waivers", "expectations", "maintenance", "checks", "roles", "threshold", "accept_incomplete", "require",
)  # fmt: skip

# Keys of the manifest that contain the author's local paths.
_KEYS_WITH_LOCAL_PATHS = ("given", "last_healthy")

_AGENT_GROUPS = frozenset({"compute", "gateway"})
_DUPLICATE_NOTE = "is in more than one record: the most complete output is used, or the latest if they are equal"

Rewrite = Callable[[str], str]


class _RecordedHost(Struct, frozen=True):
    """A host's collection status, together with the record that holds its output."""

    record: Record
    entry: HostEntry

    @property
    def rank(self) -> tuple[int, int]:
        """A sort key that is lower for more complete output: first by collection state, then by the number of rounds."""
        return COLLECTION_STATES.index(self.entry.state), -len(self.entry.rounds)


def merge(records_by_name: Mapping[str, Record], target: Path, rewrite: Rewrite = str) -> tuple[Record, list[str]]:
    """Merge records into a new record at `target`.

    If a host is in several records, the most complete output wins, then the latest. Thresholds, waivers and other settings come from the
    first record.

    Args:
        records_by_name: At least one record, keyed by the name to use in the notes.
        target: A directory that is empty or does not exist yet.
        rewrite: A function applied to all copied text, including host names. The default changes nothing.

    Returns:
        The new record, and one-line notes for the user about conflicts and unreadable files.

    Raises:
        RecordError: The new record cannot be created or written.
    """
    records = list(records_by_name.values())
    notes = list(_setting_conflicts(records_by_name))
    best_outputs, duplicates = _best_outputs(records)
    notes += [f"{host} {_DUPLICATE_NOTE}" for host in duplicates]
    isolated = _isolated_slices(records_by_name, best_outputs)
    if isolated:
        notes.append(f"hosts of {', '.join(isolated)} did not probe the other slices: run split first, and gather with midonet_handover")

    merged = Record.create(target, rewrite_json(_merged_manifest(records, best_outputs), rewrite))
    try:
        secret_numbers = SecretNumbers()
        for host in sorted(best_outputs):
            _copy_output(best_outputs[host], merged, secret_numbers, rewrite)
        _copy_error_logs(records, merged, rewrite)
        # Confirmation rounds apply only to the original set of outputs, so they are kept only when a single record is copied.
        is_copy = len(records) == 1
        is_confirmation_round = target.parent.name == CONFIRMATION_DIR
        if is_copy and not is_confirmation_round:
            for round_record in records[0].confirmation_rounds():
                merge({str(round_record.path): round_record}, target / CONFIRMATION_DIR / round_record.path.name, rewrite)
    except BaseException:
        # A partial record would look as if hosts had not responded.
        shutil.rmtree(target, ignore_errors=True)
        raise

    for name, record in records_by_name.items():
        notes += [f"{name}: {problem}" for problem in record.problems]
    return merged, list(dict.fromkeys(notes))


def copied(record: Record, target: Path) -> Record:
    """Copy a record's evidence and complete manifest to `target`, and return the copy.

    Raises:
        RecordError: The copy cannot be written.
    """
    copy, _notes = merge({str(record.path): record}, target)
    copy.update_manifest(record.manifest)
    return copy


def anonymised(record: Record, target: Path) -> tuple[Record, Aliases]:
    """Write an anonymised copy of a record to `target`, and return the copy and the aliases used in it.

    All text is scanned for names before any is rewritten, so that a name found in one file is replaced in all of them.

    Raises:
        RecordError: The copy cannot be written.
    """
    addresses_and_labels: list[str] = []
    for host in record.run.hosts.values():
        addresses_and_labels += [host.address or "", *host.labels.values()]
    aliases = Aliases(record.hosts(), addresses_and_labels)

    for part in (record, *record.confirmation_rounds()):
        aliases.scan(json.dumps(part.manifest))
        if ERROR_LOG in part.files.names():
            aliases.scan(part.read_text(ERROR_LOG))
        for directory in map(part.directory, part.hosts()):
            for file in part.output_files(directory):
                aliases.scan(part.read_text(f"hosts/{directory}/{file}"))

    copy, _notes = merge({str(record.path): record}, target, aliases.rewrite)
    manifest = rewrite_json(record.manifest, aliases.rewrite)
    for key in _KEYS_WITH_LOCAL_PATHS:
        manifest[key] = {}
    # Patterns contain fragments of host names, which have no aliases, so list the hosts that they match.
    in_maintenance = {host for pattern in record.original_run.maintenance for host in fnmatch.filter(record.hosts(), pattern)}
    manifest["maintenance"] = sorted(map(aliases.rewrite, in_maintenance))
    manifest["expectations"] = []  # their names are free text, and their patterns would not match the aliases
    if not record.manifest.get("lookup"):  # the names in a question get their aliases from the lookup, which this run did not finish
        manifest["question"] = {}
    copy.update_manifest(manifest)
    return copy, aliases


def _setting_conflicts(records_by_name: Mapping[str, Record]) -> Iterator[str]:
    """Yield a note for each setting, such as thresholds or waivers, in which a record differs from the first record."""
    (first_name, first), *others = records_by_name.items()
    for name, record in others:
        for setting in _SHARED_SETTINGS:
            if record.manifest.get(setting) != first.manifest.get(setting):
                yield f"{name} was collected with other {setting} than {first_name}, which takes precedence"


def _best_outputs(records: Iterable[Record]) -> tuple[dict[str, _RecordedHost], list[str]]:
    """Choose the output to keep for each host: the most complete, or the latest if they are equally complete.

    Returns:
        The chosen outputs by host name, and the names of the hosts that are in more than one record.
    """
    best_outputs: dict[str, _RecordedHost] = {}
    duplicates = []
    for record in sorted(records, key=_start_time):
        for host in record.hosts():
            recorded = _RecordedHost(record, record.host(host))
            earlier = best_outputs.get(host)
            if earlier:
                duplicates.append(host)
            if earlier is None or recorded.rank <= earlier.rank:  # a lower rank is more complete
                best_outputs[host] = recorded
    return best_outputs, duplicates


def _isolated_slices(records_by_name: Mapping[str, Record], best_outputs: Mapping[str, _RecordedHost]) -> list[str]:
    """Return the names of the records whose agent hosts probed only each other, and not the hosts of the other records.

    The paths between such slices of the fleet are untested. The list is empty if one record contains every agent host.
    """
    agents = {host for host, recorded in best_outputs.items() if _AGENT_GROUPS.intersection(recorded.entry.groups)}
    if any(agents.issubset(record.hosts()) for record in records_by_name.values()):
        return []

    def is_isolated(record: Record) -> bool:
        has_agent_hosts = not agents.isdisjoint(record.hosts())
        pinged_other_slices = record.run.fleet_probes
        return has_agent_hosts and not pinged_other_slices

    return [name for name, record in records_by_name.items() if is_isolated(record)]


def _start_time(record: Record) -> str:
    return record.run.started or ""


def _merged_manifest(records: Sequence[Record], best_outputs: Mapping[str, _RecordedHost]) -> dict[str, Any]:
    """Build the merged record's manifest from the first record's settings, the hosts of all records, and their overall time span."""
    first = records[0].manifest
    manifest = {key: first[key] for key in ("tool", "options", "given", *_SHARED_SETTINGS) if key in first}
    manifest["lookup"] = {"states": _states_in_nova(records)}
    if len(records) == 1:  # a copy, such as the archive of a sliced run, must give the same diagnosis as the original
        manifest |= {key: first[key] for key in ("slices", "lookup", "question", "probe") if key in first}
    fleet_size = max(len(record.hosts()) + record.run.left_out for record in records)
    manifest["left_out"] = max(0, fleet_size - len(best_outputs))
    manifest["replayed"] = any(record.run.replayed for record in records)
    manifest["nova"] = _hosts_in_nova(best_outputs)
    if any(record.run.fleet_probes for record in records):
        manifest["fleet_probes"] = True
    manifest["started"] = min(filter(None, map(_start_time, records)), default=None)

    # If any slice was interrupted, so is the merged run.
    end_times = [record.run.finished or "" for record in records]
    manifest["finished"] = max(end_times) if all(end_times) else None

    manifest["hosts"] = {
        host: structs.replace(recorded.record.planned(host), groups=recorded.entry.groups) for host, recorded in best_outputs.items()
    }
    return manifest


def _states_in_nova(records: Sequence[Record]) -> dict[str, NovaState]:
    """Return Nova's latest answer about each VM, by UUID."""
    return merge_states(*(record.run.lookup.states for record in sorted(records, key=_start_time)))


def _hosts_in_nova(best_outputs: Mapping[str, _RecordedHost]) -> NovaHosts:
    """Return the hosts that are disabled or idle in Nova, each according to the record that supplies its output."""
    return NovaHosts(
        disabled=sorted(host for host, recorded in best_outputs.items() if host in recorded.record.run.nova.disabled),
        idle=sorted(host for host, recorded in best_outputs.items() if host in recorded.record.run.nova.idle),
    )


def rewrite_json(data: object, rewrite: Rewrite) -> dict[str, Any]:
    """Apply `rewrite` to the JSON text of a mapping or Struct, and return the result as a plain dict."""
    rewritten: dict[str, Any] = json.loads(rewrite(to_json(data)))
    return rewritten


def _copy_output(recorded: _RecordedHost, merged: Record, secret_numbers: SecretNumbers, rewrite: Rewrite) -> None:
    """Copy one host's host.json and evidence files into the merged record, passing their text through `rewrite`.

    Redacted secrets are renumbered, because each source record has its own numbering.
    """
    target_directory = safe_name(rewrite(recorded.entry.name))
    for file in recorded.record.output_files(recorded.entry.directory):
        cap = JSON_CAP if file == "host.json" else EVIDENCE_CAP
        data = recorded.record.read_bytes(f"hosts/{recorded.entry.directory}/{file}", cap)
        if data is None:
            continue
        text = data.decode("utf-8", "surrogateescape")
        text = rewrite(secret_numbers.renumber(text, str(recorded.record.path)))
        try:
            merged.files.write("hosts", target_directory, file, data=text.encode("utf-8", "surrogateescape"))
        except OSError as error:
            raise RecordError(f"{merged.path} cannot be written: {error.strerror or error}") from error


def _copy_error_logs(records: Iterable[Record], merged: Record, rewrite: Rewrite) -> None:
    """Concatenate the records' logs of internal errors, if there are any, into the merged record's log."""
    errors = "".join(record.read_text(ERROR_LOG) for record in records if ERROR_LOG in record.files.names())
    if errors:
        merged.write_text(ERROR_LOG, rewrite(errors))
