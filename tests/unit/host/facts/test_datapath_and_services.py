# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts about the datapath, the services, BGP and the topology, with and without their evidence."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from tests.support import TESTS
from tests.support.hosts.host_facts import FIXTURES, build_facts, command_output

GOLDEN = TESTS / "golden" / "data"
RECORDED = TESTS / "recorded" / "data"
SERVICE_SUBSYSTEMS = ("datapath", "nsdb", "zookeeper", "cassandra", "api", "bgp", "topology")


def read(path: Path) -> str:
    return path.read_bytes().decode("utf-8", "surrogateescape")


@pytest.mark.parametrize("group", ["compute", "gateway", "zookeeper", "cassandra", "api"])
def test_without_evidence_nothing_is_known(group: str) -> None:
    found = build_facts(group)
    for name in SERVICE_SUBSYSTEMS:
        assert found[name] is None
        assert found["about"][name]["state"] in ("unknown", "not_applicable")
        assert found["about"][name]["reason"]


# --- datapath

SHOW = read(GOLDEN / "v5" / "show-03.txt")
NO_DATAPATH = command_output(exit_code=1, stderr="\x1b[31m[mm-dpctl]\x1b[0m Error: No such device\n")


def datapath_after(changes: dict[str, str]) -> dict[str, Any]:
    """Return the datapath's facts if a second sample, 30 s later, differs from SHOW by these replacements."""
    later = SHOW
    for old, new in changes.items():
        assert old in later
        later = later.replace(old, new)
    return build_facts("compute", overlay__datapath=SHOW, overlay__datapath_2=command_output(later, started="2026-11-22T03:14:37Z"))[
        "datapath"
    ]


def test_the_datapath_keeps_its_first_counters_and_their_growth() -> None:
    """The ratio is that of 3 lost packets to 300 misses."""
    datapath = datapath_after({"Lost   0": "Lost   3", "Misses 62": "Misses 362"})
    assert datapath.items() >= {"exists": True, "name": "midonet", "index": 17, "lost": 0}.items()
    assert datapath["delta"] == {"seconds": 30.0, "hits": 0, "lost": 3, "misses": 300, "lost_ratio": 0.01, "flows": 0, "sent_packets": 0}


def test_a_port_keeps_its_first_counters_and_their_growth() -> None:
    drops = "txBytes=2039263863, rxErrors=0, txErrors=0, rxDropped="
    ports = datapath_after({"rxPackets=15256690": "rxPackets=15256790", f"{drops}0": f"{drops}5"})["ports"]
    assert ports[2].items() >= {"number": 2, "name": "tnvxlan-overlay", "kind": "vxlan", "rx_packets": 15256690}.items()
    assert ports[2]["delta"].items() >= {"rx_packets": 100, "rx_dropped": 5}.items()
    assert ports[0]["delta"]["drop_ratio"] == 0.0


def test_counters_that_went_backwards_have_no_delta() -> None:
    datapath = datapath_after({"Hits   2077": "Hits   7", "rxPackets=15256690": "rxPackets=1"})
    unchanged_port, reset_port = datapath["ports"][1:3]
    assert datapath["delta"] is None
    assert reset_port["delta"] is None
    assert unchanged_port["delta"] is not None


def test_a_recreated_datapath_has_no_delta() -> None:
    assert datapath_after({"Index: 17": "Index: 18"})["delta"] is None


def test_both_generations_of_mm_dpctl_give_the_same_facts() -> None:
    old, new = (build_facts("compute", overlay__datapath=read(GOLDEN / name / "show-02.txt"))["datapath"] for name in ("2015.06", "v5"))
    assert old == new


def test_no_such_device_means_that_the_datapath_does_not_exist() -> None:
    assert build_facts("compute", overlay__datapath=NO_DATAPATH)["datapath"]["exists"] is False
    again = build_facts("compute", overlay__datapath=NO_DATAPATH, overlay__datapath_2=NO_DATAPATH)
    assert again["datapath"]["exists"] is False and again["about"]["datapath"]["state"] == "known"


def test_a_datapath_that_is_in_either_sample_exists() -> None:
    found = build_facts("compute", overlay__datapath=NO_DATAPATH, overlay__datapath_2=SHOW)["datapath"]
    assert found["exists"] is True and found["index"] == 17 and found["ports"] and found["delta"] is None
    gone = build_facts("compute", overlay__datapath=SHOW, overlay__datapath_2=NO_DATAPATH)
    assert gone["datapath"]["exists"] is True and gone["datapath"]["delta"] is None and gone["about"]["datapath"]["state"] == "known"


