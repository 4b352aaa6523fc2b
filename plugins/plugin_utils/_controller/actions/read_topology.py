# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make one attempt to read the topology. run/topology_readers.py lists the sources, and decides which are still worth trying."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Mapping, Sequence
from itertools import chain
from typing import Literal

from msgspec.structs import replace

from ....module_utils._host.collector import nsdb_journal
from ....module_utils._host.collector.command import Output
from ..analysis.analysis import Analysis
from ..analysis.vm_names import directory_of_lookup
from ..fleet.topology.neutron_scope import omits_floating_ip
from ..network.service import ANY
from ..record.playbooks import Playbook
from ..record.record import COLLECTED, Record
from ..run import nsdb_partial_read, topology_readers
from ..run import options as run_options
from ..run.nsdb_files import Accepts
from ..texts.plain import plain
from ..topology.model import Topology
from ..topology.partial_read import UserQuery, needs_whole
from ..topology.sources.neutron import PROJECTS
from . import neutron
from .host import HostOutput, TaskHost, list_neutron_on_controller, open_for_reading


class TopologyReader:
    """A reader that gets the virtual topology from ZooKeeper's files, a ZooKeeper client or the API, and saves it in the record."""

    def __init__(self, record: Record, playbook: Playbook) -> None:
        self._record = record
        self._playbook = playbook

    def read(self, host: TaskHost, source: topology_readers.Source) -> None:
        """Try to read the topology from one source on this host, unless earlier attempts have made that unnecessary.

        The attempts share their progress through the record. The first one also lists Neutron's objects. That listing is saved with the
        host that eventually reads the topology, so that the two can be compared.

        Args:
            source: "nsdb" or "part" to read all or part of NSDB as a ZooKeeper client, "api" to use the REST API, or one of the stages of
                reading ZooKeeper's files (see run/topology_readers.py).
        """
        record = self._record
        replay_path = host.options.replay
        progress = topology_readers.Progress.of(record)
        neutron_cache = neutron.NeutronListCache(record)
        if progress.wants_neutron_before(source) and not replay_path:
            progress.wants_neutron = False
            self._list_neutron(host.with_double_deadline(), self._user_queries(host, progress) if source == "part" else [])

        if progress.should_try(host.name, source) and not record.failed_to_respond(host.name):
            match source:
                case "part" | "nsdb":
                    self._read_as_client(host.with_double_deadline(), source, progress, neutron_cache.listed_ids())
                case "api":
                    self._read_api(host, progress)
                case _:
                    self._read_files(host, source, progress)
            if replay_path:
                self._replay_related_outputs(host, progress)

        if progress.reader and (neutron_output := neutron_cache.take()):
            record.add_evidence(progress.reader, [neutron_output])
            progress.reading_s += neutron_output.duration_ms / 1000
        progress.save(record)

    def list_neutron_ahead(self, host: TaskHost) -> bool:
        """List Neutron's objects before the first attempt, and return whether that was done. A silent host leaves it to that attempt."""
        if host.options.replay or self._record.failed_to_respond(host.name):
            return False
        self._list_neutron(host.with_double_deadline(), user_queries=[])
        return True

    def _replay_related_outputs(self, host: TaskHost, progress: topology_readers.Progress) -> None:
        """Copy the host's Neutron listing, and any snapshot read without a quorum, from the replayed record into the new one.

        If the replayed record has no confirmation rounds, there is no later snapshot to replay, so this one is marked as final. The
        recorded states of VMs stand in for Nova.
        """
        record = self._record
        progress.is_replayed = True
        replayed = open_for_reading(host.options.replay)
        progress.is_final = not replayed.confirmation_rounds()
        if replayed.run.lookup.states:
            lookup = record.run.lookup
            lookup.states = replayed.run.lookup.states
            record.update_manifest({"lookup": lookup})
        missing_ids = [
            command_id
            for command_id in (topology_readers.NEUTRON_COMMAND, topology_readers.FILES_COMMAND)
            if not record.has_output(host.name, command_id)
        ]
        record.add_evidence(host.name, host.run(host.commands(*missing_ids)).outputs)

    def _list_neutron(self, host: TaskHost, user_queries: Sequence[UserQuery]) -> None:
        """List Neutron's objects, or those that some queries need, and cache the listing or its error until the topology has been read.

        The controller tries first. If it fails and `host` is an API host, that host tries with its own credentials.
        """
        names = [name for user_query in user_queries for name in user_query.names_in_neutron]
        commands = [nsdb_partial_read.restrict_listing(command, names) for command in host.commands(topology_readers.NEUTRON_COMMAND)]
        if not commands:
            return
        started = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())  # by the controller's clock, whoever lists
        output = list_neutron_on_controller(commands[0], host.options, names)
        if not neutron.is_complete_listing(output) and "api" in host.groups:
            collected = host.run(commands)
            if collected.state not in COLLECTED and not self._record.host(host.name).rounds:
                # Record that the host did not respond, so that later attempts do not wait for it again.
                host.save(self._record, round_number=1, collected=collected)
            if collected.outputs:
                host_output = collected.outputs[0]
            else:
                host_output = Output(topology_readers.NEUTRON_COMMAND, state="not_run", reason=f"{host.name}: {collected.reason}")
            output = host_output if neutron.is_complete_listing(host_output) else neutron.combine_failures(output, host_output)
        neutron.NeutronListCache(self._record).keep(dataclasses.replace(output, started=started))

    def _read_api(self, host: TaskHost, progress: topology_readers.Progress) -> None:
        """Read the topology from the REST API on this host, save it, and note the attempt in `progress`.

        Round 1 ran only a brief listing to test the API. If that failed, the API is not queried again. Otherwise the full listing is
        fetched, with any other lists that the record lacks or that are outdated.
        """
        earlier_outputs = {} if host.name in progress.outdated else self._record.outputs(host.name)
        brief_listing = earlier_outputs.pop((topology_readers.LISTING_COMMAND, 1), None)
        if brief_listing and brief_listing.state != "ok":
            return
        missing_ids = [
            command_id
            for command_id in (*topology_readers.API_LISTS, *topology_readers.API_DETAILS)
            if (command_id, 1) not in earlier_outputs
        ]
        commands = host.commands(*missing_ids)
        outputs = host.add_to_round_1(self._record, host.run(commands)) if commands else ()
        has_listed = any(output.command_id == topology_readers.LISTING_COMMAND and output.state == "ok" for output in outputs)
        progress.record_attempt(host.name, "api", outputs, succeeded=has_listed)
        if has_listed and progress.nsdb_failure:
            host.action.note(plain(f"the topology comes from the API, because no host could read NSDB: {progress.nsdb_failure}"))

    def _read_as_client(
        self, host: TaskHost, source: topology_readers.Source, progress: topology_readers.Progress, listed: dict[str, list[str]] | None
    ) -> None:
        """Read NSDB as a ZooKeeper client on this host, save the output, and note the attempt in `progress`.

        If a partial read is not enough for the VMs of locate or trace, `progress` is marked so that a later attempt reads everything.

        Args:
            source: "nsdb" to read everything, or "part" for only the objects around the VMs or ports being examined.
            listed: The UUIDs that Neutron has listed, whose copies a partial read includes.
        """
        user_queries = self._user_queries(host, progress) if source == "part" else []
        question = nsdb_partial_read.around_endpoints(user_queries, listed)
        if source == "part" and progress.question:
            question = nsdb_partial_read.with_copies(progress.question, listed)
        elif source == "part" and not user_queries:
            return
        commands = [nsdb_partial_read.restrict(command, question) for command in host.commands(topology_readers.NSDB_COMMAND)]
        outputs = host.add_to_round_1(self._record, host.run(commands)) if commands else ()
        # A confirmation round, which sets progress.part, decides for itself whether its part was enough.
        is_for_locate_or_trace = bool(user_queries) and not progress.part
        if is_for_locate_or_trace and nsdb_partial_read.is_partial_read(outputs):
            progress.needs_whole = self._needs_whole(host, user_queries, listed or {})
            if progress.needs_whole:
                return
        progress.record_attempt(host.name, "nsdb", outputs, succeeded=topology_readers.has_read_nsdb(outputs))
        if progress.source and progress.ensemble.failure:
            host.action.note(
                plain(f"the topology was read without its past, because ZooKeeper's files could not be used: {progress.ensemble.failure}")
            )

    def _needs_whole(self, host: TaskHost, user_queries: Sequence[UserQuery], listed: Mapping[str, Sequence[str]]) -> bool:
        """Return whether the part that was just read is not enough for locate or trace. If Neutron's listing is not, list all of it."""
        part = Analysis(Record.open(self._record.path)).topology
        if _needs_whole_listing(part, listed):
            self._list_neutron(host, user_queries=[])
            return True
        return needs_whole(part, user_queries)

    def _user_queries(self, host: TaskHost, progress: topology_readers.Progress) -> list[UserQuery]:
        """Return the queries that a partial read of NSDB starts from, or an empty list if a partial read is not possible.

        They name the ports and hosts that a confirmation round rechecks (`progress.part`), or else the VMs that the user gave to locate or
        trace. midonet_since rules out the latter, because it needs NSDB's history, which a partial read lacks.
        """
        if progress.part:
            return [UserQuery(tuple(progress.part), ANY)]
        options = run_options.read(run_options.Options, host.variables, host.action.template)
        names = options.question(self._playbook)
        if not names or options.since:
            return []
        return [UserQuery(names, options.service).with_vm_ids(directory_of_lookup(self._record.run.lookup))]

    def _read_files(self, host: TaskHost, source: Literal["root"] | Accepts, progress: topology_readers.Progress) -> None:
        """Perform one stage of reading NSDB from ZooKeeper's data files.

        Nothing is done if midonet_skip_evidence excludes either the command that reads the files or the ZooKeeper client's command.

        Args:
            source: "root" finds MidoNet's root path on a client host, because ZooKeeper's hosts may not know it. Any other value reads the
                files on a ZooKeeper server.
        """
        client_commands = host.commands(topology_readers.NSDB_COMMAND)
        file_commands = host.commands(topology_readers.FILES_COMMAND)
        if not client_commands or not file_commands:
            return
        if host.options.replay:
            collected = host.run(client_commands)
            # A snapshot from the files is recorded under the client's command ID, and is recognised by its history.
            if any("history" in nsdb_journal.header_of(output) for output in collected.outputs):
                self._store_snapshot(host, source, collected, progress)
        elif source == "root":
            for output in host.run([nsdb_partial_read.restrict(client_commands[0], "+root")]).outputs:
                progress.ensemble.add_root(output)
        else:
            self._read_files_on_server(host.with_double_deadline(), source, progress)

    def _read_files_on_server(self, host: TaskHost, accepts: Accepts, progress: topology_readers.Progress) -> None:
        """Read NSDB from the data files on one ZooKeeper server, and save the snapshot.

        If the read fails or is truncated, only the failure is noted in `progress`, and no nodes are kept.

        Args:
            accepts: "whole" requires all the requested history, and "shorter" accepts less. "unconfirmed" accepts the files of a server
                without a quorum; that output is saved, but does not count as a successful read.
        """
        ensemble = progress.ensemble
        since = run_options.read_one("midonet_since", host.variables, host.action.template)
        began = time.monotonic()
        collected = host.run(
            [ensemble.with_request(command, host.name, accepts, since) for command in host.commands(topology_readers.FILES_COMMAND)]
        )
        if collected.outputs:
            output = collected.outputs[0]
        else:
            output = Output(topology_readers.FILES_COMMAND, state="not_run", reason=collected.reason)
        if output.state != "ok" or output.truncated:
            ensemble.add_failure(host.name, accepts, output, time.monotonic() - began)
        elif accepts == "unconfirmed":
            host.add_to_round_1(self._record, collected)
        else:
            snapshot = dataclasses.replace(output, command_id=topology_readers.NSDB_COMMAND)
            self._store_snapshot(host, accepts, replace(collected, outputs=(snapshot,)), progress)

    def _store_snapshot(
        self, host: TaskHost, source: topology_readers.Source, collected: HostOutput, progress: topology_readers.Progress
    ) -> None:
        """Save a snapshot that was read from ZooKeeper's files, and note in `progress` which host and attempt succeeded."""
        progress.record_attempt(host.name, "nsdb", host.add_to_round_1(self._record, collected), succeeded=True)
        progress.of_files = topology_readers.Attempt(host=host.name, source=source)


def _needs_whole_listing(part: Topology, listed: Mapping[str, Sequence[str]]) -> bool:
    """Return whether Neutron's listing, given as UUIDs by list, was narrowed too much for a comparison with this part."""
    return PROJECTS in listed and omits_floating_ip(part.neutron, set(chain.from_iterable(listed.values())), listed[PROJECTS])
