# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the minimum counts of rates (docs/internals/rates.md). Each loss by chance is paired with one that goes on."""

from __future__ import annotations

import math
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller import checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.thin_samples import ThinSamples
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.overlay.pings import FULL_MESH, ONE_WAY_PINGS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import THIN_SAMPLE, Finding, Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import CONFIRMATION_ROUNDS
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.confirm import check_and_confirm, plan_rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.planning import plan_probes, plan_round_2
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of
from simulator import generate, write

from tests.support.edits import Edit, replaced, rewritten, unresponsive
from tests.support.records import record_with

ROLES = Path(__file__).resolve().parents[3] / "roles"
RECORD = "ha2-healthy-one-way"
ADDRESSES = {"compute1": "192.0.2.11", "gw1": "192.0.2.21", "gw2": "192.0.2.22"}


def pings(lost: int, host: str = "compute1", peer: str = "gw2", command: str = "underlay.ping", sent: int = 20) -> list[Edit]:
    summary = rf"(--- {ADDRESSES[peer]} ping statistics ---\n{sent} packets transmitted), {sent} received, 0%"
    return [replaced(host, command, summary, rf"\1, {sent - lost} received, {100 * lost // sent}%")]


def full_size_pings(lost: int, host: str = "compute1", peer: str = "gw2") -> list[Edit]:
    return pings(lost, host, peer, "underlay.ping_full_size", sent=2)


def server_pings(*octets: int) -> list[Edit]:
    summary = rf"(--- 192.0.2.(?:{'|'.join(map(str, octets))}) ping statistics ---\n20 packets transmitted), 20 received, 0%"
    return [replaced("compute1", "underlay.ping_servers", summary, r"\1, 18 received, 10%")]


def counters(second_sample: dict[str, str]) -> list[Edit]:
    """Return edits that set these counters of compute1's datapath, given as patterns, to 0 in the first sample."""

    def sample(number: int) -> Edit:
        def rewrite(text: str) -> str:
            for pattern, value in second_sample.items():
                text = re.sub(rf"({pattern})\d+", rf"\g<1>{value if number == 2 else 0}", text)
            return text + "\n"

        return rewritten("compute1", "overlay.datapath", rewrite, rounds=(number,))

    return [sample(1), sample(2)]


def upcalls(lost: int, total: int = 85) -> list[Edit]:
    return counters({"Lost +": str(lost), "Misses +": str(total)})


def tunnel_port(counter: str, count: int) -> list[Edit]:
    counts = {counter: count, "rxPackets": 84, "txPackets": 84}
    return counters({f"'tn(?:gre|vxlan)-overlay'.*{name}=": str(value) for name, value in counts.items()})


def diagnosis_of(directory: Path, *samples: list[Edit]):
    diagnosis = Analysis(record_with(directory, *samples, name=RECORD)).diagnosis
    assert diagnosis["tool_errors"] == []
    return diagnosis


@pytest.fixture(scope="module")
def usual_warnings(tmp_path_factory) -> set[str]:
    return {warning["check"] for warning in diagnosis_of(tmp_path_factory.mktemp("healthy"), [])["warnings"]}


# The edits to the first collection and to each confirmation round, then the result.
CASES = {
    "two pings, once": (pings(2), [], [], "note"),
    "two pings, twice": (pings(2), pings(2), "underlay.ping.quality"),
    "two pings, and two more after a clean sample": (pings(2), [], pings(2), "underlay.ping.quality"),
    "two pings, and then the usual single one": (pings(2), pings(1), pings(1), "note"),
    "two pings, and then many": (pings(2), pings(8), "underlay.ping.quality"),
    "four pings, once": (pings(4), [], [], "underlay.ping.quality"),
    "many pings, and then two": (pings(8), pings(2), [], "underlay.ping.quality"),
    "two pings on a different path each time": (pings(2), pings(2, peer="gw1"), pings(2, "gw1"), [], "note"),
    "a loss that begins in a round": ([], pings(2), pings(2), "underlay.ping.quality"),
    "two pings in the last round": ([], [], [], pings(2), "note"),
    "two pings in a record without rounds": (pings(2), "warning"),
    "the old output of a silent host is no sample": (pings(2), *[[unresponsive("compute1")]] * 2, "warning"),
    "two paths of a host in a record without rounds": (server_pings(31, 32), "warning"),
    "three paths of a host in a record without rounds": (server_pings(31, 32, 33), "underlay.ping.server"),
    "three paths of a host, once": (server_pings(31, 32, 33), [], [], "note"),
    "one full-size ping": (full_size_pings(1), "nothing"),
    "both full-size pings, once": (full_size_pings(2), [], [], "note"),
    "both full-size pings, twice": (full_size_pings(2), full_size_pings(2), "underlay.mtu.path"),
    "both full-size pings in a record without rounds": (full_size_pings(2), "underlay.mtu.path"),
    "both full-size pings, both ways": (full_size_pings(2) + full_size_pings(2, "gw2", "compute1"), [], [], "underlay.mtu.path"),
    "three upcalls, twice": (upcalls(3), upcalls(3), [], [], "warning"),
    "one upcall in every sample": (*[upcalls(1)] * 4, "overlay.datapath.lost"),
    "ten upcalls, once": (upcalls(10), [], [], "overlay.datapath.lost"),
    "three upcalls, and then none to lose": (upcalls(3), upcalls(0, 0), upcalls(0, 0), "warning"),
    "all of five upcalls in a record without rounds": (upcalls(5, 5), "overlay.datapath.lost"),
    "one tunnel packet, once": (tunnel_port("rxDropped", 1), [], [], "note"),
    "five tunnel packets, twice": (*[tunnel_port("rxDropped", 5)] * 2, "overlay.tunnel.dropped"),
    "one tunnel error, once": (tunnel_port("txErrors", 1), [], [], "note"),
    "five tunnel errors, twice": (*[tunnel_port("txErrors", 5)] * 2, "overlay.tunnel.errors"),
}


