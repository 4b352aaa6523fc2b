# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The link to the latest record, archives in place of records, and the analysis of a record of locate or trace."""

from __future__ import annotations

import json
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.archive import pack
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.compression import compress_output
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.names import add_as_newest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.playbooks import playbook_named
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import nova_lookup, options
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.record_dir import last_healthy, latest_record, link_latest
from real_records import archives

from tests.support.runs.replays import replay
from tests.support.runs.runner import EXIT_FAILED, EXIT_OK

TRACE_RECORD = "healthy-trace-bridged"  # a trace between 10.0.0.11 and 10.0.0.12, which passes


@pytest.fixture
def records(tmp_path: Path) -> Path:
    return tmp_path / "records"


def empty_record(records: Path, day: int, **manifest: object) -> Path:
    """Create a record without hosts, of a troubleshoot run on this day of January 2020. `manifest` overrides its fields."""
    time = f"2020-01-0{day}T03:00:00+00:00"
    usual = {"tool": {"name": "midonet.diagnostics"}, "kind": "troubleshoot", "started": time, "finished": time}
    return Record.create(records / f"2020-01-0{day}T03-00-00", usual | manifest).path


def test_analyse_defaults_to_the_latest_record_and_neither_prunes_nor_queries_nova(in_process, records, monkeypatch):
    monkeypatch.setattr(nova_lookup, "fetch_vm_names", Mock(side_effect=AssertionError))
    older, latest = empty_record(records, day=1), empty_record(records, day=2)
    unfinished = empty_record(records, day=3, finished=None)
    link_latest(records, latest)
    ended = in_process.read_record("analyse", {"midonet_keep_records": 1})
    assert ended.code == EXIT_FAILED and older.exists(), ended.output
    assert f"records/{latest.name}, collected 2020-01-02 03:00 UTC" in ended.lines[0] and ended.lines[0].endswith("days ago")
    assert f"a later run has its own record: records/{unfinished.name}" in ended.output


def test_analyse_moves_the_link_only_to_a_newer_record(in_process, records):
    older, latest = empty_record(records, day=1), empty_record(records, day=2)
    newer = empty_record(records, day=3, finished=None)
    link_latest(records, latest)
    in_process.read_record("analyse", {"midonet_record": older.name})
    assert (records / "latest").readlink() == Path(latest.name)
    in_process.read_record("analyse", {"midonet_record": newer.name})
    assert (records / "latest").readlink() == Path(newer.name)


def test_an_older_run_that_ends_last_leaves_the_link_alone_unless_the_clock_was_set_back(records):
    older, later = empty_record(records, day=1), empty_record(records, day=2)
    link_latest(records, later)
    link_latest(records, older)
    assert latest_record(records) == later
    add_as_newest(older)
    link_latest(records, older)
    assert latest_record(records) == older


def test_analyse_keeps_the_reports_of_the_live_run_once_and_out_of_an_anonymised_copy(in_process, records):
    record = Record.open(empty_record(records, day=1))
    live = {"screen.txt": "a fault", "junit.xml": "failed", "diagnosis.json": '{"verdict": {"outcome": "healthy", "scope": ""}}'}
    for name, text in live.items():
        record.write_text(name, text)
    for _time in range(2):
        in_process.read_record("analyse", {})
        assert {name: record.read_text(f"original-{name}") for name in live} == live
        assert all(record.read_text(name) != text for name, text in live.items())
    assert last_healthy(records) == str(record.path)  # so retention goes by the live run's verdict

    in_process.read_record("analyse", {"midonet_anonymise": True})
    [copy] = records.glob("*-anonymised")
    assert not list(copy.glob("original-*"))


def test_compression_updates_the_links_of_a_kept_report(records):
    record = Record.open(empty_record(records, day=1))
    record.files.write("hosts", "gw1", "bgp.evidence", data=b"output")
    record.write_text("original-report.html", '<a href="./hosts/gw1/bgp.evidence">')
    compress_output(record)
    assert record.read_text("original-report.html") == '<a href="./hosts/gw1/bgp.evidence.gz">'


def test_if_the_link_cannot_be_written_the_newest_record_with_a_diagnosis_is_the_latest(records, monkeypatch):
    link_latest(records, empty_record(records, day=1))
    newest_usable = empty_record(records, day=2)
    empty_record(records, day=3, kind="plan")
    empty_record(records, day=4, kind="repair")
    empty_record(records, day=5, kind="compare")
    empty_record(records, day=6, plan={"id": "1"})  # a slice
    monkeypatch.setattr(Path, "symlink_to", Mock(side_effect=PermissionError))
    link_latest(records, newest_usable)
    assert latest_record(records) == newest_usable


