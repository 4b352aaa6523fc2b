# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether replies from outside arrive, with invented flow samples on the real cloud with two gateways.

Each fault is paired with a healthy cloud that resembles it. An uplink is blamed if its connections fail significantly more often than
those of the other; each server counts once, because all connections to a dead one may be hashed to one gateway. Weaker evidence makes
the run incomplete. External connectivity is seen working only if both gateways get replies. See docs/internals/verdict.md#replies.
"""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Diagnosis

from tests.support.analyses import diagnose, function_named, next_confirmation_round, outcome_of, path_of_day
from tests.support.edits import ChangeOutput, Edit, replaced, rewritten, unresponsive
from tests.support.records import record_with
from tests.support.runs.live_runs import diagnose_live


class Vm(NamedTuple):
    """A VM on compute1."""

    datapath_port: int
    addresses: str  # MAC and IP
    router_mac: str
    after_nat: str  # the address and port of its requests


class Gateway(NamedTuple):
    tunnel_address: str
    uplink_mac: str
    peer_mac: str


class Flow(NamedTuple):
    """A line of a host's flow sample."""

    host: str
    line: str


class Result(NamedTuple):
    verdict: str  # the causes as check@host, or the outcome if there are none
    external_connectivity: str


VMS = {
    "web1": Vm(9, "fa:16:3e:55:fb:b2 10.0.1.11", "fa:16:3e:83:3e:00", "203.0.113.21 40000"),
    "app1": Vm(8, "fa:16:3e:28:93:1c 10.0.2.12", "fa:16:3e:40:7c:87", "203.0.113.111 22354"),
}
GATEWAYS = {
    "gw1": Gateway("192.0.2.21", "fa:16:3e:6e:de:e5", "b2:19:fa:bf:e4:1f"),
    "gw2": Gateway("192.0.2.22", "fa:16:3e:b8:77:7f", "ea:7e:80:64:23:dd"),
}
SERVER = "100.64.9.9"  # on the internet
# How many flows a host has installed. Of many, its sample is only a small part.
FEW_FLOWS, MANY_FLOWS = 90, 90_000

SEEN_WORKING = Result("healthy", "seen_working")
NOT_TESTED = Result("healthy", "not_tested")
INCOMPLETE = Result("incomplete", "unknown")
BLACK_HOLE = Result("bgp.uplink.delivery@gw2", "broken")
NO_FLOW_STATE = Result("overlay.flow_state.delivery@compute1", "broken")


def requests(vm: str, gateway: str, *, completed: int = 0, failed: int = 0, server: str = SERVER) -> list[Flow]:
    """Return the flow of a VM's connections to a server through a gateway, with the counts of their TCP handshakes."""
    port, source, router, translated = VMS[vm]
    address, uplink, peer = GATEWAYS[gateway]
    flow = f"{source} 40000 > {router} {server} 80 tunnel {address} {uplink} {translated} > {peer} {server} 80"
    return [Flow("compute1", f"in {port} new tcp tos 0 ttl 64 {flow} completed {completed} failed {failed}")]


def from_both_vms(gateway: str, **handshakes: int) -> list[Flow]:
    return requests("web1", gateway, **handshakes) + requests("app1", gateway, **handshakes)


def to_servers(servers: range, gateway: str, **handshakes: int) -> list[Flow]:
    """Return the flows of web1's connections to these numbered servers."""
    return [flow for number in servers for flow in requests("web1", gateway, server=f"100.64.8.{number}", **handshakes)]


def to_clients(clients: range, gateway: str, *, completed: int = 0, failed: int = 0) -> list[Flow]:
    """Return the flows of web1's responses to these numbered clients on the internet."""
    port, source, router, _translated = VMS["web1"]
    address, uplink, peer = GATEWAYS[gateway]
    sockets = (f"100.64.7.{number} 50000" for number in clients)
    flows = (f"{source} 80 > {router} {client} tunnel {address} {uplink} 203.0.113.21 80 > {peer} {client}" for client in sockets)
    return [Flow("compute1", f"in {port} any tcp tos 0 ttl 64 {flow} completed {completed} failed {failed}") for flow in flows]


def reply_on(gateway: str, vm: str, action: str, ttl: int = 63) -> list[Flow]:
    """Return a gateway's flow for the server's replies to a VM."""
    _address, uplink, peer = GATEWAYS[gateway]
    return [Flow(gateway, f"in 7 any tcp tos 0 ttl {ttl} {peer} {SERVER} 80 > {uplink} {VMS[vm].after_nat} {action}")]


