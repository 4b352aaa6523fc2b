# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook what_if, on records of real clouds. Where a record of the real outage exists, that is the judge."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, inject

from tests.support import edits, records
from tests.support.runs.in_process import InProcess
from tests.support.runs.live_runs import count_replays_as_live
from tests.support.runs.replays import replay
from tests.support.runs.runner import EXIT_ERROR, EXIT_FAILED, EXIT_OK, AnsibleRunner, RunResult

ZK1, ZK2, ZK3 = "192.0.2.31", "192.0.2.32", "192.0.2.33"
RACKS = {ZK1: "a", ZK2: "a", ZK3: "b", "gw1": "a", "gw2": "c", "compute1": "c", "controller": "b"}


def ask(in_process: InProcess, record: Path | str, down: str = "", **options: object) -> RunResult:
    path = records.unpack(record, in_process.path) if isinstance(record, str) else record
    variables = {"record": str(path), **({"down": down} if down else {}), **options}
    return in_process.read_record("what_if", {f"midonet_{name}": value for name, value in variables.items()})


def outage(in_process: InProcess) -> dict:
    (only,) = in_process.result["outages"]
    return only


def other_vms(in_process: InProcess) -> set[str]:
    return {vm["name"] for vm in outage(in_process)["impact"]["vms"]}


def with_racks(in_process: InProcess, racks: dict[str, str]) -> Path:
    record = Record.open(records.unpack("ha-healthy", in_process.path))
    hosts = record.manifest["hosts"]
    record.update_manifest(
        {"hosts": {name: {**host, "labels": {"rack": racks[name]} if name in racks else {}} for name, host in hosts.items()}}
    )
    return record.path


@pytest.mark.parametrize(
    ("twin", "down", "real"),
    [
        ("ha-healthy", "agent@gw2", "ha-agent-stopped"),
        ("ha-healthy", "gw2", "ha-gateway-in-maintenance"),
        ("ha-healthy", "bgp@gw2", "ha-bgp-session-down"),
        ("ha-healthy", f"zookeeper@{ZK3}", "ha-leader-killed"),
        ("ha-healthy", "cassandra@cassandra", "ha-cassandra-down"),
        ("ha-healthy", f"zookeeper@{ZK1},zookeeper@{ZK2}", "ha-quorum-lost"),
        ("2015.06-healthy", "zookeeper@nsdb1", "2015.06-zookeeper-stopped"),
        ("2015.06-healthy", "api@nsdb1", "2015.06-tomcat-stopped"),
        ("2015.06-healthy", "bgp@gw1", "2015.06-bgpd-killed"),
    ],
)
def test_the_prediction_names_what_the_real_outage_broke(in_process: InProcess, twin: str, down: str, real: str) -> None:
    diagnosis = Analysis.open(records.unpack(real, in_process.path)).diagnosis
    broken = {function["name"] for function in diagnosis["functions"] if function["state"] == "broken"}
    ports = {port for cause in diagnosis["causes"] for loss in cause["impact"]["losses"] for port in loss["ports"]}

    ended = ask(in_process, twin, down)

    assert {name for name, state in outage(in_process)["functions"].items() if state == "broken"} == broken
    assert ended.code == (EXIT_FAILED if broken else EXIT_OK)
    if real != "2015.06-zookeeper-stopped":  # that record has no topology, and so names no VM
        assert {vm["port"] for vm in outage(in_process)["impact"]["vms"]} == ports


def test_a_hosts_own_vms_are_told_from_others_and_do_not_fail_the_run(in_process: InProcess) -> None:
    ended = ask(in_process, "ha-healthy", "gw1")
    assert (ended.code, other_vms(in_process)) == (EXIT_OK, set())
    assert [vm["name"] for vm in outage(in_process)["own_vms"]] == ["db1"]
    for phrase in ("A prediction", "gw2 can take over", "1 of 2 gateways is left", "safe for all but 1 VM there, after an interruption"):
        assert phrase in ended.text
    assert ask(in_process, "ha-healthy", "gw1", fail_on="warn").code == EXIT_FAILED
    assert ask(in_process, "ha-healthy", "compute1", fail_on="warn").code == EXIT_OK


