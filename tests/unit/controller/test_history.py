# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""New causes come before old ones. Edits of a real record represent the runs of several days."""

from __future__ import annotations

import json
import lzma
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from simulator import generate, write

from tests.support.edits import Edit, replaced, unresponsive
from tests.support.nova_edits import OUT_OF_DATAPATH, READER
from tests.support.records import record_with
from tests.unit.controller.test_confirmation import WRONG_NAT


def no_metadata(host: str) -> Edit:
    return replaced(host, "underlay.ip_link", "metadata: <[^>]*>", "metadata: <BROADCAST,MULTICAST>")


OLD = no_metadata("gw1")


def run(directory: Path, day: int, edits: list[Edit], **manifest) -> dict:
    record = Record.open(record_with(directory, edits).path.rename(directory / f"2026-12-{day}T03-00-00"))
    record.update_manifest({"started": f"2026-12-{day}T03:00:00+00:00", **manifest})
    return Analysis(record).save_diagnosis()


def ages(diagnosis: dict) -> list[str]:
    return ["new" if cause["is_new"] else (cause["since"] or "")[8:10] for cause in diagnosis["causes"]]


def test_an_old_outage_stays_ahead_of_a_smaller_new_one(tmp_path):
    assert ages(run(tmp_path, 10, [OLD])) == [""]
    second = run(tmp_path, 11, [OLD, OUT_OF_DATAPATH])
    assert ages(second) == ["10", "new"]
    assert {function["name"]: function["causes"] for function in second["functions"]}["metadata"] == [1, 2]
    assert "seen since 2026-12-10 03:00 UTC" in screen(second) and "ip link set metadata up" in screen(second)
    assert ages(run(tmp_path, 12, [OLD, OUT_OF_DATAPATH])) == ["10", "11"]
    last = run(tmp_path, 13, [OLD])
    assert last["history"] == [f"fixed: {second['causes'][1]['title']}"]
    assert last["verdict"]["exceeded"] and "ip link set metadata up" in screen(last)


def test_a_replay_is_no_part_of_a_live_cloud_s_history(tmp_path):
    live = run(tmp_path, 10, [OLD])
    assert "earlier_causes" not in run(tmp_path, 11, [OUT_OF_DATAPATH], replayed=True)
    assert [cause["title"] for cause in run(tmp_path, 12, [])["earlier_causes"]] == [live["causes"][0]["title"]]


def test_a_fault_that_has_spread_is_new(tmp_path):
    run(tmp_path, 10, [OLD])
    assert ages(run(tmp_path, 11, [OLD, no_metadata("compute1")]))[0] == "new"


def test_what_a_run_could_not_see_is_neither_gone_nor_new(tmp_path):
    run(tmp_path, 10, [OUT_OF_DATAPATH])
    line = run(tmp_path, 11, [unresponsive("compute1")])["history"][0]
    assert line.startswith("not checked again: ") and line.endswith("; compute1 did not respond")
    assert ages(run(tmp_path, 12, [OUT_OF_DATAPATH])) == [""]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "note"),
    [({"causes": [7]}, "is damaged"), ({"counts": None}, "is damaged"), ({"tunnel_zones": ["other"]}, "is of another cloud")],
)
def test_an_unusable_record_is_passed_over(changes, note, tmp_path):
    run(tmp_path, 10, [OLD])
    unusable = run(tmp_path, 11, []) | changes
    (tmp_path / "2026-12-11T03-00-00/diagnosis.json").write_text(json.dumps(unusable))
    diagnosis = run(tmp_path, 12, [OLD])
    assert ages(diagnosis) == ["10"] and note in screen(diagnosis)


@pytest.fixture
def after_older_version(tmp_path: Path) -> Path:
    """Return a directory with a run of day 10 that found OLD, with the diagnosis that the last version with format 2 wrote for it."""
    record = record_with(tmp_path, [OLD])
    record.files.write("diagnosis.json", data=lzma.decompress(Path(__file__).with_name("diagnosis-format-2.json.xz").read_bytes()))
    record.path.rename(tmp_path / "2026-12-10T03-00-00")
    return tmp_path


def test_an_older_format_shows_which_causes_are_new(after_older_version):
    assert ages(run(after_older_version, 11, [OLD, OUT_OF_DATAPATH])) == ["10", "new"]


def test_a_diagnosis_without_a_key_that_was_added_later_is_not_damaged(tmp_path):
    earlier = run(tmp_path, 10, [OLD])
    del earlier["affected_vm_count"]
    (file,) = tmp_path.glob("*/diagnosis.json")
    file.write_text(json.dumps(earlier))
    assert ages(run(tmp_path, 11, [OLD])) == ["10"]


