# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Confirmation of disagreements between sources, on edits of a real record. Each false alarm is paired with a real fault."""

from __future__ import annotations

import shutil

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation import rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet import builders
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.fleet.index import index_hosts
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import archive
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.merge import anonymised, merge
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.confirm import plan_rounds
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.steps.planning import plan_probes
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of
from simulator import generate

from tests.support import edits, nova_edits
from tests.support.edits import replaced, unresponsive
from tests.support.nova_edits import INACTIVE, NO_CARRIER, NO_DOMAIN, ON_GW1, READER, UNBOUND, in_nova, no_tap, written
from tests.support.records import record_with

NOT_YET = [no_tap(), NO_DOMAIN]
TORN = replaced(READER, "topology.nsdb", '"changing":', '"overlaps_writes": true, "changing":')
WRONG_NAT = replaced(READER, "topology.nsdb", r'"nw_(start|end)":"10.0.1.11"', r'"nw_\1":"10.0.1.99"')
RULE = "019d0892-d0b2-4ac1-9859-56f018569200"
GAP = [
    nova_edits.nodes({"kind": "Rule", "id": RULE, "remove": True}),
    replaced(READER, "topology.nsdb", r'"changing": ?\[', f'"changing":["{RULE}"'),
]
ENTRY_WITHOUT_PORT = replaced(READER, "topology.nsdb", f'(:46:92:64",)"{nova_edits.PORT}"', rf'\1"{RULE}"')
OTHER_MAC = replaced(READER, "topology.neutron", "fa:16:3e:46:92:64", "fa:16:3e:46:92:65")
NO_NEUTRON = replaced(READER, "topology.neutron", "(?s).*", "")
NO_MASTER = replaced("compute1", "underlay.ip_link", f"({nova_edits.TAP}: .*) master midonet", r"\1")
TAP_ON_GW1 = edits.rewritten("gw1", "underlay.ip_link", lambda text: f"{text}99: {nova_edits.TAP}: <NO-CARRIER,UP> mtu 1500 state DOWN\n")
MISLED = replaced("compute1", "overlay.datapath", "192.0.2.21 to 8 .*", "192.0.2.99 to 8 925 92330 0 114 0 1096052", rounds=(2,))
LONG_STILL = nova_edits.nodes({"kind": "changes", "set": {"mtime": 1}})
AWAITED = [ON_GW1, TAP_ON_GW1, written(99)]
IDLE_TAP = [NO_DOMAIN, NO_CARRIER, written(400)]
ELSEWHERE_IN_NEUTRON = replaced(READER, "topology.neutron", '"binding:host_id":"compute1"', '"binding:host_id":"gw1"')
BY_NEUTRON = 0x102

