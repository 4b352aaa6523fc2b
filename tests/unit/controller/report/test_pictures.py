"""Test the pictures of the HTML report."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.check_details import CheckDetails
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.impact import failing_hosts, hosts_at_fault
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput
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
    """Return the finding of a probe from one host to another. By default it is an answered ping."""
    return finding(check, host, status, kind="pair", peer=peer, name="192.0.2.1")


def cause_of(*findings):
    """Return the entry of diagnosis.json for a cause with these findings."""
    return diagnosis(DiagnosisInput(hosts=[], findings=findings, causes=[Cause("t", findings)]))["causes"][0]


def test_each_host_of_the_broken_fleet_is_drawn_in_its_worst_state() -> None:
    expected = {
        "zk2": "cause",  # its disk is full
        "compute4": "cause",  # its MTU is too low
        "compute7": "silent",  # SSH timed out
        "gateway1": "affected",  # it cannot connect to ZooKeeper
        "compute5": "warning",  # its clock is slightly off
        "cassandra1": "partial",  # a command timed out
        "zk1": "unconfirmed",  # its ping to compute7 was lost
        "cassandra2": None,  # healthy
    }
    states = host_states(diagnosis(broken_fleet()))
    assert {host: states.get(host) for host in expected} == expected


def test_the_host_that_all_lost_pings_have_in_common_is_at_fault() -> None:
    findings = [probe(host, "compute9", status="fail") for host in ("compute1", "compute2", "compute3")]
    assert hosts_at_fault(cause_of(*findings)) == {"compute9"}


def test_hosts_behind_a_faulty_router_are_not_at_fault() -> None:
    """A cause that is grouped as a partition blames the network between its hosts."""
    findings = [probe(host, "compute9", status="fail") for host in ("compute1", "compute2", "compute3")]
    assert hosts_at_fault({**cause_of(*findings), "grouped_by": "partition"}) == set()


def test_an_unreachable_server_is_at_fault_and_its_clients_fail() -> None:
    findings = [finding("nsdb.zookeeper.connect", host, kind="connection", peer="zk2") for host in ("compute1", "compute2")]
    cause = {**cause_of(*findings), "grouped_by": "server", "group": "zk2"}
    assert hosts_at_fault(cause) == {"zk2"}
    assert failing_hosts(cause) == {"compute1", "compute2"}


def test_a_host_whose_failure_has_no_cause_is_not_drawn_as_affected() -> None:
    """The unconfirmed failure is a gap in the verdict, so the host counts as partly checked."""
    findings = [finding("agent.log.errors", "compute1")]
    assert host_states(diagnosis(DiagnosisInput(hosts=[], findings=findings, causes=[], unconfirmed=findings))) == {"compute1": "partial"}


def test_hosts_are_drawn_in_one_row_for_each_rack_with_the_worst_rack_and_host_first() -> None:
    rows = host_rows(RACKS, {"compute13": "cause", "compute25": "warning"})
    assert [row.name for row in rows[:3]] == ["rack3", "rack5", "rack0"]
    assert rows[0].hosts[:2] == [("compute13", "cause"), ("compute3", "fine")]


def test_without_racks_hosts_are_drawn_in_one_row_for_each_role() -> None:
    [row] = host_rows({"a": {"role": "api"}}, {})
    assert row.name == "api"


def ring_of_pings(lost_from: int) -> list:
    """Return a ping from each of the 300 hosts in RACKS to the next. Only that from the host with this number is lost."""
    return [
        probe(f"compute{number}", f"compute{(number + 1) % 300}", status="fail" if number == lost_from else "pass") for number in range(300)
    ]


def test_the_tunnel_matrix_of_a_few_hosts_has_a_cell_for_each_measured_pair() -> None:
    """A cell shows its pair's worst result: a failed MTU probe is "narrow", and a warning "slow". An unknown result gives no cell."""
    findings = [
        probe("a", "b"),
        probe("a", "b", "underlay.mtu.path", "fail"),
        probe("b", "a", status="warn"),
        probe("c", "a", status="unknown"),
    ]
    picture = matrix(tunnels(findings, CheckDetails()), {})
    assert list(picture.ends) == ["a", "b"]
    assert picture.cells == {("a", "b"): Cell("narrow", "a", number=1, total=1), ("b", "a"): Cell("slow", "b", number=1, total=1)}


