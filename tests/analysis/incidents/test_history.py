# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A diagnosis says which causes are new, and what became of the earlier ones. Edits of a real record are the runs of several days."""

from __future__ import annotations

import shutil
from itertools import permutations
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Subject
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.incidents import Root
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from msgspec.structs import replace
from simulator import generate, simulate, write

from tests.support import records
from tests.support.analyses import function_named, path_of_day, record_of_day
from tests.support.edits import ChangeOutput, Edit, NotInInventory, NovaStates, VmInNova, replaced, unresponsive
from tests.support.nova_edits import (
    CRASHED,
    NO_CARRIER,
    NO_DOMAIN,
    OUT_OF_DATAPATH,
    PORT,
    READER,
    STOPPED,
    TAP,
    VM_ID,
    WRONG_NAT_RULE,
    in_libvirt,
    in_nova,
    metadata_down_on,
    no_tap,
    nodes,
)
from tests.support.runs.live_runs import begin, diagnose_live, edit_roots, finish, log_in, open_incidents

METADATA_DOWN = metadata_down_on("gw1")  # affects two VMs
VM_CUT_OFF = OUT_OF_DATAPATH  # affects one, on compute1
FIX_FOR_METADATA = "ip link set metadata up"


class DailyRuns:
    """The runs of one cloud in December 2026, with their records in one directory."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory

    def run(self, day: int, edits: list[Edit], **manifest: Any) -> Diagnosis:
        """Diagnose the healthy cloud with these edits as the run of a day."""
        return diagnose_live(record_of_day(self.directory, day, edits, **manifest))

    def record(self, day: int) -> Record:
        return Record.open(path_of_day(self.directory, day))


@pytest.fixture
def cloud(tmp_path: Path) -> DailyRuns:
    """Return a cloud without earlier runs."""
    return DailyRuns(tmp_path)


@pytest.fixture(scope="module")
def day_10(tmp_path_factory: pytest.TempPathFactory) -> Record:
    """Return the diagnosed record of a first run, on day 10, that found METADATA_DOWN."""
    cloud = DailyRuns(tmp_path_factory.mktemp("day-10"))
    cloud.run(10, [METADATA_DOWN])
    return cloud.record(10)


@pytest.fixture
def metadata_down_on_day_10(day_10: Record, cloud: DailyRuns) -> DailyRuns:
    """Return a cloud whose only run so far, on day 10, found METADATA_DOWN."""
    shutil.copytree(day_10.path.parent, cloud.directory, dirs_exist_ok=True)
    return cloud


def ages(diagnosis: Diagnosis) -> list[str]:
    """Return the age of each cause: "new", "since day 10", or "unknown"."""

    def age(cause: dict[str, Any]) -> str:
        if cause["is_new"]:
            return "new"
        return f"since day {cause['since'][8:10]}" if cause["since"] else "unknown"

    return list(map(age, diagnosis["causes"]))


def fate_of_earlier_causes(diagnosis: Diagnosis) -> list[str]:
    """Return for each earlier cause that is gone "fixed", or the reason why it does not count as fixed."""
    return [cause["reason"] or cause["outcome"] for cause in diagnosis.get("earlier_causes", ())]


def endings(cloud: DailyRuns) -> list[str]:
    return [incident.ending or "open" for incident in log_in(cloud.directory).incidents]


# ---- the age of a cause


def test_the_causes_of_a_first_run_have_no_age(day_10):
    assert ages(day_10.read_json("diagnosis.json")) == ["unknown"]


def test_an_old_outage_stays_ahead_of_a_smaller_new_one_until_that_is_fixed(metadata_down_on_day_10):
    cloud = metadata_down_on_day_10
    day_11 = cloud.run(11, [METADATA_DOWN, VM_CUT_OFF])
    assert ages(day_11) == ["since day 10", "new"]
    assert function_named("metadata", day_11)["causes"] == [1, 2]  # the VM that is cut off has no metadata either
    assert "seen since 2026-12-10 03:00 UTC" in screen(day_11)
    assert FIX_FOR_METADATA in screen(day_11)

    assert ages(cloud.run(12, [METADATA_DOWN, VM_CUT_OFF])) == ["since day 10", "since day 11"]

    day_13 = cloud.run(13, [METADATA_DOWN])
    assert day_13["history"] == [f"fixed: {day_11['causes'][1]['title']}"]
    assert day_13["verdict"]["exceeded"]
    assert FIX_FOR_METADATA in screen(day_13)


def test_a_fault_that_has_spread_to_another_host_is_new(metadata_down_on_day_10):
    diagnosis = metadata_down_on_day_10.run(11, [METADATA_DOWN, metadata_down_on("compute1")])
    assert ages(diagnosis)[0] == "new"


def test_a_cause_on_a_host_that_missed_a_run_is_neither_fixed_nor_new_afterwards(cloud):
    cloud.run(10, [VM_CUT_OFF])
    line = cloud.run(11, [unresponsive("compute1")])["history"][0]
    assert line.startswith("not checked again: ")
    assert line.endswith("; compute1 did not respond; last seen 23 hours ago")
    assert ages(cloud.run(12, [VM_CUT_OFF])) == ["since day 10"]


def test_a_run_with_a_limit_does_not_reset_the_age(metadata_down_on_day_10):
    metadata_down_on_day_10.run(11, [NotInInventory(["gw1"])], left_out=1)
    assert ages(metadata_down_on_day_10.run(12, [METADATA_DOWN])) == ["since day 10"]


def test_a_later_analysis_gives_the_diagnosis_of_the_run_and_changes_no_incident(metadata_down_on_day_10):
    cloud = metadata_down_on_day_10
    day_11 = cloud.run(11, [VM_CUT_OFF])
    cloud.run(12, [METADATA_DOWN])
    log = log_in(cloud.directory)
    shutil.rmtree(cloud.record(11).path / "findings")

    assert Analysis(cloud.record(11)).save_diagnosis() == day_11
    assert log_in(cloud.directory) == log


# ---- when an earlier cause counts as fixed


@pytest.mark.parametrize(
    ("edits", "manifest", "reason"),
    [
        pytest.param([METADATA_DOWN], {"roles": ["underlay"]}, "leaves out the check", id="another layer"),
        pytest.param([], {"finished": None}, "interrupted", id="interrupted"),
        pytest.param([ChangeOutput(hosts=["gw1"], command="underlay.ip_link", stdout="nonsense")], {}, "", id="unreadable evidence"),
    ],
)
def test_a_cause_is_not_fixed_if_its_check_did_not_run(edits, manifest, reason, metadata_down_on_day_10):
    [earlier] = metadata_down_on_day_10.run(11, edits, **manifest)["earlier_causes"]
    assert earlier["outcome"] == "unchecked"
    assert reason in earlier["reason"]


def test_a_cause_is_not_fixed_if_its_check_now_skips_the_subject(cloud):
    """The check of the datapath's ports skips a tap that is down."""
    all_taps_down = replaced("compute1", "underlay.ip_link", r"(tap[\w-]+: )<[^>]*>", r"\1<BROADCAST,MULTICAST>")
    cloud.run(10, [VM_CUT_OFF])
    cloud.run(11, [VM_CUT_OFF, all_taps_down])
    first = open_incidents(cloud.directory)[0]
    assert (first.first_seen.day, first.roots[0].check) == (10, "overlay.datapath.bound_ports")


