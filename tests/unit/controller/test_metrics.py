# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cause has one series in metrics.prom, for as long as it may exist. Edits of a real record represent successive runs."""

from __future__ import annotations

import re
import shutil
import subprocess
from datetime import datetime
from pathlib import Path
from typing import Any, get_args
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import reports
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis import build
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.types import Outcome
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.verdict import gap, with_tool_errors
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.metrics import (
    MAX_CAUSE_SERIES,
    CauseLabels,
    metrics,
    parse_cause_series,
)
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace
from prometheus_client.parser import text_string_to_metric_families
from real_records import ROOT

from tests.support.edits import Edit, unresponsive
from tests.support.nova_edits import OUT_OF_DATAPATH
from tests.support.records import record_with, unpack
from tests.support.reports.report_cases import finding, healthy_fleet
from tests.unit.controller.test_history import no_metadata

MONITORING = ROOT / "docs/examples/monitoring"
NO_METADATA = no_metadata("gw1")
needs_promtool = pytest.mark.skipif(not shutil.which("promtool"), reason="needs promtool, from Debian's package prometheus")


def values(text: str, name: str) -> dict[tuple[str, ...], float]:
    """Return a metric's values by the values of its labels."""
    [family] = (family for family in text_string_to_metric_families(text) if family.name == f"midonet_diagnosis_{name}")
    return {tuple(sample.labels.values()): sample.value for sample in family.samples}


def causes(text: str) -> dict[tuple[str, ...], float]:
    return values(text, "cause_affected_vms")


def outcome(text: str) -> str:
    [(name,)] = (labels for labels, value in values(text, "outcome").items() if value)
    return name


def run(directory: Path, day: int, *edits: Edit, **manifest: Any) -> str:
    """Diagnose the edited record as the run of a day, and return its metrics."""
    record = Record.open(record_with(directory, list(edits)).path.rename(directory / f"2026-12-{day}T03-00-00"))
    record.update_manifest({"started": f"2026-12-{day}T03:00:00+00:00", **manifest})
    analysis = Analysis(record)
    analysis.save_diagnosis()
    assert analysis.write_reports() == []
    return record.read_text("metrics.prom")


def diagnosis_of(*hosts_of_causes: list[str]) -> Any:
    """Return a diagnosis with one cause for each list of hosts."""
    found = [
        Cause(description="stopped", findings=tuple(finding("zookeeper.process", host) for host in hosts)) for hosts in hosts_of_causes
    ]
    findings = [root for cause in found for root in cause.findings]
    return build.diagnosis(replace(healthy_fleet(), causes=found, findings=findings))


@pytest.fixture(scope="module")
def demo(tmp_path_factory: pytest.TempPathFactory) -> Analysis:
    return Analysis.open(unpack("demo-broken", tmp_path_factory.mktemp("demo")))


def test_the_metrics_of_a_real_cloud_with_two_faults(demo: Analysis) -> None:
    text = metrics(demo.diagnosis, {})
    assert causes(text) == {("underlay.link.admin_up", "gw1"): 6, ("topology.port.bound", "gw1"): 1}
    assert values(text, "outcome") == {(name,): name == "faults" for name in (*get_args(Outcome), "error")}
    states = {labels for labels, value in values(text, "function_state").items() if value}
    assert states == {(function["name"], function["state"]) for function in demo.diagnosis["functions"]}
    assert (values(text, "causes"), values(text, "gaps")) == ({(): 2}, {(): 0})
    assert values(text, "evidence_timestamp_seconds") == {("live",): datetime.fromisoformat("2027-01-01T04:38:47+00:00").timestamp()}


def test_causes_with_equal_labels_share_a_series_that_counts_each_vm_once(demo: Analysis) -> None:
    uplink, binding = demo.diagnosis["causes"]
    others = [vm for vm in uplink["impact"]["vms"] if vm not in binding["impact"]["vms"]]
    another = {**binding, "impact": {**binding["impact"], "vms": others[:1]}}
    text = metrics({**demo.diagnosis, "causes": [binding, another, uplink, {**binding, "findings": uplink["findings"]}]}, {})
    assert causes(text) == {("underlay.link.admin_up", "gw1"): 6, ("topology.port.bound", "gw1"): 2}


@pytest.mark.parametrize(
    ("hosts", "label"),
    [
        (["zk10", "zk2"], "zk2,zk10"),
        (["zk1", "zk2", "zk3", "zk4"], ""),
        ([""], ""),
        (['a"} 1\nup{b="\\'], 'a"} 1 up{b="\\'),
        (["\udcff"], "\\xff"),
    ],
)
def test_the_host_label(hosts: list[str], label: str) -> None:
    assert parse_cause_series(metrics(diagnosis_of(hosts), {})) == {CauseLabels("zookeeper.process", label): 0}


def test_the_series_are_bounded_and_new_causes_displace_no_old_one() -> None:
    diagnosis = diagnosis_of(*([f"zk{number}"] for number in range(MAX_CAUSE_SERIES + 5)))
    last = diagnosis["causes"][-1]["findings"][0]["subject"]["host"]
    assert ("zookeeper.process", last) not in causes(metrics(diagnosis, {}))
    text = metrics(diagnosis, {CauseLabels("zookeeper.process", last): 0})
    assert ("zookeeper.process", last) in causes(text)
    assert (len(causes(text)), values(text, "causes")) == (MAX_CAUSE_SERIES, {(): MAX_CAUSE_SERIES + 5})


