"""The program that reads a host's settings from ZooKeeper, compared with the real mn-conf. The lab runs it against a real server."""

from __future__ import annotations

import socket
from pathlib import Path

import pytest
import read_settings
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.parsers import mn_conf

RECORDED = Path(__file__).parents[3] / "recorded/midonet-5.6.0/settings"
DUMP = (RECORDED / "mn-conf-dump.txt").read_text()
HOST = "668c4426-9f4d-402a-9e6d-3058e0c073c4"


class StoredNodes:
    """A stand-in for a session, with the recorded nodes and some more."""

    def __init__(self, more: dict[str, str]) -> None:
        self.nodes = {str(path.relative_to(RECORDED)): path.read_text() for path in RECORDED.glob("*/*")} | more

    def text(self, path: str) -> str:
        return self.nodes.get(path.partition("/config/")[2], "")

    def children(self, _path: str) -> list[str]:
        return [name.removeprefix("schemas/") for name, text in self.nodes.items() if name.startswith("schemas/") and text]

    def close(self) -> None:
        """There is no connection."""


def dump(host_id: str, more: dict[str, str] | None = None) -> str:
    return "\n".join(read_settings.render(read_settings.read_settings(StoredNodes(more or {}), host_id))) + "\n\n"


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
    monkeypatch.setenv("MIDO_ZOOKEEPER_HOSTS", "zk1:2181")
    monkeypatch.setattr(read_settings, "ZooKeeper", lambda _server: StoredNodes(more))
    assert read_settings.main(str(tmp_path / "id")) == 1
    assert capsys.readouterr().out == ""


def test_without_a_server_it_says_so(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "id").write_text(f"host_uuid={HOST}\n")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        monkeypatch.setenv("MIDO_ZOOKEEPER_HOSTS", f"127.0.0.1:{closed.getsockname()[1]}")
        assert read_settings.main(str(tmp_path / "id")) == read_settings.NO_SERVER
    assert capsys.readouterr().err == "no ZooKeeper server answers\n"
