# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record: a directory with the hosts' output and the results of one run.

    manifest.json                    what run this is: see manifest.py
    plan/                            the scripts that were run on the hosts
    hosts/<safe name>/host.json      how one host answered: see HostFile
    hosts/<safe name>/<role>.evidence    its output: see text.py
    looks/<number>/                  what was asked again to confirm a suspicion: a record of its own
    findings/ diagnosis.json report.html report.md affected.csv junit.xml screen.txt    derived

Reading is tolerant, because a record may be truncated, edited by hand or malicious. Unreadable parts are listed in `problems`, and
nothing outside the directory is touched (files.py). Evidence is sensitive, so directories get mode 0700 and files 0600.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterable, Mapping
from functools import cached_property
from itertools import takewhile
from pathlib import Path
from typing import Any, Literal, TypeVar, cast, get_args

from msgspec import Struct, field, structs

from ....module_utils._host.collector.command import Output
from ..model import EARLIER_GENERATIONS
from ..schema import FileError
from . import text
from .files import Directory
from .manifest import FORMAT, Criteria, PlannedHost, Run
from .names import is_safe, name_of, safe_name
from .untrusted import as_dict, salvage

# The maximum number of bytes to read from one file.
EVIDENCE_CAP = 1024 * 1024 * 1024  # NSDB takes about 5 kB for each port
JSON_CAP = 512 * 1024 * 1024
MAX_PROBLEMS = 200

CollectionState = Literal["complete", "partial", "not_reached", "failed"]
COLLECTION_STATES: tuple[CollectionState, ...] = get_args(CollectionState)
COLLECTED: tuple[CollectionState, ...] = ("complete", "partial")

T = TypeVar("T")

# Where crashes of our own code are logged while hosts are queried; see run/errors.py.
ERROR_LOG = "errors.log"
EVIDENCE_SUFFIX = ".evidence"
CONFIRMATION_DIR = "looks"
CONFIRMATION_ROUNDS = ("1", "2", "3")

# Keys of the manifest for which {} means "none", as in anonymised records.
_UNSET_IF_EMPTY = ("last_healthy", "plan", "slices")

_DECODER = json.JSONDecoder(parse_constant=lambda _word: None)

# The group implied by a role's evidence, for records that have lost their group information.
_GROUP_OF_ROLE = {"zookeeper": "zookeeper", "cassandra": "cassandra", "api": "api", "bgp": "gateway", "overlay": "compute"}


class RecordError(FileError):
    """Why a path cannot be used as a record, in one line."""


