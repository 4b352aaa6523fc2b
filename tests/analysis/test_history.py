# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A diagnosis says which causes are new, and what became of the earlier ones. Edits of a real record are the runs of several days."""

from __future__ import annotations

import lzma
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis, Diagnosis
from simulator import generate, write

from tests.support.analyses import function_named, path_of_day, record_of_day
from tests.support.edits import ChangeOutput, Edit, replaced, unresponsive
from tests.support.nova_edits import OUT_OF_DATAPATH, READER, WRONG_NAT_RULE, metadata_down_on

METADATA_DOWN = metadata_down_on("gw1")  # affects two VMs
VM_CUT_OFF = OUT_OF_DATAPATH  # affects one, on compute1
FIX_FOR_METADATA = "ip link set metadata up"


class DailyRuns:
    """The runs of one cloud in December 2026, with their records in one directory."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory

    def run(self, day: int, edits: list[Edit], **manifest: Any) -> Diagnosis:
        """Diagnose the healthy cloud with these edits as the run of a day."""
        return Analysis(record_of_day(self.directory, day, edits, **manifest)).save_diagnosis()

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
    shutil.copytree(day_10.path, path_of_day(cloud.directory, 10))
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


# ---- the age of a cause


def test_the_causes_of_a_first_run_have_no_age(day_10):
    assert ages(day_10.stored_diagnosis()) == ["unknown"]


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
    assert line.endswith("; compute1 did not respond")
    assert ages(cloud.run(12, [VM_CUT_OFF])) == ["unknown"]


def test_a_run_with_a_limit_does_not_reset_the_age(metadata_down_on_day_10):
    """The run of day 11 does not find the cause, but it has left out a host."""
    metadata_down_on_day_10.run(11, [], left_out=1)
    assert ages(metadata_down_on_day_10.run(12, [METADATA_DOWN])) == ["since day 10"]


def test_a_replay_is_no_part_of_a_live_clouds_history(metadata_down_on_day_10, day_10):
    replay = metadata_down_on_day_10.run(11, [VM_CUT_OFF], replayed=True)
    assert "earlier_causes" not in replay

    [earlier] = metadata_down_on_day_10.run(12, [])["earlier_causes"]
    assert earlier["title"] == day_10.stored_diagnosis()["causes"][0]["title"]


# ---- earlier diagnoses that are damaged or old


@pytest.mark.parametrize(
    ("changes", "note"),
    [({"causes": [7]}, "is damaged"), ({"counts": None}, "is damaged"), ({"tunnel_zones": ["other"]}, "is of another cloud")],
    ids=["damaged causes", "damaged counts", "another cloud"],
)
def test_an_unusable_earlier_diagnosis_is_skipped_with_a_note(changes, note, metadata_down_on_day_10):
    """The healthy run of day 11 would make the cause new on day 12, if it were not skipped."""
    cloud = metadata_down_on_day_10
    healthy = cloud.run(11, [])
    cloud.record(11).write_json("diagnosis.json", healthy | changes)

    diagnosis = cloud.run(12, [METADATA_DOWN])
    assert ages(diagnosis) == ["since day 10"]
    assert note in screen(diagnosis)


def test_a_diagnosis_without_a_key_that_was_added_later_is_not_damaged(metadata_down_on_day_10):
    record = metadata_down_on_day_10.record(10)
    earlier = record.read_json("diagnosis.json")
    del earlier["affected_vm_count"]
    record.write_json("diagnosis.json", earlier)
    assert ages(metadata_down_on_day_10.run(11, [METADATA_DOWN])) == ["since day 10"]


@pytest.fixture
def day_10_in_format_2(cloud: DailyRuns) -> DailyRuns:
    """Return a cloud whose run of day 10 found METADATA_DOWN, and was diagnosed by the last version that wrote format 2."""
    stored = Path(__file__).with_name("diagnosis-format-2.json.xz").read_bytes()
    record_of_day(cloud.directory, 10, [METADATA_DOWN]).files.write("diagnosis.json", data=lzma.decompress(stored))
    return cloud


def test_a_diagnosis_in_an_older_format_shows_which_causes_are_new(day_10_in_format_2):
    assert ages(day_10_in_format_2.run(11, [METADATA_DOWN, VM_CUT_OFF])) == ["since day 10", "new"]


def test_a_cause_in_an_older_format_can_be_fixed(day_10_in_format_2):
    assert fate_of_earlier_causes(day_10_in_format_2.run(11, [])) == ["fixed"]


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
    [earlier] = cloud.run(11, [VM_CUT_OFF, all_taps_down])["earlier_causes"]
    assert earlier["outcome"] == "unchecked"
    assert "missing, down or unused" in earlier["reason"]


@pytest.mark.parametrize(("day", "expected"), [(11, ["fixed"]), (20, [])], ids=["the next day", "forgotten after ten days"])
def test_an_unchecked_cause_is_followed_up_only_for_some_days(day, expected, cloud):
    cloud.run(10, [METADATA_DOWN], left_out=1)
    cloud.run(day, [], roles=["underlay"])  # does not check metadata
    assert fate_of_earlier_causes(cloud.run(day + 1, [])) == expected


@pytest.mark.parametrize(
    ("earlier_finding", "expected"),
    [
        ({"values": {"limit.underlay_time_offset_fail_s": 0.001}}, ["the threshold underlay_time_offset_fail_s has changed"]),
        ({"evidence": [{"host": "gw9", "command_id": "underlay.ip_link"}]}, ["this run leaves out gw9"]),
        ({"values": 7}, []),
    ],
    ids=["it had another threshold", "it had evidence from another host", "it is damaged"],
)
def test_a_pass_under_other_conditions_is_no_fix(earlier_finding, expected, metadata_down_on_day_10):
    record = metadata_down_on_day_10.record(10)
    earlier = record.read_json("diagnosis.json")
    earlier["causes"][0]["findings"][0].update(earlier_finding)
    record.write_json("diagnosis.json", earlier)
    record.update_manifest({"hosts": {**record.manifest["hosts"], "gw9": {"groups": ["gateway"]}}})

    assert fate_of_earlier_causes(metadata_down_on_day_10.run(11, [])) == expected


@pytest.mark.parametrize(
    ("edits", "outcome"),
    [([], "fixed"), ([WRONG_NAT_RULE, replaced(READER, "topology.nsdb", "(?s)### Rule.*", "")], "unchecked")],
    ids=["a whole snapshot", "a snapshot that ends before the rules"],
)
def test_a_wrong_rule_is_fixed_only_in_a_whole_snapshot(edits, outcome, cloud):
    cloud.run(10, [WRONG_NAT_RULE])
    assert {cause["outcome"] for cause in cloud.run(11, edits)["earlier_causes"]} == {outcome}


def test_a_waived_cause_is_not_fixed(cloud):
    """The first waiver is ignored because it would hide a VM. The second has the keys that the first run suggests."""
    waiver = {"check": "overlay.*", "host": "compute1", "reason": "known", "until": "2099-01-01"}
    [ignored] = cloud.run(10, [VM_CUT_OFF], waivers=[waiver])["ignored_waivers"]
    _before, suggested_keys, _after = ignored["remedy"].split("`")

    accepting = waiver | yaml.safe_load(f"{{{suggested_keys}}}")
    assert fate_of_earlier_causes(cloud.run(11, [VM_CUT_OFF], waivers=[accepting])) == ["it is waived"]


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
        return set(fate_of_earlier_causes(Analysis(write.write(fleet_state, path_of_day(tmp_path, day))).save_diagnosis()))

    broken, _expected = generate.fleet(14, "v5", 1, (fault,), laid=())
    healthy, _expected = generate.fleet(14, "v5", 1, laid=())
    assert run(10, broken) == set()
    assert run(11, broken) == set()
    assert run(12, healthy) == {"fixed"}