def test_an_absent_datapath_is_only_partly_known_if_the_second_sample_times_out() -> None:
    found = build_facts(
        "compute", overlay__datapath=NO_DATAPATH, overlay__datapath_2=command_output("", exit_code=None, stderr="", state="timeout")
    )
    assert found["datapath"]["exists"] is False and found["about"]["datapath"]["state"] == "partial"


@pytest.mark.parametrize(
    "output",
    [
        command_output("", exit_code=1, stderr="[mm-dpctl] Error: Request timeout\n"),
        command_output("", exit_code=127, stderr="sh: mm-dpctl: not found\n"),
        command_output("", exit_code=None, stderr="", state="timeout"),
        command_output("Didn't get result in time. Aborting\n", exit_code=255, stderr=""),
        command_output("Name: mid"),
    ],
)
def test_a_datapath_that_could_not_be_shown_is_not_known(output: Any) -> None:
    found = build_facts("compute", overlay__datapath=output)
    assert found["datapath"] is None
    assert found["about"]["datapath"]["state"] == "unknown"


# --- network state database

SESSIONS = '0 0 10.0.0.1:45678 10.0.0.2:2181 users:(("java",pid=12,fd=4))\n0 0 10.0.0.1:45679 10.0.0.3:22 users:(("java",pid=12,fd=5))\n'


def test_only_connections_to_zookeepers_port_are_sessions() -> None:
    found = build_facts("compute", nsdb__sessions=SESSIONS)["nsdb"]
    assert (found["zookeeper_sessions"], found["zookeeper"], found["cassandra"]) == (1, None, None)
    assert found["sessions"] == [{"server": "10.0.0.2:2181", "process": "java", "pid": 12, "unacknowledged_bytes": 0}]


@pytest.mark.parametrize(
    "config",
    [
        "### /etc/midolman/midolman.conf\n[zookeeper]\nzookeeper_hosts = 10.0.0.3:22\n",
        '### /etc/midolman/midolman-env.sh\nexport MIDO_ZOOKEEPER_HOSTS="10.0.0.3:22"\n',
    ],
)
def test_a_connection_to_another_port_is_a_session_if_the_agent_is_configured_for_it(config: str) -> None:
    assert build_facts("compute", nsdb__sessions=SESSIONS, agent__config=config)["nsdb"]["sessions"][0]["server"] == "10.0.0.3:22"


def test_no_session_is_known_only_when_the_tool_worked() -> None:
    assert build_facts("compute", nsdb__sessions="")["nsdb"]["zookeeper_sessions"] == 0
    assert build_facts("compute", nsdb__sessions=command_output("", exit_code=0, stderr="sh: netstat: not found\n"))["nsdb"] is None


def test_every_result_of_a_connection_attempt_is_kept() -> None:
    text = read(FIXTURES / "connect" / "all_results.txt")
    found = build_facts("compute", nsdb__sessions="", nsdb__zookeeper_connect_2=text)["nsdb"]
    assert [attempt["result"] for attempt in found["zookeeper"]] == ["open", "refused", "timeout", "unreachable", "unresolved", "no_tool"]
    assert found["zookeeper"][5] == {"server": "[fd00::1]:2181", "address": "fd00::1", "port": 2181, "result": "no_tool"}


# --- ZooKeeper


def zookeeper(state: str, host: str, **more: Any) -> dict[str, Any]:
    """Return the facts of a recorded server in this state of the ensemble. Keywords replace single outputs."""
    words = {f"zookeeper__{word}": read(RECORDED / "zookeeper" / state / f"{host}_{word}.txt") for word in ("ruok", "srvr", "mntr", "isro")}
    found: dict[str, Any] = build_facts("zookeeper", **{**words, **more})["zookeeper"]
    return found


@pytest.mark.parametrize(
    ("state", "host", "serving", "mode", "read_only", "followers_synced"),
    [
        ("healthy", "zk1", True, "follower", False, None),
        ("healthy", "zk3", True, "leader", False, 2),  # only a leader counts followers
        ("quorum_lost", "zk3", False, None, None, None),
        ("quorum_lost_early", "zk3", False, "read-only", True, None),  # read-only mode does not count as serving
        ("zk1_partitioned", "zk1", False, None, None, None),
        ("recovered2", "zk2", True, "follower", False, None),
    ],
)
def test_a_server_says_imok_in_every_state_but_serves_only_with_a_quorum(
    state: str, host: str, serving: bool, mode: str | None, read_only: bool | None, followers_synced: int | None
) -> None:
    found = zookeeper(state, host)
    assert found["ruok"] == "imok"
    assert (found["serving"], found["mode"], found["read_only"], found["followers_synced"]) == (serving, mode, read_only, followers_synced)


