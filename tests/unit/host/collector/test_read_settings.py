"""Compare the program that reads a host's settings from ZooKeeper with the real mn-conf. The lab runs it against a real server."""

from __future__ import annotations

import socket
import time
from contextlib import AbstractContextManager
from pathlib import Path

import pytest
import read_settings
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.agent import mn_conf

from tests.support.clouds import recorded_nsdb

RECORDED = Path(__file__).parents[3] / "recorded/midonet-5.6.0/settings"
DUMP = (RECORDED / "mn-conf-dump.txt").read_text()
HOST = "668c4426-9f4d-402a-9e6d-3058e0c073c4"


def stored(more: dict[str, str]) -> AbstractContextManager[recorded_nsdb.Server]:
    """Serve the recorded ZooKeeper nodes plus `more`, which maps paths to texts. An empty text removes a node."""
    texts = {str(path.relative_to(RECORDED)): path.read_text() for path in RECORDED.glob("*/*")} | more | {"schemas": "\n"}
    times = {"ctime": 0, "mtime": 0, "version": 0}
    config = read_settings.root_key() + "/config/"
    return recorded_nsdb.served({config + path: {**times, "text": text} for path, text in texts.items() if text})


def dump(host_id: str, more: dict[str, str] | None = None) -> str:
    with stored(more or {}) as server:
        settings = read_settings.read_settings(read_settings.ZooKeeper(server.address, time.time() + read_settings.READ_TIME_S), host_id)
    return "\n".join(read_settings.render(settings)) + "\n\n"


def test_it_prints_what_mn_conf_prints() -> None:
    assert dump("another-host") == DUMP


def test_the_form_that_2015_06_stores() -> None:
    assert dump("another-host", {"schemas/agent": DUMP, "schemas/cluster": "", "schemas/nsdb": ""}) == DUMP


def test_a_host_overrides_its_template_and_references_follow() -> None:
    more = {
        "template-mappings": f'{{\n    "{HOST}" : "agent-gateway-large"\n}}\n',
        f"nodes/{HOST}": 'agent {\n    loggers {\n        root=DEBUG\n    }\n    midolman {\n        "output_channels"=7\n    }\n}\n',
    }
    values = mn_conf.parse(dump(HOST, more)).data
    assert values["agent.midolman.output_channels"] == 7
    assert values["agent.datapath.max_flow_count"] == 2500000
    assert values["agent.midolman.bgp_connect_retry"] == "10s"
    assert {level for name, level in values.items() if name.endswith(".replication")} == {"DEBUG"}


@pytest.mark.parametrize(
    "more",
    [
        {"schemas/agent": ""},
        {"templates/default": 'servers=[\n    "a",\n    "b"\n]\n'},
        {"templates/default": "a=${b}\nb=${a}\n"},
        {"templates/default": "a=${missing}\n"},
    ],
)
def test_what_it_does_not_understand_is_left_to_mn_conf(
    more: dict[str, str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "id").write_text(f"host_uuid={HOST}\n")
    with stored(more) as server:
        monkeypatch.setenv("MIDO_ZOOKEEPER_HOSTS", server.address)
        assert read_settings.main(str(tmp_path / "id")) == 1
    assert capsys.readouterr().out == ""


def test_the_files_of_the_agents_image(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "etc/midolman").mkdir(parents=True)
    (tmp_path / "etc/id").write_text(f"host_uuid={HOST}\n")
    monkeypatch.setenv("service_root", str(tmp_path))
    with stored({}) as server:
        (tmp_path / "etc/midolman/midolman.conf").write_text(f'[zookeeper]\nzookeeper_hosts = "{server.address}"\n')
        assert read_settings.main("/etc/id") == 0


def test_without_a_server_it_says_so(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "id").write_text(f"host_uuid={HOST}\n")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        monkeypatch.setenv("MIDO_ZOOKEEPER_HOSTS", f"127.0.0.1:{closed.getsockname()[1]}")
        assert read_settings.main(str(tmp_path / "id")) == read_settings.NO_SERVER
    assert capsys.readouterr().err == "no ZooKeeper server responds\n"
