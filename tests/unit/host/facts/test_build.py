# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build a host's facts from complete, missing, failed and garbled output, and from two samples."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any
from unittest.mock import ANY

import pytest
from ansible_collections.midonet.diagnostics.plugins.module_utils._host import evidence, facts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from jsonschema import Draft202012Validator

from tests.support.hosts.healthy_host import HOST, Outputs, build, healthy_outputs
from tests.support.hosts.host_facts import command_output, fixture_text

SCHEMA = schema_of(facts.HostFacts)


SUBSYSTEMS_WITH_OUTPUT = (
    "host",
    "links",
    "addresses",
    "routes",
    "neighbours",
    "filesystems",
    "kernel",
    "clock",
    "firewall",
    "agent",
    "probes",
)


def outputs_without(command_id: str, outputs: Outputs | None = None) -> Outputs:
    """Return the healthy outputs without this command."""
    return {key: value for key, value in (outputs or healthy_outputs()).items() if key[0] != command_id}


def outputs_with(command_id: str, number: int = 1, **changes: Any) -> Outputs:
    """Return the healthy outputs, with these fields changed in one command's output."""
    outputs = healthy_outputs()
    outputs[command_id, number] = replace(outputs.get((command_id, number), command_output()), **changes)
    return outputs


@pytest.fixture(scope="module")
def healthy() -> dict[str, Any]:
    return build(healthy_outputs())


@pytest.mark.parametrize("subsystem", SUBSYSTEMS_WITH_OUTPUT)
def test_every_subsystem_of_a_healthy_host_is_known(healthy: dict[str, Any], subsystem: str) -> None:
    assert healthy["about"][subsystem]["state"] == "known", healthy["about"][subsystem]


def test_a_healthy_host_has_no_crash_and_no_missing_command(healthy: dict[str, Any]) -> None:
    assert all(about["crash"] is None for about in healthy["about"].values())
    assert healthy["host"]["missing"] == []


def test_a_loaded_openvswitch_module_matches_the_running_kernel(healthy: dict[str, Any]) -> None:
    assert healthy["kernel"].items() >= {"ovs_loaded": True, "ovs_built_in": False, "ovs_matches_running": True}.items()


def test_the_clock_combines_date_ntpq_and_the_measured_skew(healthy: dict[str, Any]) -> None:
    """The host's `date` shows Tokyo time, its ntpd follows 203.0.113.20, and HOST has the skew."""
    assert healthy["clock"] == {
        "utc_offset_s": 9 * 3600,
        "timezone": "JST",
        "epoch_s": 1437613933,
        "daemon": "ntpd",
        "daemon_stopped": False,
        "synced": True,
        "source": "203.0.113.20",
        "stratum": 3,
        "offset_s": 0.001201,
        "sources": ANY,
        "disagreeing": [],
        "disagree_s": None,
        **HOST["clock"],
    }


def test_a_firewall_chain_has_its_policy_and_counters(healthy: dict[str, Any]) -> None:
    expected = {"name": "INPUT", "hook": "input", "priority": 0, "policy": "DROP", "packets": 12, "bytes": 3456, "links": []}
    assert healthy["firewall"]["chains"][0] == {**expected, "backend": "legacy", "type": "filter", "dormant": False}


def test_the_agents_process_comes_from_ps_and_its_restarts_from_the_watchdog(healthy: dict[str, Any]) -> None:
    """The watchdog's log has three deaths. Two are within the last hour, and the latest has the status 137."""
    assert healthy["agent"].items() >= {"running": True, "count": 1, "pid": 1440, "uptime_s": 8035, "watchdog": True}.items()
    assert healthy["agent"].items() >= {"restarts_last_hour": 2, "last_exit_code": 137}.items()


def test_the_version_and_generation_come_from_the_package(healthy: dict[str, Any]) -> None:
    assert (healthy["agent"]["version"], healthy["host"]["generation"]) == ("2015.06.1-1.el7", "legacy")


def test_settings_that_the_agents_file_lacks_are_null(healthy: dict[str, Any]) -> None:
    assert {name: value for name, value in healthy["agent"]["config"].items() if value is not None} == {
        "zookeeper_servers": ["10.0.0.11:2181", "10.0.0.12:2181", "10.0.0.13:2181"],
        "root_key": "/midonet/v1",
        "cassandra_servers": ["10.0.0.21:9042"],
    }


