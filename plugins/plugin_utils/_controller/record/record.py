# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record: a directory with the hosts' output and the results of one run.

    manifest.json                    the run's settings and hosts: see manifest.py
    plan/                            the scripts that were run on the hosts
    hosts/<safe name>/host.json      one host's collection status: see HostFile
    hosts/<safe name>/<role>.evidence    its output: see text.py. Retention may have made it <role>.evidence.gz: see compression.py
    looks/<number>/                  a confirmation round, which collects again to confirm findings: a nested record
    open-incidents.json incidents-<ID>.json    the cloud's incidents before and after a live run: see incidents.py
    findings/ diagnosis.json report.html report.md affected.csv junit.xml metrics.prom screen.txt    computed from the above
    original-<report>                the first version of a report, if the record was analysed again: see original_reports.py

Reading is tolerant, because a record may be truncated, edited by hand or malicious. Unreadable parts are listed in `problems`, and
nothing outside the directory is touched (files.py). Evidence is sensitive, so directories get mode 0700 and files 0600.
The content of older records is upgraded as it is read (upgrade.py).
"""

from __future__ import annotations

import gzip
import json
import shutil
from collections.abc import Callable, Collection, Iterable, Mapping
from functools import cached_property
from itertools import takewhile
from pathlib import Path
from typing import Any, Literal, cast, get_args

from msgspec import Struct, field, structs

from ....module_utils._host.collector.command import Output
from ..schema import FileError
from . import text
from .files import Directory
from .manifest import FORMAT, Criteria, PlannedHost, Run
from .names import is_safe, name_of, safe_name
from .untrusted import as_dict, salvage
from .upgrade import upgrade_host_file, upgrade_manifest, upgrade_outputs, with_usable_checks

# The maximum number of bytes to read from one file.
EVIDENCE_CAP = 1024 * 1024 * 1024  # NSDB takes about 5 kB for each port
JSON_CAP = 512 * 1024 * 1024
MAX_PROBLEMS = 200

CollectionState = Literal["complete", "partial", "not_reached", "failed"]
COLLECTION_STATES: tuple[CollectionState, ...] = get_args(CollectionState)
COLLECTED: tuple[CollectionState, ...] = ("complete", "partial")


# Where crashes of our own code are logged during collection; see run/errors.py.
ERROR_LOG = "errors.log"
EVIDENCE_SUFFIX = ".evidence"
GZIP_SUFFIX = ".gz"
CONFIRMATION_DIR = "looks"
CONFIRMATION_ROUNDS = ("1", "2", "3")

# Keys of the manifest for which {} means "none", as in anonymised records.
_UNSET_IF_EMPTY = ("last_healthy", "plan", "slices")

# Decodes NaN and Infinity as None.
_DECODER = json.JSONDecoder(parse_constant=lambda _word: None)

# The group implied by a role's evidence, for records that have lost their group information.
_GROUP_OF_ROLE = {"zookeeper": "zookeeper", "cassandra": "cassandra", "api": "api", "bgp": "gateway", "overlay": "compute"}


class RecordError(FileError):
    """Raised when a record cannot be opened, created or written. The message is one line for the user."""


class HostEntry(Struct, frozen=True):
    """One host's collection status over all rounds of a run.

    Attributes:
        name: The inventory name.
        groups: The host's groups, such as "compute" or "zookeeper".
        state: "complete" if every round was, "partial" if some output is missing, and "not_reached" or "failed" if there is none.
        reason: Why output is missing.
        rounds: For each round that returned any output, why part of it is missing, or "" if nothing is.
        clock: {"skew_s": host time minus controller time, "skew_error_s": the margin of error}; empty if not measured.
        address: The host's address in the manifest, or "".
        directory: The name of the host's directory under hosts/.
        generation: The MidoNet generation that the collector detected, "legacy" or "v5"; None if it detected neither.
        skipped: IDs of the commands that were skipped because the run's layers did not need them.
        excluded: IDs of the host's commands that midonet_skip_evidence excluded.
        recorded_at: For replayed output, when it was first collected (ISO 8601), or "" if that is unknown. None for live output.
    """

    name: str
    groups: tuple[str, ...]
    state: CollectionState
    reason: str = ""
    rounds: Mapping[int, str] = field(default_factory=dict)
    clock: Mapping[str, Any] = field(default_factory=dict)
    address: str = ""
    directory: str = ""
    generation: str | None = None
    skipped: tuple[str, ...] = ()
    excluded: tuple[str, ...] = ()
    recorded_at: str | None = None


class _Round(Struct):
    """A host's collection status in one round."""

    round: int
    state: CollectionState
    reason: str = ""


