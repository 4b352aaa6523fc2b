# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Facts from configuration files, logs, effective settings and the commands that run on only one host."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.evidence import Evidence
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.services import shell_variables
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model.fields import as_data

from tests.support import RECORDED
from tests.support.hosts.host_facts import FIXTURES, build_facts, command_output, fixture_text

CLOCK = "1795353042 2026-11-22 22:10:42 +0900\n"


# --- files

FILE_LISTING = (
    CLOCK
    + "1795349442 100 644 root /etc/midolman/midolman.conf\n1795353041 9 644 root /var/log/midolman/midolman.log\n"
    + "1795353041 9 644 root /etc/midonet_host_id.properties\n1795353041 9 600 root /var/log/midolman/java_pid1.hprof\n"
    + "1795353041 9 644 root /var/log/midolman/quagga.2605/bgpd.log\n"
)


def test_files_are_sorted_by_service_and_kind() -> None:
    found = build_facts("compute", agent__files=FILE_LISTING)["files"]
    assert [(file["service"], file["kind"], file["age_s"]) for file in found["found"]] == [
        ("agent", "config", 3600),
        ("agent", "log", 1),
        ("agent", "identity", 1),
        ("agent", "heap_dump", 1),
        ("bgp", "log", 1),
    ]
    assert {file["name"]: file["exists"] for file in found["needed"]} == {
        "midolman.conf": True,
        "midolman-env.sh": False,
        "logback.xml": False,
    }


@pytest.mark.parametrize("path", ["/usr/share/midonet-api/WEB-INF/web.xml", "/etc/midonet/midonet.conf"])
def test_an_api_server_needs_either_web_xml_or_midonet_conf(path: str) -> None:
    found = build_facts("api", agent__files=CLOCK + f"1 2 644 root {path}\n")["files"]
    assert found["needed"] == [{"service": "api", "name": "web.xml or midonet.conf", "exists": True}]
    assert build_facts("api", agent__files=CLOCK)["files"]["needed"][0]["exists"] is False


def test_files_that_could_not_be_listed_are_not_missing() -> None:
    assert build_facts("compute", agent__files="")["files"] is None
    assert build_facts("compute", agent__files=command_output("", "stat: not found\n", 127))["files"] is None


def test_an_inaccessible_file_is_not_missing() -> None:
    """Of the agent's three needed files, only midolman.conf is listed. After the error, the other two are unknown."""
    found = build_facts(
        "compute",
        agent__files=command_output(CLOCK + "1795349442 100 644 root /etc/midolman/midolman.conf\n", "/root: Permission denied\n"),
    )
    assert [file["exists"] for file in found["files"]["needed"]] == [True, None, None]
    assert (found["about"]["files"]["state"], found["about"]["files"]["reason"]) == ("partial", "agent.files: /root: Permission denied")


# --- configuration and settings

CONFIG = (
    "### /etc/midolman/midolman.conf\n[zookeeper]\nzookeeper_hosts = 10.0.0.1:2181\n[datapath]\nmax_flow_count = 20000\n\n"
    "### /etc/midolman/midolman-env.sh\n" + fixture_text("shell_variables", "agent_environment") + "\n"
    "### /etc/midolman/logback.xml\n" + fixture_text("logback_xml", "agent")
)


def test_the_agents_configuration_combines_its_three_files() -> None:
    config = build_facts("compute", agent__config=CONFIG)["agent"]["config"]
    assert config.items() >= {"zookeeper_servers": ["10.0.0.1:2181"], "max_flow_count": 20000, "log_level": "DEBUG"}.items()
    assert config.items() >= {"max_heap_bytes": 2048 * 1024**2, "watchdog_disabled": False}.items()


def test_the_start_script_overrides_the_servers_and_can_disable_the_watchdog() -> None:
    changed = CONFIG.replace("#WATCHDOG_DISABLE=", "WATCHDOG_DISABLE=yes\nMIDO_ZOOKEEPER_HOSTS=10.0.0.9")
    config = build_facts("compute", agent__config=changed)["agent"]["config"]
    assert config.items() >= {"zookeeper_servers": ["10.0.0.9:2181"], "watchdog_disabled": True}.items()


def test_a_start_script_alone_is_no_configuration() -> None:
    found = build_facts("compute", agent__config="### /etc/midolman/midolman-env.sh\nMAX_HEAP_SIZE=6144M\n")
    assert found["agent"]["config"]["zookeeper_servers"] is None
    assert "midolman.conf and midonet.conf are both missing" in found["about"]["agent"]["reason"]


SETTINGS = """### local
agent {
    datapath {
        max_flow_count=1500000
        vxlan_overlay_udp_port=6677
    }
    loggers { root="debug" }
    midolman { dhcp_mtu="1450" }
}
cassandra { servers="" }
"""