@pytest.mark.parametrize("record", ["ha-bgp-session-down", "ha-agent-stopped", "ha2-black-hole"])
def test_a_broken_gateway_cannot_take_over_and_is_not_missed(in_process: InProcess, record: str) -> None:
    assert ask(in_process, record, "gw1").code == EXIT_FAILED
    assert (outage(in_process)["outcome"], other_vms(in_process)) == ("faults", {"app1", "shop1", "web1"})
    assert "external connectivity" in in_process.result["summary"]
    ask(in_process, record, "gw2")
    assert outage(in_process)["outcome"] == "safe"


def test_a_waived_fault_still_counts(in_process: InProcess) -> None:
    in_process.write("waivers.yml", [{"check": "*", "host": "gw2", "reason": "known", "until": "2099-01-01"}])
    ask(in_process, "ha2-black-hole", "gw1", waivers="waivers.yml")
    assert outage(in_process)["outcome"] == "faults"


@pytest.mark.parametrize(("down", "other"), [("gw1", "gw2"), (ZK1, ZK2)])
def test_a_host_in_maintenance_cannot_take_over(in_process: InProcess, down: str, other: str) -> None:
    assert ask(in_process, "ha-healthy", down).code == EXIT_OK
    assert ask(in_process, "ha-healthy", down, maintenance=other).code == EXIT_FAILED


def test_a_suspected_gateway_is_not_known_to_take_over(in_process: InProcess) -> None:
    ended = ask(in_process, "ha-uplink-black-hole", "gw1")
    assert (ended.code, in_process.result["outcome"]) == (EXIT_FAILED, "incomplete")
    assert "not known whether gw2 can take over" in ended.text


def test_a_server_that_failed_during_the_run_is_missing_from_the_quorum(in_process: InProcess) -> None:
    assert "loses its quorum" in ask(in_process, "ha-leader-killed", ZK1).text
    assert ask(in_process, "ha-leader-killed", ZK3).code == EXIT_OK


def test_a_silent_voter_leaves_the_quorum_in_doubt(in_process: InProcess) -> None:
    record = records.record_with(in_process.path, [edits.unresponsive(ZK3)], name="ha-healthy")
    assert ask(in_process, record.path, ZK1).code == EXIT_FAILED
    assert ask(in_process, record.path, "compute1").code == EXIT_OK


@pytest.mark.parametrize(
    ("record", "reason"),
    [("ha-healthy-trace-in", "only a part of the virtual topology"), ("ha-quorum-lost", "the virtual topology was not read")],
)
def test_a_record_without_the_whole_cloud_shows_nothing_safe(in_process: InProcess, record: str, reason: str) -> None:
    for down in ("compute1", ""):
        ended = ask(in_process, record, down)
        assert ended.code == EXIT_FAILED
        assert reason in in_process.result["summary"]
        assert "sound" not in {host["state"] for host in in_process.variables["midonet_verdict"]["hosts"].values()}


def test_a_run_of_some_layers_shows_nothing_safe(in_process: InProcess) -> None:
    assert "only some of the checks" in ask(in_process, "ha2-black-hole", "gw1", layers="zookeeper").text
    assert in_process.result["exceeded"]


def test_the_single_points_of_failure_come_worst_first(in_process: InProcess) -> None:
    path = with_racks(in_process, RACKS)
    ended = ask(in_process, path)
    assert ended.code == EXIT_FAILED
    listed = [(one["name"], one["impact"]["vm_count"]) for one in in_process.result["outages"]]
    assert listed == [("rack=a", 3), ("controller", 0), ("rack=b", 0)]
    assert "3 single points of failure" in ended.text
    states = {host: verdict["state"] for host, verdict in in_process.variables["midonet_verdict"]["hosts"].items()}
    assert states == {**dict.fromkeys(RACKS, "sound"), "controller": "at_fault"}
    page = (path / "what_if.html").read_text()
    assert (page.count("panel rack is-fail"), page.count("node is-fail"), page.count("node is-pass")) == (2, 1, 6)


