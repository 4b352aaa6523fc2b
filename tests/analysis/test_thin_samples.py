# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A small loss is a fault only if it goes on (docs/internals/verdict.md#rates). Each loss by chance is paired with one that does.

A loss is a fault once its samples add up to 4 pings or 10 counted packets, or if four samples out of four have it. Losing at least two
packets and half of all, or pings on three paths of one host, is a fault unless further samples clear it.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.overlay.pings import FULL_MESH, ONE_WAY_PINGS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.confirm import check_and_confirm
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.stages.planning import plan_probes, plan_round_2
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from run_states import state_of
from simulator import generate, write

from tests.support.analyses import checks_of_causes, diagnose, function_named, next_confirmation_round
from tests.support.edits import ChangeOutput, Edit, replaced, unresponsive
from tests.support.records import record_with

ADDRESSES = {"compute1": "192.0.2.11", "gw1": "192.0.2.21", "gw2": "192.0.2.22"}
SERVERS = ("192.0.2.31", "192.0.2.32", "192.0.2.33")

Sample = list[Edit]  # the edits to the first collection, or to a confirmation round
CLEAN: Sample = []


def _pings(command: str, host: str, address: str, sent: int, lost: int) -> Edit:
    summary = rf"(--- {address} ping statistics ---\n{sent} packets transmitted), {sent} received, 0%"
    return replaced(host, command, summary, rf"\1, {sent - lost} received, {100 * lost // sent}%")


def lost_pings(lost: int, host: str = "compute1", peer: str = "gw2") -> Sample:
    """Return a sample in which a host loses so many of its 20 pings to a peer."""
    return [_pings("underlay.ping", host, ADDRESSES[peer], 20, lost)]


def lost_full_size_pings(lost: int, host: str = "compute1", peer: str = "gw2") -> Sample:
    """Return a sample in which a host loses so many of its two full-size pings to a peer."""
    return [_pings("underlay.ping_full_size", host, ADDRESSES[peer], 2, lost)]


def lossy_paths_to_servers(count: int) -> Sample:
    """Return a sample in which compute1 loses 2 of 20 pings to each of so many servers."""
    return [_pings("underlay.ping_servers", "compute1", address, 20, 2) for address in SERVERS[:count]]


def _counters(growth: dict[str, int]) -> Sample:
    """Return a sample in which counters of compute1's datapath grow from 0. Each key is a pattern for the text before the number."""

    def in_round(number: int, counts: dict[str, int]) -> Edit:
        regex = [(rf"({label})\d+", rf"\g<1>{count}") for label, count in counts.items()]
        # The newline makes it a change even if the counters have these values already.
        return ChangeOutput(hosts=["compute1"], command="overlay.datapath", rounds=[number], regex=regex, append="\n")

    return [in_round(1, dict.fromkeys(growth, 0)), in_round(2, growth)]


def lost_upcalls(lost: int, of: int = 85) -> Sample:
    return _counters({"Lost +": lost, "Misses +": of})


def on_tunnel_ports(**losses: int) -> Sample:
    """Return a sample in which these counters of the tunnel ports grow, beside 84 packets in each direction."""
    counts = {**losses, "rxPackets": 84, "txPackets": 84}
    return _counters({f"'tn(?:gre|vxlan)-overlay'.*{name}=": count for name, count in counts.items()})


def record_of(directory: Path, samples: list[Sample]) -> Record:
    """Return a healthy record in which the first collection has the first sample, and a confirmation round each further one."""
    return record_with(directory, *samples, name="ha2-healthy-one-way")


def warned_checks(diagnosis: Diagnosis) -> set[str]:
    return {warning["check"] for warning in diagnosis["warnings"]}


@pytest.fixture(scope="module")
def usual_warnings(tmp_path_factory) -> set[str]:
    """Return the checks that warn about the record without any loss."""
    return warned_checks(diagnose(record_of(tmp_path_factory.mktemp("healthy"), [CLEAN])))