@pytest.mark.slow
def test_a_cause_keeps_its_series_until_a_run_can_check_it(tmp_path: Path) -> None:
    found = causes(run(tmp_path, 10, NO_METADATA))
    assert list(found.values()) == [2]
    for day in (11, 15, 16):  # the diagnosis itself forgets it after three days
        blind = run(tmp_path, day, unresponsive("gw1"))
        assert found.items() <= causes(blind).items()
    fixed = run(tmp_path, 17)
    assert (outcome(fixed), causes(fixed)) == ("healthy", {})


def test_an_incomplete_run_ends_the_series_of_only_the_cause_that_it_saw_fixed(tmp_path: Path) -> None:
    assert {host for _check, host in causes(run(tmp_path, 10, NO_METADATA, OUT_OF_DATAPATH))} == {"gw1", "compute1"}
    blind = run(tmp_path, 11, lambda record: record.forget_outputs("gw1", ["underlay.ip_link"]))
    assert outcome(blind) == "incomplete"
    assert [host for _check, host in causes(blind)] == ["gw1"]


@pytest.mark.slow
def test_a_narrowed_run_passes_a_series_on_to_the_next(tmp_path: Path) -> None:
    found = causes(run(tmp_path, 10, NO_METADATA))
    assert outcome(run(tmp_path, 11, NO_METADATA, roles=["zookeeper", "report"])) == "partial"
    assert found.items() <= causes(run(tmp_path, 12, unresponsive("gw1"))).items()


def test_an_unchecked_cause_outlasts_a_crash_or_a_gap_but_not_maintenance() -> None:
    diagnosis = diagnosis_of(["zk1"])
    [cause] = diagnosis["causes"]
    diagnosis.update(causes=[], earlier_causes=[{**cause, "outcome": "unchecked"}])
    previous = {CauseLabels("zookeeper.process", "zk1"): 0}
    assert not causes(metrics(diagnosis, previous))
    assert causes(metrics(with_tool_errors(diagnosis, ["crashed"]), previous))
    diagnosis["verdict"]["not_checked"] = [gap("silent", ["zk2"], n=1)]
    assert causes(metrics(diagnosis, previous))
    diagnosis["out_of_service"] = [{"text": "", "hosts": ["zk1"], "suppressed": ["zk1"]}]
    assert not causes(metrics(diagnosis, previous))


@pytest.mark.slow
def test_a_waiver_ends_a_series_and_no_incomplete_run_keeps_or_revives_it(tmp_path: Path) -> None:
    [(check, host)] = causes(run(tmp_path, 10, NO_METADATA))
    waiver = {"check": check, "host": host, "reason": "known", "until": "2027-12-31", "accept_impact": True}
    waived = run(tmp_path, 11, NO_METADATA, lambda record: record.forget_outputs("compute1", ["underlay.ip_link"]), waivers=[waiver])
    assert (outcome(waived), causes(waived)) == ("incomplete", {})
    assert (check, host) not in causes(run(tmp_path, 12, unresponsive("gw1")))


@pytest.mark.slow
@pytest.mark.parametrize("damage", ["{{{\n", "midonet_diagnosis_cause_affected_vms 1\n"])
def test_damaged_metrics_of_an_earlier_run_are_passed_over(tmp_path: Path, damage: str) -> None:
    found = causes(run(tmp_path, 10, NO_METADATA))
    run(tmp_path, 11, NO_METADATA)
    (tmp_path / "2026-12-11T03-00-00/metrics.prom").write_text(damage)
    assert found.items() <= causes(run(tmp_path, 12, unresponsive("gw1"))).items()


def test_a_replay_has_the_time_of_its_evidence(demo: Analysis) -> None:
    verdict = {**demo.diagnosis["verdict"], "source": "replay"}
    for collected, seconds in (("1970-01-02T00:00:00+00:00", 86400), (None, 0), ("yesterday", 0)):
        replay = {**demo.diagnosis, "verdict": verdict, "times": {**demo.diagnosis["times"], "collected": collected}}
        assert values(metrics(replay, {}), "evidence_timestamp_seconds") == {("replay",): seconds}


def test_a_crash_in_another_report_is_the_outcome(demo: Analysis, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reports, "html", Mock(side_effect=ZeroDivisionError))
    assert demo.write_reports()
    assert outcome(demo.record.read_text("metrics.prom")) == "error"


def test_the_manual_lists_all_metrics_and_the_rules_use_no_others(demo: Analysis) -> None:
    def names(text: str) -> set[str]:
        return set(re.findall(r"midonet_diagnosis_\w+", text))

    assert names((MONITORING / "midonet.rules.yml").read_text()) <= names(metrics(demo.diagnosis, {}))
    assert names((ROOT / "docs/tasks/get-alerts.md").read_text()) == names(metrics(demo.diagnosis, {}))


@needs_promtool
def test_promtool_accepts_the_metrics_and_the_rules(demo: Analysis) -> None:
    subprocess.run(["promtool", "check", "metrics"], input=metrics(demo.diagnosis, {}), text=True, check=True)
    subprocess.run(["promtool", "check", "rules", "--lint-fatal", "midonet.rules.yml"], cwd=MONITORING, check=True)
    subprocess.run(["promtool", "test", "rules", "midonet.rules.test.yml"], cwd=MONITORING, check=True)