def test_the_effective_settings_are_read_from_mn_conf() -> None:
    settings = build_facts("compute", agent__settings=SETTINGS)["agent"]["settings"]
    assert (settings["of_host"], settings["log_level"], settings["dhcp_mtu_bytes"]) == (True, "DEBUG", 1450)
    assert (settings["max_flow_count"], settings["cassandra_servers"], settings["vxlan_vtep_udp_port"]) == (1500000, [], None)


def test_the_settings_are_unknown_if_mn_conf_is_missing() -> None:
    found = build_facts("compute", agent__settings=command_output("", "", 127), agent__config=CONFIG)
    assert found["agent"]["settings"] is None


def test_the_settings_are_unknown_with_the_reason_if_mn_conf_fails() -> None:
    output = command_output("### local\n", "[mn-conf] Could not connect to zookeeper at '10.0.0.1:2181'\n", 1)
    found = build_facts("compute", agent__settings=output, agent__config=CONFIG)
    assert found["agent"]["settings"] is None
    assert "Could not connect" in found["about"]["agent"]["reason"]


# --- logs

LOG = CLOCK + "### /var/log/midolman/midolman.log\n" + fixture_text("logs", "midolman_both_generations").split("\n", 1)[1]
EVENTS = (
    "### /var/log/midolman/midolman.event.log\n"
    "2026.11.22 20:00:00.000 c1 ERROR org.midonet.event.agent.Nsdb - CONN_EXPIRE Connection to the NSDB cluster was expired. \n"
    "2026.11.22 22:00:00.000 c1 INFO  org.midonet.event.agent.Service - START Service started. \n"
    "2026.11.22 22:01:00.000 c1 WARN  org.midonet.event.agent.Nsdb - DISCONNECT Disconnected from the NSDB cluster. \n"
    "2026.11.22 22:02:00.000 c1 INFO  org.midonet.event.agent.Nsdb - CONNECT Connected to the NSDB cluster. \n"
)


def test_the_log_gives_counts_of_errors_and_the_event_log_starts_and_disconnects() -> None:
    """The clock shows 22:10:42. So the expiry at 20:00 is older than an hour, and the last CONNECT is 522 s old."""
    found = build_facts("compute", agent__log=LOG + EVENTS)
    log = found["agent"]["log"]
    assert (log["errors"], log["warnings"], log["errors_last_hour"]) == (2, 2, 2)
    assert found["agent"]["starts_last_hour"] == 1
    assert log["loggers"][0] == {"logger": "connection", "errors": 1, "warnings": 1}
    assert log["newest"][-2]["stack"][0] == "java.io.IOException: Invalid argument"
    assert found["nsdb"]["events"] == {"disconnects_last_hour": 1, "expirations_last_hour": 0, "last": "connected", "last_age_s": 522.0}


def test_without_an_event_log_nothing_is_known_of_events() -> None:
    found = build_facts("compute", agent__log=LOG)
    assert (found["nsdb"], found["agent"]["starts_last_hour"]) == (None, None)
    sessions = command_output('ESTAB 0 0 10.0.0.1:45212 10.0.0.11:2181 users:(("java",pid=1234,fd=45))\n')
    assert build_facts("compute", agent__log=LOG, nsdb__sessions=sessions)["nsdb"]["event_log"] is False
    unreadable = command_output(CLOCK, "/var/log/midolman/midolman.event.log: Permission denied\n")
    assert build_facts("compute", agent__log=unreadable, nsdb__sessions=sessions)["nsdb"]["event_log"] is None


def test_a_missing_or_unreadable_log_is_unknown_and_an_empty_one_has_no_errors() -> None:
    for complaint in ("no log: /var/log/midolman/midolman.log\n", "/var/log/midolman/midolman.log: Permission denied\n"):
        found = build_facts("compute", agent__log=command_output(CLOCK, complaint), agent__host_id=fixture_text("host_id", "properties"))
        assert found["agent"]["log"] is None
        assert complaint.strip()[:40] in found["about"]["agent"]["reason"]
    assert build_facts("compute", agent__log=CLOCK + "### /var/log/midolman/midolman.log\n")["agent"]["log"]["errors"] == 0


@pytest.mark.parametrize(
    ("heading_suffix", "reaches_back_s", "session_lost"),
    [
        ("", None, False),  # the whole file was read
        (" from 2026-11-22 20:00:00", 7842.0, False),  # the clock shows 22:10:42
        (" from 2026.11.22 22:00:42", 600.0, None),
        # Without a start time, the oldest record is used. It may be the first in the part that was read.
        (" from ?", 574.877, None),
    ],
)
def test_a_lost_session_is_ruled_out_only_if_the_log_covers_the_last_hour(
    heading_suffix: str, reaches_back_s: float | None, session_lost: bool | None
) -> None:
    record = "2026.11.22 22:01:07.123 ERROR [main] connection -  no\n"
    found = build_facts("compute", agent__log=CLOCK + f"### /var/log/midolman/midolman.log{heading_suffix}\n{record}", agent__metrics=CLOCK)
    agent = found["agent"]
    assert (agent["log"]["reaches_back_s"], agent["session_lost"]) == (reaches_back_s, session_lost)
    assert ("agent.log covers only the last 10 minutes" in found["about"]["agent"]["reason"]) is (session_lost is None)