def test_an_unchecked_cause_is_followed_up_however_long_it_takes(metadata_down_on_day_10):
    metadata_down_on_day_10.run(20, [], roles=["underlay"])  # does not check metadata
    assert fate_of_earlier_causes(metadata_down_on_day_10.run(30, [])) == ["fixed"]


@pytest.mark.parametrize(
    ("changes", "manifest", "reason", "ending"),
    [
        ({"thresholds": {"underlay_time_offset_fail_s": 0.001}}, {}, "the threshold underlay_time_offset_fail_s has changed", "suppressed"),
        ({"check": "site.removed"}, {}, "the check site.removed no longer exists", "suppressed"),
        ({"hosts": ("gw1", "gw9")}, {"left_out": 1}, "this run leaves out gw9", "open"),
        ({"hosts": ("gw1", "gw9")}, {}, "fixed", "fixed"),
    ],
    ids=["another threshold", "a check that was removed", "evidence of a host that is left out", "evidence of a host that was removed"],
)
def test_a_pass_counts_only_under_the_same_conditions(changes, manifest, reason, ending, metadata_down_on_day_10):
    cloud = metadata_down_on_day_10
    edit_roots(cloud.directory, lambda root: replace(root, **changes))
    assert fate_of_earlier_causes(cloud.run(11, [], **manifest)) == [reason]
    assert endings(cloud) == [ending]


