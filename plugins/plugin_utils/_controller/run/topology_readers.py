# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choose the host that reads the virtual topology, once for the whole run.

The sources are tried in this order, until one attempt has read enough:

part         For locate, trace, a few hosts or a confirmation round, a ZooKeeper client reads only the relevant objects.
root         A MidoNet host reports NSDB's root path, which the ZooKeeper hosts may not know.
whole        Each ZooKeeper server tries to read its data files, with all the requested history.
shorter      The server whose files reach furthest back reads them with less history.
nsdb         A few hosts try to read NSDB as ZooKeeper clients.
api          An API host reads as much as MidoNet's API provides.
unconfirmed  The server with the latest transaction reads its files without a quorum.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from itertools import islice
from typing import Literal, TypedDict

import msgspec
from msgspec import Struct, field

from ....module_utils._host.collector.command import Command, Output
from ..analysis.scope import wants_neutron, wants_topology
from ..record.record import Record
from ..topology.loading import nsdb_failure
from .nsdb_files import Ensemble, with_shell_prefix

Source = Literal["part", "root", "whole", "shorter", "nsdb", "api", "unconfirmed"]

NSDB_COMMAND = "topology.nsdb"
FILES_COMMAND = "topology.nsdb_files"
NEUTRON_COMMAND = "topology.neutron"
# Neutron's lists can only be compared with the topology that was read right after them.
SNAPSHOT_COMMANDS = (NSDB_COMMAND, FILES_COMMAND, NEUTRON_COMMAND)
# Every API host runs a brief form of this in round 1, which tests the API itself.
LISTING_COMMAND = "topology.rest"
API_LISTS = ("api.http", LISTING_COMMAND)
# These take a request for each object, so they only run if NSDB cannot be read.
API_DETAILS = ("topology.host_bindings", "topology.subnets", "topology.neutron_copy", "topology.rules")

# Readers are taken from each group in turn, because kinds of host fail for different reasons: no Python, no configuration, a firewall.
_GROUPS_IN_TURN = ("api", "zookeeper", "gateway", "compute")
_MAX_NSDB_CLIENTS = 4
_MAX_API_READERS = 3
_MAX_CANDIDATES_PER_GROUP = 7
# After attempts that took this long, ZooKeeper is slow or the topology is large. Another host would only add to the load.
_MAX_FAILED_CLIENT_TIME_S = 15
_MAX_FAILED_FILE_READ_TIME_S = 60
_PROGRESS_FILE = "plan/topology.json"


class Attempt(TypedDict):
    """A host, and the source from which it should try to read the topology."""

    host: str
    source: Source


