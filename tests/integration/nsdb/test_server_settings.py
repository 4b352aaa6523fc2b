# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read the files of a real ZooKeeper 3.10.0 with local sessions (tests/recorded/zookeeper-3.10). A stand-in reports its zxid."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from pathlib import Path

import nsdb_from_files
import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import read_program
from nsdb_from_files import Member, read, read_copy
from real_records import extract_recording

from tests.support.clouds import recorded_cloud, recorded_nsdb

RECORDED = recorded_cloud.RECORDED.parent / "zookeeper-3.10"
LAST_ZXID = 0x200000070
SNAPPY, GZ = "snapshot.100000362.snappy", "snapshot.200000033.gz"
NOT_PERMITTED, AUTHENTICATION_REQUIRED = -102, -124
OBSERVER_ID = 4


@pytest.fixture
def server(monkeypatch):
    """Provide a fake ZooKeeper that reports the last zxid of the recorded files."""
    monkeypatch.setattr(nsdb_from_files, "read_program", lambda path: read_program(path).replace("time.sleep(0.2)", "pass"))
    with recorded_nsdb.served({}) as server:
        server.zxid = LAST_ZXID
        yield server


def unpack(directory: Path, server: recorded_nsdb.Server, my_id: int = 1, setting: str = "") -> Member:
    """Unpack the recorded files as the member with this ID, add a line to its zoo.cfg, and let the fake server answer for it."""
    extract_recording(RECORDED / "files.tar.xz", directory)
    (directory / "data/myid").write_text(f"{my_id}\n")
    with (directory / "zoo.cfg").open("a") as config:
        config.write(f"dataDir={directory}/data\ndataLogDir={directory}/txlog\n{setting}\n")
    return Member(directory / "zoo.cfg", server.server_address[1])


def redacted(reason: str) -> str:
    """Redact a reason, as a run does."""
    return recorded_nsdb.redacted(Output("topology.nsdb", state="failed", stderr=reason))[0].stderr


def test_local_sessions_and_compressed_snapshots_have_a_history(server, tmp_path):
    """One member reads only the newest snapshot (gzip). A second confirms the change of epoch, so the older one (Snappy) is usable."""
    members = {f"zk{number}": unpack(tmp_path / str(number), server, number) for number in (1, 2)}
    from_gz, from_snappy = read({"zk1": members["zk1"]}, since_s=1), read(members, since_s=1)
    assert from_snappy.oldest_ms < from_gz.oldest_ms and from_snappy.nodes == from_gz.nodes
    for nsdb in (from_gz, from_snappy):
        assert nsdb.is_confirmed and nsdb.zxid == LAST_ZXID
        assert {router["admin_state_up"] for router in nsdb.nodes["Router"]} == {False}
        assert {router["admin_state_up"] for router in nsdb.at(nsdb.oldest_ms)["Router"]} == {True}


@pytest.mark.parametrize(
    ("zxid", "reason"), [(LAST_ZXID + 1, "damaged"), (LAST_ZXID - 1, "another server's"), (3 << 32, "localSessionsEnabled")]
)
def test_files_must_end_at_the_servers_zxid(server, tmp_path, zxid, reason):
    """The server is ahead of its files, behind them, or at the start of epoch 3, in which it has logged nothing yet."""
    server.zxid = zxid
    assert reason in redacted(read({"zk1": unpack(tmp_path, server)}).refusal)


def test_the_log_may_grow_during_the_sync(server, tmp_path):
    """A log that ends before the server's zxid is refused, unless it catches up while the reader's sync request is answered."""
    member = unpack(tmp_path, server)
    log = tmp_path / "txlog/version-2/log.200000035"
    whole = log.read_bytes()
    os.truncate(log, 500)
    assert "damaged" in read({"zk1": member}).refusal

    def grow(_path: str) -> None:
        log.write_bytes(whole)

    server.before = grow
    assert read({"zk1": member}).is_confirmed