TWO_PINGS = lost_pings(2)
FAULTS = {
    "two pings, twice": ([TWO_PINGS, TWO_PINGS], "underlay.ping.quality"),
    "two pings, and two more after a clean sample": ([TWO_PINGS, CLEAN, TWO_PINGS], "underlay.ping.quality"),
    "two pings, and then many": ([TWO_PINGS, lost_pings(8)], "underlay.ping.quality"),
    "four pings, once": ([lost_pings(4), CLEAN, CLEAN], "underlay.ping.quality"),
    "many pings, and then two": ([lost_pings(8), TWO_PINGS, CLEAN], "underlay.ping.quality"),
    "a loss that begins in a confirmation round": ([CLEAN, TWO_PINGS, TWO_PINGS], "underlay.ping.quality"),
    "three paths of a host, and no further sample": ([lossy_paths_to_servers(3)], "underlay.ping.server"),
    "both full-size pings, twice": ([lost_full_size_pings(2)] * 2, "underlay.mtu.path"),
    "both full-size pings, and no further sample": ([lost_full_size_pings(2)], "underlay.mtu.path"),
    "both full-size pings, both ways": (
        [lost_full_size_pings(2) + lost_full_size_pings(2, host="gw2", peer="compute1"), CLEAN, CLEAN],
        "underlay.mtu.path",
    ),
    "one upcall in every sample": ([lost_upcalls(1)] * 4, "overlay.datapath.lost"),
    "ten upcalls, once": ([lost_upcalls(10), CLEAN, CLEAN], "overlay.datapath.lost"),
    "all of five upcalls, and no further sample": ([lost_upcalls(5, of=5)], "overlay.datapath.lost"),
    "five tunnel packets, twice": ([on_tunnel_ports(rxDropped=5)] * 2, "overlay.tunnel.dropped"),
    "five tunnel errors, twice": ([on_tunnel_ports(txErrors=5)] * 2, "overlay.tunnel.errors"),
}
UNDECIDED = {
    "two pings, and no further sample": [TWO_PINGS],
    "two pings, and then the host stops responding": [TWO_PINGS, [unresponsive("compute1")], [unresponsive("compute1")]],
    "two paths of a host, and no further sample": [lossy_paths_to_servers(2)],
    "three upcalls, twice": [lost_upcalls(3), lost_upcalls(3), CLEAN, CLEAN],
    "three upcalls, and then none to lose": [lost_upcalls(3), lost_upcalls(0, of=0), lost_upcalls(0, of=0)],
}
BY_CHANCE = {
    "two pings, once": [TWO_PINGS, CLEAN, CLEAN],
    "two pings, and then the usual single one": [TWO_PINGS, lost_pings(1), lost_pings(1)],
    "two pings on a different path each time": [TWO_PINGS, lost_pings(2, peer="gw1"), lost_pings(2, host="gw1"), CLEAN],
    "two pings in the last round": [CLEAN, CLEAN, CLEAN, TWO_PINGS],
    "three paths of a host, once": [lossy_paths_to_servers(3), CLEAN, CLEAN],
    "both full-size pings, once": [lost_full_size_pings(2), CLEAN, CLEAN],
    "one tunnel packet, once": [on_tunnel_ports(rxDropped=1), CLEAN, CLEAN],
    "one tunnel error, once": [on_tunnel_ports(txErrors=1), CLEAN, CLEAN],
}


def assert_no_fault(diagnosis: Diagnosis) -> None:
    assert diagnosis["causes"] == []
    assert not diagnosis["verdict"]["exceeded"]


def notes_a_passing_loss(diagnosis: Diagnosis) -> bool:
    return any("did not go on" in note["message"] for note in diagnosis["notes"])


@pytest.mark.parametrize(("samples", "check"), FAULTS.values(), ids=FAULTS)
def test_a_loss_that_is_large_or_goes_on_is_a_fault(samples, check, tmp_path):
    diagnosis = diagnose(record_of(tmp_path, samples))
    assert set(checks_of_causes(diagnosis)) == {check}
    assert diagnosis["verdict"]["exceeded"]


