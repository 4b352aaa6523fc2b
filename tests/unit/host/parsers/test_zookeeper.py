# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""ZooKeeper of MidoNet's time (3.4), refusals, and zoo.cfg. The states of a running ensemble are in tests/recorded."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.zookeeper import four_letter_words, zoo_cfg
from hypothesis import given
from hypothesis import strategies as st

from tests.support import TESTS

FIXTURES = TESTS / "fixtures"


def text_of(case: str, tool: str = "four_letter_words") -> str:
    return (FIXTURES / tool / f"{case}.txt").read_text()


def test_srvr_of_3_4_gives_the_mode_latencies_and_counts() -> None:
    parsed = four_letter_words.parse_srvr(text_of("srvr_3.4_leader"))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert {field: value for field, value in parsed.data.items() if value is not None} == {
        "serving": True,
        "version": "3.4.5",
        "mode": "leader",
        "zxid": "0x1a00000042",
        "latency_ms": {"min": 0, "avg": 1, "max": 234},
        "received": 12345,
        "connections": 9,
        "outstanding": 2,
        "nodes": 1234,
        "read_only": False,
    }


def test_stat_is_read_like_srvr() -> None:
    parsed = four_letter_words.parse_srvr(text_of("stat_3.4"))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data["mode"] == "observer"


def test_mntr_of_3_4_gives_the_mode_and_the_synced_followers() -> None:
    parsed = four_letter_words.parse_mntr(text_of("mntr_3.4"))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data["mode"] == "leader"
    assert parsed.data["followers_synced"] == 2


@pytest.mark.parametrize("parse", [four_letter_words.parse_srvr, four_letter_words.parse_mntr, four_letter_words.parse_isro])
def test_a_word_that_is_not_allowed_says_nothing_about_serving(parse: Any) -> None:
    """The fixture is ZooKeeper's refusal of a four-letter word that is not on its whitelist."""
    parsed = parse(text_of("not_allowed"))
    assert (parsed.state, set(parsed.data.values())) == ("ok", {None})
    limits = four_letter_words.parse_conf(text_of("not_allowed"))
    assert (limits.state, limits.data) == ("ok", None)
    assert four_letter_words.parse_ruok(text_of("not_allowed")).data == "not_allowed"


def test_zoo_cfg_lists_servers_by_name_ipv4_or_ipv6_address() -> None:
    parsed = zoo_cfg.parse_config(text_of("zoo_cfg", tool="zoo_cfg"))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert [
        (server["id"], server["host"], server["peer_port"], server["election_port"], server["observer"])
        for server in parsed.data["servers"]
    ] == [
        (1, "zk1", 2888, 3888, False),
        (2, "10.0.0.32", 2888, 3888, False),
        (3, "fd00::33", 2888, 3888, True),
    ]
    assert parsed.data["client_port"] == 2181
    assert parsed.data["data_log_dir"] is None


def test_a_server_line_that_makes_no_sense_is_not_dropped_silently() -> None:
    parsed = zoo_cfg.parse_config("dataDir=/x\nserver.1=zk1:2888:3888### myid\n")
    assert parsed.state == "partial"
    assert parsed.unparsed[0].line == 2


@pytest.mark.parametrize(("text", "number"), [("1\n", 1), (" 12 \n", 12), ("three\n", None), ("", None)])
def test_myid_is_a_number_or_unknown(text: str, number: int | None) -> None:
    assert zoo_cfg.parse_my_id(text).data == number


@pytest.mark.parametrize(
    ("text", "version"),
    [("3.4.5--1", "3.4.5"), ("3.8.0-${mvngit.commit.id}", "3.8.0"), ("3.3.6-1366786", "3.3.6"), ("${zk.version}", None), ("3.9", "3.9")],
)
def test_a_version_loses_its_build_suffix(text: str, version: str | None) -> None:
    assert four_letter_words.clean_version(text) == version


@given(
    st.lists(st.tuples(st.from_regex(r"[a-z][a-z0-9.\-]{0,20}", fullmatch=True), st.integers(1, 65535), st.booleans()), max_size=7),
    st.integers(1, 65535),
)
def test_random_servers_in_zoo_cfg_survive_printing_and_parsing(servers: list[tuple[str, int, bool]], port: int) -> None:
    text = f"clientPort={port}\ndataDir=/data\n" + "".join(
        f"server.{number}={host}:{peer}:3888{':observer' if observer else ''}\n" for number, (host, peer, observer) in enumerate(servers, 1)
    )
    data = zoo_cfg.parse_config(text).data
    assert data["client_port"] == port
    assert [(server["host"], server["peer_port"], server["observer"]) for server in data["servers"]] == servers
