# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test which ports are probed, and how a client probes a remote server."""

from __future__ import annotations

import socket
import subprocess
import threading
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.sources import sections
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.zookeeper.zoo_cfg import parse_config

from tests.support.hosts.commands import COMMANDS
from tests.support.hosts.shells import Run, make_command, run_command

COMMAND = COMMANDS["nsdb.remote_probes"]


@pytest.mark.parametrize(
    ("ending", "plain", "tls"),
    [(";0.0.0.0:2182;0.0.0.0:2281", 2182, 2281), (";2182;2281", 2182, 2281), (";;2281", None, 2281), (";[::]:2182", 2182, None)],
)
def test_the_client_ports_are_those_of_the_own_server_line(ending: str, plain: int | None, tls: int | None, tmp_path: Path) -> None:
    """The parser and the collector's shell function must agree. Without a plain port, the collector tries the default."""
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
        ("cassandra", b"\4\0\0\0\5\0\0\0\0", b"\x84\0\0\0\6\0\0\0\x11\0\1\0\x0bCQL_VERSION\0\0", "served"),  # OPTIONS, then SUPPORTED
        ("cassandra", b"\4", b"", "failed"),
        ("api", b"GET /midonet-api/ HTTP/1.0\r\n", b"HTTP/1.1 401 Unauthorized\r\n\r\n", "served"),  # the probe has no token
        ("api", b"GET", b"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n", "failed"),  # a web page, not the API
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


def run_shell_function(section: str, command: str, replacements: dict[str, str] | None = None) -> str:
    """Run a command with one section of the collector's functions, in which these texts are replaced, and return its stdout."""
    functions = sections()[section]
    for old, new in (replacements or {}).items():
        assert old in functions
        functions = functions.replace(old, new)
    return subprocess.run(["dash", "-c", f"{functions}\n{command}"], capture_output=True, text=True, timeout=120, check=False).stdout


@pytest.mark.parametrize(
    ("config", "port"),
    [
        pytest.param("clientPortAddress=192.0.2.11\nclientPort=2182\n", 2182, id="address first"),
        pytest.param("server.1=192.0.2.11:2888:3888:participant;192.0.2.11:2183\nserver.2=192.0.2.12:2888:3888;2183\n", 2183, id="dynamic"),
        pytest.param("#clientPort=1\n clientPort = 2184 \n", 2184, id="comment"),
        pytest.param("tickTime=2000\nserver.1=192.0.2.11:2888:3888\n", 2181, id="none, so the default"),
        pytest.param(
            "dataDir=/var/lib/zookeeper\n"
            "server.1=172.16.1.11:2888:3888;0.0.0.0:2181;0.0.0.0:2281\n"
            "server.2=172.16.2.12:2888:3888;0.0.0.0:2181;0.0.0.0:2281\n"
            "server.3=172.16.2.13:2888:3888;0.0.0.0:2181;0.0.0.0:2281\n",
            2181,
            id="3.10 has the plain port before the TLS port",
        ),
    ],
)
def test_the_zookeeper_port_is_read_from_zoo_cfg(config: str, port: int, tmp_path: Path) -> None:
    (tmp_path / "zoo.cfg").write_text(config)
    assert run_command(f"zookeeper_port {tmp_path}/zoo.cfg").stdout == f"{port}\n"


def test_the_client_address_in_the_default_zoo_cfg_is_not_mistaken_for_the_port(tmp_path: Path) -> None:
    (tmp_path / "zoo.cfg").write_text("tickTime=2000\ndataDir=/var/lib/zookeeper\nclientPortAddress=192.0.2.11\nclientPort=2181\n")
    assert run_shell_function("zookeeper_port", "zookeeper_port", {"/etc/zookeeper/conf/": f"{tmp_path}/"}) == "2181\n"