@pytest.mark.parametrize(
    ("edits", "outcome"),
    [([], "fixed"), ([WRONG_NAT_RULE, replaced(READER, "topology.nsdb", "(?s)### Rule.*", "")], "unchecked")],
    ids=["a whole snapshot", "a snapshot that ends before the rules"],
)
def test_a_wrong_rule_is_fixed_only_in_a_whole_snapshot(edits, outcome, cloud):
    cloud.run(10, [WRONG_NAT_RULE])
    assert {cause["outcome"] for cause in cloud.run(11, edits)["earlier_causes"]} == {outcome}


def test_a_waived_cause_is_suppressed_and_not_fixed(cloud):
    """The first waiver is ignored because it would hide a VM. The second has the keys that the first run suggests."""
    waiver = {"check": "overlay.*", "host": "compute1", "reason": "known", "until": "2099-01-01"}
    [ignored] = cloud.run(10, [VM_CUT_OFF], waivers=[waiver])["ignored_waivers"]
    _before, suggested_keys, _after = ignored["remedy"].split("`")

    accepting = waiver | yaml.safe_load(f"{{{suggested_keys}}}")
    assert fate_of_earlier_causes(cloud.run(11, [VM_CUT_OFF], waivers=[accepting])) == ["it is waived"]
    assert endings(cloud) == ["suppressed"]


@pytest.mark.parametrize(
    "fault",
    [
        pytest.param("C02", id="dropped tunnel packets and a wrong AS number"),
        pytest.param("S12", id="a duplicate tunnel address"),
        pytest.param("S24", id="a wrong address in the tunnel zone"),
        pytest.param("S27", id="a duplicate host ID"),
        pytest.param("S38", id="too few ZooKeeper connections"),
    ],
)
def test_a_cause_is_fixed_even_if_the_fix_changes_the_subject_of_its_check(fault, tmp_path):
    """The fault lasts for two days, in which no cause is gone, and is fixed on the third."""

    def run(day: int, fleet_state) -> set[str]:
        return set(fate_of_earlier_causes(diagnose_live(write.write(fleet_state, path_of_day(tmp_path, day)))))

    broken, _expected = generate.fleet(14, "v5", 1, (fault,), laid=())
    healthy, _expected = generate.fleet(14, "v5", 1, laid=())
    assert run(10, broken) == set()
    assert run(11, broken) == set()
    assert run(12, healthy) == {"fixed"}


# ---- faults that spread, idle or lose their subject


def test_a_fault_that_spreads_stays_one_incident_until_its_last_host_is_seen_fixed(tmp_path):
    def hosts_by_incident() -> dict[str, set[str]]:
        return {incident.id: {root.subject.host for root in incident.roots} for incident in open_incidents(tmp_path)}

    run_generated(("S25",) * 2, 10, tmp_path)
    [incident] = (incident for incident, hosts in hosts_by_incident().items() if hosts == {"compute04"})
    run_generated(("S25",) * 4, 11, tmp_path)
    assert hosts_by_incident()[incident] == {"compute01", "compute04"}

    run_generated((), 12, tmp_path, unresponsive("compute04"))
    assert hosts_by_incident()[incident] == {"compute04"}


def run_recorded(name: str, day: int, directory: Path) -> Diagnosis:
    return diagnose_live(records.copy(name, path_of_day(directory, day)))


def test_a_broken_tunnel_stays_open_while_it_is_idle_and_ends_with_the_second_run_that_sees_it_work(cloud):
    run_recorded("ha-tunnel-to-one-gateway", 10, cloud.directory)
    for day in (11, 12):  # in these, compute1 and gw2 exchange no traffic
        run_recorded("ha-bgp-session-down", day, cloud.directory)
    assert endings(cloud) == ["open", "open"]

    assert run_recorded("ha-healthy", 13, cloud.directory)["history"][0].startswith("not seen this time: ")
    assert endings(cloud) == ["open", "fixed"]
    assert run_recorded("ha-healthy", 14, cloud.directory)["history"][0].startswith("not seen in two runs: ")
    assert endings(cloud) == ["unseen", "fixed"]