def test_a_record_in_two_files_counts_once() -> None:
    """The same two lines are in both files, which makes two errors and not four."""
    line = "2026.11.22 22:01:07.123 ERROR ClusterNode -  Failure in Cluster startup\n"
    output = CLOCK + f"### /var/log/tomcat7/midonet-api.log\n{line}{line}### /var/log/tomcat7/catalina.out\n{line}{line}"
    log = build_facts("api", api__log=output)["api"]["log"]
    assert (log["errors"], log["signatures"][0]["signature"], log["signatures"][0]["count"]) == (2, "cluster_start_failed", 2)


@pytest.mark.parametrize(
    ("group", "command_id", "file", "line", "signature"),
    [
        (
            "zookeeper",
            "zookeeper__log",
            "/var/log/zookeeper/zookeeper.log",
            "2026-11-22 22:01:07,123 [myid:1] - WARN  [SyncThread:1:FileTxnLog@334] - fsync-ing the write ahead log in x took 1340ms\n",
            "zookeeper_slow_disk",
        ),
        (
            "cassandra",
            "cassandra__log",
            "/var/log/cassandra/system.log",
            "ERROR [x] 2026-11-22 22:01:07,123 CassandraDaemon.java:199 - Exception\nFSWriteError in /var/lib/cassandra\n",
            "cassandra_disk_failed",
        ),
        (
            "gateway",
            "bgp__log",
            "/var/log/midolman/quagga.2605/bgpd.log",
            "2026/11/22 22:01:07 BGP: %NOTIFICATION: received from neighbor 192.0.2.1 2/2 (OPEN Message Error/Bad Peer AS) 2 bytes\n",
            "bgp_bad_peer_as",
        ),
    ],
)
def test_a_known_message_in_a_servers_log_gets_its_signature_and_age(
    group: str, command_id: str, file: str, line: str, signature: str
) -> None:
    subsystem = "bgp" if group == "gateway" else group
    other_outputs = {"bgp__namespaces": "bgp-1 (id: 0)\nqdhcp-2\n### bgp-1\n12 /usr/lib/frr/bgpd\n"} if group == "gateway" else {}
    log = build_facts(group, **{command_id: f"{CLOCK}### {file}\n{line}"}, **other_outputs)[subsystem]["log"]
    [entry] = log["signatures"]
    assert entry["signature"] == signature
    assert entry["age_s"] == (575 if group == "gateway" else 574.877)  # from 22:01:07 to 22:10:42; bgpd logs no milliseconds
    assert log["newest"][0]["file"] == file
    without_log = build_facts(group, **other_outputs)[subsystem]
    assert without_log is None or without_log["log"] is None


# --- the rest


def test_namespaces_of_others_are_listed_too() -> None:
    found = build_facts("gateway", bgp__namespaces="bgp-1 (id: 0)\nqdhcp-2\n### bgp-1\n12 /usr/lib/frr/bgpd\n")["bgp"]
    assert (found["namespaces"], [router["namespace"] for router in found["routers"]]) == (["bgp-1", "qdhcp-2"], ["bgp-1"])
    assert build_facts("gateway", bgp__namespaces="### bgp-1\n12 bgpd\n")["bgp"]["namespaces"] is None


def test_quaggas_files_show_the_enabled_daemons_and_a_default_password() -> None:
    output = "### /etc/quagga/daemons\nzebra=yes\nbgpd=no\n### /etc/quagga/debian.conf\nvtysh_enable=yes\n### /etc/quagga/bgpd.conf\n"
    found = build_facts("gateway", bgp__namespaces="", bgp__files=output + "password ***REDACTED(default)***\n")["bgp"]["files"]
    assert (found["daemons"], found["vtysh_enable"], found["default_password"]) == (["zebra"], True, True)


def test_the_agents_queues_come_from_its_metrics_log() -> None:
    found = build_facts("compute", agent__metrics=fixture_text("metrics_log", "agent_5.4"))["agent"]["pipeline"]
    assert found == {"age_s": 41.875, "packets_on_hold": 3.0, "queue_overflows_per_s": None, "htb_drops_per_s": 0.2, "throughput": None}
    assert build_facts("compute", agent__metrics=CLOCK, agent__log=LOG)["agent"]["pipeline"] is None


def test_tracers_and_meters_are_listed_and_no_output_means_none() -> None:
    tracer = "mm-trace --debug --limit 7 --ip-src 10.0.0.1\n"
    found = build_facts("compute", agent__tracers=tracer, agent__meters="meters:user:x\n")["agent"]
    assert ([entry["limit"] for entry in found["tracers"]], [entry["id"] for entry in found["meters"]]) == ([7], ["x"])
    assert build_facts("compute", agent__tracers="", agent__meters="")["agent"]["tracers"] == []