def test_a_host_without_the_label_may_be_in_the_rack(in_process: InProcess) -> None:
    assert ask(in_process, with_racks(in_process, RACKS), "rack=c").code == EXIT_OK
    without_gw1 = {host: rack for host, rack in RACKS.items() if host != "gw1"}
    assert "does not say where gw1" in ask(in_process, with_racks(in_process, without_gw1), "rack=c").text
    assert in_process.result["outcome"] == "incomplete"


def test_a_label_stays_text_in_the_page(in_process: InProcess) -> None:
    path = with_racks(in_process, dict.fromkeys(RACKS, "<script>{{7*7}}"))
    ask(in_process, path)
    assert "&lt;script&gt;{{7*7}}" in (path / "what_if.html").read_text()


def test_expectations_break_by_what_their_ends_lose(in_process: InProcess) -> None:
    entries = [
        {"name": "out", "from": "web1", "to": "internet", "service": "tcp/443", "expect": "reaches"},
        {"name": "inside", "from": "web1", "to": "app1", "service": "tcp/80", "expect": "reaches"},
        {"name": "database", "from": "app1", "to": "db1", "service": "tcp/80", "expect": "reaches"},
        {"name": "closed", "from": "internet", "to": "web1", "service": "tcp/23", "expect": "blocked"},
    ]
    in_process.write("expected.yml", {"expectations": entries})

    def states(down: str) -> dict[str, str]:
        ask(in_process, "ha-healthy", down, expectations="expected.yml")
        return {entry["name"]: entry["state"] for entry in outage(in_process)["expectations"]}

    assert (states("gw1"), in_process.result["exceeded"]) == ({"database": "own_vms"}, False)
    assert states("gateway") == {"out": "broken", "database": "own_vms"}
    assert states("zookeeper") == dict.fromkeys(("out", "inside", "database"), "broken")
    assert states("controller") == {}
    in_process.write("expected.yml", {"expectations": [{**entries[1], "to": "nobody"}]})
    assert (states("gw1"), in_process.result["outcome"]) == ({}, "incomplete")


def test_a_load_balancer_with_members_on_the_host_is_named(in_process: InProcess) -> None:
    ask(in_process, "services-healthy", "compute1")
    assert "load balancer 10.0.1.100" in " ".join(outage(in_process)["balancers"])


@pytest.mark.parametrize(
    ("down", "message"),
    [
        ("gw3", 'did you mean "gw'),
        ("rack=a", "no host has the label rack=a"),
        ("nova@gw1", "the services are agent, bgp, zookeeper, cassandra and api"),
        ("zookeeper@gw1", "only hosts of the group zookeeper have the service zookeeper"),
        ("gateway,!gw1", "one of Ansible's operators"),
        ("gw[1:2]", "one of Ansible's operators"),
        (" ", "midonet_down is empty"),
    ],
)
def test_a_mistake_in_the_question_is_refused(in_process: InProcess, down: str, message: str) -> None:
    ended = ask(in_process, "ha-healthy", down)
    assert ended.code == EXIT_ERROR
    assert message in ended.text


def test_a_mistake_is_refused_before_a_host_is_contacted_and_other_playbooks_refuse_the_option(in_process: InProcess) -> None:
    assert "c2 matches no host" in in_process.refusal("what_if", {"midonet_down": "c2"})
    assert "only works with what_if" in in_process.refusal("smoke", {"midonet_down": "c1"})
    assert "only works with what_if" in in_process.refusal("analyse", {"midonet_down": "c1"})


def test_the_record_keeps_its_verdict(in_process: InProcess) -> None:
    path = records.unpack("ha-healthy", in_process.path)
    in_process.read_record("analyse", {"midonet_record": str(path)})
    before = {file.name: file.read_bytes() for file in path.iterdir() if file.is_file()}
    ask(in_process, path, "zookeeper", maintenance="gw1")
    after = {file.name: file.read_bytes() for file in path.iterdir() if file.is_file()}
    assert json.loads(after.pop("what_if.json"))["outcome"] == "faults"
    assert after.pop("what_if.html")
    assert (after, in_process.steps) == (before, [])


