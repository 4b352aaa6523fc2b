# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make one attempt to read the topology. run/topology_readers.py lists the sources, and decides which are still worth trying."""

from __future__ import annotations

import dataclasses
import time
from typing import Literal

from msgspec.structs import replace

from ....module_utils._host.collector import nsdb_journal
from ....module_utils._host.collector.command import Output
from ..network.service import ANY
from ..record.playbooks import Playbook
from ..record.record import COLLECTED, Record
from ..run import loaders, nsdb_partial_read, topology_readers
from ..run import options as public
from ..run.host_facts import topology_of
from ..run.nsdb_files import Accepts, preceded_by
from ..run.vm_names import directory_of_lookup
from ..texts import t
from ..texts.plain import plain
from ..trace.partial_read import UserQuery, needs_whole
from . import neutron
from .host import HostOutput, TaskHost, list_neutron_on_controller


class TopologyReader:
    """Saves what it reads in the record."""

    def __init__(self, record: Record, playbook: Playbook) -> None:
        self._record = record
        self._playbook = playbook

    def read(self, host: TaskHost, source: topology_readers.Source) -> None:
        """Make this host's attempt to read the topology, unless it is no longer needed. The first attempt asks Neutron."""
        record = self._record
        replayed = host.options.replay
        progress = topology_readers.Progress.of(record)
        listing = neutron.NeutronListCache(record)
        if progress.wants_neutron_before(source) and not replayed:
            progress.wants_neutron = False
            self._list_neutron(host.as_reader())

        if progress.wants(host.name, source) and not record.failed_to_respond(host.name):
            match source:
                case "part" | "nsdb":
                    self._read_as_client(host.as_reader(), source, progress, with_copies=listing.has_succeeded())
                case "api":
                    self._read_api(host, progress)
                case _:
                    self._read_files(host, source, progress)
            if replayed:
                self._replay_beside_snapshot(host, progress)

        if progress.reader and (lists := listing.take()):
            record.add_evidence(progress.reader, [lists])
            progress.reading_s += lists.duration_ms / 1000
        progress.save(record)

    def _replay_beside_snapshot(self, host: TaskHost, progress: topology_readers.Progress) -> None:
        """Take over Neutron's lists, which are kept with the reader, and a reading without a quorum."""
        record = self._record
        progress.is_replayed = True
        progress.is_final = not loaders.open_record(host.options.replay).confirmation_rounds()
        wanted = [
            command_id
            for command_id in (topology_readers.NEUTRON_COMMAND, topology_readers.FILES_COMMAND)
            if not record.has_output(host.name, command_id)
        ]
        record.add_evidence(host.name, host.run(host.commands(*wanted)).outputs)

    def _list_neutron(self, host: TaskHost) -> None:
        commands = host.commands(topology_readers.NEUTRON_COMMAND)
        if not commands:
            return
        output = list_neutron_on_controller(commands[0], host.options)
        if not neutron.has_lists(output) and "api" in host.groups:
            collected = host.run(commands)
            if collected.state not in COLLECTED and not self._record.host(host.name).rounds:  # so that nothing waits for it again
                host.save(self._record, 1, collected)
            of_host = next(
                iter(collected.outputs),
                Output(topology_readers.NEUTRON_COMMAND, state="not_run", reason=f"{host.name}: {collected.reason}"),
            )
            output = of_host if neutron.has_lists(of_host) else neutron.failure_of_both(output, of_host)
        neutron.NeutronListCache(self._record).keep(output)

    def _read_api(self, host: TaskHost, progress: topology_readers.Progress) -> None:
        """Fetch and save the API lists that round 1 skipped. An API that failed in round 1 is not asked again."""
        earlier = {} if host.name in progress.outdated else self._record.outputs(host.name)
        brief_listing = earlier.pop((topology_readers.LISTING_COMMAND, 1), None)
        if brief_listing and brief_listing.state != "ok":
            return
        missing = [
            command_id for command_id in (*topology_readers.API_LISTS, *topology_readers.API_DETAILS) if (command_id, 1) not in earlier
        ]
        commands = host.commands(*missing)
        outputs = host.add_to_round_1(self._record, host.run(commands)) if commands else ()
        has_listed = any(output.command_id == topology_readers.LISTING_COMMAND and output.state == "ok" for output in outputs)
        progress.add(host.name, "api", outputs, succeeded=has_listed)
        if has_listed and progress.nsdb_failure:
            host.action.note(plain(t("progress.api_stands_in", why=progress.nsdb_failure)))

    def _read_as_client(
        self, host: TaskHost, source: topology_readers.Source, progress: topology_readers.Progress, with_copies: bool
    ) -> None:
        """Read and save NSDB, or the part of it around the VMs of locate and trace."""
        user_queries = self._user_queries(host, progress) if source == "part" else []
        if source == "part" and not user_queries:
            return
        commands = [
            nsdb_partial_read.narrowed(command, user_queries, with_copies) for command in host.commands(topology_readers.NSDB_COMMAND)
        ]
        outputs = host.add_to_round_1(self._record, host.run(commands)) if commands else ()
        is_for_question = user_queries and not progress.part  # a confirmation decides for itself whether its part was enough
        if (
            is_for_question
            and nsdb_partial_read.has_part(outputs)
            and needs_whole(topology_of(Record.open(self._record.path)), user_queries)
        ):
            progress.needs_whole = True
            return
        progress.add(host.name, "nsdb", outputs, succeeded=topology_readers.has_read_nsdb(outputs))
        if progress.source and progress.ensemble.failure:
            host.action.note(plain(t("progress.client_stands_in", why=progress.ensemble.failure)))

    def _user_queries(self, host: TaskHost, progress: topology_readers.Progress) -> list[UserQuery]:
        """Return what a confirmation is about, or else the run's question, unless that needs the past, which no part has."""
        if progress.part:
            return [UserQuery(tuple(progress.part), ANY)]
        options = public.read(public.Options, host.variables, host.action.template)
        names = options.question(self._playbook)
        if not names or options.since:
            return []
        return [UserQuery(names, options.service).with_vm_ids(directory_of_lookup(self._record.run.lookup))]

    def _read_files(self, host: TaskHost, source: Literal["root"] | Accepts, progress: topology_readers.Progress) -> None:
        """Make one of the attempts at ZooKeeper's files. Skipping either of the two commands turns them off."""
        as_client, from_files = host.commands(topology_readers.NSDB_COMMAND), host.commands(topology_readers.FILES_COMMAND)
        if not as_client or not from_files:
            return
        if host.options.replay:
            collected = host.run(as_client)
            if any("history" in nsdb_journal.header_of(output) for output in collected.outputs):
                self._store_snapshot(host, source, collected, progress)
        elif source == "root":
            for output in host.run([preceded_by("nsdb_question=+root", as_client[0])]).outputs:
                progress.ensemble.add_root(output)
        else:
            self._read_from_member(host.as_reader(), source, progress)

    def _read_from_member(self, host: TaskHost, accepts: Accepts, progress: topology_readers.Progress) -> None:
        """Let a ZooKeeper server read its files. Of a reading that fails, no node is kept."""
        ensemble = progress.ensemble
        since = public.read_one("midonet_since", host.variables, host.action.template)
        began = time.monotonic()
        collected = host.run(
            [ensemble.requested(command, host.name, accepts, since) for command in host.commands(topology_readers.FILES_COMMAND)]
        )
        output = next(iter(collected.outputs), Output(topology_readers.FILES_COMMAND, state="not_run", reason=collected.reason))
        if output.state != "ok" or output.truncated:
            ensemble.add_failure(host.name, accepts, output, time.monotonic() - began)
        elif accepts == "unconfirmed":
            host.add_to_round_1(self._record, collected)
        else:
            self._store_snapshot(
                host,
                accepts,
                replace(collected, outputs=(dataclasses.replace(output, command_id=topology_readers.NSDB_COMMAND),)),
                progress,
            )

    def _store_snapshot(
        self, host: TaskHost, source: topology_readers.Source, collected: HostOutput, progress: topology_readers.Progress
    ) -> None:
        progress.add(host.name, "nsdb", host.add_to_round_1(self._record, collected), succeeded=True)
        progress.of_files = topology_readers.Attempt(host=host.name, source=source)
