# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An analysis never gives a stale result after its record has changed, and computes again only what depends on the change."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import analysis as analysis_module
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import cache_keys
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.confirmation.rounds import ConfirmationRound
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.vm_names import late_names
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import log_internal_error
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology.model import Owner
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from run_states import state_of

from tests.support.edits import Edit, replaced
from tests.support.nova_edits import OUT_OF_DATAPATH, VM_ID
from tests.support.records import record_with

CHECK = "overlay.datapath.bound_ports"
WAIVER = {"check": CHECK, "host": "compute1", "reason": "being moved", "until": "2999-01-01"}


@pytest.fixture
def record(tmp_path: Path) -> Record:
    """Return a record in which a VM is missing from its datapath. libvirt does not know the VM's name."""
    return record_with(tmp_path / "run", [OUT_OF_DATAPATH, replaced("compute1", "vm.libvirt", r'"name":"[^"]*"', '"name":null')])


def set_first_round(record: Record, *edits: Edit) -> None:
    """Write or replace the record's first confirmation round: the healthy cloud with these edits."""
    scratch = record.path.with_name("prepared")
    [prepared] = record_with(scratch, [], edits).confirmation_rounds()
    shutil.copytree(prepared.path, record.path / "looks/1", dirs_exist_ok=True)
    shutil.rmtree(scratch)


def forget_a_host(record: Record) -> None:
    Record.for_writing(record.path).forget_host_output("compute1")  # workers have their own Record


CHANGES: dict[str, Callable[[Record], object]] = {
    "a host's output": forget_a_host,
    "a confirmation round": set_first_round,
    "a waiver": lambda record: record.update_manifest({"waivers": [WAIVER]}),
    "the layers": lambda record: record.override_manifest({"roles": ["bgp"], "judged_by": {}}),
    "the end of the run": lambda record: record.update_manifest({"finished": None}),
    "the threshold": lambda record: record.update_manifest({"threshold": "never", "judged_by": {}}),
    "an internal error": lambda record: log_internal_error(str(record.path), "collecting", KeyError("mtu")),
    "a VM's name": lambda record: late_names(record).write([Owner(VM_ID, "named-late", None, None)]),
}


@pytest.mark.parametrize("change", CHANGES)
def test_after_a_change_to_the_record_a_run_has_the_diagnosis_of_a_new_analysis(change: str, record: Record) -> None:
    run = state_of(record)
    before = run.analysis.save_diagnosis()

    CHANGES[change](record)
    after = run.analysis.diagnosis

    assert after != before
    (record.path / "findings/checks.json").unlink()  # the new analysis must not reuse the saved findings
    assert after == Analysis(record).diagnosis


def test_a_round_that_was_collected_again_replaces_the_earlier_one(record: Record) -> None:
    """The VM has recovered in the first version of the round, and is still cut off in the second."""
    run = state_of(record)
    set_first_round(record)
    assert run.analysis.diagnosis["verdict"]["outcome"] == "healthy"

    set_first_round(record, OUT_OF_DATAPATH)
    assert run.analysis.diagnosis["verdict"]["outcome"] == "faults"


def test_a_run_evaluates_the_first_collection_once(record: Record) -> None:
    run = state_of(record)
    with mock.patch.object(analysis_module, "evaluate_checks", wraps=analysis_module.evaluate_checks) as evaluate_checks:
        run.analysis.confirmation()
        set_first_round(record, OUT_OF_DATAPATH)
        run.analysis.save_findings()
        record.update_manifest({"finished": "2027-01-01T00:00:00+00:00"})
        run.analysis.save_diagnosis()
        run.analysis.write_reports()
    assert evaluate_checks.call_count == 1


def test_a_run_does_not_read_its_own_findings_back(record: Record) -> None:
    run = state_of(record)
    run.analysis.save_findings()
    findings = run.analysis.findings

    record.update_manifest({"finished": "2027-01-01T00:00:00+00:00"})
    assert run.analysis.findings is findings


def test_a_crash_leaves_no_half_applied_round(record: Record) -> None:
    """The crash happens after the problems have counted the round, and before it has cleared the VM's finding."""
    set_first_round(record)
    analysis = Analysis(record)
    with mock.patch.object(ConfirmationRound, "lacks_data_for", side_effect=KeyError), pytest.raises(KeyError):
        analysis.confirmation()
    assert analysis.diagnosis["verdict"]["outcome"] == "healthy"


def test_findings_that_an_older_version_saved_are_ignored(record: Record) -> None:
    """They may lack a field, such as their state, whose default would then be taken for the truth."""
    with mock.patch.object(cache_keys, "code_version", return_value="older"):
        Analysis(record).save_findings()
    with mock.patch.object(analysis_module, "evaluate_checks", wraps=analysis_module.evaluate_checks) as evaluate_checks:
        assert Analysis.open(record.path).findings.by_role
    evaluate_checks.assert_called_once()


def test_saved_findings_keep_their_state(record: Record) -> None:
    set_first_round(record)
    Analysis(record).save_findings()
    assert [finding.state for finding in Analysis.open(record.path).findings.reported(CHECK)] == ["gone"]


def test_a_later_analysis_uses_the_saved_findings(record: Record) -> None:
    first = Analysis(record).save_diagnosis()
    with mock.patch.object(analysis_module, "evaluate_checks", side_effect=AssertionError):
        assert Analysis.open(record.path).diagnosis == first


def test_saved_findings_that_were_edited_are_ignored(record: Record) -> None:
    first = Analysis(record).save_diagnosis()
    record.write_text("findings/checks.json", record.read_text("findings/checks.json").replace('"fail"', '"info"'))
    assert Analysis.open(record.path).diagnosis == first


def test_an_analysis_that_needs_all_passes_ignores_saved_findings_that_only_count_them(record: Record) -> None:
    Analysis(record).save_findings()
    assert Analysis(record, keeps_passes=True).findings.has_all_passes


def test_the_findings_of_a_quick_analysis_are_not_saved(record: Record) -> None:
    Analysis(record, is_quick=True).save_findings()
    assert "checks.json" not in record.files.names("findings")


def test_findings_are_not_saved_for_a_record_that_has_changed_meanwhile(record: Record) -> None:
    analysis = Analysis(record)
    record.override_manifest({"waivers": [WAIVER]})
    analysis.save_findings()
    assert "checks.json" not in record.files.names("findings")
