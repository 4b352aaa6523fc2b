# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the data files of a real ZooKeeper server. benchmarks/nsdb_history.py adds ensembles and a busy writer."""

from __future__ import annotations

import base64
import json
import os
import shutil
import struct
import time
import zlib
from pathlib import Path
from types import SimpleNamespace

import nsdb_from_files
import pytest
import zookeeper_server
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.explain import events
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.sources import nsdb_nodes
from formats.nsdb import Node
from nsdb_from_files import Member, read, read_copy
from zookeeper_server import CREATE, DELETE, SET_DATA, Write

from tests.support.clouds import recorded_cloud, recorded_nsdb

pytestmark = pytest.mark.skipif(not zookeeper_server.is_installed(), reason="NOT RUN: needs Java and Debian's ZooKeeper")

FOLDERS = {
    "5.6.0": ("/midonet/zoom/0/models/Rule", "/midonet/zoom/0/models/BgpPeer"),
    "2015.06": ("/midonet/v1/rules", "/midonet/v1/bgps"),
}
PEERS = {"5.6.0": 'as_number: %d\npassword: "planted"\n', "2015.06": '{"data": {"peerAS": %d, "password": "planted"}}'}
NEW = "00000000-0000-4000-8000-000000000001"


def by_client(port: int) -> dict:
    """Return the nodes that the ordinary reader gets from the running server."""
    (output,) = recorded_nsdb.redacted(recorded_nsdb.read(SimpleNamespace(address=f"127.0.0.1:{port}")))
    return nsdb_nodes.parse(output.stdout).data.nodes


def canonical(nodes: dict) -> set[str]:
    """Return the nodes in a form that can be compared regardless of order, without the list of changes."""
    return {json.dumps([kind, node], sort_keys=True) for kind in nodes.keys() - {"changes"} for node in nodes[kind]}


@pytest.fixture(scope="module", params=list(FOLDERS))
def server(request, tmp_path_factory):
    """Load a recorded tree into ZooKeeper, run some transactions, and keep the client's view after each."""
    tree = recorded_nsdb.recording(f"{request.param}-every-kind")["tree"]
    nodes = {path: Node(node.get("text", "").encode() or base64.b64decode(node.get("base64", ""))) for path, node in sorted(tree.items())}
    folders = {str(parent): Node() for path in nodes for parent in reversed(Path(path).parents[:-1])}
    rules, peers = FOLDERS[request.param]
    first, second, *_rest = (path for path in nodes if path.rpartition("/")[0] == rules)
    peer, other_peer = (Node((PEERS[request.param] % number).encode()) for number in (64500, 64501))
    directory = tmp_path_factory.mktemp("zookeeper")
    with zookeeper_server.filled(folders | nodes, directory, zookeeper_server.DEBIAN_CLASSPATH) as session:
        # Backdate the snapshot files: the reader adds its session's setup time to their timestamps, which is long under load.
        for snapshot in directory.glob("version-2/snapshot.*"):
            os.utime(snapshot, (0, time.time() - 600))
        states = []
        for writes in (
            [Write(CREATE, "/other", Node(b'name: "planted"\n'))],
            [Write(DELETE, first)],
            [Write(CREATE, f"{peers}/{NEW}", peer)],
            [Write(SET_DATA, f"{peers}/{NEW}", other_peer), Write(CREATE, first, nodes[second])],
            [Write(DELETE, f"{peers}/{NEW}")],
        ):
            session.multi(writes)
            states.append((int(time.time() * 1000), by_client(session.port)))
            with pytest.raises(RuntimeError):
                session.multi([Write(DELETE, second), Write(DELETE, "/missing")])
        member = Member(directory / "zoo.cfg", session.port)
        yield SimpleNamespace(member=member, states=states, now=states[-1][1], nsdb=read({"zk1": member}))


@pytest.fixture
def copy(server, tmp_path):
    """Copy the server's files, so that a test can damage them. Provides the paths of the `config`, `log` and `snapshot`."""
    files = tmp_path / "version-2"
    files.mkdir()
    for file in (server.member.config.parent / "version-2").iterdir():
        with file.open("rb") as stream:  # a log ends in 64 MB of zeros
            (files / file.name).write_bytes(stream.read(100_000 if file.name.startswith("log") else None))
        shutil.copystat(file, files / file.name)
    (tmp_path / "zoo.cfg").write_text(f"dataDir=/overridden\ndataDir = {tmp_path}\n")
    return SimpleNamespace(config=tmp_path / "zoo.cfg", log=next(files.glob("log.*")), snapshot=next(files.glob("snapshot.*")))


def rewrite_log(log: Path, edit) -> None:
    """Rewrite a transaction log. `edit` takes the list of transaction bodies and returns the new list."""
    data, offset, bodies = log.read_bytes(), 16, []
    while size := struct.unpack_from(">i", data, offset + 8)[0]:
        bodies.append(data[offset + 12 : offset + 12 + size])
        offset += size + 13
    log.write_bytes(data[:16] + b"".join(struct.pack(">qi", zlib.adler32(body), len(body)) + body + b"B" for body in edit(bodies)))


def test_current_and_earlier_states_equal_the_clients_snapshots(server):
    assert server.nsdb.is_confirmed
    assert canonical(server.nsdb.nodes) == canonical(server.now)
    assert nsdb_nodes.parse(server.nsdb.text).data.nodes["changes"] == server.now["changes"]
    for time_ms, nodes in server.states:
        assert canonical(server.nsdb.at(time_ms)) == canonical(nodes)