@pytest.mark.parametrize(
    ("output", "ruok", "serving"),
    [
        (command_output("", exit_code=1, stderr="bash: connect: Connection refused\n"), None, None),
        (command_output("", exit_code=1, stderr="connect: timed out\n"), "timeout", False),
        (command_output("", exit_code=1, stderr=""), "silent", False),
        (command_output("", exit_code=69, stderr="no tool for TCP here\n"), None, None),
        (command_output("", exit_code=None, stderr="", state="timeout"), "timeout", False),
        (
            command_output("", exit_code=None, stderr="", state="timeout", reason="the host deadline passed while it was running"),
            None,
            None,
        ),
    ],
)
def test_silence_counts_against_a_running_server_unless_it_may_be_our_fault(output: Any, ruok: str | None, serving: bool | None) -> None:
    """A refusal may mean a wrong address, and a missing tool or the host's deadline says nothing about the server."""
    words = dict.fromkeys(("zookeeper__ruok", "zookeeper__srvr", "zookeeper__mntr", "zookeeper__isro"), output)
    found = build_facts(
        "zookeeper", **words, agent__processes="1 1 01:00 java org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg\n"
    )["zookeeper"]
    assert (found["running"], found["ruok"], found["serving"]) == (True, ruok, serving)


REFUSED = command_output("", exit_code=1, stderr="bash: connect: Connection refused\n")
HEADING = "Netid State  Recv-Q Send-Q Local Address:Port Peer Address:PortProcess\n"


@pytest.mark.parametrize(
    ("is_running", "config", "sockets", "ruok", "serving"),
    [
        # Nothing runs, or nothing listens where the configuration says.
        (False, "clientPort=2181\n", None, "refused", False),
        (True, "clientPort=2181\n", "tcp LISTEN 0 128 0.0.0.0:22 0.0.0.0:*\n", "refused", False),
        # The probe went to the wrong address, or may have.
        (True, "clientPort=2181\n", "tcp LISTEN 0 50 [::ffff:192.0.2.11]:2181 *:*\n", None, None),
        (True, "clientPort=2181\n", None, None, None),
        (True, "secureClientPort=2281\n", "tcp LISTEN 0 50 *:2281 *:*\n", None, None),
    ],
)
def test_a_refusal_counts_only_if_the_server_is_known_not_to_listen(
    is_running: bool, config: str, sockets: str | None, ruok: str | None, serving: bool | None
) -> None:
    outputs: dict[str, Any] = dict.fromkeys(("zookeeper__ruok", "zookeeper__srvr", "zookeeper__mntr", "zookeeper__isro"), REFUSED)
    outputs |= {
        "zookeeper__config": f"tickTime=2000\n{config}",
        "agent__processes": "1 1 01:00 java org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg\n" if is_running else "9 1 1 x\n",
    }
    if sockets:
        outputs["underlay__sockets"] = HEADING + sockets
    found = build_facts("zookeeper", **outputs)["zookeeper"]
    assert (found["running"], found["ruok"], found["serving"]) == (is_running, ruok, serving)


def test_one_silent_word_does_not_make_a_server_fail() -> None:
    found = zookeeper("healthy", "zk3", zookeeper__ruok=command_output("", exit_code=0))
    assert (found["ruok"], found["serving"]) == ("silent", True)


def test_commands_that_are_not_whitelisted_leave_serving_unknown() -> None:
    refused = {
        f"zookeeper__{word}": f"{word} is not executed because it is not in the whitelist.\n" for word in ("ruok", "srvr", "mntr", "isro")
    }
    found = build_facts("zookeeper", **refused)["zookeeper"]
    assert (found["ruok"], found["serving"], found["mode"]) == ("not_allowed", None, None)


def test_the_configuration_combines_zoo_cfg_and_myid() -> None:
    text = read(FIXTURES / "zoo_cfg" / "zoo_cfg.txt") + "\n### myid\n2\n"
    config = build_facts("zookeeper", zookeeper__config=text)["zookeeper"]["config"]
    assert config.items() >= {"my_id": 2, "client_port": 2181, "data_dir": "/var/lib/zookeeper"}.items()
    assert len(config["servers"]) == 3


