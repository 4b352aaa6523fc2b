# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The incidents of one cloud, and the file that keeps them from run to run (docs/internals/verdict.md#incidents).

An incident is a cause over time. The file is incidents-<ID of the cloud>.json in the directory of records, and each run leaves a copy of it
in its own record.
"""

from __future__ import annotations

import json
import re
from datetime import datetime
from typing import Annotated, Any, Literal

import msgspec
from msgspec import Meta, Struct
from msgspec.structs import replace

from ..model import Subject
from .files import Directory

FORMAT = 1
FILE_PATTERN = "incidents-*.json"
BASELINE_FILE = "open-incidents.json"

_FILE_NAME = re.compile(r"incidents-[0-9a-f]{8}\.json")
_CAP = 64 * 1024 * 1024

Time = Annotated[datetime, Meta(tz=True)]
Id = Annotated[str, Meta(pattern=r"^[0-9a-f]{8}$")]
Ending = Literal["fixed", "unseen", "suppressed", "gone", "closed"]


class KnownHost(Struct, frozen=True, array_like=True):
    """A host's address in the inventory, and the UUID of its agent. Either is empty if it is unknown."""

    address: str = ""
    agent_id: str = ""

    def may_be(self, other: KnownHost) -> bool:
        """Return whether two hosts of the same name have the same address, and no different agents."""
        has_other_agent = bool(self.agent_id and other.agent_id) and self.agent_id != other.agent_id
        return self.address == other.address and not has_other_agent


class CloudMatch(Struct, frozen=True, order=True):
    """The signs that two runs saw the same cloud, the strongest first."""

    shares_zone: bool
    shares_agents: bool
    shares_host: bool  # a weak sign, because different clouds may use the same names and addresses

    @property
    def is_proof(self) -> bool:
        """Whether it is certainly the same cloud."""
        return self.shares_zone or self.shares_agents

    def __bool__(self) -> bool:
        return self.is_proof or self.shares_host


class Cloud(Struct, frozen=True):
    """The tunnel zones and hosts by which a cloud is recognised. A narrowed run, or one without NSDB, knows only some of them."""

    zones: list[str]
    hosts: dict[str, KnownHost]

    def match(self, known: Cloud) -> CloudMatch:
        """Compare with a cloud that earlier runs saw. Most agents must match, because a cloned image can put one ID into two clouds."""
        shares_zone = not set(self.zones).isdisjoint(known.zones)
        has_other_zones = bool(self.zones and known.zones) and not shares_zone
        shares_agents = 2 * len(self._agent_ids & known._agent_ids) > len(self._agent_ids)
        shares_host = any(name in known.hosts and host.may_be(known.hosts[name]) for name, host in self.hosts.items())
        return CloudMatch(shares_zone, shares_agents, shares_host and not has_other_zones)

    def updated(self, seen: Cloud) -> Cloud:
        """Return the cloud with the zones and hosts that a later run has seen. What that run could not read is kept."""
        hosts = dict(self.hosts)
        for name, host in seen.hosts.items():
            hosts[name] = KnownHost(host.address, host.agent_id or hosts.get(name, host).agent_id)
        return Cloud(seen.zones or self.zones, hosts)

    @property
    def _agent_ids(self) -> set[str]:
        return {host.agent_id for host in self.hosts.values()} - {""}


class Root(Struct, frozen=True, array_like=True):
    """A finding that was the root of an incident's cause, reduced to what a later run needs to check it again.

    Attributes:
        hosts: The hosts of its subject, and those that gave its evidence.
        thresholds: The thresholds that it was measured against, by name.
        was_watched: The last run that found it watched the hosts, so a run without a watch may be unable to see it.
        has_passed: It is intermittent, and its check has passed once since.
        definition: For an expectation, the hash of its entry in the operator's file.
    """

    check: str
    subject: Subject
    hosts: tuple[str, ...] = ()
    thresholds: dict[str, Any] = {}
    was_watched: bool = False
    has_passed: bool = False
    definition: str = ""

    @property
    def key(self) -> tuple[str, Subject]:
        """The (check ID, subject) that identifies the finding across runs."""
        return self.check, self.subject


class Incident(Struct, frozen=True, kw_only=True):
    """A cause, from the first run that found it until there is evidence that it is over.

    Attributes:
        id: Never changes, and is the label of its alerts.
        check: The check that first found it.
        title: The title of the cause in the last run that named it. `impact` and `fix` come from the same run.
        first_title: Its last title while `check` named it.
        vm_count: The most VMs that it has affected at once. `vms` has the names of the first few.
        affected_hosts: The hosts of all VMs that it has affected.
        functions: The functions of the cloud that it has broken at any time.
        fingerprints: Of the latest findings that it has explained, and of the host that it blames for several paths.
        first_seen: When the first run that found it began.
        last_seen: When the last run that found it ended.
        critical_since: When the first run began in which it broke a function or an expectation.
        first_record: The path of the record of the first run. If that is lost while it is open, the next one that shows it.
        roots: The findings that are not known to be fixed; empty once it has ended.
        is_tentative: Its cause was only possible, so it may turn out to be the symptom of another.
        watch_s: How long a run must watch to rule it out; 0 unless it is intermittent.
        ended: When the run that ended it began, or when the operator closed it.
        reason: Why it is still open although the last run did not find it, or why it has ended without a fix.
        revision: Counts its changes, so that the newest of several copies can be told.
    """

    id: Id
    check: str
    title: str = ""
    first_title: str = ""
    impact: str = ""
    fix: str = ""
    vm_count: int = 0
    vms: list[str] = []
    affected_hosts: list[str] = []
    functions: list[str] = []
    fingerprints: list[str] = []
    first_seen: Time
    last_seen: Time
    critical_since: Time | None = None
    first_record: str
    roots: list[Root] = []
    is_tentative: bool = False
    watch_s: int = 0
    ended: Time | None = None
    ending: Ending | None = None
    reason: str = ""
    revision: int = 0

    def was_seen_between(self, start: datetime, end: datetime) -> bool:
        """Return whether another run has found it during this one. A time after `end` only means that the clock has been set back."""
        return start < self.last_seen <= end

    def end(self, ending: Ending, time: datetime, reason: str = "") -> Incident:
        """Return the incident as ended."""
        return replace(self, roots=[], fingerprints=[], ended=time, ending=ending, reason=reason, revision=self.revision + 1)


