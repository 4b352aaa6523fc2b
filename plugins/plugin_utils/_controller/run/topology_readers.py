# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which host reads the virtual topology, once for the whole run.

The attempts come in this order, and end when one has read enough:

part         for locate, trace or a confirmation, a client reads only the objects in question
root         a client of NSDB tells where its tree is, which ZooKeeper's hosts need not know
whole        each ZooKeeper server tries its files, with all the history that is wanted
shorter      the one whose files reach furthest back makes do with less
nsdb         a few hosts try as clients
api          an API host reads what the API gives
unconfirmed  the server whose files are furthest on reads them without a quorum
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from itertools import islice
from typing import Literal, TypedDict

import msgspec
from msgspec import Struct, field

from ....module_utils._host.collector.command import Command, Output
from ..record.record import Record
from ..topology.loading import nsdb_failure
from .nsdb_files import Ensemble, preceded_by

Source = Literal["part", "root", "whole", "shorter", "nsdb", "api", "unconfirmed"]

NSDB_COMMAND = "topology.nsdb"
FILES_COMMAND = "topology.nsdb_files"
NEUTRON_COMMAND = "topology.neutron"
# Neutron's lists can only be compared with the topology that was read right after them.
SNAPSHOT_COMMANDS = (NSDB_COMMAND, FILES_COMMAND, NEUTRON_COMMAND)
# Every API host runs a brief form of this in round 1, which tests the API itself.
LISTING_COMMAND = "topology.rest"
API_LISTS = ("api.http", LISTING_COMMAND)
# These take a request for each object, so they only stand in for NSDB.
API_DETAILS = ("topology.host_bindings", "topology.subnets", "topology.neutron_copy", "topology.rules")

# Different kinds of host fail for different reasons: no Python, no configuration, a firewall.
_GROUPS_IN_TURN = ("api", "zookeeper", "gateway", "compute")
_NSDB_READERS = 4
_API_READERS = 3
_FILE_READERS = 7
# After attempts that took this long, ZooKeeper is slow or the topology is large. Another host would only add to the load.
_NSDB_TIMEOUT_S = 15
_FILES_TIMEOUT_S = 60
_ROLES_WITHOUT_TOPOLOGY = frozenset({"zookeeper", "cassandra", "report"})
_ROLES_WITH_NEUTRON = frozenset({"topology", "vm"})
_PROGRESS_FILE = "plan/topology.json"


class Attempt(TypedDict):
    """A host, and what it is to read."""

    host: str
    source: Source


class Progress(Struct):
    """How far the reading has come. It is kept in the record, because each attempt may run in a process of its own."""

    outdated: list[str] = field(default_factory=list)  # API hosts whose lists are from an earlier attempt
    source: Source | None = None  # of the attempt that succeeded
    reader: str = ""  # the host of that attempt
    of_files: Attempt | None = None  # that attempt, if it read ZooKeeper's files
    wants_neutron: bool = False  # Neutron is yet to be asked
    nsdb_failure: str = ""  # what the first host that could not read NSDB has met
    nsdb_s: float = 0  # spent on NSDB, by all hosts
    reading_s: float = 0  # spent by the attempt that succeeded, and on Neutron
    is_replayed: bool = False
    is_final: bool = False  # it was replayed from a record that has no second look
    part: list[str] = field(default_factory=list)  # for a confirmation, the UUIDs of the ports and hosts that are enough
    needs_whole: bool = False  # a part was read, and is not enough
    failed_clients: list[str] = field(default_factory=list)
    ensemble: Ensemble = field(default_factory=Ensemble)

    @classmethod
    def of(cls, record: Record) -> Progress:
        try:
            return msgspec.convert(record.read_json(_PROGRESS_FILE) or {}, cls)
        except msgspec.ValidationError:  # a foreign record, in which nothing is going to be read
            return cls()

    def save(self, record: Record) -> None:
        record.write_json(_PROGRESS_FILE, msgspec.to_builtins(self))

    def wants_neutron_before(self, source: Source) -> bool:
        """Tell whether to list Neutron's objects now. The part of a confirmation is not compared with them."""
        return self.wants_neutron and not self.source and not (source == "part" and self.part)

    def wants(self, host: str, source: Source) -> bool:
        """Whether this attempt should still be made."""
        may_query_zookeeper = self.nsdb_s < _NSDB_TIMEOUT_S and host not in self.failed_clients
        is_useful = {
            "part": may_query_zookeeper and not self.needs_whole,
            "root": not self.ensemble.generation,
            "whole": self.ensemble.wasted_s < _FILES_TIMEOUT_S,
            "shorter": self.ensemble.size > 1 and host == self.ensemble.furthest_back(),
            "nsdb": may_query_zookeeper,
            "api": True,
            "unconfirmed": host == self.ensemble.furthest_on(),
        }
        return not self.source and is_useful[source]

    def add(self, host: str, source: Source, outputs: Collection[Output], succeeded: bool) -> None:
        """Count an attempt."""
        seconds = sum(output.duration_ms for output in outputs) / 1000
        if source == "nsdb" and not succeeded:
            self.nsdb_s += seconds
            self.failed_clients.append(host)
        if source == "nsdb" and outputs and not succeeded:
            self.nsdb_failure = self.nsdb_failure or f"{host}: {nsdb_failure(next(iter(outputs)))}"
        if succeeded:
            self.source = source
            self.reader = host
            self.reading_s = seconds