def dropped_replies(vm: str, gateway: str, *, handshakes: int, ttl: int = 63) -> list[Flow]:
    """Return the flow with which a gateway drops the replies to a VM. Without handshakes, they belong to established connections."""
    return reply_on(gateway, vm, f"drop completed 0 failed {handshakes}" if handshakes else "drop", ttl)


def sampled(flows: list[Flow], installed: int = FEW_FLOWS) -> list[Edit]:
    """Return the edits after which the hosts' samples have exactly these flows."""

    def sample_of(host: str) -> Edit:
        lines = [f"{flow.line}\n" for flow in flows if flow.host == host]
        return ChangeOutput(hosts=[host], command="overlay.flow_sample", stdout=f"{len(lines)} of {installed} flows\n" + "".join(lines))

    return [sample_of(host) for host in ("compute1", *GATEWAYS)]


def diagnosis_with(directory: Path, *readings: list[Edit], name: str = "ha-healthy") -> Diagnosis:
    """Diagnose a record with these edits to its first collection, and to each confirmation round."""
    return diagnose(record_with(directory, *readings, name=name))


def result_of(diagnosis: Diagnosis) -> Result:
    roots = [cause["findings"][0] for cause in diagnosis["causes"]]
    causes = ", ".join(f"{root['check']}@{root['subject']['host']}" for root in roots)
    return Result(causes or outcome_of(diagnosis), function_named("outside", diagnosis)["state"])


GW1_WORKS = requests("app1", "gw1", completed=4)
BOTH_WORK = GW1_WORKS + requests("app1", "gw2", completed=4)
SERVING = to_clients(range(1), "gw1", completed=3) + to_clients(range(1, 2), "gw2", completed=3)
SCAN = to_servers(range(20), "gw1", failed=1) + to_servers(range(20, 40), "gw2", failed=1)
FEW_FAIL_THROUGH_GW2 = requests("app1", "gw1", completed=1) + requests("app1", "gw2", failed=3)
MANY_FAIL_THROUGH_GW2 = requests("app1", "gw1", completed=4, failed=3) + requests("app1", "gw2", failed=9)
GW2_DROPS_THE_REPLIES = MANY_FAIL_THROUGH_GW2 + dropped_replies("app1", "gw2", handshakes=9)

