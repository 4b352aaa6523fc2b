# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ensembles and rings, printed as ZooKeeper 3.4 to 3.9 and Cassandra 1.2 to 5.0 print them, and read back."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.cassandra import nodetool
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.zookeeper import four_letter_words, zoo_cfg
from hypothesis import given
from hypothesis import strategies as st

from tests.support.hosts.parser_cases import assert_matches

Model = dict[str, Any]

ipv4 = st.integers(1, 2**32 - 2).map(lambda number: ".".join(str(number >> shift & 255) for shift in (24, 16, 8, 0)))
count = st.integers(0, 2**31 - 1)
client = st.fixed_dictionaries(
    {
        "address": ipv4 | st.just("0:0:0:0:0:0:0:1"),
        "port": st.integers(1, 65535),
        "queued": count,
        "received": count,
        "sent": count,
        "session": st.none() | st.integers(1, 2**63 - 1).map(hex),
        "session_timeout_ms": st.integers(1, 10**6),
        "established_ms": st.integers(1, 2**42),
        "last_operation": st.sampled_from(["PING", "SESS", "GETD", "NA"]),
        "latency_avg_ms": count,
        "latency_max_ms": count,
    }
)
server = st.fixed_dictionaries(
    {
        "version": st.sampled_from(["3.4.5", "3.4.14", "3.5.9", "3.6.3", "3.8.0", "3.9.2"]),
        "mode": st.sampled_from(["leader", "follower", "observer", "standalone"]),
        "zxid": st.integers(0, 2**63 - 1).map(hex),
        "min": count,
        "avg": count,
        "max": count,
        "received": count,
        "sent": count,
        "connections": count,
        "outstanding": count,
        "nodes": count,
        "clients": st.lists(client, max_size=4),
    }
)


def version_line(model: Model) -> str:
    return {"3.4.5": "3.4.5--1, built on 06/10/2013 17:26 GMT"}.get(
        model["version"], model["version"] + "-39d3a4f269333c922ed3db283be479f9deacaa0f, built on 03/23/2017 10:13 GMT"
    )


def since_3_6(model: Model) -> bool:
    return bool(model["version"] >= "3.6")


def average(model: Model) -> str:
    return f"{model['avg']}.0" if since_3_6(model) else str(model["avg"])


def client_line(model: Model) -> str:
    out = f" /{model['address']}:{model['port']}[1](queued={model['queued']},recved={model['received']},sent={model['sent']}"
    if model["session"]:
        out += f",sid={model['session']},lop={model['last_operation']},est={model['established_ms']}"
        out += f",to={model['session_timeout_ms']},lcxid=0x9,lzxid=0x100000056"
        out += f",lresp=5051996,llat=0,minlat=0,avglat={model['latency_avg_ms']},maxlat={model['latency_max_ms']}"
    return out + ")\n"


def srvr(model: Model, clients: str = "") -> str:
    out = f"Zookeeper version: {version_line(model)}\n{clients}Latency min/avg/max: {model['min']}/{average(model)}/{model['max']}\n"
    out += (
        f"Received: {model['received']}\nSent: {model['sent']}\nConnections: {model['connections']}\nOutstanding: {model['outstanding']}\n"
    )
    out += f"Zxid: {model['zxid']}\nMode: {model['mode']}\nNode count: {model['nodes']}\n"
    return out + ("Proposal sizes last/min/max: 48/36/10\n" if since_3_6(model) and model["mode"] == "leader" else "")


def stat(model: Model) -> str:
    brief = "".join(client_line({**item, "session": None}) for item in model["clients"])
    return srvr(model, f"Clients:\n{brief}\n")