def test_a_missing_myid_is_reported() -> None:
    output = command_output(read(FIXTURES / "zoo_cfg" / "zoo_cfg.txt") + "\n### myid\n", stderr="cat: myid: No such file\n", exit_code=1)
    found = build_facts("zookeeper", zookeeper__config=output)
    assert found["zookeeper"]["config"]["my_id"] is None
    assert "myid" in found["about"]["zookeeper"]["reason"]


def test_the_servers_come_from_the_dynamic_file_and_are_unknown_without_it() -> None:
    # As ZooKeeper 3.8 rewrites zoo.cfg with reconfigEnabled=true.
    text = "dataDir=/d\nclientPort=2181\nreconfigEnabled=true\ndynamicConfigFile=/c/zoo.cfg.dynamic.100000000\n\n{}\n### myid\n1\n"
    found = build_facts("zookeeper", zookeeper__config=text.format("server.1=zk1:2888:3888:participant"))
    assert [server["host"] for server in found["zookeeper"]["config"]["servers"]] == ["zk1"]
    found = build_facts("zookeeper", zookeeper__config=text.format(""))
    assert found["zookeeper"]["config"]["servers"] is None
    assert "dynamicConfigFile" in found["about"]["zookeeper"]["reason"]


# --- Cassandra


def test_cassandras_facts_combine_its_process_handshake_ring_and_configuration() -> None:
    frame = (FIXTURES / "cql" / "supported_3.11.bin").read_bytes().decode("utf-8", "surrogateescape")
    found = build_facts(
        "cassandra",
        cassandra__config=read(FIXTURES / "cassandra_yaml" / "2.0.txt"),
        cassandra__native_handshake=frame,
        cassandra__nodetool_status=read(FIXTURES / "nodetool_status" / "nodetool_2.0_one_down.txt"),
        agent__processes="1 1 01:00 java org.apache.cassandra.service.CassandraDaemon\n",
    )
    assert found["about"]["cassandra"]["state"] == "known"
    cassandra = found["cassandra"]
    assert (cassandra["running"], cassandra["native_answers"], cassandra["native_versions"]) == (True, True, [3, 4, 5])
    assert [(node["address"], node["up"]) for node in cassandra["ring"]] == [("10.0.0.51", True), ("10.0.0.52", False), ("10.0.0.53", True)]
    assert cassandra["config"]["cluster_name"] == "Operator's cluster"


@pytest.mark.parametrize(
    ("output", "answers"),
    [
        (command_output("", exit_code=1, stderr="connect: Connection refused\n"), False),
        (command_output("", exit_code=0), False),
        (command_output("HTTP/1.1 400 Bad Request\r\n\r\n"), None),
        (command_output("", exit_code=69, stderr="no tool for TCP here\n"), None),
    ],
)
def test_a_refusal_or_silence_counts_against_the_native_port_but_a_foreign_reply_does_not(output: Any, answers: bool | None) -> None:
    found = build_facts("cassandra", cassandra__native_handshake=output, agent__processes="1 1 01:00 x\n")["cassandra"]
    assert (found["native_answers"], found["running"]) == (answers, False)


# --- API


@pytest.mark.parametrize(
    ("output", "answers", "status", "is_json"),
    [
        (read(FIXTURES / "http_response" / "jetty_200.txt"), True, 200, True),
        (read(FIXTURES / "http_response" / "tomcat_401.txt"), True, 401, True),
        (read(FIXTURES / "http_response" / "tomcat_500_html.txt"), True, 500, False),
        (read(FIXTURES / "http_response" / "cut_in_headers.txt"), True, 200, None),
        (command_output("", exit_code=1, stderr="nc: connect: Connection refused\n"), None, None, None),
        (read(FIXTURES / "http_response" / "no_http.txt"), None, None, None),
    ],
)
def test_any_http_response_shows_that_the_api_answers(output: Any, answers: bool | None, status: int | None, is_json: bool | None) -> None:
    found = build_facts("api", api__http=output, agent__processes="9 1 01:00 java org.midonet.cluster.ClusterNode\n")["api"]
    assert (found["kind"], found["running"]) == ("cluster", True)
    assert (found["answers"], found["http_status"], found["http_json"]) == (answers, status, is_json)


# --- BGP

BGP = RECORDED / "bgp"


