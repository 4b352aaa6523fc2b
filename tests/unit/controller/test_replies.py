# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the checks of replies with invented flow samples on the real cloud with two gateways.

Each fault is paired with a healthy cloud that resembles it.
"""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.confirm import plan_rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of

from tests.support.edits import Edit, replaced, rewritten, unresponsive
from tests.support.records import record_with

SERVER = "100.64.9.9"
# On compute1: the datapath port, the VM's addresses, its router's MAC address, and its address and port after NAT.
VMS = {
    "web1": (9, "fa:16:3e:55:fb:b2 10.0.1.11", "fa:16:3e:83:3e:00", "203.0.113.21 40000"),
    "app1": (8, "fa:16:3e:28:93:1c 10.0.2.12", "fa:16:3e:40:7c:87", "203.0.113.111 22354"),
}
# The tunnel address, and the MAC addresses of the uplink and its peer.
GATEWAYS = {
    "gw1": ("192.0.2.21", "fa:16:3e:6e:de:e5", "b2:19:fa:bf:e4:1f"),
    "gw2": ("192.0.2.22", "fa:16:3e:b8:77:7f", "ea:7e:80:64:23:dd"),
}

Line = tuple[str, str]  # a host, and a line of its sample


def request(vm: str, gateway: str, completed: int, failed: int, server: str = SERVER) -> Line:
    port, source, router, translated = VMS[vm]
    address, uplink, peer = GATEWAYS[gateway]
    flow = f"{source} 40000 > {router} {server} 80 tunnel {address} {uplink} {translated} > {peer} {server} 80"
    return "compute1", f"in {port} new tcp tos 0 ttl 64 {flow} completed {completed} failed {failed}"


def dropped_reply(vm: str, gateway: str, handshakes: int) -> Line:
    _address, uplink, peer = GATEWAYS[gateway]
    counts = f" completed 0 failed {handshakes}" if handshakes else ""
    return gateway, f"in 7 any tcp tos 0 ttl 63 {peer} {SERVER} 80 > {uplink} {VMS[vm][3]} drop{counts}"


def to_many(gateway: str, completed: int, failed: int, servers: range) -> list[Line]:
    return [request("web1", gateway, completed, failed, f"100.64.8.{number}") for number in servers]


def responses(gateway: str, completed: int, failed: int, clients: range) -> list[Line]:
    port, source, router, _translated = VMS["web1"]
    address, uplink, peer = GATEWAYS[gateway]
    sockets = (f"100.64.7.{number} 50000" for number in clients)
    flows = (f"{source} 80 > {router} {client} tunnel {address} {uplink} 203.0.113.21 80 > {peer} {client}" for client in sockets)
    return [("compute1", f"in {port} any tcp tos 0 ttl 64 {flow} completed {completed} failed {failed}") for flow in flows]


def from_both_vms(gateway: str, completed: int, failed: int) -> list[Line]:
    return [request(vm, gateway, completed, failed) for vm in VMS]


def samples(lines: list[Line], installed: int = 90) -> list[Edit]:
    def sample(host: str) -> Edit:
        own = [f"{text}\n" for owner, text in lines if owner == host]
        return rewritten(host, "overlay.flow_sample", lambda _text: f"{len(own)} of {installed} flows\n" + "".join(own))

    return [sample(host) for host in ("compute1", *GATEWAYS)]


def result(directory, *passes: list[Edit], name: str = "ha-healthy") -> tuple[str, str]:
    """Return the causes, or else the verdict, and the state of external connectivity."""
    diagnosis = Analysis(record_with(directory, *passes, name=name)).diagnosis
    assert diagnosis["tool_errors"] == []
    roots = [cause["findings"][0] for cause in diagnosis["causes"]]
    causes = ", ".join(f"{root['check']}@{root['subject']['host']}" for root in roots)
    [outside] = [function["state"] for function in diagnosis["functions"] if function["name"] == "outside"]
    return causes or diagnosis["verdict"]["outcome"], outside


WORKING = [request("app1", "gw1", 4, 0), request("app1", "gw2", 4, 0)]
SERVING = responses("gw1", 3, 0, range(1)) + responses("gw2", 3, 0, range(1, 2))
THIN = [request("app1", "gw1", 1, 0), request("app1", "gw2", 0, 3)]
LOST = [request("app1", "gw1", 4, 3), request("app1", "gw2", 0, 9)]
SEEN, UNSEEN, INCOMPLETE = ("healthy", "seen_working"), ("healthy", "not_tested"), ("incomplete", "unknown")
BLACK_HOLE, NO_STATE = ("bgp.uplink.delivery@gw2", "broken"), ("overlay.flow_state.delivery@compute1", "broken")

CASES = {
    "both answer": (WORKING, SEEN),
    "idle": ([], UNSEEN),
    "one gateway is unused": (WORKING[:1], UNSEEN),
    "one server answers through gw1 only": (LOST, BLACK_HOLE),
    "too few connections show that": (THIN, INCOMPLETE),
    "a dead server is hashed to gw2": ([WORKING[0], request("web1", "gw2", 0, 40, "100.64.8.1")], UNSEEN),
    "a server refuses the VM that is hashed to gw2": ([WORKING[0], request("web1", "gw2", 0, 40)], UNSEEN),
    "several servers answer through gw1 only": ([*to_many("gw1", 1, 0, range(3)), *to_many("gw2", 0, 1, range(3, 6))], BLACK_HOLE),
    "a VM scans through both": ([*WORKING, *to_many("gw1", 0, 1, range(20)), *to_many("gw2", 0, 1, range(20, 40))], SEEN),
    "nothing else uses gw2": ([WORKING[0], *to_many("gw1", 0, 1, range(20)), *to_many("gw2", 0, 1, range(20, 40))], INCOMPLETE),
    "one way back is broken": ([request("app1", "gw1", 2, 2), request("app1", "gw2", 2, 2), request("web1", "gw2", 4, 4)], INCOMPLETE),
    "gw2 began to lose everything ten seconds ago": (from_both_vms("gw1", 60, 0) + from_both_vms("gw2", 50, 10), INCOMPLETE),
    "a server loses as much through either": (from_both_vms("gw1", 52, 8) + from_both_vms("gw2", 50, 10), SEEN),
    "the VMs only serve": (SERVING, SEEN),
    "they serve, but reach no server": (SERVING + to_many("gw1", 0, 5, range(9)) + to_many("gw2", 0, 5, range(9, 18)), INCOMPLETE),
    "no client gets their responses": (responses("gw1", 0, 5, range(9)) + responses("gw2", 0, 5, range(9, 18)), INCOMPLETE),
    "scanners ignore their responses": (WORKING + responses("gw1", 0, 1, range(9)) + responses("gw2", 0, 1, range(9, 18)), SEEN),
    "only scanners use gw2": (to_many("gw1", 1, 0, range(9)) + responses("gw2", 0, 1, range(3)), INCOMPLETE),
    "the only connection through gw2 fails": (to_many("gw1", 1, 0, range(25)) + to_many("gw2", 0, 1, range(30, 31)), UNSEEN),
    "gw2 reaches only one server nearby": (WORKING + to_many("gw1", 5, 0, range(20)) + to_many("gw2", 0, 5, range(20, 40)), INCOMPLETE),
    "one source address is filtered behind gw2": (WORKING + to_many("gw1", 5, 0, range(9)) + to_many("gw2", 0, 5, range(9)), BLACK_HOLE),
    "one server is overloaded": ([WORKING[0], *from_both_vms("gw2", 4, 4), *to_many("gw2", 4, 0, range(3))], SEEN),
    "one other connection does not show that": ([WORKING[0], *from_both_vms("gw2", 4, 4), *to_many("gw2", 1, 0, range(1))], INCOMPLETE),
    "one VM has an overloaded server": ([*WORKING, request("web1", "gw2", 4, 9)], SEEN),
    "gw2 has no flow state": ([*LOST, dropped_reply("app1", "gw2", 9)], NO_STATE),
    "gw2 has forgotten idle connections": ([*WORKING, request("web1", "gw2", 3, 1), *(dropped_reply(vm, "gw2", 0) for vm in VMS)], SEEN),
    "replies to forged requests": ([*WORKING, dropped_reply("web1", "gw2", 50), dropped_reply("app1", "gw2", 50)], SEEN),
}


@pytest.mark.parametrize(("lines", "expected"), CASES.values(), ids=CASES)
def test_replies_decide(tmp_path, lines, expected):
    assert result(tmp_path, samples(lines)) == expected


@pytest.mark.parametrize(
    ("later", "expected"),
    [
        (samples(LOST), BLACK_HOLE),
        (samples(WORKING), UNSEEN),
        (samples([]), INCOMPLETE),
        ([*samples(WORKING), unresponsive("compute1")], INCOMPLETE),
    ],
    ids=["proven", "answered", "the traffic has stopped", "no new sample"],
)
def test_only_new_evidence_ends_a_doubt(tmp_path, later, expected):
    assert result(tmp_path, samples(THIN), later) == expected


def test_thin_evidence_gets_two_more_samples(tmp_path):
    plans = []
    for passes in (1, 2, 3):
        (tmp_path / str(passes)).mkdir()
        record = record_with(tmp_path / str(passes), *[samples(THIN)] * passes, name="ha-healthy")
        plans.append(next(plan_rounds(state_of(record), record.hosts()), None))
    first, second, third = plans
    assert first.hosts == second.hosts == ["compute1", "gw1", "gw2"]
    assert {SERVER, "203.0.113.111"} <= set(first.addresses["gw1"])
    assert third is None


@pytest.mark.parametrize(("installed", "expected"), [(90, "not_tested"), (90_000, "unknown")])
def test_a_partial_sample_may_hide_the_dropped_replies(tmp_path, installed, expected):
    edits = samples([request(vm, "gw2", 0, 2) for vm in VMS], installed)
    _tunnels, connections, *_others = Analysis(record_with(tmp_path, edits, name="ha-healthy")).diagnosis["functions"]
    assert connections["state"] == expected


def test_a_tunnel_whose_connections_get_replies_is_not_blamed_but_not_seen_either(tmp_path):
    answered = replaced("gw1", "overlay.flow_sample", r"(.* tunnel 192\.0\.2\.22 .*)", r"\1 completed 2 failed 0")
    diagnosis = Analysis(record_with(tmp_path, [answered], name="ha-tunnel-between-gateways")).diagnosis
    assert diagnosis["causes"] == []
    assert diagnosis["functions"][0]["hosts"] == ["compute1"]


@pytest.mark.parametrize(("later_drops", "expected"), [(None, "incomplete"), (1, "healthy"), (9, NO_STATE[0])])
def test_one_dropped_connection_is_a_fault_only_if_more_follow(tmp_path, later_drops, expected):
    def sample(drops: int) -> list[Edit]:
        _host, dropped = dropped_reply("app1", "gw2", 0)
        _port, source, router, _translated = VMS["app1"]
        forwarded = dropped.replace(" drop", f" tunnel 192.0.2.11 {router} {SERVER} 80 > {source} 40000 completed 2 failed 0")
        return samples([WORKING[0], request("app1", "gw2", 2, drops), ("gw2", forwarded), dropped_reply("app1", "gw2", drops)])

    later = [sample(later_drops)] if later_drops else []
    assert result(tmp_path, sample(1), *later)[0] == expected


def test_a_few_dropped_replies_in_a_partial_sample_are_no_fault(tmp_path):
    lines = [request("app1", "gw1", 500, 0), request("app1", "gw2", 500, 2), dropped_reply("app1", "gw2", 2)]
    assert result(tmp_path, samples(lines, installed=90_000)) == SEEN


def test_many_dropped_replies_in_a_partial_sample_are_one(tmp_path):
    assert result(tmp_path, samples([*LOST, dropped_reply("app1", "gw2", 9)], installed=90_000)) == NO_STATE


@pytest.mark.parametrize(("passes", "expected"), [(1, INCOMPLETE), (2, BLACK_HOLE)])
def test_an_uplink_is_blamed_only_after_a_search_for_dropped_replies(tmp_path, passes, expected):
    assert result(tmp_path, *[samples(LOST, installed=90_000)] * passes) == expected


def test_a_stray_drop_does_not_hide_a_black_hole(tmp_path):
    host, reply = dropped_reply("app1", "gw2", 1)
    assert result(tmp_path, samples([*LOST, (host, reply.replace("ttl 63", "ttl 1"))])) == BLACK_HOLE


UNREAD_TUNNELS = rewritten("gw2", "overlay.datapath", lambda _text: "", rounds=(2,))


@pytest.mark.parametrize(("tunnels", "advice"), [([], "filters by VNI"), ([UNREAD_TUNNELS], "the whole tunnel may be broken")])
def test_only_a_working_tunnel_narrows_the_loss_down_to_flow_state(tmp_path, tunnels, advice):
    edits = [*samples([*LOST, dropped_reply("app1", "gw2", 9)]), *tunnels]
    [cause] = Analysis(record_with(tmp_path, edits, name="ha-healthy")).diagnosis["causes"]
    assert advice in cause["remedy"]


def answered_test(**ports_by_gateway: range) -> list[Edit]:
    answered = " ".join(f"answered.{port}" for ports in ports_by_gateway.values() for port in ports)
    edits = [replaced("compute1", "connectivity.probe", r"(?m)^outside .*", f"outside {SERVER}:80 {answered} answer_ms=3")]
    for gateway, ports in ports_by_gateway.items():
        seen = " ".join(f"out.{port} in.{port}" for port in ports)
        edits.append(replaced(gateway, "connectivity.stop", r"(?m)^uplink eth1.*", f"uplink eth1 {seen}"))
    return edits


@pytest.mark.parametrize(("through_gw2", "expected"), [(range(30, 50), SEEN), (range(0), UNSEEN)])
def test_the_connectivity_test_shows_only_the_gateways_that_it_used(tmp_path, through_gw2, expected):
    edits = [*answered_test(gw1=range(10, 30), gw2=through_gw2), *samples([])]
    assert result(tmp_path, edits, name="ha2-black-hole-connectivity") == expected


@pytest.mark.parametrize(("other_uplink", "expected"), [("", "healthy"), ("uplink eth2\n", "incomplete")])
def test_the_connectivity_test_ends_a_doubt_only_if_it_used_all_uplinks_of_the_gateway(tmp_path, other_uplink, expected):
    """These real samples were taken seconds after the black hole began, so they still have completed handshakes."""
    listed = rewritten("gw2", "connectivity.stop", lambda text: f"{other_uplink}\n{text}")
    edits = [*answered_test(gw1=range(10, 30), gw2=range(30, 50)), listed]
    assert result(tmp_path, edits, name="ha2-black-hole-connectivity")[0] == expected


@pytest.mark.parametrize(("through_gw2", "outcome"), [(range(30, 50), "fixed"), (range(0), "unchecked")])
def test_an_uplink_is_fixed_only_if_the_next_test_uses_it(tmp_path, through_gw2, outcome):
    cured = [*answered_test(gw1=range(10, 30), gw2=through_gw2), *samples([])]
    for day, edits in ((10, []), (11, cured)):
        record = record_with(tmp_path, edits, name="ha2-black-hole-connectivity")
        diagnosis = Analysis.open(record.path.rename(tmp_path / f"2026-12-{day}T03-00-00")).save_diagnosis()
    assert [cause["outcome"] for cause in diagnosis["earlier_causes"]] == [outcome]


@pytest.mark.parametrize(("drops", "is_blamed"), [([], True), ([dropped_reply("app1", "gw1", 9)], False)])
def test_an_incomplete_port_group_explains_only_replies_that_are_dropped(tmp_path, drops, is_blamed):
    causes, _outside = result(tmp_path, samples([*LOST, *drops]), name="ha-uplink-not-in-group")
    assert ("bgp.uplink.delivery@gw2" in causes) == is_blamed