@pytest.mark.parametrize("name", [SNAPPY, GZ])
@pytest.mark.parametrize("damage", [lambda data: data[:9000], lambda data: data[:9000] + bytes(50) + data[9050:]], ids=["cut", "zeroed"])
def test_a_damaged_compressed_snapshot_is_refused(server, tmp_path, name, damage):
    """A snapshot's name has its zxid. Asking for one just after it forces the reader to use this snapshot."""
    member = unpack(tmp_path, server)
    snapshot = tmp_path / "data/version-2" / name
    snapshot.write_bytes(damage(snapshot.read_bytes()))
    nsdb = read_copy(member.config, int(name.split(".")[1], 16) + 5)
    assert name in nsdb.refusal and "damaged" in nsdb.refusal and not nsdb.text


@pytest.mark.parametrize(("ids", "is_confirmed"), [((1, OBSERVER_ID), False), ((OBSERVER_ID, 1), False), ((1, 2), True)])
def test_only_voters_confirm_a_change_of_epoch(server, tmp_path, ids, is_confirmed):
    """Without the snapshot of epoch 2, the history has to cross from epoch 1, and two voters must agree on where."""
    members = {f"zk{number}": unpack(tmp_path / str(number), server, number) for number in ids}
    for snapshot in list(tmp_path.rglob(GZ)):
        snapshot.unlink()
    assert read(members).is_confirmed == is_confirmed


def test_local_sessions_with_required_sasl_are_named(server, tmp_path):
    server.before = lambda _path: AUTHENTICATION_REQUIRED
    assert "refuses anonymous clients, and with localSessionsEnabled" in redacted(read({"zk1": unpack(tmp_path, server)}).refusal)
    assert "damaged" in read({"zk1": unpack(tmp_path, server, setting="localSessionsEnabled=false")}).refusal


def test_an_observer_without_a_log_confirms_nothing(server, tmp_path):
    server.mode = "observer"
    member = unpack(tmp_path, server, OBSERVER_ID, "syncEnabled=false")
    nsdb = read({"zk4": member})
    assert not nsdb.is_confirmed and "syncEnabled=false" in redacted(nsdb.failure)


def test_an_acl_is_a_reason_and_not_an_empty_cloud(server):
    server.before = lambda _path: NOT_PERMITTED
    output = recorded_nsdb.read(server)
    assert output.state == "failed"
    assert "the ACL of /midonet/zoom/0/models/Port does not let anonymous clients read it" in redacted(output.stderr)


@pytest.mark.parametrize(("setting", "reason"), [("", "only a TLS port (secureClientPort)"), ("clientPort=1", "is unreachable")])
def test_a_server_with_only_tls_is_named(server, tmp_path, setting, reason):
    """With a plain port as well, TLS is not blamed: nothing listens on port 1."""
    config = unpack(tmp_path, server).config
    config.write_text((RECORDED / "tls-only.cfg").read_text() + f"dataDir={tmp_path}/data\ndataLogDir={tmp_path}/txlog\n{setting}\n")
    nsdb = read({"zk1": Member(config, 1)})
    assert not nsdb.is_confirmed and reason in redacted(nsdb.failure)
    assert reason in run_on_host(recorded_nsdb.READER, "60 127.0.0.1:1", config).stderr


def test_a_local_session_is_timed_with_a_request_to_the_leader(server, tmp_path):
    """Only requests are delayed, by 50 ms. A follower grants a local session at once, so timing that alone would miss the delay."""
    member = unpack(tmp_path, server)
    server.before = lambda _path: time.sleep(0.05)
    ended = run_on_host(recorded_cloud.ROLES / "zookeeper/files/time_request.py", f"127.0.0.1 {member.port}", member.config)
    assert int(ended.stdout.split()[0]) >= 50


def run_on_host(program: Path, argument: str, config: Path) -> subprocess.CompletedProcess[str]:
    """Run a role's program as a host with this zoo.cfg would."""
    command = [sys.executable, "-E", "-S", "-", argument]
    return subprocess.run(command, input=read_program(program), env={"ZOO_CFG": str(config)}, capture_output=True, text=True, check=False)