class Progress(Struct):
    """The state of the attempts to read the topology. It is stored in the record, because each attempt may run in its own process."""

    outdated: list[str] = field(default_factory=list)  # API hosts whose lists are from an earlier attempt
    source: Source | None = None  # the source of the successful attempt; None until there is one
    reader: str = ""  # the host of that attempt
    of_files: Attempt | None = None  # that attempt, if it read ZooKeeper's files
    wants_neutron: bool = False  # Neutron still has to be queried
    nsdb_failure: str = ""  # "HOST: reason" for the first client that could not read NSDB
    nsdb_s: float = 0  # the total time of the clients' failed attempts
    reading_s: float = 0  # the time of the successful attempt and of the query of Neutron
    is_replayed: bool = False
    is_final: bool = False  # replayed from a record without confirmation rounds, so nothing can be collected again
    part: list[str] = field(default_factory=list)  # for a confirmation round's partial read, the UUIDs of its ports and hosts
    question: str = ""  # for a run that reads only the part around its hosts, the words for the reader
    needs_whole: bool = False  # a part was read, and is not enough
    failed_clients: list[str] = field(default_factory=list)
    ensemble: Ensemble = field(default_factory=Ensemble)

    @classmethod
    def of(cls, record: Record) -> Progress:
        """Load the progress from a record, or return the initial state if it is missing or invalid."""
        try:
            return msgspec.convert(record.read_json(_PROGRESS_FILE) or {}, cls)
        except msgspec.ValidationError:  # a record from elsewhere, for which no attempts will be made
            return cls()

    def save(self, record: Record) -> None:
        """Write the progress to the record, for the next attempt. Raises RecordError if that fails."""
        record.write_json(_PROGRESS_FILE, msgspec.to_builtins(self))

    def wants_neutron_before(self, source: Source) -> bool:
        """Return whether Neutron's objects should be listed before an attempt to read the topology from `source`.

        The lists are only useful before the topology has been read. The partial read of a confirmation round is not compared with them.
        """
        is_partial_confirmation = source == "part" and bool(self.part)  # only a confirmation round lists UUIDs in `part`
        is_topology_read = bool(self.source)
        return self.wants_neutron and not is_topology_read and not is_partial_confirmation

    def should_try(self, host: str, source: Source) -> bool:
        """Return whether the host should try this source of the topology: nothing has succeeded yet, and no failure rules it out.

        Hosts stop reading ZooKeeper once failed attempts have taken too long. The fallbacks "shorter" (less history) and "unconfirmed" (no
        quorum) are only tried on the server with the most suitable data files.
        """
        may_query_zookeeper = self.nsdb_s < _MAX_FAILED_CLIENT_TIME_S and host not in self.failed_clients
        is_useful = {
            "part": may_query_zookeeper and not self.needs_whole,  # a ZooKeeper client reads only the relevant objects
            "root": not self.ensemble.generation,  # a MidoNet host reports its generation and NSDB's root path
            "whole": self.ensemble.wasted_s < _MAX_FAILED_FILE_READ_TIME_S,  # a ZooKeeper server reads its data files
            "shorter": self.ensemble.size > 1 and host == self.ensemble.host_with_longest_history(),
            "nsdb": may_query_zookeeper,  # a ZooKeeper client reads everything
            "api": True,
            "unconfirmed": host == self.ensemble.host_with_latest_zxid(),
        }
        is_topology_read = bool(self.source)
        return not is_topology_read and is_useful[source]

    def record_attempt(self, host: str, source: Source, outputs: Collection[Output], succeeded: bool) -> None:
        """Record an attempt's result: the host and duration of a success, or the lost time and the error of a failed NSDB client."""
        seconds = sum(output.duration_ms for output in outputs) / 1000
        if source == "nsdb" and not succeeded:
            self.nsdb_s += seconds
            self.failed_clients.append(host)
            if outputs:
                self.nsdb_failure = self.nsdb_failure or f"{host}: {nsdb_failure(next(iter(outputs)))}"
        if succeeded:
            self.source = source
            self.reader = host
            self.reading_s = seconds


def plan(
    record: Record, available: Collection[str], collected_again: Collection[str] | None = None, has_listed_neutron: bool = False
) -> list[Attempt]:
    """Return the attempts to read the topology, in order, and reset the progress in the record.

    Args:
        available: The hosts that this run may contact.
        collected_again: When the run repeats its collection (midonet_wait), the hosts that get new output. The previous snapshot is then
            deleted. None for the first collection.
        has_listed_neutron: Whether Neutron's objects have been listed already, by the host that neutron_lister() returned.

    Raises:
        RecordError: The record cannot be written.
    """
    attempts = _attempts(record, available)
    api_readers = [attempt["host"] for attempt in attempts if attempt["source"] == "api"]
    progress = Progress(
        wants_neutron=wants_neutron(record.run) and not has_listed_neutron, ensemble=Ensemble(len(record.hosts_in("zookeeper")))
    )
    if collected_again is not None and attempts:
        _forget_snapshot(record, (*SNAPSHOT_COMMANDS, *API_DETAILS) if api_readers else SNAPSHOT_COMMANDS)
        progress.outdated = [host for host in api_readers if host not in collected_again]  # these must query the API afresh
    progress.save(record)
    return attempts


def plan_part(record: Record, available: Collection[str], question: str) -> list[Attempt]:
    """Return the attempts to read only the part of the topology around the run's hosts, and reset the progress in the record."""
    Progress(wants_neutron=wants_neutron(record.run), question=question, ensemble=Ensemble(len(record.hosts_in("zookeeper")))).save(record)
    return [attempt for attempt in _attempts(record, available, reads_part=True) if attempt["source"] == "part"]


