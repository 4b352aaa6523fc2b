"""The pictures of the HTML report, and the commands that prove a cause."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import collection_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks.evaluate import evaluate
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.commands import format_run_options, prove
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.impact import failing_hosts, hosts_at_fault
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.pictures import (
    Cell,
    Node,
    draw,
    host_rows,
    host_states,
    matrix,
    tree,
    tunnels,
)

from tests.support.reports.report_cases import broken_fleet, finding

RACKS = {f"compute{number}": {"rack": f"rack{number % 10}", "role": "compute"} for number in range(300)}


def probe(host: str, peer: str, check: str = "underlay.ping.peer", status: str = "pass"):
    return finding(check, host, status, kind="pair", peer=peer, name="192.0.2.1")


def proofs(cause: dict, members: dict, generations: dict) -> list[str]:
    summaries = {name: HostSummary(name, labels={"generation": generation}) for name, generation in generations.items()}
    return prove(cause, "-i x", members, summaries, CheckDetails())


def entries(*found):
    return diagnosis(DiagnosisInput(hosts=[], findings=found, causes=[Cause("t", found)]))["causes"][0]


def test_each_host_has_its_worst_state() -> None:
    expected = {
        "zk2": "cause",
        "compute4": "cause",
        "compute7": "silent",
        "gateway1": "affected",
        "compute5": "warning",
        "cassandra1": "partial",
        "zk1": "unconfirmed",
        "cassandra2": None,
    }
    states = host_states(diagnosis(broken_fleet()))
    assert {host: states.get(host) for host in expected} == expected


def test_of_lossy_pairs_the_host_where_they_meet_is_at_fault() -> None:
    found = [probe(host, "compute9", status="fail") for host in ("compute1", "compute2", "compute3")]
    assert hosts_at_fault(entries(*found)) == {"compute9"}


def test_hosts_behind_a_faulty_router_are_not_at_fault() -> None:
    found = [probe(host, "compute9", status="fail") for host in ("compute1", "compute2", "compute3")]
    assert hosts_at_fault({**entries(*found), "grouped_by": "partition"}) == set()


def test_an_unreachable_server_is_at_fault_and_its_clients_fail() -> None:
    found = [finding("nsdb.zookeeper.connect", host, kind="connection", peer="zk2") for host in ("compute1", "compute2")]
    cause = {**entries(*found), "grouped_by": "server", "group": "zk2"}
    assert hosts_at_fault(cause) == {"zk2"}
    assert failing_hosts(cause) == {"compute1", "compute2"}


def test_no_host_is_affected_without_a_cause() -> None:
    found = [finding("agent.log.errors", "compute1")]
    assert host_states(diagnosis(DiagnosisInput(hosts=[], findings=found, causes=[], unconfirmed=found))) == {"compute1": "partial"}


def test_hosts_stand_by_rack_the_worst_first() -> None:
    rows = host_rows(RACKS, {"compute13": "cause", "compute25": "warning"})
    assert [row.name for row in rows][:3] == ["rack3", "rack5", "rack0"]
    assert rows[0].hosts[:2] == [("compute13", "cause"), ("compute3", "fine")]
    assert [row.name for row in host_rows({"a": {"role": "api"}}, {})] == ["api"]


def test_few_hosts_are_drawn_one_by_one() -> None:
    found = [
        probe("a", "b"),
        probe("a", "b", "underlay.mtu.path", "fail"),
        probe("b", "a", status="warn"),
        probe("c", "a", status="unknown"),
    ]
    drawn = matrix(tunnels(found, CheckDetails()), {})
    assert list(drawn.ends) == ["a", "b"]
    assert drawn.cells == {("a", "b"): Cell("narrow", "a", 1, 1), ("b", "a"): Cell("slow", "b", 1, 1)}


def test_many_hosts_are_drawn_by_rack() -> None:
    found = [probe(f"compute{n}", f"compute{(n + 1) % 300}", status="fail" if n == 14 else "pass") for n in range(300)]
    drawn = matrix(tunnels(found, CheckDetails()), RACKS)
    assert drawn.by_rack
    assert len(drawn.ends) == 10
    assert drawn.cells["rack4", "rack5"] == Cell("lost", "compute14", 1, 30)


def test_without_racks_the_worst_hosts_are_drawn() -> None:
    found = [probe(f"compute{n}", f"compute{(n + 1) % 300}", status="fail" if n == 214 else "pass") for n in range(300)]
    drawn = matrix(tunnels(found, CheckDetails()), {})
    assert {"compute214", "compute215"} < {*drawn.ends}
    assert list(drawn.ends)[30:] == ["270 others"]
    assert sum(cell.total for cell in drawn.cells.values()) == len(found)
    assert matrix({}, {}) is None


def test_services_are_drawn_worst_first_and_nothing_unknown_looks_healthy() -> None:
    found = [
        finding("bgp.session", "gw1", "pass", name="192.0.2.1", values={"session.state": "established"}),
        finding("bgp.prefixes", "gw1", "warn", name="192.0.2.1", values={"session.prefixes_received": 190}),
        finding("bgp.session", "gw2", "fail", name="192.0.2.2", values={"session.state": "active"}),
        finding("cassandra.ring", "cas1", "pass"),
        finding("cassandra.ring", "cas2", "unknown"),
        finding("zookeeper.mode", "", "skipped"),
        finding("underlay.time.fleet", "a", "pass", values={"apart_s": 0.0}),
        finding("underlay.time.fleet", "b", "fail", values={"apart_s": 4.0, "ahead": False}),
        finding("underlay.time.fleet", "c", "unknown"),
    ]
    drawn = draw(diagnosis(DiagnosisInput(hosts=[], findings=[])), found, {"gw3": {"role": "gateway"}})
    assert drawn["bgp"] == [
        ("gw3", []),
        ("gw2", [Node("192.0.2.2", "gw2", "fail", "active")]),
        ("gw1", [Node("192.0.2.1", "gw1", "warn", "established, 190 prefixes")]),
    ]
    assert [one.detail for one in drawn["cassandra"]] == ["not checked", "up"]
    assert drawn["zookeeper"] == []
    assert [one[:2] for one in drawn["clocks"]["bins"] if one[2]] == [("< 10 ms", "pass"), ("< 10 s", "fail"), ("not measured", "unknown")]
    assert [one.detail for one in drawn["clocks"]["outliers"]] == ["-4.00 s"]


def test_the_graph_has_each_symptom_once_even_in_a_cycle() -> None:
    explainers = {"ping": ["link"], "link": ["carrier", "ping"], "orphan": ["waived"]}
    groups = [{"check": check, "explained_by": by} for check, by in explainers.items()]

    def shape(branches):
        return {one.group["check"]: shape(one.children) for one in branches}

    assert shape(tree({"findings": [{"check": "carrier"}], "symptoms": groups})) == {"link": {"ping": {}}, "orphan": {}}


@pytest.mark.parametrize(
    ("found", "commands"),
    [
        ([finding("underlay.link.carrier", "a", name="eth1")], ["ansible a -i x -m raw -a 'ip -s link show eth1'"]),
        ([finding("underlay.link.carrier", "a", name="eth1; reboot")], ["ansible a -i x -m midonet.diagnostics.midonet_facts -v"]),
        ([finding("underlay.link.carrier", "a", name="-h")], ["ansible a -i x -m midonet.diagnostics.midonet_facts -v"]),
        ([finding("underlay.link.carrier", "a b", name="eth1")], []),
        ([finding("zookeeper.quorum")], ["ansible zk1 -i x -m midonet.diagnostics.zookeeper_info -a 'query=zookeeper.[serving,mode]'"]),
        (
            [
                finding(
                    "underlay.mtu.path", "a", kind="pair", peer=peer, name="192.0.2.2",
                    values={"full_size_bytes": 1500, "from_address": "192.0.2.1", "to_address": "192.0.2.2"},
                )
                for peer in "bcdef"
            ],
            ["ansible a -i x -m raw -a 'ping -n -c 3 -M do -s 1472 -I 192.0.2.1 192.0.2.2'"],
        ),
    ],
)  # fmt: skip
def test_a_command_proves_the_cause(found, commands) -> None:
    assert proofs(entries(*found), {"zookeeper": "zk1", "api": "api1"}, {}) == commands


@pytest.mark.parametrize("check", ["agent.bindings.unique", "agent.bindings.agree", "topology.port.bound"])
def test_a_binding_is_proved_by_its_port(check: str) -> None:
    (command,) = proofs(entries(finding(check, "a", kind="port", name="tap1", key="p1")), {"api": "api1"}, {})
    assert command.endswith("topology_info -a port=p1")


@pytest.mark.parametrize(
    ("group", "ending"), [("g1", "topology_info -a id=g1"), ("g1; reboot", "topology_info -v"), ("", "topology_info -v")]
)
def test_a_module_gets_only_a_plain_word_as_its_argument(group: str, ending: str) -> None:
    problem = {"kind": "not_made", "name": "n", "key": group, "problem": "p", "fix": "f", "vm_ports": ["v"], "vms": "v"}
    checks = [check for check in collection_checks() if check.id == "topology.translation"]
    found = evaluate(checks, [], {"topology_problems": [problem], "about": {}})
    (command,) = proofs(entries(*found), {"api": "api1"}, {})
    assert command.endswith(ending)


@pytest.mark.parametrize(
    ("generation", "command"),
    [
        ("v5", "mm-dpctl datapath --show midonet"),
        ("legacy", "mm-dpctl --show-dp midonet"),
        (None, "mm-dpctl datapath --show midonet || mm-dpctl --show-dp midonet"),
    ],
)
def test_a_proof_is_for_the_generation_of_its_host(generation: str | None, command: str) -> None:
    found = entries(finding("overlay.datapath.lost", "a"))
    assert proofs(found, {}, {"a": generation}) == [f"ansible a -i x -m raw -a '{command}'"]


def test_a_duplicate_is_proved_on_both_of_its_hosts() -> None:
    found = entries(*(finding("underlay.addr.unique", host, name="192.0.2.1") for host in "ab"))
    assert proofs(found, {}, {}) == ["ansible a,b -i x -m raw -a '(ip -o addr show; ip -o link show) | grep -wF 192.0.2.1'"]


def test_lost_tunnel_packets_are_proved_at_both_ends() -> None:
    addresses = {"from_address": "192.0.2.1", "to_address": "192.0.2.2"}
    (command,) = proofs(entries(finding("overlay.tunnel.delivery", "a", kind="pair", peer="b", values=addresses)), {}, {})
    assert command.startswith("ansible a,b -i x -m raw ")


def test_a_proof_that_needs_the_api_runs_once_on_its_host() -> None:
    found = [finding("overlay.zone.member", host) for host in "abcd"]
    (command,) = proofs(entries(*found), {"api": "api1"}, {})
    assert command == "ansible api1 -i x -m midonet.diagnostics.tunnel_zone_info"


def test_commands_are_as_the_run_was_started_and_nothing_else() -> None:
    given = {
        "inventory": ["prod; reboot"], "become": True, "subset": "rack1:!a", "midonet_layers": ["bgp"], "midonet_compute_group": "nova",
        "ansible_ssh_executable": "/tmp/evil", "midonet_x -e y": "z",
    }  # fmt: skip
    options = """--limit 'rack1:!a' -e '{midonet_layers: [bgp]}' -e midonet_compute_group=nova"""
    assert format_run_options(given) == ("-i 'prod; reboot' --become", options)
    assert format_run_options({"remote_user": "{{ 6 * 7 }}", "midonet_layers": ["{% x %}"]}) == ("-i INVENTORY", "")


def test_a_ping_is_not_a_tested_tunnel():
    passed = [probe("a", "b", "overlay.tunnel.delivery"), probe("a", "b"), probe("b", "a")]
    assert tunnels(passed, CheckDetails()) == {("a", "b"): "fine", ("b", "a"): "pinged"}