@pytest.mark.parametrize("samples", UNDECIDED.values(), ids=UNDECIDED)
def test_a_small_loss_that_later_samples_do_not_rule_out_is_a_warning(samples, tmp_path, usual_warnings):
    diagnosis = diagnose(record_of(tmp_path, samples))
    assert_no_fault(diagnosis)
    assert warned_checks(diagnosis) - usual_warnings


@pytest.mark.parametrize("samples", BY_CHANCE.values(), ids=BY_CHANCE)
def test_a_small_loss_that_does_not_recur_is_only_a_note(samples, tmp_path, usual_warnings):
    diagnosis = diagnose(record_of(tmp_path, samples))
    assert_no_fault(diagnosis)
    assert warned_checks(diagnosis) <= usual_warnings
    assert notes_a_passing_loss(diagnosis)


def test_one_lost_full_size_ping_is_not_mentioned(tmp_path, usual_warnings):
    diagnosis = diagnose(record_of(tmp_path, [lost_full_size_pings(1)]))
    assert_no_fault(diagnosis)
    assert warned_checks(diagnosis) <= usual_warnings
    assert not notes_a_passing_loss(diagnosis)


@pytest.mark.parametrize(
    ("samples", "state", "detail"),
    [([TWO_PINGS], "not_tested", "2 of 40 packets"), ([TWO_PINGS, CLEAN], "seen_working", "VM traffic")],
    ids=["before", "after"],
)
def test_tunnels_with_a_small_loss_are_seen_working_only_after_a_clean_sample(samples, state, detail, tmp_path):
    """The path has 40 pings, 20 from each end."""
    tunnels = function_named("tunnels", diagnose(record_of(tmp_path, samples)))
    assert tunnels["state"] == state
    assert detail in tunnels["detail"]


# ---- planning the samples


def next_round_after(directory: Path, samples: list[Sample]):
    record = record_of(directory, samples)
    record.forget_outputs("compute1", ["underlay.firewall"])  # one of its two samples timed out, which gets a round of its own
    return next_confirmation_round(record)


@pytest.mark.parametrize(
    ("samples", "hosts"),
    [([TWO_PINGS], ["compute1", "gw2"]), ([lost_upcalls(3), CLEAN], ["compute1"])],
    ids=["both ends of a path ping again", "one clean sample is not enough"],
)
def test_the_hosts_of_an_undecided_loss_are_sampled_again(samples, hosts, tmp_path):
    plan = next_round_after(tmp_path, samples)
    assert plan.hosts == hosts
    assert plan.reads_counters


@pytest.mark.parametrize(
    "samples",
    [[lost_upcalls(3), CLEAN, CLEAN], [TWO_PINGS, TWO_PINGS], [lost_pings(4)]],
    ids=["two clean samples", "confirmed", "large enough at once"],
)
def test_a_decided_loss_is_not_sampled_again(samples, tmp_path):
    assert next_round_after(tmp_path, samples) is None


def test_a_confirmation_round_pings_the_lossy_peer_again(tmp_path, monkeypatch):
    monkeypatch.setattr("time.sleep", lambda _seconds: None)
    run = state_of(record_of(tmp_path, [TWO_PINGS]))
    plan_round_2(run)
    steps = check_and_confirm(run)

    first_step = next(steps)
    for host in first_step.jobs:
        run.record.confirmation_rounds()[0].write_host_output(host, run.record.planned(host).groups, 1, "complete", "", ())
    second_step = next(steps)
    assert ADDRESSES["gw2"] in second_step.jobs["compute1"].params["tunnel_peers"]


@pytest.mark.parametrize(
    ("host_count", "ping_count"), [(FULL_MESH, None), (FULL_MESH + 15, str(ONE_WAY_PINGS))], ids=["full mesh: the default", "larger"]
)
def test_in_a_large_fleet_only_one_end_pings_a_path_and_sends_more_pings(host_count, ping_count, tmp_path):
    fleet_state, _expected = generate.fleet(host_count, "v5", seed=1, laid=())
    plan = plan_probes(Analysis(write.write(fleet_state, tmp_path / "record")))
    assert {params.get("tunnel_pings") for params in plan.params.values() if "tunnel_peers" in params} == {ping_count}
