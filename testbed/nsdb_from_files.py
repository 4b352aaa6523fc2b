# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the files of ZooKeeper servers on this machine as a run does: with its attempts, its reader and its redaction, but without SSH."""

from __future__ import annotations

import shlex
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple
from unittest import mock

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import nsdb_journal
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import host as task_host
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.host import HostOutput, TaskHost
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.read_topology import TopologyReader
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import topology_readers
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.history import as_datetime
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources import nsdb_nodes, undo_log

READER = Path(__file__).resolve().parents[1] / "roles/topology/files/read_nsdb_files.py"
_MAIN = 'if __name__ == "__main__":'

Nodes = dict[str, list[dict[str, Any]]]


class Member(NamedTuple):
    config: Path
    port: int


class NsdbSnapshot:
    """A snapshot as the record keeps it. If the read was refused, `text` is empty and there are no nodes."""

    def __init__(self, output: Output | None, host: str = "", failure: str = "") -> None:
        self.failure, self.host, self.output = failure, host, output
        self.refusal = "" if output else failure
        self.text = output.stdout if output else ""
        self.is_confirmed = output is not None and output.command_id == topology_readers.NSDB_COMMAND
        if output:
            self._tree = nsdb_nodes.parse(self.text).data
            span, self._transactions = undo_log.transactions(self._tree)
            self.zxid, self.oldest_ms, self.nodes = self._tree.history["zxid"], span.since, _nodes(self._tree)

    def at(self, time_ms: int) -> Nodes | None:
        """Return the nodes as they were at this time, or None if the history does not reach back that far."""
        if time_ms < self.oldest_ms:
            return None
        zxid = next((transaction.zxid for transaction in self._transactions if transaction.time_ms > time_ms), self.zxid + 1)
        return _nodes(undo_log.rewound(self._tree, self._transactions, zxid))


def _nodes(tree: nsdb_nodes.Tree) -> Nodes:
    return {kind: tree.nodes[kind] for kind in tree.node_counts}


def read(members: Mapping[str, Member], since_s: float | None = None, python: str = sys.executable) -> NsdbSnapshot:
    """Read NSDB from the members' files, with its history back to the Unix time `since_s`.

    Where a real run would fall back to the ZooKeeper client, the result is a refusal.
    """
    return _attempts(members, since_s, partial(_run, read_program(READER), python))


def read_copy(
    config: Path, committed_zxid: int | None, since_s: float | None = None, crossings: Iterable[tuple[int, int]] = ()
) -> NsdbSnapshot:
    """Read files without a server, as if one served at that zxid, and others had confirmed these changes of epoch."""
    program = read_program(READER)
    if committed_zxid is not None:
        stand_in = (
            f"FileReader.read = lambda self: self.read_up_to({committed_zxid}, set({list(map(tuple, crossings))}))\n"
            "FileReader.survey = lambda self: {}\n"
        )
        program = program.replace(_MAIN, stand_in + _MAIN)
    return _attempts({"copy": Member(config, 1)}, since_s, partial(_run, program, sys.executable))


def _run(program: str, python: str, member: Member, command: Command) -> Output:
    request = command.commands["any"].partition("\n")[0]
    call = shlex.join([python, "-E", "-S", "-", f"3600 127.0.0.1 {member.port} {member.config}"])
    ended = subprocess.run(["sh", "-c", f"{request}; {call}"], input=program, capture_output=True, text=True, check=False)
    assert "Traceback" not in ended.stderr, ended.stderr
    return nsdb_journal.unpack(Output(command.id, state="failed" if ended.returncode else "ok", stdout=ended.stdout, stderr=ended.stderr))


def _attempts(members: Mapping[str, Member], since_s: float | None, run: Callable[[Member, Command], Output]) -> NsdbSnapshot:
    def collect(_action: object, _variables: object, host: str, commands: list[Command], *_rest: object) -> HostOutput:
        return HostOutput("complete", outputs=(run(members[host], commands[0]),))

    variables = {"midonet_since": as_datetime(int(since_s * 1000)).isoformat()} if since_s else {}
    with tempfile.TemporaryDirectory() as directory, mock.patch.object(task_host, "collect_or_replay", collect):
        record = Record.create(Path(directory) / "run", {"kind": "compare", "hosts": {host: {"groups": ["zookeeper"]} for host in members}})
        action = mock.Mock(template=lambda value: value)
        for attempt in topology_readers.plan(record, members):
            if attempt["source"] != "nsdb":
                host = TaskHost.of(action, {"inventory_hostname": attempt["host"], **variables})
                TopologyReader(Record.for_writing(record.path), record.run.playbook).read(host, attempt["source"])
            elif topology_readers.Progress.of(record).ensemble.host_with_longest_history():
                break
        failure = topology_readers.Progress.of(record).ensemble.failure
        snapshots = (NsdbSnapshot(output, host, failure) for host in members for output in record.outputs(host).values())
        return next(snapshots, None) or NsdbSnapshot(None, failure=failure)