def test_tracers_and_meters_are_unknown_independently_if_their_tool_fails() -> None:
    """Releases before 2015.01 have tracers but no mm-meter."""
    missing = command_output("", "/bin/sh: 1: eval: mm-meter: not found\n", 127)
    found = build_facts("compute", agent__tracers="", agent__meters=missing, agent__log=LOG)
    assert (found["agent"]["tracers"], found["agent"]["meters"]) == ([], None)
    assert "agent.meters: command not found: mm-meter" in found["about"]["agent"]["reason"]
    failed = command_output("", "[mm-trace] Failed: no agent\n", 1)
    assert build_facts("compute", agent__tracers=failed, agent__log=LOG)["agent"]["tracers"] is None
    assert (
        build_facts("compute", agent__tracers=command_output("", "[mm-trace] Failed: no agent\n"), agent__log=LOG)["agent"]["tracers"]
        is None
    )


def test_cassandras_heap_size_and_pending_compactions_are_read() -> None:
    text = 'cluster_name: midonet\n\n### environment\nMAX_HEAP_SIZE="4G"\n'
    compactions = fixture_text("nodetool_compactionstats", "2.0")
    found = build_facts("cassandra", cassandra__config=text, cassandra__compactions=compactions)["cassandra"]
    assert (found["config"]["cluster_name"], found["config"]["max_heap_bytes"]) == ("midonet", 4 * 1024**3)
    assert found["compactions"]["pending"] == 2


def test_zookeepers_outstanding_requests_are_kept_for_both_rounds() -> None:
    first = (RECORDED / "data/zookeeper/healthy/zk1_srvr.txt").read_text()
    found = build_facts("zookeeper", zookeeper__srvr=first, zookeeper__srvr_2=first.replace("Outstanding: 0", "Outstanding: 33"))[
        "zookeeper"
    ]
    assert (found["outstanding"], found["outstanding_again"]) == (0, 33)


def test_the_apis_configuration_combines_web_xml_logback_and_midonetrc() -> None:
    output = (
        "### /usr/share/midonet-api/WEB-INF/web.xml\n"
        + fixture_text("web_xml", "api_2015")
        + "\n### /etc/midonet-cluster/logback.xml\n"
        + fixture_text("logback_xml", "level_element")
        + "\n### /root/.midonetrc\n[cli]\napi_url = http://api1:8080/midonet-api\n"
    )
    config = build_facts("api", api__config=output)["api"]["config"]
    assert (config["auth_provider"], config["zookeeper_servers"]) == ("KeystoneService", ["10.0.0.11:2181", "10.0.0.12:2181"])
    assert (config["log_level"], config["client_api_url"]) == ("WARN", "http://api1:8080/midonet-api")


# --- the REST API

OK_HEAD = "HTTP/1.1 200 OK\nContent-Type: application/vnd.org.midonet.collection.X-v1+json\n\n"
LOGIN = "### login\nHTTP/1.1 200 OK\n"
ROUTER = "5a7d6f1e-33c2-4d0e-90a2-17d1e0000001"


def http_response(path: str, name: str) -> str:
    """Format a fixture as the collector prints the API's response for this path."""
    return f"### {path}\n{OK_HEAD}{(FIXTURES / name).read_text()}\n"


REST = LOGIN + "".join(
    http_response(path, name)
    for path, name in {
        "/system_state": "rest_system_state/v5.2.txt",
        "/ports": "_rest/ports_v5.2.txt",
        "/bridges": "_rest/bridges_v5.txt",
        "/chains": "_rest/chains_v5.txt",
        "/routers": "_rest/routers_v5.2.txt",
        f"/routers/{ROUTER}/bgp_peers": "_rest/bgp_peers_v5.2.txt",
        f"/routers/{ROUTER}/bgp_networks": "_rest/bgp_networks_v5.2.txt",
        f"/routers/{ROUTER}/routes": "_rest/routers_routes_v5.2.txt",
    }.items()
)
NOT_FOUND = '### /traces\nHTTP/1.1 404 Not Found\n\n{"message":"no","code":404}\n'


@pytest.fixture(scope="module")
def rest_facts() -> dict[str, Any]:
    """Build the facts of an API that lists one router and three ports, and has no /traces."""
    return build_facts("api", topology__rest=REST + NOT_FOUND)


def test_a_router_port_from_the_api_has_its_host_and_bgp_session(rest_facts: dict[str, Any]) -> None:
    port = as_data(rest_facts["topology"])["ports"][0]
    assert port.items() >= {"kind": "router", "host_id": "2ff0dcf7-7e0c-4b0a-9c6a-0e5e0c0b1a00", "active": True}.items()
    assert port["bgp_sessions"] == [{"address": "192.168.1.254", "state": "established"}]


