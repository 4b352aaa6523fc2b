# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The link to the latest record, archives in place of records, and the analysis of a record of locate or trace."""

from __future__ import annotations

import json
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.archive import pack
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.playbooks import playbook_named
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import nova_lookup, options
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.record_dir import last_healthy, latest_record, link_latest
from real_records import real_records

from tests.playbooks.test_steps import replay

pytestmark = pytest.mark.newest_only

TRACE = real_records()["healthy-trace-bridged"]


@pytest.fixture
def records(tmp_path: Path) -> Path:
    return tmp_path / "records"


def empty_record(records: Path, day: int, **manifest: object) -> Path:
    time = f"2020-01-0{day}T03:00:00+00:00"
    usual = {"tool": {"name": "midonet.diagnostics"}, "kind": "troubleshoot", "started": time, "finished": time}
    return Record.create(records / f"2020-01-0{day}T03-00-00", usual | manifest).path


def test_analyse_defaults_to_the_latest_record_and_is_no_live_run(in_process, records, monkeypatch):
    monkeypatch.setattr(nova_lookup, "fetch_vm_names", Mock(side_effect=AssertionError))
    older, latest = empty_record(records, 1), empty_record(records, 2)
    killed = empty_record(records, 3, finished=None)
    link_latest(records, latest)
    ended = in_process.read_record("analyse", {"midonet_keep_records": 1})
    assert ended.code == 2 and older.exists(), ended.output
    assert f"records/{latest.name}, collected 2020-01-02 03:00 UTC" in ended.lines[0] and ended.lines[0].endswith("days ago")
    assert f"a later run has its own record: records/{killed.name}" in ended.output
    for analysed, target in ((older, latest), (killed, killed)):
        in_process.read_record("analyse", {"midonet_record": analysed.name})
        assert (records / "latest").readlink() == Path(target.name)


def test_without_a_link_the_newest_usable_record_is_the_latest(records, monkeypatch):
    link_latest(records, empty_record(records, 1))
    newest = empty_record(records, 2)
    for day, manifest in enumerate([{"kind": "plan"}, {"kind": "repair"}, {"kind": "compare"}, {"plan": {"id": "1"}}], 3):
        empty_record(records, day, **manifest)
    monkeypatch.setattr(Path, "symlink_to", Mock(side_effect=PermissionError))
    link_latest(records, newest)
    assert latest_record(records) == newest


@pytest.mark.parametrize("create", [Path.mkdir, Path.touch])
def test_the_users_own_latest_is_left_alone(records, create):
    record = empty_record(records, 1)
    create(records / "latest")
    link_latest(records, record)
    assert (records / "latest").exists() and not (records / "latest").is_symlink()
    assert latest_record(records) == record


def test_the_link_is_not_taken_for_the_last_healthy_record(records):
    record = empty_record(records, 1)
    (record / "diagnosis.json").write_text(json.dumps({"verdict": {"outcome": "healthy", "scope": ""}}))
    link_latest(records, record)
    assert last_healthy(records) == str(record)


@pytest.mark.parametrize(
    ("kind", "variables", "said"),
    [
        ("smoke", {"midonet_before": "records/latest"}, "would be compared with itself"),
        ("smoke", {"midonet_before": "copy.tgz"}, "is not newer than midonet_before"),
        ("smoke", {"midonet_before": "copy.tgz", "midonet_after": "latest"}, "may be copies of one run"),
        ("smoke", {"midonet_before": "copy.tgz", "midonet_after": ""}, "midonet_after is empty"),
        ("smoke", {"midonet_before": "2020-01-01T03-00-00"}, "records/2020-01-02T03-00-00/comparison.html"),
        ("trace", {"midonet_before": "2020-01-01T03-00-00"}, "does not cover the fleet"),
    ],
)
def test_compare_with_the_latest_record(in_process, records, kind, variables, said):
    empty_record(records, 1)
    pack(empty_record(records, 2, kind=kind), in_process.path / "copy.tgz")
    assert said in in_process.read_record("compare", variables).output


@pytest.mark.parametrize(
    ("playbook", "question"),
    [("locate", "midonet_vm=10.0.0.11"), ("trace", "midonet_from=10.0.0.11 midonet_to=10.0.0.12 midonet_service=tcp/22")],
)
def test_analyse_repeats_the_question(in_process, records, playbook, question):
    original = replay(in_process, TRACE.unpack(in_process.path), playbook, question, f"midonet_replay={TRACE.archive}")
    Record.open(records / "latest").update_manifest({"given": {}})
    page = records / f"latest/{playbook}.html"
    answer, verdict = page.read_text(), in_process.result["verdict"]
    page.unlink()
    repeated = in_process.read_record("analyse", {"midonet_vm": "other"})
    assert f"repeating {playbook} with {question}" in repeated.output
    assert (repeated.code, page.read_text(), in_process.result["verdict"]) == (original.code, answer, verdict)
    in_process.read_record("analyse", {"midonet_checks": "underlay.link.admin_up"})
    assert in_process.result["selection"]["checks"] == ["underlay.link.admin_up"]


def test_the_list_of_checks_is_a_result_without_a_record(in_process, records):
    in_process.read_record("list_checks", {"midonet_checks": "zookeeper.disk"})
    assert [(check["id"], check["severity"]) for check in in_process.result["checks"]] == [("zookeeper.disk", "fail")]
    assert not records.exists()


def test_an_archive_of_an_older_trace_keeps_its_report(in_process, records):
    ended = in_process.read_record("analyse", {"midonet_record": str(TRACE.archive)})
    (page,) = records.glob("*/*/trace.html")
    assert ended.code == TRACE.exit and str(page.relative_to(in_process.path)) in ended.output
    assert [path.name for path in records.iterdir()] == ["unpacked"]


@pytest.mark.parametrize("question", [{}, {"midonet_vm": "web", "midonet_service": "{{ 6 }}"}])
def test_a_record_without_a_valid_question_says_so(in_process, records, question):
    empty_record(records, 1, kind="locate", question=question)
    assert "does not say what was asked" in in_process.read_record("analyse", {}).output


@pytest.mark.parametrize("since", ["90m", "400d", "03:00"])
def test_a_stored_question_means_the_same_and_sets_no_other_option(since):
    locate = playbook_named("locate")
    asked = options.read(options.Options, {"midonet_vm": "web", "midonet_service": "udp/53", "midonet_since": since}, str)
    assert options.Options().with_question(locate, {**asked.question_variables(locate), "midonet_fail_on": "never"}) == asked