class HostEntry(Struct, frozen=True):
    """How one host answered over all rounds of a run.

    state    complete: all rounds; partial: something is missing, see reason; not_reached, failed: no data
    rounds   the rounds in which it answered at least something, each with why something is missing there (empty: nothing is)
    clock    {"skew_s": host minus controller, "skew_error_s": how wrong that may be}, empty when not measured
    generation  of MidoNet, "legacy" or "v5", as the collector saw it on the host; None when it did not
    skipped  IDs of the commands that the run's layers did not need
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


class _Round(Struct):
    """How a host answered in one round."""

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
    rounds: list[_Round] = []  # all in which it was asked
    clock: dict[str, int | float | None] | None = None
    generation: Literal["legacy", "v5", "A", "B"] | None = None
    skipped: list[str] = []


class Record:
    """A record on disk. Use create, open or for_writing."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.files = Directory(path)
        self._for_one_host = False
        self._problems: dict[str, None] = {}
        self._memos: dict[str, tuple[object, Any]] = {}

    def memo(self, name: str, key: object, build: Callable[[], T]) -> T:
        """The result of `build`, which stays in memory with this object for as long as the stamp is the same."""
        if not self.has_memo(name, key):
            self._memos.pop(name, None)  # it may be large
            self._memos[name] = key, build()
        return cast(T, self._memos[name][1])

    def has_memo(self, name: str, key: object) -> bool:
        return name in self._memos and self._memos[name][0] == key

    # ---- making one

    @classmethod
    def create(cls, path: str | Path, manifest: Mapping[str, Any]) -> Record:
        """Make the directory `path` a new record. It may exist only if it is empty.

        `manifest` has the fields of Run; the format and the hosts' directories are filled in here.
        """
        path = Path(path)
        try:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.mkdir(mode=0o700, exist_ok=True)
            if any(path.iterdir()):
                what = "already holds a record" if _looks_like_record(path) else "is not empty and not a record"
                raise RecordError(f"{path} {what}: choose another directory")
            path.chmod(0o700)
        except OSError as error:
            raise RecordError(f"{path} cannot be used for a record: {_describe_error(error)}") from error
        record = cls(path)
        record.manifest = {"hosts": {}}
        record.update_manifest(manifest)
        return record

    @classmethod
    def open(cls, path: str | Path) -> Record:
        """Open an existing record in any state. Raises RecordError if `path` is not a record or has a newer format."""
        path = Path(path)
        if not path.exists():
            raise RecordError(f"{path} does not exist")
        if not path.is_dir():
            raise RecordError(f"{path} is not a directory, so it is not a record")
        if not _looks_like_record(path):
            raise RecordError(f"{path} is not a record: it has neither manifest.json nor hosts/")
        record = cls(path)
        if record.run.format > FORMAT:
            raise RecordError(f"{path} is a record of format {record.run.format}; this version reads up to {FORMAT}")
        return record

    @classmethod
    def for_writing(cls, path: str | Path) -> Record:
        """A record that is known to exist, for a worker that adds the answers of one host.

        It finds hosts by directory and never reads the manifest, which can be large. Host entries therefore lack addresses.
        """
        record = cls(Path(path))
        record._for_one_host = True
        return record

    # ---- the run

    @cached_property
    def manifest(self) -> dict[str, Any]:
        """manifest.json as it is, with unknown keys and invalid values; {} if it cannot be read. This is for copying: read `run`."""
        manifest = self.read_json("manifest.json")
        if not isinstance(manifest, dict):
            self._add_problem("manifest.json: cannot be read; the hosts are taken from hosts/")
        return as_dict(manifest)

    @cached_property
    def original_run(self) -> Run:
        """The run with its own criteria."""
        return self._as_run(self.manifest)

    @cached_property
    def run(self) -> Run:
        """The run with the criteria of the current analysis. An invalid field has its default, and is listed in `problems`."""
        criteria = {name: value for name, value in self.original_run.judged_by.items() if name in Criteria.__struct_fields__}
        return self._as_run(self.manifest | criteria) if criteria else self.original_run

    def _as_run(self, manifest: Mapping[str, Any]) -> Run:
        content = {key: value for key, value in manifest.items() if value != {} or key not in _UNSET_IF_EMPTY}
        return salvage(content, Run, lambda problem: self._add_problem(f"manifest.json: {problem}"))

    def assume(self, changes: Mapping[str, Any]) -> None:
        """Set fields of the run in memory only. Values may be plain data or Structs."""
        self.manifest = self.manifest | json.loads(to_json(changes))
        for cached in ("original_run", "run", "_directories"):
            vars(self).pop(cached, None)

    def update_manifest(self, changes: Mapping[str, Any]) -> None:
        """As assume(), and write the manifest. Its other keys stay as they are. Raises RecordError."""
        self.assume({**changes, "format": FORMAT})
        for name, entry in as_dict(self.manifest.get("hosts")).items():
            as_dict(entry)["directory"] = safe_name(name)
        self.write_json("manifest.json", self.manifest)

    @property
    def problems(self) -> list[str]:
        """Read errors so far, one line each."""
        return list(self._problems)

    def confirmation_rounds(self) -> list[Record]:
        """The records of the run's second looks, in order. Symbolic links are not followed."""
        numbers = takewhile(lambda number: self.files.names(CONFIRMATION_DIR, number), CONFIRMATION_ROUNDS)
        return [Record(self.path / CONFIRMATION_DIR / number) for number in numbers]

    # ---- hosts

    def hosts(self) -> list[str]:
        """The inventory names of all hosts of the run, those without an answer included, sorted."""
        return sorted(self._directories)

    def hosts_in(self, *groups: str) -> list[str]:
        """The hosts that the manifest has in any of these groups, sorted."""
        return sorted(name for name, host in self.run.hosts.items() if not set(groups).isdisjoint(host.groups))

    def planned(self, name: str) -> PlannedHost:
        """A host's entry in the manifest; empty if it has none. Unlike host(), this reads no file."""
        if self._for_one_host:
            return PlannedHost()
        return self.run.hosts.get(name) or PlannedHost()

    def host(self, name: str) -> HostEntry:
        """How `name` answered. KeyError for a name that is not in hosts()."""
        directory = self.directory(name)
        planned = self.planned(name)
        host_file = self._host_file(directory)
        unstated = "" if host_file.state else "host.json has no collection state"
        return HostEntry(
            name=name,
            groups=tuple(sorted(host_file.groups or planned.groups or _groups_from_files(self.evidence_files(directory)))),
            state=host_file.state or "partial",
            reason=host_file.reason or unstated,
            rounds={entry.round: entry.reason for entry in host_file.rounds if entry.state in COLLECTED},
            clock={key: seconds for key, seconds in (host_file.clock or {}).items() if seconds is not None},
            address=planned.address or "",
            directory=directory,
            generation=EARLIER_GENERATIONS.get(host_file.generation or "", host_file.generation),
            skipped=tuple(host_file.skipped),
        )

    def was_contacted(self, name: str) -> bool:
        return "host.json" in self.files.names("hosts", self.directory(name))

    def failed_to_respond(self, name: str) -> bool:
        """Whether the host was asked, and gave no answer in any round."""
        rounds = self._host_file(self.directory(name)).rounds
        return bool(rounds) and not any(entry.state in COLLECTED for entry in rounds)

    def _host_file(self, directory: str) -> HostFile:
        """The parsed host.json. If it cannot be read, the host's state is guessed from its evidence."""
        path = f"hosts/{directory}/host.json"
        content = self.read_json(path)
        if isinstance(content, dict):
            return salvage(content, HostFile, lambda problem: self._add_problem(f"{path}: {problem}"))
        if self.evidence_files(directory):
            return HostFile(state="partial", reason="host.json is missing or cannot be read, so the host's status is unknown")
        return HostFile(state="not_reached", reason="the record has no output from it: the run was interrupted, or the disk was full")

    def outputs(self, name: str) -> dict[tuple[str, int], Output]:
        """A host's outputs by command and round. The last of any duplicates wins."""
        directory = self.directory(name)
        with self.files.holding("hosts", directory):
            return self._outputs_in(directory, self.evidence_files(directory))

    def outputs_beside(self, name: str, command_id: str) -> dict[tuple[str, int], Output]:
        """As outputs(), but only from the file that holds this command."""
        directory = self.directory(name)
        return self._outputs_in(directory, {evidence_file_of(command_id)}.intersection(self.evidence_files(directory)))

    def _outputs_in(self, directory: str, files: Iterable[str]) -> dict[tuple[str, int], Output]:
        outputs: dict[tuple[str, int], Output] = {}
        for file in files:
            path = f"hosts/{directory}/{file}"
            evidence = text.load(self.read_text(path))
            for problem in evidence.problems:
                self._add_problem(f"{path}: {problem}")
            for output in evidence.outputs:
                outputs[output.command_id, output.round] = output
        return outputs

    def has_output(self, name: str, command_id: str) -> bool:
        """Whether a host has an output of this command, in any state."""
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
    ) -> None:
        """Add what `host` answered in one round. Each host has one writer at a time; different hosts may have different ones."""
        directory = safe_name(host)
        self.add_evidence(host, outputs)

        earlier = self._host_file(directory)
        rounds = [entry for entry in earlier.rounds if entry.round != round]
        rounds.append(_Round(round, state, reason))
        rounds.sort(key=lambda entry: entry.round)
        host_file = structs.replace(earlier, name=host, groups=sorted(groups), rounds=rounds, generation=generation or earlier.generation)
        host_file.state, host_file.reason = _overall_state(rounds)
        host_file.skipped = sorted({*earlier.skipped, *skipped})
        if clock:
            host_file.clock = dict(clock)
        self.write_json(f"hosts/{directory}/host.json", host_file)

    def forget_host_output(self, host: str, keep: Collection[str] = ()) -> None:
        """Drop what `host` has answered so far, to make way for a newer answer. keep: commands whose output stays."""
        directory = safe_name(host)
        has_any = any(self.has_output(host, command_id) for command_id in keep)
        kept = [output for output in self.outputs(host).values() if output.command_id in keep] if has_any else []
        for file in self.evidence_files(directory):
            self.write_text(f"hosts/{directory}/{file}", text.append("", [], host))
        self.add_evidence(host, kept)
        self.write_json(f"hosts/{directory}/host.json", {})

    def forget_outputs(self, host: str, command_ids: Collection[str]) -> None:
        """Drop what these commands printed on `host`, and leave its state as it is."""
        directory = self.directory(host)
        for file in set(map(evidence_file_of, command_ids)).intersection(self.evidence_files(directory)):
            path = f"hosts/{directory}/{file}"
            outputs = text.load(self.read_text(path)).outputs
            kept = [output for output in outputs if output.command_id not in command_ids]
            if len(kept) < len(outputs):
                self.write_text(path, text.append("", kept, host))

    def add_evidence(self, host: str, outputs: Iterable[Output]) -> None:
        """Add outputs, and leave the host's state as it is."""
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
        """When the host's last answer was written, in seconds since 1970. Raises OSError if there is none."""
        return (self.path / "hosts" / self.directory(host) / "host.json").stat().st_mtime

    def cache_key(self, name: str) -> str:
        """A cheap fingerprint of a host's evidence, from file sizes and times. It differs between copies of a record."""
        keys = self.files.cache_keys("hosts", self.directory(name))
        return " ".join(f"{file}:{key}" for file, key in keys.items() if is_host_output_file(file))

    def evidence_cache_key(self, name: str, command_id: str) -> str | None:
        """Return the fingerprint of the file that holds this command; None if the host has no such file."""
        return self.files.cache_keys("hosts", self.directory(name)).get(evidence_file_of(command_id))

    # ---- files

    def read_json(self, name: str) -> Any:
        """Read a JSON file, or return None. Errors are added to `problems`, unless the file is missing."""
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
        """The content of a text file; "" with an entry in problems when it cannot be read."""
        try:
            return self._read(name, EVIDENCE_CAP).decode("utf-8", "surrogateescape")
        except OSError as error:
            self._add_problem(f"{name}: {_describe_error(error)}")
            return ""

    def write_text(self, name: str, content: str) -> None:
        """Atomically write a text file."""
        try:
            self.files.write(*name.split("/"), data=_encode(content))
        except OSError as error:
            raise RecordError(f"{self.path / name} cannot be written: {_describe_error(error)}") from error

    def _read(self, name: str, cap: int) -> bytes:
        data, truncated = self.files.read(*name.split("/"), cap=cap)
        if truncated:
            self._add_problem(f"{name}: larger than {cap} bytes, the rest is not read")
        return data

    # ---- which directory is which host

    def directory(self, name: str) -> str:
        """The name of a host's directory under hosts/."""
        return safe_name(name) if self._for_one_host else self._directories[name]

    @cached_property
    def _directories(self) -> dict[str, str]:
        """By host name, from the manifest and then from hosts/."""
        directories = {name: host.directory if is_safe(host.directory) else safe_name(name) for name, host in self.run.hosts.items()}
        planned = set(directories.values())
        for directory in self.files.names("hosts"):
            if directory not in planned:
                self._add_unplanned(directory, directories)
        return directories

    def _add_unplanned(self, directory: str, directories: dict[str, str]) -> None:
        """Add a directory that the manifest does not mention to the index."""
        if not is_safe(directory):
            self._add_problem(f"hosts/{directory[:80]!r}: invalid name, ignored")
            return
        name = self._name_in(directory)
        if name in directories:
            self._add_problem(f"hosts/{directory}: {name!r} is already in hosts/{directories[name]}")
            name = name_of(directory)
        directories.setdefault(name, directory)

    def _name_in(self, directory: str) -> str:
        """The name of a directory's host: from host.json, from the evidence, or else from the directory's own name."""
        if name := self._host_file(directory).name:
            return name
        for file in self.evidence_files(directory):
            try:
                start, _truncated = self.files.read("hosts", directory, file, cap=4096)
            except OSError:  # it is reported when the host's outputs are read
                continue
            evidence = text.load(start.decode("utf-8", "surrogateescape"))
            if evidence.host:
                return evidence.host
        return name_of(directory)

    def evidence_files(self, directory: str) -> list[str]:
        """The names of the evidence files in a host's directory."""
        return [file for file in self.files.names("hosts", directory) if file.endswith(EVIDENCE_SUFFIX)]

    def _add_problem(self, problem: str) -> None:
        if len(self._problems) < MAX_PROBLEMS:
            self._problems[problem] = None
        else:
            self._problems["… and more that could not be read"] = None


