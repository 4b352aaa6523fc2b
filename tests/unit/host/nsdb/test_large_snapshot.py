# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Pace the reader of a large snapshot, and unpack its journal on the controller."""

from __future__ import annotations

import ast
import base64
import zlib
from collections import Counter
from types import SimpleNamespace

import pytest
import zookeeper_client
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import nsdb_journal, sources
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output

from tests.support.clouds import recorded_nsdb

HEADER = 'reading\t\t{"listed": {"Port": 2}}'


def block(*entries: str) -> str:
    """Encode one block of the reader's journal. An entry is "KIND, tab, ID, tab, JSON", and one without JSON deletes the node."""
    return base64.b64encode(zlib.compress("\n".join(entries).encode())).decode() + "\n"


def test_the_client_pauses_for_longer_than_the_server_works(monkeypatch):
    """The clock is simulated: it advances only while the server handles a request or the client sleeps."""
    spent = Counter()
    clock = SimpleNamespace(time=spent.total, sleep=lambda seconds: spent.update(resting=seconds))
    monkeypatch.setattr(zookeeper_client, "time", clock)
    monkeypatch.setattr(zookeeper_client, "UNPACED_REQUESTS", 0)
    spent.update(resting=0, working=0)
    with recorded_nsdb.served({}) as server:
        server.before = lambda _path: spent.update(working=0.0001)
        session = zookeeper_client.ZooKeeper(server.address, 100)
        assert len(list(session.each(zookeeper_client.GET_DATA, ["/"] * 2000))) == 2000
        session.close()
    assert spent["resting"] > spent["working"]


def test_the_last_version_of_a_node_counts():
    """The second block replaces b and deletes c. Nodes come out in the order of their IDs."""
    journal = block(HEADER, "Port\tb\t1", "Port\tc\t2", "Port\ta\t3") + block("Port\tb\t4", "Port\tc\t")
    output = nsdb_journal.unpack(Output("topology.nsdb", stdout=journal))
    assert "### Port\n[3,4]\n" in output.stdout and not output.truncated


@pytest.mark.parametrize(
    "rest",
    [block("Port\tb\t2")[:-9], block("Port"), "<html>\udcff", block("Port\tb\t" + "2" * 1000)],
    ids=["truncated", "no tabs", "not base64", "oversized"],
)
def test_a_damaged_or_oversized_block_cuts_the_snapshot(rest, monkeypatch):
    monkeypatch.setattr(nsdb_journal, "MAX_BYTES", 1000)
    output = nsdb_journal.unpack(Output("topology.nsdb", stdout=block(HEADER, "Port\ta\t1") + rest))
    assert "### Port\n[1]\n" in output.stdout and output.truncated


def test_the_modules_of_the_reader_share_no_name():
    """They are joined into one program, in which a second definition would replace the first."""
    statements = ast.parse(sources.read_program(recorded_nsdb.READER)).body
    names = Counter(statement.name for statement in statements if hasattr(statement, "name"))
    names.update(statement.targets[0].id for statement in statements if isinstance(statement, ast.Assign))
    assert [name for name, count in names.items() if count > 1] == []