CASES = {
    "both gateways get replies": (BOTH_WORK, SEEN_WORKING),
    "there is no traffic": ([], NOT_TESTED),
    "one gateway is unused": (GW1_WORKS, NOT_TESTED),
    "one server answers through gw1 only": (MANY_FAIL_THROUGH_GW2, BLACK_HOLE),
    "too few connections show that": (FEW_FAIL_THROUGH_GW2, INCOMPLETE),
    "a dead server is hashed to gw2": (GW1_WORKS + requests("web1", "gw2", failed=40, server="100.64.8.1"), NOT_TESTED),
    "a server refuses the VM that is hashed to gw2": (GW1_WORKS + requests("web1", "gw2", failed=40), NOT_TESTED),
    "several servers answer through gw1 only": (
        to_servers(range(3), "gw1", completed=1) + to_servers(range(3, 6), "gw2", failed=1),
        BLACK_HOLE,
    ),
    "a VM scans through both gateways": (BOTH_WORK + SCAN, SEEN_WORKING),
    "only the scan uses gw2": (GW1_WORKS + SCAN, INCOMPLETE),
    "one way back is broken, so half of all connections fail": (
        requests("app1", "gw1", completed=2, failed=2)
        + requests("app1", "gw2", completed=2, failed=2)
        + requests("web1", "gw2", completed=4, failed=4),
        INCOMPLETE,
    ),
    "gw2 began to lose everything ten seconds ago": (
        from_both_vms("gw1", completed=60) + from_both_vms("gw2", completed=50, failed=10),
        INCOMPLETE,
    ),
    "a server loses as much through either gateway": (
        from_both_vms("gw1", completed=52, failed=8) + from_both_vms("gw2", completed=50, failed=10),
        SEEN_WORKING,
    ),
    "the VMs only serve clients": (SERVING, SEEN_WORKING),
    "the VMs serve clients, but reach no server": (
        SERVING + to_servers(range(9), "gw1", failed=5) + to_servers(range(9, 18), "gw2", failed=5),
        INCOMPLETE,
    ),
    "no client gets its response": (to_clients(range(9), "gw1", failed=5) + to_clients(range(9, 18), "gw2", failed=5), INCOMPLETE),
    "scanners ignore their responses": (
        BOTH_WORK + to_clients(range(9), "gw1", failed=1) + to_clients(range(9, 18), "gw2", failed=1),
        SEEN_WORKING,
    ),
    "only scanners use gw2": (to_servers(range(9), "gw1", completed=1) + to_clients(range(3), "gw2", failed=1), INCOMPLETE),
    "the only connection through gw2 fails": (
        to_servers(range(25), "gw1", completed=1) + to_servers(range(30, 31), "gw2", failed=1),
        NOT_TESTED,
    ),
    "gw2 reaches only one server nearby": (
        BOTH_WORK + to_servers(range(20), "gw1", completed=5) + to_servers(range(20, 40), "gw2", failed=5),
        INCOMPLETE,
    ),
    "one source address is filtered behind gw2": (
        BOTH_WORK + to_servers(range(9), "gw1", completed=5) + to_servers(range(9), "gw2", failed=5),
        BLACK_HOLE,
    ),
    "one server is overloaded, and others answer through gw2": (
        GW1_WORKS + from_both_vms("gw2", completed=4, failed=4) + to_servers(range(3), "gw2", completed=4),
        SEEN_WORKING,
    ),
    "a single connection to another server does not show that": (
        GW1_WORKS + from_both_vms("gw2", completed=4, failed=4) + to_servers(range(1), "gw2", completed=1),
        INCOMPLETE,
    ),
    "one VM has an overloaded server": (BOTH_WORK + requests("web1", "gw2", completed=4, failed=9), SEEN_WORKING),
    "gw2 has no flow state": (GW2_DROPS_THE_REPLIES, NO_FLOW_STATE),
    "gw2 has forgotten idle connections": (
        BOTH_WORK
        + requests("web1", "gw2", completed=3, failed=1)
        + dropped_replies("web1", "gw2", handshakes=0)
        + dropped_replies("app1", "gw2", handshakes=0),
        SEEN_WORKING,
    ),
    "gw2 drops replies to forged requests": (
        BOTH_WORK + dropped_replies("web1", "gw2", handshakes=50) + dropped_replies("app1", "gw2", handshakes=50),
        SEEN_WORKING,
    ),
    "a reply with an expired TTL does not hide a black hole": (
        MANY_FAIL_THROUGH_GW2 + dropped_replies("app1", "gw2", handshakes=1, ttl=1),
        BLACK_HOLE,
    ),
}


@pytest.mark.parametrize(("flows", "expected"), CASES.values(), ids=CASES)
def test_the_handshakes_through_each_gateway_decide_external_connectivity(flows, expected, tmp_path):
    assert result_of(diagnosis_with(tmp_path, sampled(flows))) == expected


@pytest.mark.parametrize(
    ("further_edits", "advice"),
    [
        ([], "filters by VNI"),
        ([ChangeOutput(hosts=["gw2"], command="overlay.datapath", rounds=[2], stdout="")], "the whole tunnel may be broken"),
    ],
    ids=["the tunnel works", "the tunnel has no counters"],
)
def test_only_a_working_tunnel_narrows_the_loss_down_to_flow_state(further_edits, advice, tmp_path):
    """Flow state travels through the same tunnel as the packets of VMs."""
    [cause] = diagnosis_with(tmp_path, sampled(GW2_DROPS_THE_REPLIES) + further_edits)["causes"]
    assert advice in cause["remedy"]


def test_a_tunnel_whose_connections_get_replies_is_neither_blamed_nor_seen_working(tmp_path):
    """In the real record, the counters show that the tunnel from gw1 to gw2 loses everything."""
    answered = replaced("gw1", "overlay.flow_sample", r"(.* tunnel 192\.0\.2\.22 .*)", r"\1 completed 2 failed 0")
    diagnosis = diagnosis_with(tmp_path, [answered], name="ha-tunnel-between-gateways")
    assert diagnosis["causes"] == []
    assert function_named("tunnels", diagnosis)["hosts"] == ["compute1"]  # the hosts on which tunnels were seen working