class HostFile(Struct):
    """The content of host.json. HostEntry explains the fields."""

    format: int = FORMAT
    name: str = ""
    groups: list[str] = []
    state: CollectionState | None = None
    reason: str = ""
    rounds: list[_Round] = []  # every round that was attempted, including failed ones
    clock: dict[str, int | float | None] | None = None
    generation: Literal["legacy", "v5"] | None = None
    skipped: list[str] = []
    excluded: list[str] = []
    recorded_at: str | None = None


class Record:
    """A record directory on disk. Get an instance from create(), open() or for_writing().

    Hosts are identified by inventory name, and files by their path within the record, such as "hosts/gw1/host.json". Methods that write
    raise RecordError on failure. A compressed evidence file goes by its plain name; if both forms exist, the plain one counts.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.files = Directory(path)
        self._skips_manifest = False
        self._problems: dict[str, None] = {}  # used as an ordered set
        self._memos: dict[str, tuple[object, Any]] = {}

    def memo[T](self, name: str, key: object, build: Callable[[], T]) -> T:
        """Return the result of `build()`, cached in memory under `name` until a call passes a different `key`."""
        if not self.has_memo(name, key):
            self._memos.pop(name, None)  # free the old value first, as it may be large
            self._memos[name] = key, build()
        _key, value = self._memos[name]
        return cast(T, value)

    def has_memo(self, name: str, key: object) -> bool:
        """Return whether memo() has a cached value for this name and cache key."""
        if name not in self._memos:
            return False
        cached_key, _value = self._memos[name]
        return cached_key == key

    # ---- creating and opening

    @classmethod
    def create(cls, path: str | Path, manifest: Mapping[str, Any]) -> Record:
        """Create a new record, readable only by its owner.

        Args:
            path: A directory that is empty or does not exist yet.
            manifest: Fields of Run. The format version and the hosts' directories are filled in here.

        Raises:
            RecordError: The directory is not empty or cannot be written.
        """
        path = Path(path)
        try:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.mkdir(mode=0o700, exist_ok=True)
            if any(path.iterdir()):
                problem = "already holds a record" if _looks_like_record(path) else "is not empty and not a record"
                raise RecordError(f"{path} {problem}: choose another directory")
            path.chmod(0o700)
        except OSError as error:
            raise RecordError(f"{path} cannot be used for a record: {_describe_error(error)}") from error
        record = cls(path)
        record.manifest = {"hosts": {}}
        record.update_manifest(manifest)
        return record

    @classmethod
    def open(cls, path: str | Path) -> Record:
        """Open an existing record, even an incomplete or damaged one.

        Raises:
            RecordError: `path` is not a record, or its format is newer than this version can read.
        """
        path = Path(path)
        if not path.exists():
            raise RecordError(f"{path} does not exist")
        if not path.is_dir():
            raise RecordError(f"{path} is not a directory, so it is not a record")
        if not _looks_like_record(path):
            raise RecordError(f"{path} is not a record: it has neither manifest.json nor hosts/")
        record = cls(path)
        if record.run.format > FORMAT:
            raise RecordError(
                f"{path} is a record of format {record.run.format:,}, and this version reads up to {FORMAT:,}: upgrade the collection"
            )
        return record

    @classmethod
    def for_writing(cls, path: str | Path) -> Record:
        """Open a record that is known to exist, for a worker process that adds one host's output.

        The instance derives directories from host names, to avoid reading the manifest, which can be large. Its host entries therefore lack
        addresses.
        """
        record = cls(Path(path))
        record._skips_manifest = True
        return record

    # ---- the run

    @cached_property
    def manifest(self) -> dict[str, Any]:
        """The content of manifest.json in the current layout, including unknown keys and invalid values; {} if it cannot be read.

        Use this to copy the manifest, and `run` to read validated values.
        """
        manifest = self.read_json("manifest.json")
        if not isinstance(manifest, dict):
            self._add_problem("manifest.json: cannot be read; the hosts are taken from hosts/")
        return upgrade_manifest(as_dict(manifest))

    @cached_property
    def original_run(self) -> Run:
        """The validated manifest with the checks, thresholds, waivers and other settings that the run was collected with."""
        return self._parse_manifest(self.manifest)

    @cached_property
    def run(self) -> Run:
        """The validated manifest with the checks, thresholds, waivers and other settings of the current analysis.

        A later analysis can override the original settings through the manifest's `judged_by`. An invalid field gets its default, and is
        listed in `problems`.
        """
        overrides = {name: value for name, value in self.original_run.judged_by.items() if name in Criteria.__struct_fields__}
        return self._parse_manifest(self.manifest | overrides) if overrides else self.original_run

    def _parse_manifest(self, manifest: Mapping[str, Any]) -> Run:
        """Convert a raw manifest to a Run, dropping invalid values and listing them in `problems`.

        For a few keys, {} means "not set", as in anonymised records. These get their defaults without being reported.
        """
        content = {key: value for key, value in manifest.items() if not (value == {} and key in _UNSET_IF_EMPTY)}
        return salvage(with_usable_checks(content), Run, lambda problem: self._add_problem(f"manifest.json: {problem}"))

    def override_manifest(self, changes: Mapping[str, Any]) -> None:
        """Override top-level keys of the manifest in memory, without writing it.

        Values may be plain data or Structs. The cached properties that depend on the manifest are reset.
        """
        self.manifest = self.manifest | json.loads(to_json(changes))
        for cached in ("original_run", "run", "_directories"):
            vars(self).pop(cached, None)

    def update_manifest(self, changes: Mapping[str, Any]) -> None:
        """Set top-level keys of the manifest to plain data or Structs, and write it, keeping all other keys.

        The format version and each host's directory name are also filled in.

        Raises:
            RecordError: The manifest cannot be written.
        """
        self.override_manifest({**changes, "format": FORMAT})
        for name, entry in as_dict(self.manifest.get("hosts")).items():
            as_dict(entry)["directory"] = safe_name(name)
        self.write_json("manifest.json", self.manifest)

    @property
    def problems(self) -> list[str]:
        """The errors met so far while reading the record, one line each."""
        return list(self._problems)

    def confirmation_rounds(self) -> list[Record]:
        """Return the nested records of the rounds that collected again to confirm findings, in order.

        The list ends at the first round whose directory is missing or empty. Symbolic links are not followed.
        """
        numbers = takewhile(lambda number: self.files.names(CONFIRMATION_DIR, number), CONFIRMATION_ROUNDS)
        return [Record(self.path / CONFIRMATION_DIR / number) for number in numbers]

    def forget_confirmation_rounds(self) -> None:
        """Delete the confirmation rounds, before the collection that they confirm is replaced."""
        for round_record in reversed(self.confirmation_rounds()):
            shutil.rmtree(round_record.path)

    # ---- hosts

    def hosts(self) -> list[str]:
        """Return the sorted inventory names of all hosts of the run, including hosts that did not respond."""
        return sorted(self._directories)

    def hosts_in(self, *groups: str) -> list[str]:
        """Return the sorted names of the hosts that the manifest lists in any of these groups."""
        return sorted(name for name, host in self.run.hosts.items() if not set(groups).isdisjoint(host.groups))

    def planned(self, name: str) -> PlannedHost:
        """Return a host's entry in the manifest, without reading the host's own files as host() does.

        The entry is empty if the manifest does not list the host, or if the record was opened with for_writing().
        """
        if self._skips_manifest:
            return PlannedHost()
        return self.run.hosts.get(name) or PlannedHost()

    def host(self, name: str) -> HostEntry:
        """Read a host's collection status from its host.json and the manifest.

        If neither lists the host's groups, they are inferred from its evidence files.

        Raises:
            KeyError: The name is not in hosts().
        """
        directory = self.directory(name)
        planned = self.planned(name)
        host_file = self._host_file(directory)
        default_reason = "" if host_file.state else "host.json has no collection state"
        return HostEntry(
            name=name,
            groups=tuple(sorted(host_file.groups or planned.groups or _groups_from_files(self.evidence_files(directory)))),
            state=host_file.state or "partial",
            reason=host_file.reason or default_reason,
            rounds={entry.round: entry.reason for entry in host_file.rounds if entry.state in COLLECTED},
            clock={key: seconds for key, seconds in (host_file.clock or {}).items() if seconds is not None},
            address=planned.address or "",
            directory=directory,
            generation=host_file.generation,
            skipped=tuple(host_file.skipped),
            excluded=tuple(host_file.excluded),
            recorded_at=host_file.recorded_at,
        )

    def was_contacted(self, name: str) -> bool:
        """Return whether collection from this host was attempted, successfully or not."""
        return "host.json" in self.files.names("hosts", self.directory(name))

    def failed_to_respond(self, name: str) -> bool:
        """Return whether collection from this host was attempted, but no round returned any output."""
        rounds = self._host_file(self.directory(name)).rounds
        return bool(rounds) and not any(entry.state in COLLECTED for entry in rounds)

    def _host_file(self, directory: str) -> HostFile:
        """Parse the host.json in a host's directory, or infer the state from the presence of evidence if that file is unreadable."""
        path = f"hosts/{directory}/host.json"
        content = self.read_json(path)
        if isinstance(content, dict):
            return salvage(upgrade_host_file(content), HostFile, lambda problem: self._add_problem(f"{path}: {problem}"))
        if self.evidence_files(directory):
            return HostFile(state="partial", reason="host.json is missing or cannot be read, so the host's status is unknown")
        return HostFile(state="not_reached", reason="the record has no output from it: the run was interrupted, or the disk was full")

    def outputs(self, name: str) -> dict[tuple[str, int], Output]:
        """Return all of a host's outputs, keyed by (command ID, round); the last of any duplicates wins."""
        directory = self.directory(name)
        with self.files.keep_open("hosts", directory):
            return self._read_outputs(directory, self.evidence_files(directory))

    def outputs_in_file_of(self, name: str, command_id: str) -> dict[tuple[str, int], Output]:
        """Return a host's outputs from only the evidence file that holds this command, keyed by (command ID, round).

        This is cheaper than outputs(). The result includes the other commands of the same role, and is empty if the file is missing.
        """
        directory = self.directory(name)
        return self._read_outputs(directory, {evidence_file_of(command_id)}.intersection(self.evidence_files(directory)))

    def _read_outputs(self, directory: str, files: Iterable[str]) -> dict[tuple[str, int], Output]:
        """Parse evidence files in a host's directory into outputs keyed by (command ID, round), adding errors to `problems`."""
        outputs: dict[tuple[str, int], Output] = {}
        for file in files:
            path = f"hosts/{directory}/{file}"
            evidence = text.load(self.read_text(path))
            for problem in evidence.problems:
                self._add_problem(f"{path}: {problem}")
            for output in evidence.outputs:
                outputs[output.command_id, output.round] = output
        return upgrade_outputs(outputs)

    def has_output(self, name: str, command_id: str) -> bool:
        """Return whether the record has this command's output for the host, even if the command failed."""
        directory = self.directory(name)
        file = evidence_file_of(command_id)
        return file in self.evidence_files(directory) and text.has_section(self.read_text(f"hosts/{directory}/{file}"), command_id)

    def write_host_output(
        self,
        host: str,
        groups: Iterable[str],
        round: int,
        state: CollectionState,
        reason: str,
        outputs: Iterable[Output],
        clock: Mapping[str, Any] | None = None,
        generation: str | None = None,
        skipped: Iterable[str] = (),
        excluded: Iterable[str] = (),
        recorded_at: str | None = None,
    ) -> None:
        """Store the outputs collected from a host in one round, and update its status in host.json.

        Different hosts may be written concurrently, but each host by only one process at a time.

        Args:
            round: The round's number. Any earlier status for the same round is replaced.
            state: How complete this round's output is.
            reason: Why output is missing in this round, or "".
            clock: The clock skew, as in HostEntry; None keeps the earlier measurement.
            generation: The MidoNet generation, "legacy" or "v5"; None keeps the earlier value.
            skipped: IDs of the commands that were skipped because the run's layers did not need them.
            excluded: IDs of the host's commands that midonet_skip_evidence excluded.
            recorded_at: When replayed output was first collected, as in HostEntry; None keeps the earlier value.
        """
        directory = safe_name(host)
        self.add_evidence(host, outputs)

        earlier = self._host_file(directory)
        rounds = [entry for entry in earlier.rounds if entry.round != round]
        rounds.append(_Round(round, state, reason))
        rounds.sort(key=lambda entry: entry.round)
        host_file = structs.replace(earlier, name=host, groups=sorted(groups), rounds=rounds, generation=generation or earlier.generation)
        host_file.state, host_file.reason = _overall_state(rounds)
        host_file.skipped = sorted({*earlier.skipped, *skipped})
        host_file.excluded = sorted({*earlier.excluded, *excluded})
        if recorded_at is not None:
            host_file.recorded_at = recorded_at
        if clock:
            host_file.clock = dict(clock)
        self.write_json(f"hosts/{directory}/host.json", host_file)

    def forget_host_output(self, host: str, keep: Collection[str] = ()) -> None:
        """Erase a host's outputs and collection status, to make way for newer output.

        Args:
            keep: IDs of the commands whose outputs are preserved.
        """
        directory = safe_name(host)
        kept = []
        if any(self.has_output(host, command_id) for command_id in keep):  # much cheaper than parsing all outputs
            kept = [output for output in self.outputs(host).values() if output.command_id in keep]
        for file in self.evidence_files(directory):
            self.write_text(f"hosts/{directory}/{file}", text.append(existing="", outputs=[], host=host))
        self.add_evidence(host, kept)
        self.write_json(f"hosts/{directory}/host.json", {})

    def forget_outputs(self, host: str, command_ids: Collection[str]) -> None:
        """Remove these commands' outputs from a host's evidence files, without changing its collection status."""
        directory = self.directory(host)
        for file in set(map(evidence_file_of, command_ids)).intersection(self.evidence_files(directory)):
            path = f"hosts/{directory}/{file}"
            outputs = text.load(self.read_text(path)).outputs
            kept = [output for output in outputs if output.command_id not in command_ids]
            if len(kept) < len(outputs):
                self.write_text(path, text.append(existing="", outputs=kept, host=host))

    def add_evidence(self, host: str, outputs: Iterable[Output]) -> None:
        """Append outputs to a host's evidence files (one per role), without changing its collection status."""
        by_file: dict[str, list[Output]] = {}
        for output in outputs:
            by_file.setdefault(evidence_file_of(output.command_id), []).append(output)
        directory = safe_name(host)
        existing_files = self.evidence_files(directory)
        for file, new_outputs in sorted(by_file.items()):
            path = f"hosts/{directory}/{file}"
            existing = self.read_text(path) if file in existing_files else ""
            self.write_text(path, text.append(existing, new_outputs, host))

    def collected_at(self, host: str) -> float:
        """Return when the host's latest output was stored, in seconds since 1970.

        Raises:
            OSError: Nothing has been stored for the host.
        """
        return (self.path / "hosts" / self.directory(host) / "host.json").stat().st_mtime

    def cache_key(self, name: str) -> str:
        """Return a string that changes whenever a host's output files do.

        It is built from file sizes and times, so it is cheap, but differs between copies of a record.
        """
        directory = self.directory(name)
        with self.files.keep_open("hosts", directory):
            return " ".join(f"{file}:{self._file_cache_key(directory, file)}" for file in self.output_files(directory))

    def evidence_cache_key(self, name: str, command_id: str) -> str | None:
        """Return a string that changes with the evidence file that holds this command, or None if the host has no such file."""
        return self._file_cache_key(self.directory(name), evidence_file_of(command_id))

    def _file_cache_key(self, directory: str, file: str) -> str | None:
        return self.files.cache_key("hosts", directory, file) or self.files.cache_key("hosts", directory, file + GZIP_SUFFIX)

    # ---- files

    def read_json(self, name: str) -> Any:
        """Return the parsed content of a JSON file in the record, or None if it is missing or unreadable.

        Errors other than a missing file are added to `problems`.
        """
        try:
            return _DECODER.decode(self._read(name, JSON_CAP).decode("utf-8", "surrogateescape"))
        except FileNotFoundError:
            return None
        except (OSError, ValueError, RecursionError) as error:
            self._add_problem(f"{name}: {_describe_error(error)}")
            return None

    def write_json(self, name: str, data: Any) -> None:
        """Atomically write a JSON file, with sorted keys and a trailing newline."""
        self.write_text(name, to_json(data, sort_keys=True, indent=1, allow_nan=False) + "\n")

    def read_text(self, name: str) -> str:
        """Return the content of a text file in the record, or "" after adding the error to `problems`."""
        return (self.read_bytes(name, EVIDENCE_CAP) or b"").decode("utf-8", "surrogateescape")

    def read_bytes(self, name: str, cap: int) -> bytes | None:
        """Return at most `cap` bytes of a file in the record, or None after adding the error to `problems`."""
        try:
            return self._read(name, cap)
        except OSError as error:
            self._add_problem(f"{name}: {_describe_error(error)}")
            return None

    def write_text(self, name: str, content: str) -> None:
        """Atomically write a text file at the relative path `name`, raising RecordError on failure."""
        stored_name = self.stored_name(name)
        data = _encode(content)
        try:
            self.files.write(*stored_name.split("/"), data=data if stored_name == name else compress(data))
        except OSError as error:
            raise RecordError(f"{self.path / name} cannot be written: {_describe_error(error)}") from error

    def stored_name(self, name: str) -> str:
        """Return the path that a file has on disk, which ends in ".gz" for compressed evidence."""
        if not name.endswith(EVIDENCE_SUFFIX) or self.files.cache_key(*name.split("/")):
            return name
        compressed = name + GZIP_SUFFIX
        return compressed if self.files.cache_key(*compressed.split("/")) else name

    def _read(self, name: str, cap: int) -> bytes:
        """Read at most `cap` bytes of a file in the record, noting in `problems` if the file is longer."""
        data, truncated = self._read_start(name, cap)
        if truncated:
            self._add_problem(f"{name}: larger than {cap} bytes, the rest is not read")
        return data

    def _read_start(self, name: str, cap: int) -> tuple[bytes, bool]:
        """Read at most `cap` bytes of a file, which may be compressed, and return (data, whether it was truncated).

        The plain file is tried first, so that this also works while another process replaces it with the compressed one.
        """
        try:
            return self.files.read(*name.split("/"), cap=cap)
        except FileNotFoundError:
            if not name.endswith(EVIDENCE_SUFFIX):
                raise
        return self.files.read_gzip(*(name + GZIP_SUFFIX).split("/"), cap=cap)

    # ---- mapping hosts to directories

    def directory(self, name: str) -> str:
        """Return the name of a host's directory under hosts/.

        Raises:
            KeyError: The host is not in the record. A record opened with for_writing() accepts any name.
        """
        return safe_name(name) if self._skips_manifest else self._directories[name]

    @cached_property
    def _directories(self) -> dict[str, str]:
        """The directory name for each host: the hosts in the manifest, plus any others found under hosts/."""
        directories = {name: host.directory if is_safe(host.directory) else safe_name(name) for name, host in self.run.hosts.items()}
        planned = set(directories.values())
        for directory in self.files.names("hosts"):
            if directory not in planned:
                self._add_unplanned(directory, directories)
        return directories

    def _add_unplanned(self, directory: str, directories: dict[str, str]) -> None:
        """Add a host directory that the manifest does not list to `directories`, which maps host names to directory names.

        If its files name a host that already has a directory, the host name is decoded from the directory's name instead.
        """
        if not is_safe(directory):
            self._add_problem(f"hosts/{directory[:80]!r}: invalid name, ignored")
            return
        name = self._host_name_in(directory)
        if name in directories:
            self._add_problem(f"hosts/{directory}: {name!r} is already in hosts/{directories[name]}")
            name = name_of(directory)
        directories.setdefault(name, directory)

    def _host_name_in(self, directory: str) -> str:
        """Find the name of a directory's host: in host.json, at the top of an evidence file, or else in the directory's own name."""
        if name := self._host_file(directory).name:
            return name
        for file in self.evidence_files(directory):
            try:
                start, _truncated = self._read_start(f"hosts/{directory}/{file}", cap=4096)
            except OSError:  # it is reported when the host's outputs are read
                continue
            evidence = text.load(start.decode("utf-8", "surrogateescape"))
            if evidence.host:
                return evidence.host
        return name_of(directory)

    def evidence_files(self, directory: str) -> list[str]:
        """Return the names of the evidence files in a host's directory."""
        return [file for file in self.output_files(directory) if file.endswith(EVIDENCE_SUFFIX)]

    def output_files(self, directory: str) -> list[str]:
        """Return the sorted names of the files that collection wrote in a host's directory: host.json and the evidence files."""
        files = set(map(plain_name, self.files.names("hosts", directory)))
        return sorted(file for file in files if file == "host.json" or file.endswith(EVIDENCE_SUFFIX))

    def _add_problem(self, problem: str) -> None:
        """Remember a read error once, summarising all errors beyond MAX_PROBLEMS in a single line."""
        if len(self._problems) < MAX_PROBLEMS:
            self._problems[problem] = None
        else:
            self._problems["… and more that could not be read"] = None