def test_a_router_from_the_api_has_its_peers_networks_and_routes(rest_facts: dict[str, Any]) -> None:
    [router] = as_data(rest_facts["topology"])["routers"]
    assert router["name"] == "MidoNet Provider Router"
    assert router["bgp_peers"][0]["remote_as"] == 64513
    assert router["bgp_networks"][0]["network"] == "203.0.113.0/24"
    assert router["routes"][0]["destination"] == "0.0.0.0/0"


def test_lists_that_were_not_requested_or_do_not_exist_are_null_but_no_gap(rest_facts: dict[str, Any]) -> None:
    topology = as_data(rest_facts["topology"])
    assert topology["chains"][0]["rules"] is None
    assert topology["traces"] is None
    assert "traces" not in rest_facts["about"]["topology"]["reason"]


def test_the_login_and_the_system_state_are_facts_of_the_api(rest_facts: dict[str, Any]) -> None:
    assert rest_facts["api"]["login"] == {"http_status": 200, "accepted": True, "blamed": None}
    assert rest_facts["api"]["system_state"]["writable"] is True


DHCP = "/bridges/b1f0c21f-6b3a-4f5e-8a1b-1c2d3e4f5000/dhcp"
DETAILS = (
    LOGIN
    + http_response("/hosts", "rest_hosts/v5.2.txt")
    + http_response("/hosts/x/interfaces", "rest_hosts/interfaces_v5.2.txt")
    + http_response("/tunnel_zones", "_rest/tunnel_zones_v5.2.txt")
    + http_response("/tunnel_zones/y/hosts", "_rest/tunnel_zones_members_v5.2.txt")
    + f'### {DHCP}\n{OK_HEAD}[{{"subnetPrefix":"10.1.0.0","subnetLength":24}}]\n'
    + f'### {DHCP}/10.1.0.0_24/hosts\n{OK_HEAD}[{{"macAddr":"fa:16:3e:00:00:01","ipAddr":"10.1.0.5"}}]\n'
)


def test_the_details_have_hosts_interfaces_zone_members_and_leases() -> None:
    topology = build_facts("api", topology__rest_details=DETAILS)["topology"]
    assert [(host["name"], host["alive"]) for host in as_data(topology.hosts)] == [
        ("gateway1", True),
        ("compute1", True),
        ("compute2", False),
    ]
    assert len(topology.hosts.resolve("x").interfaces.all()) == 3
    assert [member["address"] for member in as_data(topology.zone_members.known)] == ["172.16.0.11", "172.16.0.12", "172.16.0.13"]
    assert as_data(topology.leases.known) == [{"mac": "fa:16:3e:00:00:01", "address": "10.1.0.5", "name": None, "options": []}]


def test_details_of_100_bridges_are_reported_as_having_reached_the_limit() -> None:
    mac_tables = "".join(f"### /bridges/{number}/mac_table\n{OK_HEAD}[]\n" for number in range(100))
    reason = build_facts("api", topology__rest_details=DETAILS + mac_tables)["about"]["topology"]["reason"]
    assert "topology.rest_details is limited to 100 bridges" in reason


@pytest.mark.parametrize(
    ("output", "reason"),
    [
        (command_output("### login\nHTTP/1.1 401 Unauthorized\n", "", 1), "login failed (401)"),
        (command_output("", "rest_login: /root/.midonetrc cannot be read, which tells where the API is\n", 1), "cannot be read"),
        (command_output("### login\n\n", "curl: (7) Failed to connect to 10.0.0.5 port 8181: Connection refused\n", 1), "refused"),
        (command_output(LOGIN + '### /ports\nHTTP/1.1 500 Server Error\n\n{"message":"no quorum","code":500}\n'), "500: no quorum"),
        (command_output(LOGIN + "### /ports\n\n"), "no response"),
    ],
)
def test_a_failing_api_gives_an_unknown_topology_with_a_reason(output: Any, reason: str) -> None:
    found = build_facts("api", topology__rest=output)
    assert found["topology"] is None
    assert reason in found["about"]["topology"]["reason"]


def test_an_empty_list_is_known() -> None:
    assert build_facts("api", topology__rest=LOGIN + f"### /ports\n{OK_HEAD}[]\n")["topology"].ports.all() == []


def test_a_truncated_list_is_partly_known() -> None:
    up_to_the_three_ports = REST.partition("### /bridges")[0]
    found = build_facts("api", topology__rest=up_to_the_three_ports[:-900])
    assert 0 < len(found["topology"].ports) < 3
    assert found["about"]["topology"]["state"] == "partial"


NEUTRON = (
    "### networks\n[]\n### routers\n### ports\n" + fixture_text("neutron_list", "ports")
    + "### security_groups\n[]\n### agents\n" + fixture_text("neutron_list", "agents")
)  # fmt: skip