def mntr(model: Model) -> str:
    out = f"zk_version\t{version_line(model)}\nzk_avg_latency\t{average(model)}\n"
    out += f"zk_max_latency\t{model['max']}\nzk_min_latency\t{model['min']}\n"
    out += f"zk_packets_received\t{model['received']}\nzk_packets_sent\t{model['sent']}\nzk_num_alive_connections\t{model['connections']}\n"
    out += f"zk_outstanding_requests\t{model['outstanding']}\nzk_server_state\t{model['mode']}\nzk_znode_count\t{model['nodes']}\n"
    if since_3_6(model):
        out += "zk_peer_state\tfollowing - broadcast\nzk_p99_readlatency\t12.0\nzk_jvm_pause_time_ms\t0.0\n"
        out += "zk_uptime\t123456\nzk_cnt_close_session_prep_time\tNaN\n"
    return out


@given(model=server)
def test_srvr_and_stat_of_every_release_survive_printing_and_parsing(model: Model) -> None:
    for text in (srvr(model), stat(model)):
        parsed = four_letter_words.parse_srvr(text)
        assert (parsed.state, parsed.unparsed) == ("ok", [])
        fields = ("version", "mode", "zxid", "connections", "outstanding", "nodes")
        assert {name: parsed.data[name] for name in fields} == {name: model[name] for name in fields}
        assert parsed.data["latency_ms"] == {name: model[name] for name in ("min", "avg", "max")}
        assert parsed.data["serving"] is True


@given(model=server)
def test_mntr_of_every_release_survives_printing_and_parsing(model: Model) -> None:
    parsed = four_letter_words.parse_mntr(mntr(model))
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert (parsed.data["version"], parsed.data["mode"]) == (model["version"], model["mode"])
    assert (parsed.data["connections"], parsed.data["outstanding"]) == (model["connections"], model["outstanding"])


@given(models=st.lists(client, min_size=1, max_size=5))
def test_the_clients_of_cons_survive_printing_and_parsing(models: list[Model]) -> None:
    """A client without a session has no latencies."""
    parsed = four_letter_words.parse_zookeeper_cons("".join(map(client_line, models)) + "\n")
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    for parsed_client, model in zip(parsed.data, models, strict=True):
        latency = model["latency_max_ms"] if model["session"] else None
        assert parsed_client.pop("latency_last_ms") == (0 if model["session"] else None)
        assert parsed_client == {
            "address": model["address"],
            "session": model["session"],
            "queued": model["queued"],
            "latency_max_ms": latency,
        }


member = st.fixed_dictionaries(
    {
        "host": ipv4 | st.from_regex(r"[a-z][a-z0-9.-]{0,15}[a-z0-9]", fullmatch=True),
        "peer_port": st.integers(1, 65535),
        "election_port": st.integers(1, 65535),
        "observer": st.booleans(),
    }
)


members = st.lists(member, min_size=1, max_size=7)


def server_lines(servers: list[Model], client_port: int, is_dynamic: bool) -> str:
    """Format the members of an ensemble. The dynamic form of 3.5 adds each one's role and client address."""
    roles = {True: ":observer", False: ":participant" if is_dynamic else ""}
    client_address = f";0.0.0.0:{client_port}" if is_dynamic else ""
    return "".join(
        f"server.{number}={model['host']}:{model['peer_port']}:{model['election_port']}{roles[model['observer']]}{client_address}\n"
        for number, model in enumerate(servers, 1)
    )


@pytest.mark.parametrize("is_dynamic", [False, True])
@given(servers=members, port=st.integers(1, 65535), tick=st.integers(1, 10**5))
def test_conf_gives_the_limits_whatever_else_it_lists(is_dynamic: bool, servers: list[Model], port: int, tick: int) -> None:
    tls_port = "secureClientPort=-1\n" if is_dynamic else ""
    membership = f"membership: \n{server_lines(servers, port, is_dynamic)}version=100000000" if is_dynamic else ""
    parsed = four_letter_words.parse_conf(
        f"clientPort={port}\n{tls_port}dataDir=/d/version-2\ndataDirSize=67108880\ndataLogDir=/l/version-2\n"
        f"dataLogSize=458\ntickTime={tick}\nmaxClientCnxns=60\nminSessionTimeout=4000\nmaxSessionTimeout=40000\n"
        f"serverId=2\ninitLimit=10\nsyncLimit=5\nelectionAlg=3\nelectionPort=3888\nquorumPort=2888\npeerType=0\n{membership}"
    )
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data == {"max_client_connections": 60, "min_session_timeout_ms": 4000, "max_session_timeout_ms": 40000}


