# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which ports are probed, and how a client probes a remote server."""

from __future__ import annotations

import socket
import threading
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.zookeeper.zoo_cfg import parse_config
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from support import Run, make_command

ROOT = Path(__file__).parents[4]
(COMMAND,) = [command for command in load_commands([ROOT / "roles/nsdb/commands.yml"]) if command.id == "nsdb.remote_probes"]


@pytest.mark.parametrize(
    ("ending", "plain", "tls"),
    [(";0.0.0.0:2182;0.0.0.0:2281", 2182, 2281), (";2182;2281", 2182, 2281), (";;2281", None, 2281), (";[::]:2182", 2182, None)],
)
def test_the_client_ports_are_those_of_the_own_server_line(ending: str, plain: int | None, tls: int | None, tmp_path: Path) -> None:
    servers = f"server.1=a:2888:3888{ending}\nserver.2=b:2888:3888;2999\n"
    config = parse_config(servers, my_id=1).data
    assert (config["client_port"], config["secure_client_port"]) == (plain, tls)
    (tmp_path / "myid").write_text("1\n")
    (tmp_path / "dynamic").write_text(servers)
    (tmp_path / "zoo.cfg").write_text(f"dataDir={tmp_path}\ndynamicConfigFile={tmp_path}/dynamic\n")
    assert Run([make_command("port", f"zookeeper_port {tmp_path}/zoo.cfg")]).outputs["port"].stdout == f"{plain or 2181}\n"


@pytest.mark.parametrize(
    ("service", "request_start", "reply", "result"),
    [
        ("zookeeper", b"srvr", b"Zxid: 0x1\nMode: follower\n", "served"),
        ("zookeeper", b"srvr", b"This ZooKeeper instance is not currently serving requests\n", "failed"),
        ("cassandra", b"\4\0\0\0\5\0\0\0\0", b"\x84\0\0\0\6\0\0\0\x11\0\1\0\x0bCQL_VERSION\0\0", "served"),
        ("cassandra", b"\4", b"", "failed"),
        ("api", b"GET /midonet-api/ HTTP/1.0\r\n", b"HTTP/1.1 401 Unauthorized\r\n\r\n", "served"),
        ("api", b"GET", b"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n", "failed"),
    ],
)
def test_a_remote_probe_needs_the_reply_of_a_working_server(service: str, request_start: bytes, reply: bytes, result: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as stand_in:

        def serve() -> None:
            with stand_in.accept()[0] as connection:
                if connection.recv(1000).startswith(request_start):
                    connection.sendall(reply)

        threading.Thread(target=serve, daemon=True).start()
        target = f"{service}@127.0.0.1:{stand_in.getsockname()[1]}"
        assert Run([COMMAND], params={"remote_probes": [target]}).outputs[COMMAND.id].stdout == f"{target} {result}\n"