def test_neutrons_lists_are_kept_although_one_of_them_failed() -> None:
    output = command_output(NEUTRON, stderr="Unable to establish connection to http://api1:9696/v2.0/routers\n", exit_code=1)
    [response] = as_data(build_facts("api", topology__neutron=output)["topology"].neutron_answers)
    neutron = response["objects"]
    assert neutron.items() >= {"networks": [], "routers": None, "security_groups": []}.items()
    assert [(port["status"], port["addresses"]) for port in neutron["ports"]] == [("active", ["10.0.0.3", "2001:db8::3"]), ("down", [])]
    assert [(agent["host"], agent["alive"]) for agent in response["agents"]] == [("compute1", True), ("net1", False)]
    assert response["error"].startswith("Unable to establish connection")


def test_neutron_lists_that_an_older_record_lacks_are_null_but_no_gap() -> None:
    output = command_output(NEUTRON, stderr="Unable to establish connection to http://api1:9696/v2.0/routers\n", exit_code=1)
    found = build_facts("api", topology__neutron=output)
    [response] = as_data(found["topology"].neutron_answers)
    assert response["objects"].items() >= {"security_group_rules": None, "floating_ips": None}.items()
    assert "rules" not in found["about"]["topology"]["reason"]


def test_security_group_rules_are_read_and_a_section_without_output_is_null() -> None:
    sections = '### security_group_rules\n[{"id": "a", "port_range": "22:22", "security_group_id": "g"}]\n### floating_ips\n'
    neutron = as_data(build_facts("api", topology__neutron=NEUTRON + sections)["topology"].neutron_api_objects)
    [rule] = neutron["security_group_rules"]
    assert (rule["group"], rule["ports"]) == ("g", "22:22")
    assert neutron["floating_ips"] is None


def test_a_missing_neutron_client_is_no_gap() -> None:
    found = build_facts("api", topology__neutron=command_output("", "", 127), topology__rest=REST)
    assert found["topology"].neutron_answers == []
    assert "neutron" not in found["about"]["topology"]["reason"]


# --- routes, rules, packet filters and probes from alternative tools


ROUTES = "default via 10.0.0.1 dev eth0\n10.0.0.0/24 dev eth0 scope link src 10.0.0.5\n"


def test_routing_rules_follow_the_routes_and_only_the_kernels_own_are_usual() -> None:
    rules = "0:\tfrom all lookup local\n100: from 10.9.0.0/16 lookup 100\n32766:\tfrom all lookup main\n32767:\tfrom all lookup default\n"
    found = build_facts("compute", underlay__ip_route=f"{ROUTES}### rules\n{rules}")
    assert [route["destination"] for route in found["routes"]] == ["default", "10.0.0.0/24"]
    assert [(rule["priority"], rule["table"], rule["usual"]) for rule in found["routing_rules"]] == [
        (0, "local", True),
        (100, "100", False),
        (32766, "main", True),
        (32767, "default", True),
    ]


def test_an_older_record_has_routes_but_no_routing_rules() -> None:
    found = build_facts("compute", underlay__ip_route=ROUTES)
    assert len(found["routes"]) == 2
    assert found["routing_rules"] is None


def test_the_routes_are_unknown_without_ip_and_empty_if_it_prints_none() -> None:
    assert build_facts("compute", underlay__ip_route=command_output(stderr="ip: not found\n", exit_code=127))["routes"] is None
    assert build_facts("compute", underlay__ip_route="### rules\n")["routes"] == []


def test_netstat_gives_routes_but_no_routing_rules() -> None:
    found = build_facts("compute", underlay__ip_route=fixture_text("netstat_routes", "net-tools-1.60") + "### rules\n")
    assert found["routes"] and found["routing_rules"] is None


def test_the_firewall_can_be_read_from_iptables_list() -> None:
    text = fixture_text("iptables_list", sorted(path.stem for path in (FIXTURES / "iptables_list").glob("*.txt"))[0])
    found = build_facts("compute", underlay__firewall=text + "### nft\n# nf_tables is not loaded\n")["firewall"]
    assert found["chains"] and found["loaded"] is True


LOST = "### 10.0.0.9\n3 packets transmitted, 0 received, 100% packet loss, time 2040ms\nrc=1\n"
ARPING = (
    "### 10.0.0.9 arping\nARPING 10.0.0.9 from 10.0.0.5 eth0\n{replies}Sent 2 probes (2 broadcast(s))\n"
    "Received {count} response(s)\nrc={code}\n"
)


def test_arping_after_a_lost_ping_lists_the_macs_that_replied() -> None:
    without_replies = build_facts("compute", underlay__ping_2=command_output(LOST + ARPING.format(replies="", count=0, code=1), "", 1))[
        "probes"
    ]
    assert [(ping["peer"], ping["received"]) for ping in without_replies["ping"]] == [("10.0.0.9", 0)]
    assert without_replies["arping"] == [{"peer": "10.0.0.9", "link": "eth0", "sent": 2, "received": 0, "macs": []}]
    replies = "".join(f"Unicast reply from 10.0.0.9 [02:21:00:00:00:0{last_digit}]  0.620ms\n" for last_digit in "AB")
    with_two_replies = build_facts("compute", underlay__ping_2=LOST + ARPING.format(replies=replies, count=2, code=0))["probes"]
    assert len(with_two_replies["arping"][0]["macs"]) == 2
    assert build_facts("compute", underlay__ping_2=LOST)["probes"]["arping"] == []