@pytest.mark.parametrize("is_dynamic", [False, True])
@given(servers=members, port=st.integers(1, 65535), tick=st.integers(1, 10**5))
def test_the_members_in_zoo_cfg_survive_printing_and_parsing(is_dynamic: bool, servers: list[Model], port: int, tick: int) -> None:
    parsed = zoo_cfg.parse_config(f"# our own\ntickTime = {tick}\ndataDir=/d\nclientPort={port}\n{server_lines(servers, port, is_dynamic)}")
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    assert parsed.data["client_port"] == port
    assert parsed.data["servers"] == [{"id": number, **model} for number, model in enumerate(servers, 1)]


word = st.from_regex(r"[A-Za-z][A-Za-z0-9_-]{0,10}", fullmatch=True)
node = st.fixed_dictionaries(
    {
        "address": ipv4,
        "up": st.booleans(),
        "state": st.sampled_from(["normal", "leaving", "joining", "moving"]),
        "load_kib": st.none() | st.integers(1, 1023),
        "tokens": st.integers(1, 256),
        "owns_tenths": st.none() | st.integers(0, 1000),
        "host_id": st.uuids().map(str),
        "rack": word,
    }
)
ring = st.dictionaries(word, st.lists(node, min_size=1, max_size=4), min_size=1, max_size=3)


def status(datacenters: dict[str, list[Model]], unit: str, owns: str, note: str) -> str:
    """Format a ring as `nodetool status` prints it."""
    out = ""
    for name, nodes in datacenters.items():
        title = f"Datacenter: {name}"
        out += f"{title}\n{'=' * len(title)}\nStatus=Up/Down\n|/ State=Normal/Leaving/Joining/Moving\n"
        width = max(len(model["address"]) for model in nodes) + 2
        out += "--  " + "Address".ljust(width) + f"Load        Tokens  {owns:16}  Host ID                               Rack\n"
        for model in nodes:
            load = "?" if model["load_kib"] is None else f"{model['load_kib']}.0 {unit}"
            share = "?" if model["owns_tenths"] is None else f"{model['owns_tenths'] / 10:.1f}%"
            out += f"{'U' if model['up'] else 'D'}{model['state'][0].upper()}  {model['address']:{width}}{load:10}"
            out += f"  {model['tokens']:<6}  {share:16}  {model['host_id']}  {model['rack']}\n"
        out += "\n" if note else ""
    return out + note


RINGS: dict[str, Callable[[dict[str, list[Model]]], str]] = {
    "1.2": lambda models: status(models, "KB", "Owns", ""),
    "2.1": lambda models: status(
        models,
        "KB",
        "Owns",
        "Note: Non-system keyspaces don't have the same replication settings, effective ownership information is meaningless\n",
    ),
    "4.1": lambda models: status(models, "KiB", "Owns (effective)", "\n"),
}


@pytest.mark.parametrize("release", RINGS)
@given(datacenters=ring)
def test_a_ring_survives_printing_and_parsing(release: str, datacenters: dict[str, list[Model]]) -> None:
    text = RINGS[release](datacenters)
    parsed = nodetool.parse_nodetool_status(text)
    assert (parsed.state, parsed.unparsed) == ("ok", [])
    expected = [
        {
            **{field: model[field] for field in ("address", "up", "state", "host_id", "rack")},
            "datacenter": name,
            "load_bytes": None if model["load_kib"] is None else model["load_kib"] * 1024,
            "owns_ratio": None if model["owns_tenths"] is None else model["owns_tenths"] / 1000,
        }
        for name, nodes in datacenters.items()
        for model in nodes
    ]
    assert_matches(expected, parsed.data)
    truncated = nodetool.parse_nodetool_status(text[: len(text) * 2 // 3]).data
    assert truncated == parsed.data[: len(truncated)]