def test_a_second_broken_tunnel_of_the_same_gateway_is_an_incident_of_its_own(cloud):
    run_recorded("ha-tunnel-between-gateways", 10, cloud.directory)
    run_recorded("ha-tunnel-to-one-gateway", 11, cloud.directory)
    assert len(endings(cloud)) == 2


def test_a_tunnel_ends_within_two_runs_although_another_of_the_same_gateway_breaks(cloud):
    for day, name in enumerate(["ha-tunnel-to-one-gateway", "ha-tunnel-between-gateways", "ha-tunnel-between-gateways"], 10):
        run_recorded(name, day, cloud.directory)
    assert endings(cloud) == ["unseen", "open"]


def test_another_fault_of_the_same_vm_is_an_incident_of_its_own(cloud):
    cloud.run(10, [VM_CUT_OFF])
    cloud.run(11, [nodes({"kind": "Port", "id": PORT, "set": {"admin_state_up": False}})])
    assert endings(cloud)[:2] == ["fixed", "open"]


def test_an_incident_keeps_its_title_while_only_the_measured_figures_change(cloud):
    def lose(count: int) -> list[Edit]:
        return [ChangeOutput(hosts=["compute1"], command="underlay.ping", lost_pings={"192.0.2.21": count})]

    [first] = cloud.run(10, lose(12))["causes"]
    [second] = cloud.run(11, lose(15))["causes"]
    [incident] = open_incidents(cloud.directory)
    assert incident.title == first["title"] != second["title"]


def test_the_title_of_an_incident_has_no_age(tmp_path):
    [cause] = diagnose_live(records.copy("ha-agent-stopped", path_of_day(tmp_path, 10)))["causes"]
    [incident] = open_incidents(tmp_path)
    assert cause["title"] == f"{incident.title} 3 min ago"


def test_a_lossy_host_keeps_its_incident_although_other_paths_show_the_loss(cloud):
    """The roots of the first run are moved to paths that the second does not probe."""
    lossy, _expected = generate.fleet(14, "v5", 2, ("S11",), laid=())
    [cause] = diagnose_live(write.write(lossy, path_of_day(cloud.directory, 10)))["causes"]
    assert cause["grouped_by"] == "host"
    edit_roots(cloud.directory, lambda root: replace(root, subject=replace(root.subject, peer="zk1")))
    diagnose_live(write.write(lossy, path_of_day(cloud.directory, 11)))
    assert endings(cloud) == ["open"]


def test_the_path_of_an_open_incident_is_probed_although_the_sample_leaves_it_out(tmp_path):
    def probed_paths(day: int) -> set[tuple[str, str]]:
        run = begin(records.copy("fabric-probed-lost-route", path_of_day(tmp_path, day)))
        finish(run)
        plan = run.analysis.facts.fleet_facts["path_probe_plan"]
        host_of = {prober.address: prober.host for prober in plan}
        return {(prober.host, host_of[peer]) for prober in plan for peer in prober.peers}

    sample = probed_paths(10)
    senders = sorted({host for host, _peer in sample})
    host, peer = next(path for path in permutations(senders, 2) if path not in sample)
    edit_roots(tmp_path, lambda root: replace(root, subject=Subject("pair", host, peer=peer)))
    assert (host, peer) in probed_paths(11)


def test_a_loss_that_returns_after_one_clean_run_needs_two_more(cloud):
    for day, name in enumerate(["ha-tunnel-to-one-gateway", "ha-healthy"] * 2, 10):
        run_recorded(name, day, cloud.directory)
    assert endings(cloud) == ["open"]


@pytest.mark.parametrize(
    ("name", "edits", "manifest"),
    [
        pytest.param("demo-broken", [], {"roles": ["bgp", "report"]}, id="a symptom in another layer"),
        pytest.param("ha-quorum-lost", [NotInInventory(["192.0.2.31", "192.0.2.32", "192.0.2.33"])], {"left_out": 3}, id="on other hosts"),
        pytest.param("ha-bgp-session-down", [NotInInventory(["gw2"])], {"left_out": 1}, id="without the second gateway"),
        pytest.param("ha-bgp-session-down", [NotInInventory(["gw1"])], {"left_out": 1}, id="without the first gateway"),
    ],
)
def test_a_narrowed_run_on_a_known_fault_opens_no_second_incident_and_changes_no_severity(name, edits, manifest, tmp_path):
    def summary() -> list[tuple[Any, ...]]:
        return [(incident.id, incident.title, incident.critical_since) for incident in open_incidents(tmp_path)]

    run_recorded(name, 10, tmp_path)
    before = summary()
    narrowed = records.copy(name, path_of_day(tmp_path, 11))
    for edit in edits:
        edit(narrowed)
    narrowed.update_manifest(manifest)
    diagnose_live(Record.open(narrowed.path))
    assert summary() == before