def test_tracepath_after_a_lost_full_size_ping_gives_the_hops() -> None:
    ping = "### 10.0.0.9\nPING 10.0.0.9 (10.0.0.9) 1472(1500) bytes of data.\n\n"
    ping += "2 packets transmitted, 0 received, 100% packet loss, time 1001ms\nrc=1\n"
    tracepath = fixture_text("tracepath", sorted(path.stem for path in (FIXTURES / "tracepath").glob("*.txt"))[0])
    found = build_facts("compute", underlay__ping_full_size_2=f"{ping}### 10.0.0.9 tracepath\n{tracepath}rc=0\n")["probes"]
    assert [ping["peer"] for ping in found["ping_full_size"]] == ["10.0.0.9"]
    assert (found["paths"][0]["peer"], len(found["paths"][0]["hops"]) > 0) == ("10.0.0.9", True)


def test_mm_ctl_lists_hosts_with_their_bindings_and_no_output_is_unknown() -> None:
    text = (FIXTURES.parent / "golden/data/2015.03/mm-ctl-list-hosts.reconstructed.txt").read_text()
    found = build_facts("compute", agent__hosts=text, agent__log=LOG)["agent"]["hosts"]
    assert any(host["local"] for host in found) and any(host["bindings"] for host in found)
    assert build_facts("compute", agent__hosts="", agent__log=LOG)["agent"]["hosts"] is None


# --- processes

PROCESSES = """\
 10 1 02:11:05 /usr/bin/python /usr/bin/wdog -- /usr/bin/java -cp midolman.jar org.midonet.midolman.Midolman -c midolman.conf
 11 10 02:11:04 /usr/bin/java -Xmx2048M -cp midolman.jar org.midonet.midolman.Midolman -c /etc/midolman/midolman.conf
 12 11 00:11 java -cp midolman.jar org.midonet.services.AgentServicesNode
 13 11 00:10 /usr/lib/quagga/bgpd --vty_port 2606 --config_file /etc/quagga/bgpd.conf
 14 1 00:09 /usr/bin/qemu-system-x86_64 -name guest=org.apache.zookeeper.server.quorum.QuorumPeerMain -uuid x
 15 1 00:08 /usr/sbin/ovs-vswitchd unix:/var/run/openvswitch/db.sock
 16 1 00:07 /usr/bin/python2 /usr/bin/neutron-openvswitch-agent --config-file=/etc/neutron/x.conf
 17 1 00:06 less /var/log/midolman/midolman.log
 18 1 00:05 /usr/bin/java -cp x org.apache.catalina.startup.Bootstrap start
 19 1 00:04 vi org.midonet.cluster.ClusterNode
"""


def test_processes_are_identified_by_file_or_class() -> None:
    """Processes 14, 17 and 19 only mention a service in their arguments. A `ps` that exits with 1 but no error has found nothing."""
    found = build_facts("compute", agent__processes=PROCESSES)["processes"]
    assert [(process["pid"], process["program"]) for process in found] == [
        (10, "watchdog"),
        (11, "agent"),
        (12, "agent_minions"),
        (13, "bgpd"),
        (14, "qemu"),
        (15, "ovs_vswitchd"),
        (16, "neutron_ovs_agent"),
        (18, "tomcat"),
    ]
    assert found[0]["age_s"] == 7865  # 02:11:05
    assert build_facts("compute", agent__processes=command_output("", "", 1))["processes"] == []
    assert build_facts("compute", agent__processes=command_output("", "ps: unknown option\n", 1))["processes"] is None


ONE_ERROR = CLOCK + "### /var/log/midolman/midolman.log\n2026.11.22 22:01:07.123 ERROR [main] boot -  no room\n"
ONE_START = "### /var/log/midolman/midolman.event.log\n2026.11.22 22:01:08.000 compute1 INFO  org.midonet.event.agent.Service - START \n"
ONE_DEATH = CLOCK + "[wdog] 2026-11-22 22:00:07 Child died with status 1\n"
TIMED_OUT = {"state": "timeout", "exit_code": None, "reason": "5 s"}


def test_whole_logs_give_the_counts_of_the_last_hour() -> None:
    agent = build_facts("compute", agent__log=ONE_ERROR + ONE_START, agent__watchdog_log=ONE_DEATH)["agent"]
    assert agent["log"].items() >= {"errors_last_hour": 1, "warnings_last_hour": 0}.items()
    assert agent.items() >= {"starts_last_hour": 1, "session_lost": False, "restarts_last_hour": 1}.items()