def neutron_lister(record: Record, available: Collection[str]) -> str | None:
    """Return the host of the first attempt, which lists Neutron's objects; None if the run does not need them."""
    attempts = _attempts(record, available) if wants_neutron(record.run) else []
    return attempts[0]["host"] if attempts else None


def confirmation_attempts(record: Record, available: Collection[str], reads_part: bool = False) -> list[Attempt]:
    """Return the attempts to read the topology again in a confirmation round.

    Sources that failed the first time are skipped: ZooKeeper's files are only read where that worked, and NSDB is not tried if the run had
    to fall back on the API.

    Args:
        available: The hosts that this run may contact.
        reads_part: Whether to try a partial read first.
    """
    progress = Progress.of(record)
    sources = ["api"] if progress.source == "api" else ["part", "nsdb", "api"]
    successful_file_read = progress.of_files
    if successful_file_read:
        # The "root" attempt finds NSDB's root path, which is already known. It is kept because whichever host goes first also queries
        # Neutron, and an API host may be the only one with credentials for that.
        sources.append("root")
    attempts = _attempts(record, available, reads_part or bool(progress.question))
    return [attempt for attempt in attempts if attempt["source"] in sources or attempt == successful_file_read]


def _attempts(record: Record, available: Collection[str], reads_part: bool = False) -> list[Attempt]:
    """Return every attempt that the available hosts can make to read the topology, in order; none if no selected role needs it.

    A partial read comes first if `reads_part` is set or the playbook is about particular VMs.
    Next, a MidoNet host reports NSDB's root path, and the ZooKeeper servers read their data files with the "whole" requested history, or a
    "shorter" one. The fallbacks are a ZooKeeper client ("nsdb"), MidoNet's API, and data files that no quorum confirms ("unconfirmed").
    """
    if not wants_topology(record.run):
        return []
    candidates = {group: _candidates(record, available, group) for group in _GROUPS_IN_TURN}
    clients = _interleave_groups(candidates)[:_MAX_NSDB_CLIENTS]
    servers = candidates["zookeeper"]
    midonet_hosts = {*candidates["api"], *candidates["gateway"], *candidates["compute"]}
    hosts_by_source: dict[Source, list[str]] = {
        "part": clients if reads_part or record.run.playbook.vm_options else [],
        "root": [host for host in clients if servers and host in midonet_hosts],
        "whole": servers,
        "shorter": servers,
        "nsdb": clients,
        "api": candidates["api"][:_MAX_API_READERS],
        "unconfirmed": servers,
    }
    return [Attempt(host=host, source=source) for source, hosts in hosts_by_source.items() for host in hosts]


def without_api_details(commands: Iterable[Command]) -> list[Command]:
    """Return the commands without the slow API requests, which are only sent if NSDB cannot be read."""
    return [_in_brief_mode(command) if command.id == LISTING_COMMAND else command for command in commands if command.id not in API_DETAILS]


def _in_brief_mode(listing: Command) -> Command:
    """Return the API listing command in its brief mode, because a large cloud needs many seconds to list its ports and chains."""
    return with_shell_prefix("brief=yes", listing)


def has_read_nsdb(outputs: Iterable[Output]) -> bool:
    """Return whether the NSDB command succeeded and its output was not truncated."""
    return any(output.command_id == NSDB_COMMAND and output.state == "ok" and not output.truncated for output in outputs)


def _candidates(record: Record, available: Collection[str], group: str) -> list[str]:
    """Return the first few available hosts of a group that could read the topology, skipping those that did not respond."""
    members = (host for host in record.hosts_in(group) if host in available)
    return list(islice((host for host in members if not record.failed_to_respond(host)), _MAX_CANDIDATES_PER_GROUP))


def _interleave_groups(candidates: Mapping[str, list[str]]) -> list[str]:
    """Return the first host of each group, then the second of each, and so on, without duplicates."""
    hosts = []
    for position in range(_MAX_NSDB_CLIENTS):
        hosts += [members[position] for members in candidates.values() if position < len(members)]
    return list(dict.fromkeys(hosts))


def _forget_snapshot(record: Record, command_ids: Collection[str]) -> None:
    """Delete these commands' output from all hosts, so that an old snapshot is not preferred to a new one from another host."""
    for host in record.hosts():
        record.forget_outputs(host, command_ids)