@pytest.mark.sweep
@pytest.mark.parametrize("name", CASES)
def test_a_small_loss_is_a_fault_only_if_it_goes_on(name, tmp_path, usual_warnings):
    *samples, expected = CASES[name]
    diagnosis = diagnosis_of(tmp_path, *samples)
    causes = {finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]}
    shown = {
        " ".join(causes): causes,
        "warning": {warning["check"] for warning in diagnosis["warnings"]} - usual_warnings,
        "note": [note for note in diagnosis["notes"] if "did not go on" in note["message"]],
    }
    assert next((result for result, entries in shown.items() if entries), "nothing") == expected
    assert diagnosis["verdict"]["exceeded"] == bool(causes)


@pytest.mark.parametrize(("rounds", "state", "detail"), [(0, "not_tested", "2 of 40 packets"), (1, "seen_working", "VM traffic")])
def test_a_function_is_seen_working_only_after_a_clean_sample(rounds, state, detail, tmp_path):
    tunnels = diagnosis_of(tmp_path, pings(2), *[[]] * rounds)["functions"][0]
    assert (tunnels["state"], detail in tunnels["detail"]) == (state, True)


@pytest.mark.parametrize(
    ("samples", "hosts"),
    [
        ([pings(2)], ["compute1", "gw2"]),
        ([upcalls(3), []], ["compute1"]),
        ([upcalls(3), [], []], None),
        ([pings(2), pings(2)], None),
        ([pings(4)], None),
    ],
    ids=["both ends ping", "one clean sample", "two clean samples", "confirmed", "enough at once"],
)
def test_hosts_are_sampled_until_the_loss_is_decided(samples, hosts, tmp_path):
    record = record_with(tmp_path, *samples, name=RECORD)
    record.forget_outputs("compute1", ["underlay.firewall"])  # one of its two samples timed out, which gets a round of its own
    plan = next(plan_rounds(state_of(record), record.hosts()), None)
    assert (plan and (plan.hosts, plan.collection_rounds)) == (hosts and (hosts, [1, 2]))


def test_a_confirmation_round_repeats_the_pings(tmp_path, monkeypatch):
    monkeypatch.setattr("time.sleep", lambda _seconds: None)
    run = state_of(record_with(tmp_path, pings(2), name=RECORD))
    plan_round_2(run)
    steps = check_and_confirm(run)
    for host in next(steps).jobs:
        run.record.confirmation_rounds()[0].write_host_output(host, run.record.planned(host).groups, 1, "complete", "", ())
    assert ADDRESSES["gw2"] in next(steps).jobs["compute1"].params["tunnel_peers"]


@pytest.mark.parametrize(("hosts", "count"), [(FULL_MESH, None), (FULL_MESH + 15, str(ONE_WAY_PINGS))])
def test_a_path_that_only_one_end_pings_gets_more_pings(hosts, count, tmp_path):
    write.write(generate.fleet(hosts, "v5", 1, laid=())[0], tmp_path / "record")
    params = plan_probes(Analysis.open(tmp_path / "record")).params.values()
    assert {host_params.get("tunnel_pings") for host_params in params if "tunnel_peers" in host_params} == {count}


# ---- the targets behind the counts

PATHS = 2610
THRESHOLDS = checks.load_thresholds([ROLES / "underlay/defaults/main.yml"])
PATH = Subject("pair", "a", "10.0.0.2", "b")


def chance_of_fault(sent: int, loss: float, earlier: tuple[int, ...] = ()) -> float:
    """Return the chance that a path becomes a fault, given the pings that its earlier samples have lost."""
    minimum = THRESHOLDS["underlay_ping_loss_least"]
    if earlier:
        status, is_open = state_after(sent, earlier)
        if not is_open or len(earlier) > len(CONFIRMATION_ROUNDS):
            return float(status == "fail")
    thin_chances = [math.comb(sent, lost) * loss**lost * (1 - loss) ** (sent - lost) for lost in range(minimum)]
    later = sum(chance * chance_of_fault(sent, loss, (*earlier, lost)) for lost, chance in enumerate(thin_chances))
    return 1 - sum(thin_chances) + later


def state_after(sent: int, losses: tuple[int, ...]) -> tuple[str, bool]:
    """Return a path's status after samples with these losses, and whether it would be sampled again."""

    def findings(lost: int) -> list[Finding]:
        values = {THIN_SAMPLE: {"lost": lost, "minimum": THRESHOLDS["underlay_ping_loss_least"], "is_running_count": False}}
        is_lossy = lost / sent >= THRESHOLDS["underlay_ping_quality_loss_ratio"]
        return [Finding("ping", PATH, "warn", "underlay", "lost", values=values)] if is_lossy else []

    samples = ThinSamples.among(findings(losses[0]))
    for lost in losses[1:]:
        samples.add_round(findings(lost), passed=[] if findings(lost) else [("ping", PATH)], refreshed_hosts={"a"})
    return next((finding.status for _key, finding in samples.results()), "pass"), bool(samples.pending())


@pytest.mark.parametrize("sent", [20, 40, ONE_WAY_PINGS])
def test_random_loss_rarely_fails_a_large_fleet(sent):
    assert PATHS * chance_of_fault(sent, loss=0.001) < 0.01


@pytest.mark.parametrize(("sent", "least"), [(20, 0.84), (40, 0.91), (ONE_WAY_PINGS, 0.94)])
def test_a_path_that_loses_a_tenth_is_usually_named(sent, least):
    assert chance_of_fault(sent, loss=0.1) > least