def bgp(state: str, **more: Any) -> dict[str, Any]:
    """Build the facts of a gateway with one BGP namespace, in a recorded state. Keywords replace single outputs."""
    head = "### mbgp1_ns\n"
    found: dict[str, Any] = build_facts(
        "gateway",
        **{
            "bgp__namespaces": head + "4711 /usr/lib/frr/bgpd --vty_port 2606\n",
            "bgp__neighbours": head + "203.0.113.1 dev mbgp1_m lladdr 52:54:00:00:00:01 STALE\n",
            "bgp__addresses": head + "2: mbgp1_m@if3: <BROADCAST,UP,LOWER_UP> mtu 1500\n    inet 203.0.113.10/24 scope global mbgp1_m\n",
            "bgp__summary": head + read(BGP / state / "gw1_show_ip_bgp_summary.txt"),
            "bgp__config": head + read(BGP / state / "gw1_show_running-config.txt"),
            **more,
        },
    )
    return found


def test_a_router_combines_its_namespace_summary_configuration_and_neighbour_table() -> None:
    bgp_facts = bgp("established_own_network_not_in_rib")["bgp"]
    (router,) = bgp_facts["routers"]
    assert bgp_facts["software"] == "frr"
    assert router.items() >= {"namespace": "mbgp1_ns", "daemon_pids": [4711], "router_id": "203.0.113.10", "local_as": 64513}.items()
    assert router["addresses"] == ["203.0.113.10/24"]
    assert router["peers"][0].items() >= {"state": "established", "prefixes_received": 2, "neighbour_state": "stale"}.items()
    assert router["configured"]["networks"] == ["192.0.2.0/24"]
    assert router["links"] is None, "they were not collected"


@pytest.mark.parametrize(
    ("neighbours", "expected"),
    [("### mbgp1_ns\n", "absent"), (command_output(exit_code=None, state="timeout"), None)],
    ids=["empty", "timed out"],
)
def test_a_peer_is_absent_from_the_neighbour_table_only_if_the_table_was_read(neighbours: Any, expected: str | None) -> None:
    (router,) = bgp("no_route_to_peer", bgp__neighbours=neighbours)["bgp"]["routers"]
    assert router["peers"][0].items() >= {"state": "active", "neighbour_state": expected}.items()


def test_a_dead_daemon_leaves_its_sessions_unknown() -> None:
    found = bgp(
        "local_bgpd_dead",
        bgp__namespaces="### mbgp1_ns\n",
        bgp__summary=command_output("### mbgp1_ns\n", exit_code=1, stderr="bgpd is not running\n"),
    )
    (router,) = found["bgp"]["routers"]
    assert (router["daemon_pids"], router["peers"], router["configured"]) == ([], None, None)
    assert "bgpd is not running" in found["about"]["bgp"]["reason"]


def test_without_root_the_processes_of_a_namespace_are_unknown() -> None:
    found = bgp("established_own_network_not_in_rib", bgp__namespaces=command_output("### mbgp1_ns\n", stderr="needs root\n"))
    assert found["bgp"]["routers"][0]["daemon_pids"] is None
    assert found["about"]["bgp"]["state"] == "partial"
    assert "needs root" in found["about"]["bgp"]["reason"]


def test_no_namespace_is_a_valid_result() -> None:
    found = build_facts("gateway", bgp__namespaces="")["bgp"]
    assert (found["software"], found["routers"], found["namespaces"]) == (None, [], None)


def test_if_one_daemon_answers_for_two_namespaces_it_belongs_to_the_one_with_its_address() -> None:
    """Vtysh reaches the same daemon from both. Its router ID, 203.0.113.10, is an address of the second."""
    names = ("mbgp1_ns", "mbgp2_ns")
    summary = read(BGP / "idle_admin" / "gw1_show_ip_bgp_summary.txt")
    sessions = read(BGP / "idle_admin" / "gw1_show_ip_bgp_neighbors.txt")
    addresses = "### mbgp1_ns\n2: a: <UP> mtu 1500\n    inet 198.51.100.1/24 scope global a\n"
    addresses += "### mbgp2_ns\n2: b: <UP> mtu 1500\n    inet 203.0.113.10/24 scope global b\n"
    found = build_facts(
        "gateway",
        bgp__namespaces="".join(f"### {name}\n" for name in names),
        bgp__addresses=addresses,
        bgp__summary="".join(f"### {name}\n{summary}" for name in names),
        bgp__sessions="".join(f"### {name}\n{sessions}" for name in names),
    )
    first, second = found["bgp"]["routers"]
    assert (first["router_id"], first["peers"], first["filters_out"]) == (None, None, None)
    assert second["filters_out"] is False
    assert (second["router_id"], len(second["peers"])) == ("203.0.113.10", 1)
    assert "mbgp1_ns" in found["about"]["bgp"]["reason"]