def test_a_narrowed_run_opens_an_incident_for_a_fault_of_its_own(metadata_down_on_day_10):
    metadata_down_on_day_10.run(11, [NotInInventory(["gw1"]), VM_CUT_OFF], left_out=1)
    assert endings(metadata_down_on_day_10) == ["open", "open"]


def run_generated(faults: tuple[str, ...], day: int, directory: Path, *edits: Edit, **manifest: Any) -> Diagnosis:
    record = write.write(generate.fleet(14, "v5", 3, faults, laid=())[0], path_of_day(directory, day))
    for edit in edits:
        edit(record)
    record.update_manifest(manifest)
    return diagnose_live(Record.open(record.path))


def test_a_comparison_that_passes_for_lack_of_hosts_is_no_fix(cloud):
    """zk3 has the myid of zk1."""
    run_generated(("S36",), 10, cloud.directory)
    run_generated(("S36",), 11, cloud.directory, unresponsive("zk1"))
    run_generated(("S36",), 12, cloud.directory, NotInInventory(["zk1", "zk2"]), left_out=2)
    assert endings(cloud) == ["open"]


def test_a_comparison_confirms_a_fix_although_one_of_many_hosts_is_silent(cloud):
    run_generated(("S09",), 10, cloud.directory)
    run_generated((), 11, cloud.directory, unresponsive("compute01"))
    assert endings(cloud)[0] == "fixed"


@pytest.mark.parametrize("blind_spot", [unresponsive("compute03"), NotInInventory(["compute03"])], ids=["silent", "not in the inventory"])
def test_an_incident_goes_on_when_its_true_cause_comes_into_view(blind_spot, cloud):
    run_generated(("S25",), 10, cloud.directory, blind_spot)
    [first] = open_incidents(cloud.directory)
    [cause] = run_generated(("S25",), 11, cloud.directory)["causes"]
    title = f"{first.title}; later: {cause['title']}"
    assert [(incident.id, incident.title) for incident in open_incidents(cloud.directory)] == [(first.id, title)]
    run_generated((), 12, cloud.directory)
    assert endings(cloud) == ["fixed"]


def test_an_incident_goes_on_while_a_symptom_outlasts_its_cause(cloud):
    """The root is moved to a healthy host, where it passes. Then the former symptom is the cause: NSDB shows a dead agent."""
    run_generated(("S25",), 10, cloud.directory)
    edit_roots(cloud.directory, lambda root: replace(root, subject=replace(root.subject, host="compute01"), hosts=("compute01",)))
    [cause] = run_generated(("S25",), 11, cloud.directory, unresponsive("compute03"))["causes"]
    [incident] = log_in(cloud.directory).incidents
    assert incident.title == f"the agent (Midolman) is not running on compute03 (fixed); later: {cause['title']}"
    assert incident.ended is None


def test_a_host_that_dies_gets_its_own_incident_although_one_of_its_vms_has_one(cloud):
    [tap] = run_generated(("S52",), 10, cloud.directory)["causes"]
    host = tap["findings"][0]["subject"]["host"]
    fleet, _expected = generate.fleet(14, "v5", 3, ("S52",), laid=())
    fleet.fleet.hosts[host].powered = False
    diagnose_live(write.write(simulate.fleet_state(fleet.fleet), path_of_day(cloud.directory, 11)))
    assert endings(cloud) == ["open", "open"]


def test_causes_with_the_same_subject_share_an_incident_that_counts_them(cloud):
    run_recorded("router-ports-without-addresses", 10, cloud.directory)
    assert [incident.title.endswith("; and 1 more cause") for incident in open_incidents(cloud.directory)] == [False, True]