@pytest.mark.parametrize(
    ("log", "watchdog_log"),
    [
        pytest.param(ONE_ERROR + ONE_START + "2026.11.22 22:01:09.0", ONE_DEATH + "[wdog] 2026-11-22 22:0", id="cut inside a line"),
        pytest.param(command_output(ONE_ERROR + ONE_START, **TIMED_OUT), command_output(ONE_DEATH, **TIMED_OUT), id="timed out"),
    ],
)
def test_logs_without_their_end_leave_the_last_hour_unknown(log: Any, watchdog_log: Any) -> None:
    """The newest records are missing, so neither the last hour's counts nor its silence can be trusted. What was read still counts."""
    found = build_facts("compute", agent__log=log, agent__watchdog_log=watchdog_log)
    agent, reason = found["agent"], found["about"]["agent"]["reason"]
    assert agent["log"].items() >= {"errors_last_hour": None, "warnings_last_hour": None, "errors": 1}.items()
    assert agent.items() >= {"starts_last_hour": None, "session_lost": None, "restarts_last_hour": None, "last_exit_code": 1}.items()
    assert "agent.log" in reason and "agent.watchdog_log" in reason


def test_a_lost_session_counts_even_in_a_log_without_its_end() -> None:
    lost = "2026.11.22 22:01:09.000 ERROR [zk] ZkConnection - have been disconnected for 30000 milliseconds, so exiting\n"
    assert build_facts("compute", agent__log=ONE_ERROR + lost + "2026")["agent"]["session_lost"] is True


def test_sessions_of_a_log_without_its_end_are_unknown() -> None:
    text = CLOCK + "### /var/log/midolman/midolman.event.log\n2026.11.22 22:01:08.000 c1 INFO  org.midonet.event.topology.Nsdb - CONNECT \n"
    assert build_facts("compute", agent__log=text)["nsdb"]["events"]["disconnects_last_hour"] == 0
    cut = build_facts("compute", agent__log=text + "2026.11.22 22:0")["nsdb"]["events"]
    assert (cut["disconnects_last_hour"], cut["expirations_last_hour"], cut["last"], cut["last_age_s"]) == (None, None, None, None)


def test_a_last_line_without_a_newline_is_cut_only_if_its_quote_is_open():
    assert shell_variables.parse("MAX_HEAP_SIZE='2G'").data == {"MAX_HEAP_SIZE": "2G"}
    assert not shell_variables.parse("MAX_HEAP_SIZE='2").data


def test_evidence_lists_a_command_as_a_source_if_any_of_its_rounds_was_collected() -> None:
    evidence = Evidence({("agent.log", 1): command_output(LOG)}, {})
    assert evidence.was_collected("agent.log")
    assert not evidence.was_collected("agent.log", 2)
    assert not evidence.was_collected("api.log")
    assert evidence.command_ids == {"agent.log"}


@pytest.mark.parametrize(("time", "stopping_s"), [("22:00:40", None), ("22:00:44", None), ("22:01:02", 580)])
def test_only_the_running_agents_shutdown_counts(time: str, stopping_s: int | None) -> None:
    """An expired session makes the agent shut down. An entry from before or around its start belongs to its predecessor."""
    processes = "  54 1 10:00 java -cp /usr/share/midolman/midolman.jar org.midonet.midolman.Midolman\n"  # started at 22:00:42
    log = f"{CLOCK}### /var/log/midolman/midolman.log\n2026.11.22 {time}.000 WARN  [zk] ZkConnection - KeeperState is Expired\n"
    assert build_facts("compute", agent__processes=processes, agent__log=log)["agent"]["stopping_s"] == stopping_s


def test_the_newest_error_may_be_in_an_earlier_file() -> None:
    """The first file's error is ten minutes old, and the five in the second file are ten hours old."""
    error = "2026.11.22 {}:00:42.000 ERROR [main] Midolman - java.lang.OutOfMemoryError: Java heap space\n"
    text = f"{CLOCK}### /var/log/midolman/midolman.log\n{error.format(22)}### /var/log/midolman/upstart-stderr.log\n{error.format(12) * 5}"
    log = build_facts("compute", agent__log=text)["agent"]["log"]
    assert (log["newest"][-1]["age_s"], log["signatures"][0]["age_s"]) == (600, 600)


def test_the_last_session_event_is_the_newest_of_all_event_logs() -> None:
    """The agent connected at 22:02:00, 522 s ago, and the API server an hour earlier."""
    older = "### /var/log/tomcat7/midonet-api.event.log\n2026.11.22 21:00:00.000 c1 INFO  org.midonet.event.api.Nsdb - CONNECT \n"
    assert build_facts("compute", agent__log=CLOCK + EVENTS, api__log=CLOCK + older)["nsdb"]["events"]["last_age_s"] == 522


def test_a_shell_comment_starts_only_after_the_value() -> None:
    variables = shell_variables.parse('A="x\\\\" # comment\nB=a#b\nC= # comment\n').data
    assert "comment" not in variables["A"]
    assert (variables["B"], variables["C"]) == ("a#b", "")