def to_json(data: Any, **layout: Any) -> str:
    """Serialise data that may contain Structs, passing `layout` on to json.dumps().

    msgspec's own encoder is not used because it rejects Ansible's strings, and names that are not valid UTF-8.
    """
    return json.dumps(data, default=structs.asdict, **layout)


def evidence_file_of(command_id: str) -> str:
    """Return the name of the file that holds a command's output, such as "underlay.evidence" for "underlay.routes"."""
    role, _dot, _name = command_id.partition(".")
    return safe_name(role) + EVIDENCE_SUFFIX


def plain_name(file: str) -> str:
    """Return the name that a compressed evidence file had before, and any other name unchanged."""
    return file.removesuffix(GZIP_SUFFIX) if file.endswith(EVIDENCE_SUFFIX + GZIP_SUFFIX) else file


def compress(data: bytes) -> bytes:
    """Return the content of a compressed evidence file. Higher levels take much longer and save little."""
    return gzip.compress(data, compresslevel=6, mtime=0)


def _looks_like_record(path: Path) -> bool:
    return (path / "manifest.json").is_file() or (path / "hosts").is_dir()


def _encode(content: str) -> bytes:
    """Encode text as UTF-8, restoring any invalid bytes that were decoded as surrogates."""
    try:
        return content.encode("utf-8", "surrogateescape")
    except UnicodeEncodeError:  # a surrogate that does not represent a byte, so it did not come from a host's output
        return content.encode("utf-8", "surrogatepass")