@pytest.mark.parametrize(
    ("fault", "left_out", "group", "is_critical"),
    [
        pytest.param("S34", ["zk1", "zk3"], "zookeeper", False, id="one server, without the others"),
        pytest.param("S43", ["gw2"], "gateway", False, id="one gateway, without the other"),
        pytest.param("S35", ["compute01"], "compute", True, id="a lost quorum, without a compute host"),
    ],
)
def test_a_run_with_a_limit_calls_a_function_broken_only_if_it_has_seen_all_that_provide_it(fault, left_out, group, is_critical, tmp_path):
    diagnosis = run_generated((fault,), 10, tmp_path, NotInInventory(left_out), left_out=len(left_out), groups_left_out=[group])
    assert any(function["state"] == "broken" for function in diagnosis["functions"]) == is_critical
    assert [bool(incident.critical_since) for incident in open_incidents(tmp_path)] == [is_critical]


def test_a_run_whose_evidence_is_older_than_an_incident_does_not_call_it_fixed(metadata_down_on_day_10):
    overlapping = record_of_day(metadata_down_on_day_10.directory, 11, [], finished="2026-12-10T03:30:00+00:00")
    overlapping.update_manifest({"started": "2026-12-10T02:59:00+00:00"})
    assert fate_of_earlier_causes(finish(begin(overlapping))) == ["another run has found it since this one began"]
    assert endings(metadata_down_on_day_10) == ["open"]


VM_DELETED = [nodes({"kind": "Port", "id": PORT, "remove": True}), no_tap(), NO_DOMAIN, OUT_OF_DATAPATH]


@pytest.mark.parametrize(
    ("edits", "ending"),
    [(VM_DELETED, "gone"), ([*VM_DELETED, replaced(READER, "topology.nsdb", "(?s)### Rule.*", "")], "open")],
    ids=["a whole snapshot", "a snapshot that was cut off"],
)
def test_the_incident_of_a_deleted_vm_ends_if_nsdb_shows_that(edits, ending, cloud):
    cloud.run(10, [VM_CUT_OFF])
    cloud.run(11, edits)
    assert endings(cloud)[0] == ending


def test_a_host_that_has_left_the_inventory_keeps_its_incident_while_nsdb_has_its_agent(metadata_down_on_day_10):
    cloud = metadata_down_on_day_10
    assert fate_of_earlier_causes(cloud.run(11, [NotInInventory(["gw1"])])) == ["this run leaves out gw1"]

    agent_id = log_in(cloud.directory).cloud.hosts["gw1"].agent_id
    cloud.run(12, [NotInInventory(["gw1"]), nodes({"kind": "Host", "id": agent_id, "remove": True})])
    assert endings(cloud)[0] == "gone"


# ---- only the good state ends an incident

PAUSED = in_libvirt('"status":"paused","reason":"user"')
VM_CRASHED = [CRASHED, no_tap(), OUT_OF_DATAPATH]
VM_STOPPED = [STOPPED, no_tap(), OUT_OF_DATAPATH]
BY_ITS_OWNER = NovaStates({VM_ID: VmInNova("SHUTOFF", host="compute1", unchanged_s=60, stopped_by="user")})


@pytest.mark.parametrize(
    ("fault", "while_it_lasts", "cure", "ending"),
    [
        pytest.param([PAUSED], [[PAUSED]], [], "fixed", id="Nova falls silent, and then the VM runs"),
        pytest.param([PAUSED], [], [PAUSED, in_nova("PAUSED")], "gone", id="its owner pauses it"),
        pytest.param(
            VM_CRASHED,
            [[*VM_CRASHED, in_nova("SHUTOFF", unchanged_s=90_000)], [*VM_STOPPED, in_nova("ACTIVE", task="powering-off")]],
            [*VM_STOPPED, BY_ITS_OWNER],
            "gone",
            id="a day passes, and then its owner stops it",
        ),
        pytest.param(VM_CRASHED, [], [NO_DOMAIN, no_tap(), OUT_OF_DATAPATH, in_nova("DELETED")], "gone", id="deleted, but not its port"),
    ],
)
def test_the_incident_of_a_vm_lasts_until_it_runs_or_its_owner_stops_it(fault, while_it_lasts, cure, ending, cloud):
    cloud.run(10, [*fault, in_nova("ACTIVE", unchanged_s=600)])
    for day, edits in enumerate(while_it_lasts, 11):
        assert cloud.run(day, edits)["causes"] == []
        assert endings(cloud) == ["open"]
    cloud.run(20, cure)
    assert endings(cloud) == [ending]