@pytest.mark.parametrize("create", [Path.mkdir, Path.touch], ids=["directory", "file"])
def test_a_users_own_entry_named_latest_is_not_replaced_by_the_link(records, create):
    record = empty_record(records, day=1)
    create(records / "latest")
    link_latest(records, record)
    assert (records / "latest").exists() and not (records / "latest").is_symlink()
    assert latest_record(records) == record


def test_the_link_is_not_taken_for_the_last_healthy_record(records):
    record = empty_record(records, day=1)
    (record / "diagnosis.json").write_text(json.dumps({"verdict": {"outcome": "healthy", "scope": ""}}))
    link_latest(records, record)
    assert last_healthy(records) == str(record)


@pytest.mark.parametrize(
    ("kind_of_latest", "variables", "message"),
    [
        ("smoke", {"midonet_before": "records/latest"}, "would be compared with itself"),
        ("smoke", {"midonet_before": "copy.tgz"}, "is not newer than midonet_before"),
        ("smoke", {"midonet_before": "copy.tgz", "midonet_after": "latest"}, "may be copies of one run"),
        ("smoke", {"midonet_before": "copy.tgz", "midonet_after": ""}, "midonet_after is empty"),
        ("smoke", {"midonet_before": "2020-01-01T03-00-00"}, "records/2020-01-02T03-00-00/comparison.html"),  # the only one that runs
        ("trace", {"midonet_before": "2020-01-01T03-00-00"}, "does not cover the fleet"),
    ],
)
def test_compare_uses_the_latest_record_only_if_that_makes_sense(in_process, records, kind_of_latest, variables, message):
    """copy.tgz is an archive of the latest record, which midonet_after defaults to."""
    empty_record(records, day=1)
    pack(empty_record(records, day=2, kind=kind_of_latest), in_process.path / "copy.tgz")
    assert message in in_process.read_record("compare", variables).output


@pytest.mark.parametrize(
    ("playbook", "question"),
    [("locate", "midonet_vm=10.0.0.11"), ("trace", "midonet_from=10.0.0.11 midonet_to=10.0.0.12 midonet_service=tcp/22")],
)
def test_analyse_repeats_the_question_of_locate_or_trace_unless_checks_are_selected(in_process, records, playbook, question):
    replay(in_process, TRACE_RECORD)
    original = in_process.play(playbook, "-e", f"{question} midonet_replay={archives()[TRACE_RECORD]}")
    Record.open(records / "latest").update_manifest({"given": {}})  # the question must not come from the command line
    page = records / f"latest/{playbook}.html"
    original_page, original_verdict = page.read_text(), in_process.result["verdict"]
    page.unlink()

    repeated = in_process.read_record("analyse", {"midonet_vm": "other"})
    assert f"repeating {playbook} with {question}" in repeated.output
    assert (repeated.code, page.read_text(), in_process.result["verdict"]) == (original.code, original_page, original_verdict)

    in_process.read_record("analyse", {"midonet_checks": "underlay.link.admin_up"})
    assert in_process.result["selection"]["checks"] == ["underlay.link.admin_up"]


def test_the_list_of_checks_is_a_result_without_a_record(in_process, records):
    in_process.read_record("list_checks", {"midonet_checks": "zookeeper.disk"})
    assert [(check["id"], check["severity"]) for check in in_process.result["checks"]] == [("zookeeper.disk", "fail")]
    assert not records.exists()


def test_an_archive_is_unpacked_to_a_lasting_place_with_its_report(in_process, records):
    ended = in_process.read_record("analyse", {"midonet_record": str(archives()[TRACE_RECORD])})
    (page,) = records.glob("*/*/trace.html")
    assert ended.code == EXIT_OK and str(page.relative_to(in_process.path)) in ended.output
    assert [path.name for path in records.iterdir()] == ["unpacked"]


@pytest.mark.parametrize("question", [{}, {"midonet_vm": "web", "midonet_service": "{{ 6 }}"}])
def test_a_record_without_a_valid_question_says_so(in_process, records, question):
    empty_record(records, day=1, kind="locate", question=question)
    assert "does not say what was asked" in in_process.read_record("analyse", {}).output


@pytest.mark.parametrize("since", ["90m", "400d", "03:00"])
def test_a_stored_question_is_read_back_unchanged_and_cannot_set_another_option(since):
    locate = playbook_named("locate")
    asked = options.read(options.Options, {"midonet_vm": "web", "midonet_service": "udp/53", "midonet_since": since}, str)
    tampered = {**asked.question_variables(locate), "midonet_fail_on": "never"}
    assert options.Options().with_question(locate, tampered) == asked