def to_json(data: Any, **layout: Any) -> str:
    """As json.dumps(), also for Structs. msgspec's own encoder refuses Ansible's strings, and names that are not UTF-8."""
    return json.dumps(data, default=structs.asdict, **layout)


def evidence_file_of(command_id: str) -> str:
    """The file in a host's directory that holds a command's output."""
    role, _dot, _name = command_id.partition(".")
    return safe_name(role) + EVIDENCE_SUFFIX


def is_host_output_file(file: str) -> bool:
    """Whether a file in a host's directory is part of its answer."""
    return file == "host.json" or file.endswith(EVIDENCE_SUFFIX)


def _looks_like_record(path: Path) -> bool:
    return (path / "manifest.json").is_file() or (path / "hosts").is_dir()


def _encode(content: str) -> bytes:
    try:
        return content.encode("utf-8", "surrogateescape")
    except UnicodeEncodeError:  # a surrogate that stands for no byte: cannot come from a host's output
        return content.encode("utf-8", "surrogatepass")


def _overall_state(rounds: list[_Round]) -> tuple[CollectionState, str]:
    """One state and reason for a host from those of its rounds, of which there is at least one."""
    incomplete = [entry for entry in rounds if entry.state != "complete"]
    if not incomplete:
        return "complete", ""
    if any(entry.state in COLLECTED for entry in rounds):
        reasons = [f"round {entry.round}: {entry.reason or entry.state}" for entry in incomplete]
        return "partial", "; ".join(dict.fromkeys(reasons))
    reasons = [entry.reason for entry in incomplete]
    return incomplete[0].state, "; ".join(dict.fromkeys(reasons))


def _groups_from_files(evidence_files: Iterable[str]) -> list[str]:
    roles = {file.removesuffix(EVIDENCE_SUFFIX) for file in evidence_files}
    groups = {group for role, group in _GROUP_OF_ROLE.items() if role in roles}
    if "gateway" in groups:  # gateways have evidence of the overlay, too
        groups.discard("compute")
    return sorted(groups)


def _describe_error(error: Exception) -> str:
    if isinstance(error, OSError) and error.strerror:
        return error.strerror.lower()
    message = str(error)
    detail = message.splitlines()[0][:100] if message else type(error).__name__
    return f"not understood ({detail})"