def _overall_state(rounds: list[_Round]) -> tuple[CollectionState, str]:
    """Combine a host's rounds, of which there must be at least one, into its overall (state, reason).

    The host is "partial" if some round is incomplete but there is output. Without any output, the first round's state applies.
    """
    incomplete = [entry for entry in rounds if entry.state != "complete"]
    if not incomplete:
        return "complete", ""
    if any(entry.state in COLLECTED for entry in rounds):
        reasons = [f"round {entry.round}: {entry.reason or entry.state}" for entry in incomplete]
        return "partial", "; ".join(dict.fromkeys(reasons))
    reasons = [entry.reason for entry in incomplete]
    return incomplete[0].state, "; ".join(dict.fromkeys(reasons))


def _groups_from_files(evidence_files: Iterable[str]) -> list[str]:
    """Infer a host's groups from the names of its evidence files, for a record that has lost its group information."""
    roles = {file.removesuffix(EVIDENCE_SUFFIX) for file in evidence_files}
    groups = {group for role, group in _GROUP_OF_ROLE.items() if role in roles}
    if "gateway" in groups:  # gateways have evidence of the overlay, too
        groups.discard("compute")
    return sorted(groups)


def _describe_error(error: Exception) -> str:
    """Return a short phrase for a file or parse error, such as "permission denied" or "not understood: ..."."""
    if isinstance(error, OSError) and error.strerror:
        return error.strerror.lower()
    message = str(error)
    detail = message.splitlines()[0][:100] if message else type(error).__name__
    return f"not understood: {detail}"