@pytest.mark.parametrize(
    ("drops", "is_uplink_blamed"),
    [([], True), (dropped_replies("app1", "gw1", handshakes=9), False)],
    ids=["no gateway drops the replies", "gw1 drops them"],
)
def test_an_incomplete_port_group_explains_only_replies_that_are_dropped(drops, is_uplink_blamed, tmp_path):
    """In this record, gw2's uplink is missing from the edge router's stateful port group, so flow state is not shared with it."""
    diagnosis = diagnosis_with(tmp_path, sampled(MANY_FAIL_THROUGH_GW2 + drops), name="ha-uplink-not-in-group")
    assert (BLACK_HOLE.verdict in result_of(diagnosis).verdict) == is_uplink_blamed


# ---- sampling again


@pytest.mark.parametrize(
    ("confirmation_round", "expected"),
    [
        pytest.param(sampled(MANY_FAIL_THROUGH_GW2), BLACK_HOLE, id="more fail"),
        pytest.param(sampled(BOTH_WORK), NOT_TESTED, id="they succeed"),
        pytest.param(sampled([]), INCOMPLETE, id="the traffic has stopped"),
        pytest.param([*sampled(BOTH_WORK), unresponsive("compute1")], INCOMPLETE, id="there is no new sample"),
    ],
)
def test_only_new_connections_settle_a_few_failed_ones(confirmation_round, expected, tmp_path):
    assert result_of(diagnosis_with(tmp_path, sampled(FEW_FAIL_THROUGH_GW2), confirmation_round)) == expected


@pytest.mark.parametrize("samples_so_far", [1, 2])
def test_a_few_failed_connections_are_sampled_again_on_their_hosts(samples_so_far, tmp_path):
    readings = [sampled(FEW_FAIL_THROUGH_GW2)] * samples_so_far
    plan = next_confirmation_round(record_with(tmp_path, *readings, name="ha-healthy"))
    assert plan.hosts == ["compute1", "gw1", "gw2"]
    app1_after_nat = "203.0.113.111"
    assert {SERVER, app1_after_nat} <= set(plan.addresses["gw1"])


def test_a_few_failed_connections_get_no_fourth_sample(tmp_path):
    readings = [sampled(FEW_FAIL_THROUGH_GW2)] * 3
    assert next_confirmation_round(record_with(tmp_path, *readings, name="ha-healthy")) is None


@pytest.mark.parametrize(
    ("drops_by_sample", "verdict"),
    [([1], "incomplete"), ([1, 1], "healthy"), ([1, 9], NO_FLOW_STATE.verdict)],
    ids=["not sampled again", "still the only one", "more follow"],
)
def test_one_dropped_connection_is_a_fault_only_if_more_follow(drops_by_sample, verdict, tmp_path):
    def sample(drops: int) -> list[Edit]:
        app1 = VMS["app1"]
        to_compute1 = f"tunnel 192.0.2.11 {app1.router_mac} {SERVER} 80 > {app1.addresses} 40000"
        return sampled(
            GW1_WORKS
            + requests("app1", "gw2", completed=2, failed=drops)
            + reply_on("gw2", "app1", f"{to_compute1} completed 2 failed 0")
            + dropped_replies("app1", "gw2", handshakes=drops)
        )

    assert result_of(diagnosis_with(tmp_path, *map(sample, drops_by_sample))).verdict == verdict


# ---- samples that have only a small part of the flows


@pytest.mark.parametrize(("installed", "state"), [(FEW_FLOWS, "not_tested"), (MANY_FLOWS, "unknown")])
def test_failed_connections_make_the_function_unknown_if_the_sample_may_hide_their_dropped_replies(installed, state, tmp_path):
    diagnosis = diagnosis_with(tmp_path, sampled(from_both_vms("gw2", failed=2), installed))
    assert function_named("connections", diagnosis)["state"] == state


def test_a_few_dropped_replies_in_a_partial_sample_are_no_fault(tmp_path):
    flows = (
        requests("app1", "gw1", completed=500)
        + requests("app1", "gw2", completed=500, failed=2)
        + dropped_replies("app1", "gw2", handshakes=2)
    )
    assert result_of(diagnosis_with(tmp_path, sampled(flows, MANY_FLOWS))) == SEEN_WORKING


def test_many_dropped_replies_in_a_partial_sample_are_a_fault(tmp_path):
    assert result_of(diagnosis_with(tmp_path, sampled(GW2_DROPS_THE_REPLIES, MANY_FLOWS))) == NO_FLOW_STATE