def test_a_deleted_peer_is_described_without_its_password(server):
    """The last transaction deletes the peer with AS 64501, whose password is "planted"."""
    assert "planted" not in server.nsdb.text
    deletion = events.timeline(recorded_cloud.from_outputs([server.nsdb.output]))[0]
    assert "64501, password on" in deletion.former


def test_history_begins_when_the_snapshot_file_was_finished(server, copy):
    """The snapshot is dated to the third state, so the second can no longer be reconstructed."""
    time_ms, nodes = server.states[2]
    os.utime(copy.snapshot, ns=(0, time_ms * 10**6 + 500_000))
    nsdb = read_copy(copy.config, server.nsdb.zxid)
    assert nsdb.at(server.states[1][0]) is None
    assert canonical(nsdb.at(time_ms)) == canonical(nodes)


@pytest.mark.parametrize(
    ("damage", "reason"),
    [
        (lambda files: rewrite_log(files.log, lambda bodies: bodies[:4] + bodies[5:]), "gap"),
        (lambda files: os.truncate(files.log, 500), "gap"),
        (lambda files: files.log.write_bytes(files.log.read_bytes().replace(b"64501", b"64502")), "damaged"),
        (lambda files: rewrite_log(files.log, lambda bodies: [body[:28] + b"\0\0\0\x63" + bytes(8) for body in bodies]), "unknown"),
        (lambda files: files.snapshot.write_bytes(files.snapshot.read_bytes().replace(b"true", b"null", 1)), "damaged"),
        (lambda files: os.truncate(files.snapshot, 5000), "no snapshot"),
    ],
    ids=["missing transaction", "truncated log", "altered log", "unknown transaction type", "altered snapshot", "truncated snapshot"],
)
def test_damaged_files_are_refused_whole(server, copy, damage, reason):
    damage(copy)
    nsdb = read_copy(copy.config, server.nsdb.zxid)
    assert reason in nsdb.refusal and not nsdb.text


def test_a_change_of_epoch_needs_confirmation(server, copy):
    """The log continues with a new session in epoch 2. Only a member that crossed at the same zxid proves that nothing is missing."""
    last_zxid, first_of_epoch_2 = server.nsdb.zxid, (2 << 32) + 1
    new_session = struct.pack(">qiqqii", 7, 0, first_of_epoch_2, 0, -10, 30000)
    rewrite_log(copy.log, lambda bodies: [*(body for body in bodies if int.from_bytes(body[12:20], "big") <= last_zxid), new_session])
    assert "not confirmed" in read_copy(copy.config, first_of_epoch_2, crossings=[(last_zxid + 1, first_of_epoch_2)]).refusal
    assert read_copy(copy.config, first_of_epoch_2, crossings=[(last_zxid, first_of_epoch_2)]).is_confirmed


def test_files_that_the_server_does_not_write_are_refused(server, copy):
    """The configuration leads to a copy of the running server's files, which does not get its new transactions."""
    assert read({"zk1": Member(copy.config, server.member.port)}).refusal


def test_without_a_quorum_the_member_that_is_furthest_on_gives_an_unconfirmed_state(server, copy):
    """Nothing listens on port 1, so neither member responds."""
    os.truncate(copy.log, 500)
    nsdb = read({"behind": Member(copy.config, 1), "ahead": Member(server.member.config, 1)})
    assert (nsdb.host, nsdb.is_confirmed) == ("ahead", False)
    assert canonical(nsdb.nodes) == canonical(server.now)


def test_a_member_that_runs_standalone_confirms_nothing(server, copy):
    """The real server is standalone, but is listed as one of two members, so its state may not be the ensemble's."""
    nsdb = read({"alone": server.member, "other": Member(copy.config, 1)})
    assert (nsdb.host, nsdb.is_confirmed) == ("alone", False)


def test_the_history_follows_zookeepers_clock_even_if_the_hosts_is_two_hours_ahead(server, monkeypatch):
    two_hours_ahead = "import time\ntime.time = lambda now=time.time: now() + 7200\n"
    program = nsdb_from_files.read_program(nsdb_from_files.READER).replace("import time\n", two_hours_ahead, 1)
    monkeypatch.setattr(nsdb_from_files, "read_program", lambda _path: program)
    time_ms, nodes = server.states[0]
    assert canonical(read({"zk1": server.member}).at(time_ms)) == canonical(nodes)


def test_the_tables_of_2015_06_are_not_taken_for_those_of_5_0_under_the_same_root(tmp_path):
    tree = recorded_nsdb.recording("2015.06-agents")["tree"]
    nodes = {path.replace("/midonet/v1", "/cloud"): Node(node.get("text", "").encode()) for path, node in sorted(tree.items())}
    zookeeper_server._write_snapshot({path: node for path, node in nodes.items() if path.startswith("/cloud")}, {}, tmp_path / "version-2")
    program = {"__name__": "reader"}
    exec(read_program(nsdb_from_files.READER), program)
    (tmp_path / "zoo.cfg").write_text(f"dataDir={tmp_path}\n")
    config = program["ServerConfig"](str(tmp_path / "zoo.cfg"))
    directory = program["DataDirectory"](config)
    request = {"generation": "-", "root": "/cloud", "accepts": "unconfirmed", "is_asked": False}
    reader = program["FileReader"](config, directory, None, request)
    replay = reader.replay(directory.snapshots[-1], directory.snapshots[-1].zxid, set())
    assert replay.generation == "legacy" and replay.listed["MacEntry"]
    assert not any(entry.startswith("Old") for entry in reader.journal.block)
