# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the program that reads a host's settings from ZooKeeper with the real mn-conf. The lab runs it against a real server."""

from __future__ import annotations

import socket
import time
from contextlib import AbstractContextManager
from pathlib import Path

import pytest
import read_settings
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import mn_conf

from tests.support import TESTS
from tests.support.clouds import recorded_nsdb

RECORDED = TESTS / "recorded/midonet-5.6.0/settings"
MN_CONF_DUMP = (RECORDED / "mn-conf-dump.txt").read_text()
HOST = "668c4426-9f4d-402a-9e6d-3058e0c073c4"


def zookeeper_with(nodes: dict[str, str]) -> AbstractContextManager[recorded_nsdb.Server]:
    """Serve the recorded ZooKeeper nodes plus `nodes`, which maps paths to texts. An empty text removes a node."""
    texts = {str(path.relative_to(RECORDED)): path.read_text() for path in RECORDED.glob("*/*")} | nodes | {"schemas": "\n"}
    times = {"ctime": 0, "mtime": 0, "version": 0}
    config = read_settings.root_key() + "/config/"
    return recorded_nsdb.served({config + path: {**times, "text": text} for path, text in texts.items() if text})


def dump(host_id: str, nodes: dict[str, str] | None = None) -> str:
    """Return the settings that our program prints for a host, with these nodes changed in ZooKeeper."""
    with zookeeper_with(nodes or {}) as server:
        settings = read_settings.read_settings(read_settings.ZooKeeper(server.address, time.time() + read_settings.READ_TIME_S), host_id)
    return "\n".join(read_settings.render(settings)) + "\n\n"


def test_it_prints_what_mn_conf_prints() -> None:
    assert dump("another-host") == MN_CONF_DUMP


def test_the_single_flat_schema_of_2015_06_gives_the_same_settings() -> None:
    assert dump("another-host", {"schemas/agent": MN_CONF_DUMP, "schemas/cluster": "", "schemas/nsdb": ""}) == MN_CONF_DUMP


def test_a_host_overrides_its_template_and_references_follow() -> None:
    """The flow count and the BGP retry come from the template and the schema. The replication loggers refer to the root logger."""
    nodes = {
        "template-mappings": f'{{\n    "{HOST}" : "agent-gateway-large"\n}}\n',
        f"nodes/{HOST}": 'agent {\n    loggers {\n        root=DEBUG\n    }\n    midolman {\n        "output_channels"=7\n    }\n}\n',
    }
    values = mn_conf.parse(dump(HOST, nodes)).data
    assert values["agent.midolman.output_channels"] == 7
    assert values["agent.datapath.max_flow_count"] == 2500000
    assert values["agent.midolman.bgp_connect_retry"] == "10s"
    assert {level for name, level in values.items() if name.endswith(".replication")} == {"DEBUG"}


@pytest.mark.parametrize(
    "nodes",
    [
        {"schemas/agent": ""},
        {"templates/default": 'servers=[\n    "a",\n    "b"\n]\n'},
        {"templates/default": "a=${b}\nb=${a}\n"},
        {"templates/default": "a=${missing}\n"},
    ],
    ids=["no schema", "list on several lines", "circular reference", "undefined reference"],
)
def test_unsupported_settings_fail_without_output_so_that_mn_conf_takes_over(
    nodes: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "id").write_text(f"host_uuid={HOST}\n")
    with zookeeper_with(nodes) as server:
        monkeypatch.setenv("MIDO_ZOOKEEPER_HOSTS", server.address)
        assert read_settings.main(str(tmp_path / "id")) == 1
    assert capsys.readouterr().out == ""


def test_the_host_id_and_servers_are_read_from_the_agents_container(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "etc/midolman").mkdir(parents=True)
    (tmp_path / "etc/id").write_text(f"host_uuid={HOST}\n")
    monkeypatch.setenv("service_root", str(tmp_path))
    with zookeeper_with({}) as server:
        (tmp_path / "etc/midolman/midolman.conf").write_text(f'[zookeeper]\nzookeeper_hosts = "{server.address}"\n')
        assert read_settings.main("/etc/id") == 0


def test_an_unreachable_zookeeper_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "id").write_text(f"host_uuid={HOST}\n")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        monkeypatch.setenv("MIDO_ZOOKEEPER_HOSTS", f"127.0.0.1:{closed.getsockname()[1]}")
        assert read_settings.main(str(tmp_path / "id")) == read_settings.NO_SERVER
    assert capsys.readouterr().err == "no ZooKeeper server responds\n"