@pytest.mark.parametrize(("sample_count", "expected"), [(1, INCOMPLETE), (2, BLACK_HOLE)], ids=["one sample", "two samples"])
def test_an_uplink_is_blamed_only_after_a_second_sample_has_searched_for_dropped_replies(sample_count, expected, tmp_path):
    readings = [sampled(MANY_FAIL_THROUGH_GW2, MANY_FLOWS)] * sample_count
    assert result_of(diagnosis_with(tmp_path, *readings)) == expected


# ---- with the connectivity test

BLACK_HOLE_WITH_TEST = "ha2-black-hole-connectivity"
# The source ports of the test's connections, by the gateway that they went through.
THROUGH_BOTH = {"gw1": range(10, 30), "gw2": range(30, 50)}
THROUGH_GW1_ONLY = {"gw1": range(10, 30), "gw2": range(0)}


def all_probes_answered(ports_by_gateway: dict[str, range]) -> list[Edit]:
    """Return the edits after which every connection of the connectivity test got a reply, and was seen on its gateway's uplink."""
    answered = " ".join(f"answered.{port}" for ports in ports_by_gateway.values() for port in ports)
    edits = [replaced("compute1", "connectivity.probe", r"^outside .*", f"outside {SERVER}:80 {answered} answer_ms=3")]
    for gateway, ports in ports_by_gateway.items():
        seen = " ".join(f"out.{port} in.{port}" for port in ports)
        edits.append(replaced(gateway, "connectivity.stop", r"^uplink eth1.*", f"uplink eth1 {seen}"))
    return edits


@pytest.mark.parametrize(("probes", "expected"), [(THROUGH_BOTH, SEEN_WORKING), (THROUGH_GW1_ONLY, NOT_TESTED)], ids=["both", "gw1 only"])
def test_the_connectivity_test_shows_only_the_gateways_that_it_used(probes, expected, tmp_path):
    diagnosis = diagnosis_with(tmp_path, all_probes_answered(probes) + sampled([]), name=BLACK_HOLE_WITH_TEST)
    assert result_of(diagnosis) == expected


@pytest.mark.parametrize(
    ("unused_uplink", "outcome"), [("", "healthy"), ("uplink eth2\n", "incomplete")], ids=["gw2 has one uplink", "and an unused second one"]
)
def test_the_connectivity_test_ends_a_doubt_only_if_it_used_all_uplinks_of_the_gateway(unused_uplink, outcome, tmp_path):
    """These real samples were taken seconds after the black hole began, so they still have completed handshakes."""
    listed = rewritten("gw2", "connectivity.stop", lambda text: f"{unused_uplink}\n{text}")
    diagnosis = diagnosis_with(tmp_path, [*all_probes_answered(THROUGH_BOTH), listed], name=BLACK_HOLE_WITH_TEST)
    assert result_of(diagnosis).verdict == outcome


@pytest.mark.parametrize(("probes", "outcome"), [(THROUGH_BOTH, "fixed"), (THROUGH_GW1_ONLY, "unchecked")], ids=["both", "gw1 only"])
def test_a_black_hole_behind_gw2_is_fixed_only_if_the_next_test_uses_that_gateway(probes, outcome, tmp_path):
    def run(day: int, edits: list[Edit]) -> Diagnosis:
        record = record_with(tmp_path, edits, name=BLACK_HOLE_WITH_TEST)
        return diagnose_live(Record.open(record.path.rename(path_of_day(tmp_path, day))))

    run(10, [])
    [black_hole] = run(11, all_probes_answered(probes) + sampled([]))["earlier_causes"]
    assert black_hole["outcome"] == outcome


@pytest.mark.parametrize(("idle", "is_from_before"), [(" idle 59", True), (" idle 0", False), ("", False)], ids=["old", "fresh", "no age"])
def test_handshakes_from_before_the_run_are_called_so(idle, is_from_before, tmp_path):
    """A flow outlives its connection by a minute, so the fault may have come after it."""
    with_ages = replaced("compute1", "overlay.flow_sample", r"completed [1-9]\d* failed 0$", rf"completed 9 failed 0{idle}")
    connections = function_named("connections", diagnosis_with(tmp_path, [*sampled(BOTH_WORK), with_ages]))
    assert connections["state"] == "seen_working"
    assert ("s before this run" in connections["detail"]) == is_from_before