def test_the_agents_log_is_reduced_to_counts_and_known_signatures(healthy: dict[str, Any]) -> None:
    log = healthy["agent"]["log"]
    assert (log["errors"], log["warnings"]) == (2, 2)
    assert [entry["signature"] for entry in log["signatures"]] == ["flow_create_failed", "zookeeper_exit", "zookeeper_session_lost"]
    assert log["signatures"][2]["age_s"] == pytest.approx(574.877)  # logged at 22:01:07.123, read at 22:10:42


def test_a_full_size_ping_keeps_its_icmp_error(healthy: dict[str, Any]) -> None:
    assert healthy["probes"]["ping_full_size"][0]["error"] == "frag_needed"


def test_a_filesystem_combines_both_outputs_of_df(healthy: dict[str, Any]) -> None:
    [root] = [entry for entry in healthy["filesystems"] if entry["mount"] == "/"]
    assert root["size_bytes"] == 264212084 * 1024
    assert root["inodes_used_ratio"] == pytest.approx(0.026817)


def test_every_fact_has_a_description_in_the_schema() -> None:
    def undescribed(schema: dict[str, Any], path: str) -> list[str]:
        found = [path] if "description" not in schema else []
        for name, part in schema.get("properties", {}).items():
            found += undescribed(part, f"{path}.{name}")
        items = schema.get("items", {})
        for name, part in items.get("properties", {}).items():
            found += undescribed(part, f"{path}[].{name}")
        return found

    assert [path for name, part in SCHEMA["properties"].items() for path in undescribed(part, name)] == []


def test_the_schema_is_valid_and_has_no_references_or_unions() -> None:
    Draft202012Validator.check_schema(SCHEMA)
    assert "$ref" not in json.dumps(SCHEMA)
    assert "anyOf" not in json.dumps(SCHEMA)


def test_the_facts_of_an_unreached_host_are_unknown_and_give_the_reason() -> None:
    host_facts = build({}, state="not_reached", reason="ssh: connection timed out")
    assert host_facts["links"] is None
    assert host_facts["about"]["links"] == {
        "state": "unknown",
        "reason": "the host was not reached",
        "gaps": [],
        "evidence": ["underlay.ip_link"],
        "cut": [],
        "unfinished": [],
        "unread": 0,
        "crash": None,
    }
    assert (host_facts["host"]["answer"], host_facts["host"]["answer_reason"]) == ("not_reached", "ssh: connection timed out")
    assert host_facts["host"]["name"] == "compute1"


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({}, "underlay.ip_link printed nothing"),
        ({"stderr": "sh: 1: ip: not found", "exit_code": 127, "state": "failed"}, "underlay.ip_link: command not found: ip"),
        ({"stdout": 'Device "x" does not exist.\n'}, 'underlay.ip_link: Device "x" does not exist.'),
        ({"state": "timeout", "exit_code": None, "reason": "after 5 s"}, "underlay.ip_link timed out: after 5 s"),
        ({"state": "not_run", "exit_code": None, "reason": "no budget"}, "underlay.ip_link was not run: no budget"),
    ],
)
def test_each_way_in_which_a_command_fails_has_its_own_reason(changes: dict[str, Any], reason: str) -> None:
    about = build(outputs_with("underlay.ip_link", **{"stdout": "", **changes}))["about"]["links"]
    assert (about["state"], about["reason"]) == ("unknown", reason)


def test_a_command_that_was_not_collected_is_named_as_the_reason() -> None:
    about = build(outputs_without("underlay.ip_link"))["about"]["links"]
    assert (about["state"], about["reason"]) == ("unknown", "underlay.ip_link was not collected")


def test_output_that_is_not_understood_is_reported_with_its_position() -> None:
    about = build(outputs_with("underlay.ip_link", stdout="\x00\x01 what?\n"))["about"]["links"]
    assert about["state"] == "unknown"
    assert about["reason"].startswith("underlay.ip_link was not understood at line 1, column 1")


def test_truncated_output_keeps_its_complete_records() -> None:
    text = fixture_text("ip_link", "iproute2-3.12")
    host_facts = build(
        outputs_with("underlay.ip_link", stdout=text[: text.index("3: eth1")] + "3: eth1: <NO-CAR", truncated=True, state="timeout")
    )
    assert [link["name"] for link in host_facts["links"]] == ["lo", "eth0"]
    about = host_facts["about"]["links"]
    assert (about["state"], about["unread"]) == ("partial", 1)
    assert "timed out" in about["reason"]
    assert "size limit" in about["reason"]


