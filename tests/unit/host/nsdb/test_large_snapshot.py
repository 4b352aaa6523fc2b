# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read a snapshot that is too large for the usual deadline, and transfer it to the controller."""

from __future__ import annotations

import ast
import base64
import secrets
import subprocess
import zlib
from collections import Counter
from dataclasses import replace
from types import SimpleNamespace

import pytest
import zookeeper_client
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector import nsdb_journal, script, sources, stream
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions import nsdb_call
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import loaders

from tests.support.clouds import recorded_nsdb

HEADER = 'reading\t\t{"listed": {"Port": 2}}'


def block(*entries: str) -> str:
    return base64.b64encode(zlib.compress("\n".join(entries).encode())).decode() + "\n"


def test_a_large_cloud_gets_more_time_and_a_higher_cap(monkeypatch):
    def call(commands, deadline_s):
        nonce = secrets.token_hex(16)
        ended = subprocess.run(script.compile_argument(commands, nonce, deadline_s), shell=True, capture_output=True, check=True)
        return stream.decode(ended.stdout, nonce, commands)

    tree = recorded_nsdb.recording("5.6.0-agents")["tree"]
    (reader,) = [replace(command, cap_bytes=2000) for command in loaders.commands() if command.id == "topology.nsdb"]
    said = []
    with recorded_nsdb.served(tree) as server:
        respond = server.respond

        def claim_many_rules(operation, path):
            error, body = respond(operation, path)
            is_count = (operation, path) == (recorded_nsdb.GET_DATA, f"{recorded_nsdb.MODELS}/Rule")
            return error, body[:-12] + (900_000).to_bytes(4, "big") + body[-8:] if is_count else body

        server.respond = claim_many_rules
        monkeypatch.setenv("MIDO_ZOOKEEPER_HOSTS", server.address)
        (output,) = nsdb_call.run(call, [reader], 60, said.append).outputs
    assert (output.state, output.truncated) == ("ok", False)
    assert said[0].startswith("reading 900,")


def test_the_server_rests_for_longer_than_it_works(monkeypatch):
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
    journal = block(HEADER, "Port\tb\t1", "Port\tc\t2", "Port\ta\t3") + block("Port\tb\t4", "Port\tc\t")
    output = nsdb_journal.unpack(Output("topology.nsdb", stdout=journal))
    assert "### Port\n[3,4]\n" in output.stdout and not output.truncated


@pytest.mark.parametrize("rest", [block("Port\tb\t2")[:-9], block("Port"), "<html>\udcff", block("Port\tb\t" + "2" * 1000)])
def test_a_damaged_or_oversized_block_cuts_the_snapshot(rest, monkeypatch):
    monkeypatch.setattr(nsdb_journal, "MAX_BYTES", 1000)
    output = nsdb_journal.unpack(Output("topology.nsdb", stdout=block(HEADER, "Port\ta\t1") + rest))
    assert "### Port\n[1]\n" in output.stdout and output.truncated


def test_the_modules_of_the_reader_share_no_name():
    statements = ast.parse(sources.read_program(recorded_nsdb.READER)).body
    names = Counter(statement.name for statement in statements if hasattr(statement, "name"))
    names.update(statement.targets[0].id for statement in statements if isinstance(statement, ast.Assign))
    assert [name for name, count in names.items() if count > 1] == []