class PastRun(Struct, frozen=True, order=True, array_like=True):
    """A run of the whole cloud. It is incomplete if it could not check some part."""

    started: Time
    finished: Time
    is_complete: bool


class Damage(Struct, frozen=True):
    """When the file was found missing or damaged, and a sentence on what became of its incidents."""

    time: Time
    text: str


class IncidentLog(Struct, frozen=True, kw_only=True):
    """The content of the file.

    Attributes:
        id: The ID of the cloud, which its first run makes up.
        incidents: The open and the recently ended incidents, in the order in which they were opened.
        published: When a run last published the incidents as metrics.
        fallback_dir: Where the last run kept its record because the directory of records was full; otherwise empty.
    """

    format: Annotated[int, Meta(le=FORMAT)] = FORMAT
    id: Id
    cloud: Cloud
    incidents: list[Incident]
    runs: list[PastRun]
    published: Time | None = None
    fallback_dir: str = ""
    damage: Damage | None = None

    @property
    def file_name(self) -> str:
        """The name of the file, both in the directory of records and in a record."""
        return FILE_PATTERN.replace("*", self.id)

    @property
    def open_incidents(self) -> list[Incident]:
        """The incidents that have not ended, oldest first."""
        return [incident for incident in self.incidents if not incident.ended]

    def is_same_cloud(self, other: IncidentLog) -> bool:
        """Return whether two logs are certainly about one cloud."""
        return self.id == other.id or self.cloud.match(other.cloud).is_proof

    def merged(self, other: IncidentLog) -> IncidentLog:
        """Return the log with whatever is newer in another copy. Copies differ after one of them could not be written."""
        incidents = {incident.id: incident for incident in self.incidents}
        for incident in other.incidents:
            if incident.id not in incidents or incident.revision > incidents[incident.id].revision:
                incidents[incident.id] = incident
        older, newer = sorted((other, self), key=lambda log: log.runs[-1:])
        return replace(
            newer,
            id=self.id,
            cloud=older.cloud.updated(newer.cloud),
            incidents=list(incidents.values()),
            runs=sorted({*self.runs, *other.runs}),
            published=newer.published or older.published,
        )


class Baseline(Struct, frozen=True):
    """What a run knew of earlier runs. It is saved in the record, so that a later analysis gives the same diagnosis.

    Attributes:
        incidents: The open incidents.
        has_earlier_run: A run of the whole cloud came before, so a cause without an incident is new.
        may_suppress: The run's waivers, maintenance, thresholds, expectations and inventory can end an incident. Where a timer publishes
            alerts, those of a run by hand cannot, because the timer would find the fault again.
        agent_ids: The UUID of each host's agent, by inventory name.
    """

    incidents: list[Incident] = []
    has_earlier_run: bool = False
    may_suppress: bool = False
    agent_ids: dict[str, str] = {}

    @property
    def paths(self) -> list[tuple[str, str]]:
        """The (host, peer) of each root that is about a path between two hosts."""
        subjects = (root.subject for incident in self.incidents for root in incident.roots)
        return [(subject.host, subject.peer) for subject in subjects if subject.kind == "pair" and subject.peer]


def read[T: (IncidentLog, Baseline)](directory: Directory, name: str, kind: type[T]) -> T:
    """Read an IncidentLog or a Baseline.

    Raises:
        OSError: The file cannot be read.
        ValueError: It is damaged, or its format is newer than this version can read.
    """
    data, _truncated = directory.read(name, cap=_CAP)
    try:
        content = msgspec.convert(json.loads(data), kind)
    except (msgspec.ValidationError, RecursionError) as error:
        raise ValueError(str(error)) from None
    if any(not incident.ended and not incident.roots for incident in content.incidents):
        raise ValueError("an open incident has no roots")
    return content


def saved_baseline(record: Directory) -> Baseline | None:
    """Return the baseline in a record, or None if it has none that can be read."""
    try:
        return read(record, BASELINE_FILE, Baseline)
    except OSError, ValueError:
        return None


def write(directory: Directory, name: str, content: IncidentLog | Baseline) -> None:
    """Replace a file atomically, or raise OSError."""
    directory.write(name, data=encode(content) + b"\n")


def encode(content: IncidentLog | Baseline) -> bytes:
    """Return a file's content. msgspec's JSON encoder would reject the surrogates that represent non-UTF-8 bytes in evidence."""
    return json.dumps(msgspec.to_builtins(content), separators=(",", ":")).encode()


def log_files(directory: Directory) -> list[str]:
    """Return the names of the files of incidents in a directory."""
    return list(filter(_FILE_NAME.fullmatch, directory.names()))