def test_commands_that_were_not_obtained_are_named() -> None:
    outputs = outputs_with("underlay.ip_neigh", stdout="", state="abandoned", exit_code=None)
    outputs["overlay.datapath", 1] = command_output(state="timeout", exit_code=None)
    assert build(outputs)["host"]["missing"] == ["overlay.datapath", "underlay.ip_neigh"]


def test_a_zookeeper_host_needs_no_kernel_facts_and_may_have_no_routes() -> None:
    host_facts = build({("underlay.ip_route", 1): command_output("")}, groups=["zookeeper"])
    assert host_facts["about"]["kernel"]["state"] == "not_applicable"
    assert host_facts["routes"] == []


def test_our_own_crash_stays_in_its_subsystem(monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(_evidence: Any) -> Any:
        raise ZeroDivisionError("oops")

    monkeypatch.setattr(facts.SUBSYSTEMS["links"], "build", fail)
    host_facts = build(healthy_outputs())
    assert host_facts["links"] is None
    assert host_facts["about"]["links"]["state"] == "unknown"
    assert host_facts["about"]["links"]["crash"].startswith("ZeroDivisionError: oops (test_build.py line ")
    assert host_facts["addresses"]


class TestTwoSamples:
    """Counters of the second round."""

    def deltas_after(self, old: str, new: str, started: str = "2026-11-22T03:14:17.5Z") -> dict[str, Any]:
        """Return each link's delta, if the second sample differs by this replacement. The first was taken at 03:14:07."""
        text = fixture_text("ip_link", "iproute2-3.12")
        assert old in text
        outputs = healthy_outputs()
        outputs["underlay.ip_link", 2] = command_output(text.replace(old, new), started=started)
        return {link["name"]: link["delta"] for link in build(outputs)["links"]}

    def test_the_delta_is_the_growth_of_each_counter(self) -> None:
        """The line has eth0's received bytes, packets, errors and drops."""
        deltas = self.deltas_after("3735928559 2147483  3       17 ", "3735938559 2148473  3       27 ")
        assert deltas["eth0"] == {
            "seconds": 10.5,
            "rx_multicast": 0,
            "rx_packets": 990,
            "rx_bytes": 10000,
            "rx_errors": 0,
            "rx_dropped": 10,
            "rx_missed": 0,
            "tx_packets": 0,
            "tx_bytes": 0,
            "tx_errors": 0,
            "tx_dropped": 0,
            "error_ratio": 0.0,
            "drop_ratio": 0.01,  # 10 dropped and 990 received
        }
        assert deltas["eth1"]["drop_ratio"] == 0.0

    def test_counters_that_were_reset_have_no_delta(self) -> None:
        assert self.deltas_after("3735928559 2147483 ", "100        10 ")["eth0"] is None

    def test_an_interface_with_a_new_index_has_no_delta(self) -> None:
        assert self.deltas_after("2: eth0:", "9: eth0:")["eth0"] is None

    @pytest.mark.parametrize("started", ["2026-11-22T03:14:07Z", "2026-11-22T03:14:00Z", "", "yesterday"])
    def test_there_is_no_delta_unless_the_second_sample_is_known_to_be_later(self, started: str) -> None:
        assert self.deltas_after("2147483 ", "2147484 ", started)["eth0"] is None

    def test_there_is_no_delta_without_a_second_round(self) -> None:
        assert {link["delta"] for link in build(healthy_outputs())["links"]} == {None}


class TestClock:
    """Any of three time daemons may be running while the others' tools are also installed."""

    def clock(self, text: str, stderr: str = "") -> tuple[Any, Any, Any]:
        """Return (daemon, is it synchronised, source) for this output of underlay.time_daemon."""
        host_facts = build(outputs_with("underlay.time_daemon", stdout=text, stderr=stderr))["clock"]
        return host_facts["daemon"], host_facts["synced"], host_facts["source"]

    def parts(self, chronyc: str = "", ntpq: str = "", timedatectl: str = "") -> str:
        """Join the outputs of the three tools as the command prints them."""
        return f"### chronyc\n{chronyc}### ntpq\n{ntpq}### timedatectl\n{timedatectl}"

    def test_ntpd_rs_is_synced_only_while_a_source_responds(self) -> None:
        assert self.clock("### ntp-ctl\n" + fixture_text("ntp_ctl", "1.9")) == ("ntpd-rs", True, "172.16.1.5")
        assert self.clock("### ntp-ctl\n" + fixture_text("ntp_ctl", "1.9_no_source")) == ("ntpd-rs", False, None)
        assert self.clock("### ntp-ctl\n" + fixture_text("ntp_ctl", "1.9_source_lost")) == ("ntpd-rs", False, None)

    def test_systemd_does_not_speak_for_ntpd_rs(self) -> None:
        """The daemon of ntpd-rs runs, but its tool printed nothing. The "yes" of timedatectl is then not trusted."""
        assert self.clock("### ntp-ctl\n### running\nntp-daemon\n### timedatectl\nSystem clock synchronized: yes\n") == (None, None, None)

    def test_chrony_is_synced_only_if_its_tracking_says_so(self) -> None:
        assert self.clock(self.parts(fixture_text("chronyc", "tracking_4.3"))) == ("chrony", True, "10.20.0.17")
        assert self.clock(self.parts(fixture_text("chronyc", "not_synchronised"))) == ("chrony", False, None)

    def test_a_dead_daemon_is_not_synced(self) -> None:
        dead = "506 Cannot talk to daemon\n"
        assert self.clock(self.parts(dead)) == (None, False, None)
        assert self.clock(self.parts(dead, timedatectl=fixture_text("timedatectl", "systemd_219"))) == (None, False, None)
        assert self.clock(self.parts(), stderr="ntpq: read: Connection refused\n") == (None, False, None)

    def test_the_daemon_that_responds_counts(self) -> None:
        assert self.clock(self.parts("506 Cannot talk to daemon\n", fixture_text("ntpq", "guide")))[:2] == ("ntpd", True)

    def test_ntpd_that_has_just_started_is_not_synced(self) -> None:
        assert self.clock(self.parts(ntpq=fixture_text("ntpq", "starting"))) == ("ntpd", False, None)

    def test_timesyncd_is_assumed_if_only_timedatectl_responds(self) -> None:
        assert self.clock(self.parts(timedatectl=fixture_text("timedatectl", "systemd_252"))) == ("timesyncd", True, None)

    def test_no_tool_at_all_is_unknown(self) -> None:
        assert self.clock(self.parts()) == (None, None, None)


def test_a_firewall_with_rules_in_the_other_backend_is_unknown() -> None:
    host_facts = build(outputs_with("underlay.firewall", stdout=fixture_text("iptables_save", "hidden_rules")))
    assert host_facts["firewall"] is None
    assert "iptables-legacy tables present" in host_facts["about"]["firewall"]["reason"]


class TestKernel:
    """Facts about kernel modules that are on disk, loaded or built in."""

    def kernel(self, **changes: Any) -> Any:
        return build(outputs_with("underlay.kernel_modules", **changes))["kernel"]

    def test_a_module_for_another_kernel_does_not_match(self) -> None:
        text = "x 1 0 - Live 0x0\n### modinfo\n" + fixture_text("modinfo", "newer_with_signature") + "### builtin\n"
        assert self.kernel(stdout=text, exit_code=1)["ovs_matches_running"] is False

    def test_a_missing_module_is_neither_loaded_nor_built_in(self) -> None:
        found = self.kernel(stdout="x 1 0 - Live 0x0\n### modinfo\n### builtin\n", stderr=fixture_text("modinfo", "not_found"), exit_code=1)
        assert (found["ovs_loaded"], found["ovs_built_in"], found["ovs_matches_running"]) == (False, False, False)

    def test_a_built_in_module_matches_without_being_loaded(self) -> None:
        text = "x 1 0 - Live 0x0\n### modinfo\n### builtin\nkernel/net/openvswitch/openvswitch.ko\n"
        found = self.kernel(stdout=text, stderr=fixture_text("modinfo", "not_found"), exit_code=0)
        assert (found["ovs_loaded"], found["ovs_built_in"], found["ovs_matches_running"]) == (False, True, True)

    def test_a_list_that_could_not_be_read_is_unknown(self) -> None:
        found = self.kernel(
            stdout="### modinfo\n" + fixture_text("modinfo", "ubuntu_14.04") + "### builtin\n",
            stderr="cat: /proc/modules: Permission denied\ngrep: /lib/modules/x: No such file or directory\n",
            exit_code=2,
        )
        assert (found["ovs_loaded"], found["ovs_built_in"], found["modules"]) == (None, None, None)


class TestAgent:
    """Missing evidence about the agent must not be mistaken for empty evidence."""

    def agent(self, command_id: str, **changes: Any) -> Any:
        """Return the agent's facts after changing these fields of one command's output."""
        return build(outputs_with(command_id, **changes))["agent"]

    def test_no_process_is_known_but_a_failed_ps_is_not(self) -> None:
        assert self.agent("agent.processes", stdout="", exit_code=0)["running"] is False
        assert self.agent("agent.processes", stdout="", stderr="ps: bad -o argument 'ppid'", exit_code=0)["running"] is None

    def test_the_watchdog_alone_is_not_a_running_agent(self) -> None:
        heading_and_watchdog = fixture_text("ps", "procps").splitlines(keepends=True)[:2]
        found = self.agent("agent.processes", stdout="".join(heading_and_watchdog))
        assert (found["running"], found["count"], found["watchdog"]) == (False, 0, True)

    def test_missing_logs_are_not_quiet_logs(self) -> None:
        only_the_clock = fixture_text("watchdog_log", "quiet")
        no_such_file = "tail: cannot open '/var/log/midolman/upstart-stderr.log' for reading: No such file or directory"
        assert self.agent("agent.watchdog_log", stdout=only_the_clock)["restarts_last_hour"] == 0
        assert self.agent("agent.watchdog_log", stdout=only_the_clock, stderr=no_such_file, exit_code=1)["restarts_last_hour"] is None
        assert self.agent("agent.log", stdout=only_the_clock)["log"]["errors"] == 0
        assert self.agent("agent.log", stdout=only_the_clock, stderr=no_such_file)["log"] is None

    def test_a_fast_restart_loop_counts_every_death(self) -> None:
        deaths = "".join(f"[wdog] 2026-11-22 22:0{minute}:07 Child died with status 1\n" for minute in range(9))
        loop = "".join(f"[wdog] 2026-11-22 22:09:{second:02} Child died with status 1\n" for second in range(0, 60, 15))
        assert self.agent("agent.watchdog_log", stdout=fixture_text("watchdog_log", "quiet") + deaths + loop)["restarts_last_hour"] == 9 + 4

    def test_no_configuration_is_not_an_empty_one(self) -> None:
        assert self.agent("agent.config", stdout="")["config"] is None

    def test_an_api_host_has_configuration_only(self) -> None:
        config = command_output("### /etc/midonet/midonet.conf\n[zookeeper]\nzookeeper_hosts = 10.0.0.11:2181\n")
        host_facts = build(
            {("agent.config", 1): config, ("agent.packages", 1): command_output("midonet-cluster 5.2.2 ii \n")}, groups=["api"]
        )
        assert host_facts["agent"]["running"] is None
        assert host_facts["agent"]["config"]["zookeeper_servers"] == ["10.0.0.11:2181"]
        assert host_facts["agent"]["version"] == "5.2.2"
        assert host_facts["host"]["generation"] == "v5"


@pytest.mark.parametrize(
    ("dpctl_output", "packages", "from_collector", "generation"),
    [
        ("", "midolman 5.2.2 ii \n", None, "v5"),
        ("", "midolman 2:5.4.6 ii \n", None, "v5"),  # "2:" is the package's epoch
        ("", "midolman 2014.11 ii \n", None, "legacy"),  # releases were numbered by year before 5.0
        ("", "midolman 1.8.2 ii \n", None, "legacy"),
        ("Datapath name   : midonet\n", "", None, "legacy"),  # only the old mm-dpctl prints this
        ("Name: midonet\n", "", "legacy", "legacy"),
        ("Name: midonet\n", "", None, None),  # the format of 5.x, but our own reader prints it on every host
        ("", "", "legacy", "legacy"),
        ("", "", None, None),
    ],
)
def test_the_generation_follows_from_the_package_the_collector_or_mm_dpctl(
    dpctl_output: str, packages: str, from_collector: str | None, generation: str | None
) -> None:
    outputs: Outputs = {("overlay.datapath", 1): command_output(dpctl_output), ("agent.packages", 1): command_output(packages)}
    assert evidence.generation(outputs, {"generation": from_collector}) == generation