def plan(record: Record, available: Collection[str], collected_again: Collection[str] | None = None) -> list[Attempt]:
    """The attempts to make, in their order. Raises RecordError.

    available    the hosts that this run may ask
    collected_again  if the record has answers from an earlier attempt, the hosts whose answers are new
    """
    attempts = _attempts(record, available)
    api_readers = [attempt["host"] for attempt in attempts if attempt["source"] == "api"]
    progress = Progress(wants_neutron=wants_neutron(record), ensemble=Ensemble(len(record.hosts_in("zookeeper"))))
    if collected_again is not None and attempts:
        _forget_snapshot(record, (*SNAPSHOT_COMMANDS, *API_DETAILS) if api_readers else SNAPSHOT_COMMANDS)
        progress.outdated = [host for host in api_readers if host not in collected_again]
    progress.save(record)
    return attempts


def attempts_again(record: Record, available: Collection[str], reads_part: bool = False) -> list[Attempt]:
    """The attempts for a second look. It skips files that could not be used before, and NSDB if the API had to stand in."""
    progress = Progress.of(record)
    sources = ["api"] if progress.source == "api" else ["part", "nsdb", "api"]
    if progress.of_files:
        sources.append("root")  # it is known by now, but the first attempt asks Neutron, for which only an API host may have a login
    attempts = _attempts(record, available, reads_part)
    return [attempt for attempt in attempts if attempt["source"] in sources or attempt == progress.of_files]


def wants_neutron(record: Record) -> bool:
    return not record.run.playbook.reads_only_topology and not _ROLES_WITH_NEUTRON.isdisjoint(record.run.roles or ["topology"])


def _attempts(record: Record, available: Collection[str], reads_part: bool = False) -> list[Attempt]:
    if _ROLES_WITHOUT_TOPOLOGY.issuperset(record.run.roles or ["topology"]):
        return []
    candidates = {group: _candidates(record, available, group) for group in _GROUPS_IN_TURN}
    clients = _in_turn(candidates)[:_NSDB_READERS]
    servers = candidates["zookeeper"]
    of_midonet = {*candidates["api"], *candidates["gateway"], *candidates["compute"]}
    hosts_by_source: dict[Source, list[str]] = {
        "part": clients if reads_part or record.run.playbook.question else [],
        "root": [host for host in clients if servers and host in of_midonet],
        "whole": servers,
        "shorter": servers,
        "nsdb": clients,
        "api": candidates["api"][:_API_READERS],
        "unconfirmed": servers,
    }
    return [Attempt(host=host, source=source) for source, hosts in hosts_by_source.items() for host in hosts]


def without_api_details(commands: Iterable[Command]) -> list[Command]:
    """The commands, without the requests that wait until NSDB has been tried."""
    return [_brief(command) if command.id == LISTING_COMMAND else command for command in commands if command.id not in API_DETAILS]


def _brief(listing: Command) -> Command:
    """The listing command in its brief mode, because the API of a large cloud needs many seconds to list its ports and chains."""
    return preceded_by("brief=yes", listing)


def has_read_nsdb(outputs: Iterable[Output]) -> bool:
    """Whether the outputs include all of NSDB's topology."""
    return any(output.command_id == NSDB_COMMAND and output.state == "ok" and not output.truncated for output in outputs)


def _candidates(record: Record, available: Collection[str], group: str) -> list[str]:
    """The first few hosts of a group, without those that failed to answer."""
    members = (host for host in record.hosts_in(group) if host in available)
    return list(islice((host for host in members if not record.failed_to_respond(host)), _FILE_READERS))


def _in_turn(candidates: Mapping[str, list[str]]) -> list[str]:
    """The first host of each group, then the second of each, and so on."""
    hosts = (members[turn] for turn in range(_NSDB_READERS) for members in candidates.values() if turn < len(members))
    return list(dict.fromkeys(hosts))


def _forget_snapshot(record: Record, command_ids: Collection[str]) -> None:
    """Drop an earlier reading, which would otherwise be preferred to a new one from another host."""
    for host in record.hosts():
        record.forget_outputs(host, command_ids)