def test_a_finding_that_has_become_a_note_ends_nothing(cloud):
    """The BGP session that is down is then shut down, which is no fault by itself."""
    run_recorded("ha-bgp-session-down", 10, cloud.directory)
    record = records.copy("ha-bgp-session-down", path_of_day(cloud.directory, 11))
    replaced("gw2", "bgp.summary", "Active", "Idle (Admin)")(record)
    [reason] = fate_of_earlier_causes(diagnose_live(Record.open(record.path)))
    assert reason.startswith("its check has not passed")
    run_recorded("ha-healthy", 12, cloud.directory)
    assert endings(cloud) == ["fixed"]


def test_a_loss_does_not_end_while_there_are_no_packets_to_lose(cloud):
    cloud.run(10, [replaced("gw1", "overlay.datapath", "Lost   0", "Lost   50", rounds=[2])])
    idle = replaced("gw1", "overlay.datapath", "Misses 194", "Misses 143", rounds=[2])
    assert fate_of_earlier_causes(cloud.run(11, [idle])) == ["no packet was seen that could have been lost"]
    for day in (12, 13):
        cloud.run(day, [])
    assert endings(cloud) == ["unseen"]


@pytest.mark.parametrize(("edits", "ending"), [([], "gone"), ([NO_DOMAIN, NO_CARRIER], "open")], ids=["no problem", "a warning"])
def test_a_subject_is_not_gone_beside_a_problem_that_may_hide_it(edits, ending, metadata_down_on_day_10):
    cloud = metadata_down_on_day_10
    edit_roots(cloud.directory, lambda _root: Root("vm.tap.mtu", Subject("link", "compute1", "tap9"), ("compute1",)))
    assert cloud.run(11, edits)["causes"] == []
    assert endings(cloud) == [ending]


def test_a_note_about_something_else_does_not_keep_an_incident_open(cloud):
    """The port is bound to a tap with an unusual name, which is missing at first."""
    rebound = nodes({"kind": "Port", "id": PORT, "set": {"interface_name": "tap7"}})
    cloud.run(10, [rebound])
    assert "vm.tap.name" in [root.check for root in open_incidents(cloud.directory)[0].roots]
    renamed = [replaced("compute1", command, TAP, "tap7") for command in ("underlay.ip_link", "overlay.datapath", "vm.libvirt")]
    cloud.run(11, [rebound, *renamed])
    assert endings(cloud)[0] == "fixed"


def test_a_weaker_finding_neither_replaces_the_fix_of_an_incident_nor_is_new(cloud):
    """The agent is stopped. Once its host is silent too, only NSDB shows that it is not alive."""
    run_generated(("S25",), 10, cloud.directory)
    [known] = open_incidents(cloud.directory)
    for day in (11, 12):
        diagnosis = run_generated(("S25",), day, cloud.directory, unresponsive("compute03"))
        assert ages(diagnosis) == ["since day 10"]
        assert diagnosis["history"][0].startswith(f"not checked again: {known.title}")
        [incident] = open_incidents(cloud.directory)
        assert (incident.title, incident.fix, incident.reason) == (known.title, known.fix, "compute03 did not respond")
    run_generated((), 13, cloud.directory)
    assert endings(cloud) == ["fixed"]


@pytest.mark.parametrize(("manifest", "expected"), [({}, []), ({"watch_s": 120}, ["open"])], ids=["a plain run", "a watch"])
def test_an_older_run_that_ends_last_opens_no_incident_unless_it_could_see_more(manifest, expected, cloud):
    older = begin(record_of_day(cloud.directory, 10, [METADATA_DOWN], **manifest))
    cloud.run(11, [])
    finish(older)
    assert endings(cloud) == expected


def test_a_run_is_not_overtaken_by_one_from_before_the_clock_was_set_back(cloud):
    finish(begin(record_of_day(cloud.directory, 10, [], started="2099-01-01T00:00:00+00:00", finished="2099-01-01T00:01:00+00:00")))
    cloud.run(11, [METADATA_DOWN])
    assert endings(cloud) == ["open"]