def test_a_cause_in_an_older_format_can_be_fixed(after_older_version):
    assert outcomes(run(after_older_version, 11, [])) == ["fixed"]


def test_a_limited_run_does_not_break_the_chain(tmp_path):
    run(tmp_path, 10, [OLD])
    run(tmp_path, 11, [], left_out=1)
    assert ages(run(tmp_path, 12, [OLD])) == ["10"]


def outcomes(diagnosis: dict) -> list[str]:
    return [cause["reason"] or cause["outcome"] for cause in diagnosis.get("earlier_causes", ())]


WAIVER = {"check": "overlay.*", "host": "compute1", "reason": "known", "until": "2099-01-01"}
TAPS_DOWN = replaced("compute1", "underlay.ip_link", r"(tap[\w-]+: )<[^>]*>", r"\1<BROADCAST,MULTICAST>")
NO_RULES = replaced(READER, "topology.nsdb", "(?s)### Rule.*", "")
NO_LINKS = replaced("gw1", "underlay.ip_link", r"(?s).+", "nonsense")


@pytest.mark.parametrize(
    ("fault", "edits", "manifest", "reason"),
    [
        (OLD, [OLD], {"roles": ["underlay"]}, "leaves out the check"),
        (OLD, [], {"finished": None}, "interrupted"),
        (OLD, [NO_LINKS], {}, ""),
        (OUT_OF_DATAPATH, [OUT_OF_DATAPATH, TAPS_DOWN], {}, "missing, down or unused"),
    ],
    ids=["layers", "interrupted", "unknown", "skipped"],
)
def test_a_cause_is_not_fixed_unless_its_check_passes(fault, edits, manifest, reason, tmp_path):
    run(tmp_path, 10, [fault])
    (cause,) = run(tmp_path, 11, edits, **manifest)["earlier_causes"]
    assert cause["outcome"] == "unchecked" and reason in cause["reason"]


@pytest.mark.parametrize(("day", "expected"), [(11, ["fixed"]), (20, [])])
def test_an_unchecked_cause_stays_open_for_some_days(day, expected, tmp_path):
    run(tmp_path, 10, [OLD], left_out=1)
    run(tmp_path, day, [], roles=["underlay"])
    assert outcomes(run(tmp_path, day + 1, [])) == expected


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"values": {"limit.underlay_time_offset_fail_s": 0.001}}, ["the threshold underlay_time_offset_fail_s has changed"]),
        ({"evidence": [{"host": "gw9", "command_id": "underlay.ip_link"}]}, ["this run leaves out gw9"]),
        ({"values": 7}, []),
    ],
    ids=["threshold", "limit", "damaged"],
)
def test_a_pass_under_other_conditions_is_no_fix(changes, expected, tmp_path):
    diagnosis = run(tmp_path, 10, [OLD])
    diagnosis["causes"][0]["findings"][0].update(changes)
    record = Record.open(tmp_path / "2026-12-10T03-00-00")
    record.write_json("diagnosis.json", diagnosis)
    record.update_manifest({"hosts": {**record.manifest["hosts"], "gw9": {"groups": ["gateway"]}}})
    assert outcomes(run(tmp_path, 11, [])) == expected


@pytest.mark.parametrize(("edits", "outcome"), [([], "fixed"), ([WRONG_NAT, NO_RULES], "unchecked")])
def test_a_virtual_object_is_only_fixed_in_a_whole_snapshot(edits, outcome, tmp_path):
    run(tmp_path, 10, [WRONG_NAT])
    assert {cause["outcome"] for cause in run(tmp_path, 11, edits)["earlier_causes"]} == {outcome}


def test_a_waived_cause_is_not_fixed(tmp_path):
    refused = run(tmp_path, 10, [OUT_OF_DATAPATH], waivers=[WAIVER])["ignored_waivers"][0]
    _before, impact, _after = refused["remedy"].split("`")
    assert outcomes(run(tmp_path, 11, [OUT_OF_DATAPATH], waivers=[WAIVER | yaml.safe_load(f"{{{impact}}}")])) == ["it is waived"]


@pytest.mark.sweep
@pytest.mark.parametrize("fault", ["C02", "S12", "S24", "S27", "S38"])
def test_a_fix_may_change_the_subject(fault, tmp_path):
    def outcomes_on(day: int, *faults: str) -> set[str]:
        fleet_state, _expected = generate.fleet(14, "v5", 1, faults, laid=())
        return set(outcomes(Analysis(write.write(fleet_state, tmp_path / f"2026-12-{day}T03-00-00")).save_diagnosis()))

    assert [outcomes_on(10, fault), outcomes_on(11, fault), outcomes_on(12)] == [set(), set(), {"fixed"}]