def test_a_live_run_takes_inventory_groups_and_leaves_incidents_and_latest_alone(
    in_process: InProcess, monkeypatch: pytest.MonkeyPatch
) -> None:
    count_replays_as_live(monkeypatch)
    replay(in_process, "ha-agent-stopped")
    in_process.write("more.yml", {"edge": {"hosts": {"gw1": None}}})
    ended = in_process.play("what_if", "-i", "more.yml", "-e", "midonet_down=agent@edge")
    assert (ended.code, outage(in_process)["hosts"], in_process.result["outcome"]) == (EXIT_FAILED, ["gw1"], "faults")
    assert list((in_process.path / "records").glob("[!.]*")) == in_process.records()


def test_an_importing_playbook_gets_the_verdict(ansible: AnsibleRunner) -> None:
    path = records.unpack("ha-healthy", ansible.path)
    show = {"debug": {"msg": "got {{ midonet_verdict.outcome }} {{ midonet_verdict.functions.outside.state }}"}}
    plays = [{"import_playbook": "midonet.diagnostics.what_if"}, {"hosts": "localhost", "tasks": [show]}]
    options = ("-e", f"midonet_record={path} midonet_down=gw*", "-e", "midonet_defer_failure=true")
    assert "got faults broken" in ansible.own_playbook(plays, *options, ANSIBLE_STDOUT_CALLBACK="default").text


def test_losing_cassandra_degrades_old_agents_and_costs_no_connection(in_process: InProcess) -> None:
    ended = ask(in_process, "2015.06-healthy", "cassandra@nsdb1")
    assert (ended.code, in_process.result["outcome"]) == (EXIT_OK, "degraded")
    assert "may not survive a migration" in ended.text
    assert ask(in_process, "2015.06-healthy", "cassandra@nsdb1", fail_on="warn").code == EXIT_FAILED


def test_vms_without_a_tunnel_to_the_last_gateway_lose_the_outside(in_process: InProcess) -> None:
    assert "the tunnel from compute1 to gw2 is broken" in ask(in_process, "ha-tunnel-to-one-gateway", "gw1").text
    assert (in_process.result["outcome"], other_vms(in_process)) == ("faults", {"app1", "shop1", "web1"})


@pytest.mark.parametrize("gateway", ["gw1", "gw2"])
def test_a_broken_tunnel_between_two_gateways_goes_with_either(in_process: InProcess, gateway: str) -> None:
    ask(in_process, "ha-tunnel-between-gateways", gateway)
    assert (in_process.result["outcome"] != "faults", other_vms(in_process)) == (True, set())


def test_a_gateway_that_announces_nothing_cannot_take_over(in_process: InProcess) -> None:
    edit = edits.replaced("gw2", "bgp.routes", r"(?m)^.*203\.0\.113\.0.*\n", "")
    record = records.record_with(in_process.path, [edit], name="ha-healthy")
    assert "gw2 is not relied on: " in ask(in_process, record.path, "gw1").text
    assert in_process.result["outcome"] == "faults"
    assert ask(in_process, record.path, "gw2").code == EXIT_OK


@pytest.mark.parametrize(
    ("fault", "broken", "partner"),
    [({"set": "lossy", "to": True}, "gw2", "gw1"), ({"loss_to": 0.3}, "zk2", "zk1")],
    ids=["gateway", "server"],
)
def test_a_host_behind_a_lossy_link_is_not_relied_on(in_process: InProcess, fault: dict, broken: str, partner: str) -> None:
    def break_it(fleet) -> None:
        inject.apply(fleet, {"host": "A", **fault}, {"A": fleet.hosts[broken]}, random.Random(1))

    made, _expected = generate.fleet(14, "v5", seed=2, laid=(), ports=20, finish=break_it)
    path = generate.write(made, in_process.path / "record").path
    ended = ask(in_process, path, partner)
    assert (ended.code, f"{broken} is not relied on" in ended.text) == (EXIT_FAILED, True)
    assert ask(in_process, path, broken).code == EXIT_OK


@pytest.mark.parametrize(
    ("record", "down", "function"), [("2015.06-bgpd-killed", "gw1", "outside"), ("2015.06-tomcat-stopped", "api@nsdb1", "changes")]
)
def test_the_only_provider_of_a_service_is_not_safe_to_lose_because_it_is_broken(
    in_process: InProcess, record: str, down: str, function: str
) -> None:
    assert ask(in_process, record, down).code == EXIT_FAILED
    assert outage(in_process)["functions"][function] == "broken"