def test_the_tunnel_matrix_of_many_hosts_has_a_cell_for_each_pair_of_racks() -> None:
    """The last digit of a host's number is its rack, so 30 pings go from rack4 to rack5."""
    findings = ring_of_pings(lost_from=14)
    picture = matrix(tunnels(findings, CheckDetails()), RACKS)
    assert picture.by_rack
    assert len(picture.ends) == 10
    assert picture.cells["rack4", "rack5"] == Cell("lost", "compute14", number=1, total=30)


def test_without_racks_the_tunnel_matrix_has_the_worst_30_hosts_and_sums_up_the_rest() -> None:
    findings = ring_of_pings(lost_from=214)
    picture = matrix(tunnels(findings, CheckDetails()), {})
    assert {"compute214", "compute215"} < {*picture.ends}
    assert list(picture.ends)[30:] == ["270 others"]
    assert sum(cell.total for cell in picture.cells.values()) == len(findings)


def test_without_probes_there_is_no_tunnel_matrix() -> None:
    assert matrix({}, {}) is None


def pictures_of(*findings, labels=None) -> dict:
    return draw(diagnosis(DiagnosisInput(hosts=[], findings=[])), findings, labels or {})


def test_gateways_are_drawn_with_their_sessions_and_the_worst_first() -> None:
    """A gateway without any session, such as gw3, counts as the worst."""
    pictures = pictures_of(
        finding("bgp.session", "gw1", "pass", name="192.0.2.1", values={"session.state": "established"}),
        finding("bgp.prefixes", "gw1", "warn", name="192.0.2.1", values={"session.prefixes_received": 190}),
        finding("bgp.session", "gw2", "fail", name="192.0.2.2", values={"session.state": "active"}),
        labels={"gw3": {"role": "gateway"}},
    )
    assert pictures["bgp"] == [
        ("gw3", []),
        ("gw2", [Node("192.0.2.2", "gw2", "fail", "active")]),
        ("gw1", [Node("192.0.2.1", "gw1", "warn", "established, 190 prefixes")]),
    ]


def test_an_unchecked_server_is_drawn_before_a_healthy_one() -> None:
    pictures = pictures_of(finding("cassandra.ring", "cas1", "pass"), finding("cassandra.ring", "cas2", "unknown"))
    assert [node.detail for node in pictures["cassandra"]] == ["not checked", "up"]


def test_a_skipped_check_draws_no_server() -> None:
    assert pictures_of(finding("zookeeper.mode", "", "skipped"))["zookeeper"] == []


def test_clocks_are_counted_by_their_offset_and_a_wrong_one_is_listed_with_its_sign() -> None:
    clocks = pictures_of(
        finding("underlay.time.fleet", "a", "pass", values={"apart_s": 0.0}),
        finding("underlay.time.fleet", "b", "fail", values={"apart_s": 4.0, "ahead": False}),
        finding("underlay.time.fleet", "c", "unknown"),
    )["clocks"]
    filled_bins = [(label, status) for label, status, count, *_rest in clocks["bins"] if count]
    assert filled_bins == [("< 10 ms", "pass"), ("< 10 s", "fail"), ("not measured", "unknown")]
    assert [outlier.detail for outlier in clocks["outliers"]] == ["-4.00 s"]


def test_the_tree_of_symptoms_has_each_once_even_in_a_cycle() -> None:
    """The symptoms "ping" and "link" explain each other, and "orphan" is explained by a check that the cause does not have."""
    explainers = {"ping": ["link"], "link": ["carrier", "ping"], "orphan": ["waived"]}
    groups = [{"check": check, "explained_by": by} for check, by in explainers.items()]

    def shape(branches):
        return {branch.group["check"]: shape(branch.children) for branch in branches}

    assert shape(tree({"findings": [{"check": "carrier"}], "symptoms": groups})) == {"link": {"ping": {}}, "orphan": {}}


def test_a_pair_that_only_answered_pings_is_not_drawn_as_a_working_tunnel():
    passed = [probe("a", "b", "overlay.tunnel.delivery"), probe("a", "b"), probe("b", "a")]
    assert tunnels(passed, CheckDetails()) == {("a", "b"): "fine", ("b", "a"): "pinged"}