# The edits to the first collection and to each confirmation round, then the outcome or the checks of the causes.
CASES = {
    "a boot after collection": (NOT_YET, [], "healthy"),
    "a tap that stays away": (NOT_YET, NOT_YET, "vm.tap.name"),
    "a new VM stays out of the datapath": (NOT_YET, *[[nova_edits.OUT_OF_DATAPATH]] * 2, "overlay.datapath.bound_ports"),
    "it keeps changing": ([INACTIVE], [UNBOUND], [INACTIVE], [UNBOUND], "incomplete"),
    "it may have changed back": ([INACTIVE], [INACTIVE, written(1)], [], "healthy"),
    "a port that is written all the time": (*[[INACTIVE, written(age_s)] for age_s in (4, 3, 2, 1)], "agent.bindings.port_active"),
    "the host does not respond again": ([INACTIVE], [unresponsive("compute1")], "incomplete"),
    "NSDB cannot be read again": ([INACTIVE], [unresponsive(READER)], "incomplete"),
    "the datapath cannot be read again": (
        [nova_edits.OUT_OF_DATAPATH],
        [replaced("compute1", "overlay.datapath", "(?s).*", "")],
        "incomplete",
    ),
    "a port fails during the confirmation": ([TORN, WRONG_NAT], *[[UNBOUND]] * 3, "topology.port.bound"),
    "a VM stops twice during the confirmation": ([TORN, WRONG_NAT], [INACTIVE], [INACTIVE], [], "healthy"),
    "two late sightings of a rewritten port": (
        [TORN, WRONG_NAT],
        [],
        *[[nova_edits.OUT_OF_DATAPATH, written(age)] for age in (900, 800)],
        "incomplete",
    ),
    "a port fails in the last round of a stable cloud": ([TORN, WRONG_NAT], [], [], [UNBOUND], "incomplete"),
    "VMs keep stopping after their host's output": ([TORN, WRONG_NAT], [INACTIVE], [], [INACTIVE], "healthy"),
    "host and NSDB agree that it is cut off": ([TORN, WRONG_NAT], [INACTIVE], [], [INACTIVE, nova_edits.OUT_OF_DATAPATH], "incomplete"),
    "a torn snapshot": ([TORN, WRONG_NAT], [], "healthy"),
    "a wrong NAT rule in a busy cloud": ([TORN, WRONG_NAT], [TORN, WRONG_NAT], "topology.translation"),
    "a gap that the next snapshot fills": (GAP, [], "healthy"),
    "two snapshots have a gap each": (GAP, GAP, [], "healthy"),
    "a table was newer than the ports": ([TORN, ENTRY_WITHOUT_PORT], [], "healthy"),
    "a fault behind a gap": (GAP, [WRONG_NAT], [WRONG_NAT], "topology.translation"),
    "a snapshot with a gap clears nothing": ([TORN, WRONG_NAT], GAP, "incomplete"),
    "packets were misled while the cloud changed": ([MISLED], [], "healthy"),
    "misled packets pause in a still cloud": ([MISLED], [LONG_STILL], "overlay.tunnel.destination"),
    "Neutron was ahead": ([OTHER_MAC], [], "healthy"),
    "MidoNet has missed an update": ([OTHER_MAC], [OTHER_MAC], "topology.sync"),
    "Neutron cannot be queried again": ([OTHER_MAC], [NO_NEUTRON], "incomplete"),
    "a warning hides no unread failure": ([OTHER_MAC], *[[NO_NEUTRON, *IDLE_TAP]] * 2, "incomplete"),
    "the links cannot be read again": ([ELSEWHERE_IN_NEUTRON], [replaced("compute1", "underlay.ip_link", "(?s).*", "")], "incomplete"),
    "Nova migrates it": ([ON_GW1], [ON_GW1, written(20), in_nova("MIGRATING", "migrating")], "healthy"),
    "Nova's updates do not hide a long copy": ([ON_GW1], *[[ON_GW1, written(400), in_nova("MIGRATING", "migrating")]] * 2, "vm.transit"),
    "a failed migration": ([UNBOUND], [UNBOUND, in_nova("ACTIVE")], "topology.port.bound"),
    "a VM snapshot suppresses nothing": ([UNBOUND], [UNBOUND, in_nova("ACTIVE", "image_uploading")], "topology.port.bound"),
    "a tap waits for its VM": ([NO_DOMAIN, NO_CARRIER, nova_edits.OUT_OF_DATAPATH, written(100)], "healthy"),
    "its VM never came": ([NO_DOMAIN, NO_CARRIER, nova_edits.OUT_OF_DATAPATH, written(400)], "overlay.datapath.bound_ports"),
    "a new VM has crashed": ([nova_edits.CRASHED, NO_CARRIER, written(100)], "vm.guest.state"),
    "the target waits for the VM": (AWAITED, "healthy"),
    "Nova has given that up": (AWAITED, *[[*AWAITED, in_nova("ACTIVE")]] * 2, "overlay.datapath.bound_ports topology.port.bound"),
    "libvirt migrates it": ([nova_edits.ARRIVING, written(290)], "healthy"),
    "that migration is stuck": ([nova_edits.ARRIVING, written(310)], "vm.transit"),
    "older: round 2 has the tap": ([no_tap(1), NO_DOMAIN], "healthy"),
    "older: round 2 has it outside the datapath": ([no_tap(1), NO_DOMAIN, NO_MASTER, written(1)], "vm.tap.name"),
    "older: stopped after collection": ([INACTIVE, no_tap(2)], "healthy"),
    "older: Neutron's write suppresses nothing": ([INACTIVE, written(1, writer=BY_NEUTRON)], "agent.bindings.port_active"),
    "older: unbound under a running VM": ([UNBOUND, INACTIVE, NO_MASTER, written(1)], "topology.port.bound"),
}


def result_of(record: Record) -> str:
    diagnosis = Analysis(record).diagnosis
    assert diagnosis["tool_errors"] == []
    checks = {finding["check"] for cause in diagnosis["causes"] for finding in cause["findings"]}
    return " ".join(sorted(checks)) or diagnosis["verdict"]["outcome"]


def next_round_of(record: Record):
    return next(plan_rounds(state_of(record), record.hosts()), None)


@pytest.mark.parametrize("name", CASES)
def test_what_counts(name, tmp_path):
    *snapshots, expected = CASES[name]
    assert result_of(record_with(tmp_path, *snapshots)) == expected


@pytest.mark.parametrize(
    ("first", "hosts"),
    [([], None), ([WRONG_NAT], None), ([TORN, WRONG_NAT], []), ([INACTIVE], ["compute1"]), ([ON_GW1], ["compute1", "gw1"])],
)
def test_confirmation_covers_only_hosts_with_unconfirmed_findings(first, hosts, tmp_path):
    plan = next_round_of(record_with(tmp_path, first))
    assert (plan and plan.hosts) == hosts
    assert not hosts or set(plan.vm_ids) == {nova_edits.VM_ID}


def test_the_symptoms_of_a_certain_failure_need_no_confirmation(tmp_path):
    agent_is_dead = replaced("compute1", "agent.processes", ".*midolman.*\n", "")
    assert next_round_of(record_with(tmp_path, [INACTIVE, agent_is_dead])) is None


def test_what_exceeds_the_bound_is_unknown(tmp_path, monkeypatch):
    monkeypatch.setattr(rounds, "MAX_HOSTS", 1)
    record = record_with(tmp_path, [ON_GW1])
    assert next_round_of(record).hosts == []
    Record.create(record.path / "looks/1", {})
    assert next_round_of(record) is None
    verdict = Analysis(record).diagnosis["verdict"]
    assert (verdict["outcome"], verdict["exceeded"]) == ("incomplete", True)
    assert "too many" in verdict["not_checked"][0]["text"]


@pytest.mark.parametrize("age_s", [20, 400])
def test_no_fix_gets_in_the_way_of_a_migration(age_s, tmp_path):
    diagnosis = Analysis(record_with(tmp_path, [ON_GW1, written(age_s), in_nova("MIGRATING", "migrating")])).diagnosis
    shown = str([diagnosis[key] for key in ("causes", "warnings", "notes")])
    assert "no network until it resumes" in shown
    assert not any(words in shown for words in ("bind", "stop the", "restart"))


def test_a_crash_in_a_confirmation_round_is_an_internal_error(tmp_path, monkeypatch):
    record = record_with(tmp_path, [INACTIVE], [])
    indexed = []

    def only_once(*arguments):
        indexed.append(arguments)
        return index_hosts(*arguments) if len(indexed) == 1 else 1 / 0

    monkeypatch.setattr(builders, "index_hosts", only_once)
    assert "ZeroDivisionError" in str(Analysis(record).diagnosis["tool_errors"])


@pytest.mark.slow
def test_archives_and_anonymised_copies_keep_the_confirmation_rounds(tmp_path):
    building = in_nova("BUILD", "spawning", fault="no image xylophone")
    archive.pack(record_with(tmp_path, NOT_YET, [*NOT_YET, building]).path, tmp_path / "packed")
    copy, _aliases = anonymised(archive.open_record(tmp_path / "packed", tmp_path), tmp_path / "copy")
    assert result_of(copy) == "healthy"
    text = "".join(path.read_text() for path in (copy.path / "looks").rglob("*") if path.is_file())
    assert "compute1" not in text and "xylophone" not in text


def test_a_symlinked_confirmation_round_is_not_followed(tmp_path):
    record = record_with(tmp_path, NOT_YET, [])
    (record.path / "looks/1").rename(tmp_path / "outside")
    (record.path / "looks/1").symlink_to(tmp_path / "outside")
    assert result_of(record) == "vm.tap.name"


def test_a_damaged_confirmation_round_clears_nothing(tmp_path):
    record = record_with(tmp_path, NOT_YET, [])
    for path in (record.path / "looks").rglob("*.*"):
        if path.is_file():
            path.write_text("[1")
    assert result_of(record) == "incomplete"


def test_tunnels_between_slices_do_not_pass_until_they_are_compared(tmp_path):
    sent = replaced("compute1", "overlay.datapath", "to 8 25 2330 .*", "to 8 925 92330 0 114 0 1096052", rounds=(2,))
    not_counted = replaced("gw1", "overlay.datapath", "(?s)### tunnels.*", "")
    record = record_with(tmp_path, [sent, not_counted])
    record.update_manifest({"slices": {"missing": []}})
    plan = next_round_of(record)
    assert (plan.hosts, plan.collection_rounds) == ([READER, "compute1", "gw1"], [1, 2])
    assert result_of(record) == "incomplete"


def test_a_host_that_is_collected_again_pings_the_peers_of_its_slice(tmp_path):
    fleet_state, _expected = generate.fleet(10, "v5", 1, laid=())
    part = generate.write(fleet_state, tmp_path / "slice")
    hosts = {name: entry for name, entry in part.manifest["hosts"].items() if name != "compute02"}
    shutil.rmtree(part.path / "hosts/compute02")
    part.update_manifest({"kind": "gather", "hosts": hosts})
    part = Record.open(part.path)
    in_slice = plan_probes(Analysis(part)).params["compute01"]["tunnel_peers"]
    merged, _notes = merge({"slice": part}, tmp_path / "merged")
    merged.update_manifest({"kind": "merge"})
    assert plan_probes(Analysis(merged)).params["compute01"]["tunnel_peers"] == in_slice


def test_a_booting_vm_is_no_cause_in_a_record_that_was_collected_for_other_checks(tmp_path):
    record = record_with(tmp_path, NOT_YET)
    record.update_manifest({"options": {"checks": ["zookeeper.disk"]}, "judged_by": {"options": {"checks": []}}})
    diagnosis = Analysis.open(record.path).diagnosis
    assert (diagnosis["verdict"]["outcome"], diagnosis["causes"]) == ("incomplete", [])
    assert any("collected for other checks" in group["reason"] for group in diagnosis["unknown"])
