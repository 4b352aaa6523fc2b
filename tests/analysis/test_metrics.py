# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cause has one series in metrics.prom, for as long as it may exist. Edits of a real record represent successive runs."""

from __future__ import annotations

import re
import shutil
from datetime import datetime
from pathlib import Path
from typing import Any, get_args
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import reports
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import Outcome
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.metrics import metrics
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import ROOT
from tests.support.analyses import path_of_day, record_of_day
from tests.support.edits import Edit, unresponsive
from tests.support.nova_edits import OUT_OF_DATAPATH, metadata_down_on
from tests.support.records import unpack
from tests.support.reports.metric_values import cause_series, outcome_in, values_of

# ---- one run

UPLINK_DOWN, PORT_UNBOUND = ("underlay.link.admin_up", "gw1"), ("topology.port.bound", "gw1")


@pytest.fixture(scope="module")
def demo(tmp_path_factory: pytest.TempPathFactory) -> Analysis:
    """Return the analysis of a real cloud with two causes: UPLINK_DOWN affects six VMs, and PORT_UNBOUND one of them."""
    return Analysis.open(unpack("demo-broken", tmp_path_factory.mktemp("demo")))


def test_the_metrics_give_the_causes_outcome_functions_and_time_of_a_run(demo: Analysis) -> None:
    text = metrics(demo.diagnosis, {})
    assert cause_series(text) == {UPLINK_DOWN: 6, PORT_UNBOUND: 1}
    assert values_of("causes", text) == {(): 2}
    assert values_of("gaps", text) == {(): 0}
    assert values_of("outcome", text) == {(outcome,): outcome == "faults" for outcome in (*get_args(Outcome), "error")}

    current_states = {labels for labels, value in values_of("function_state", text).items() if value}
    assert current_states == {(function["name"], function["state"]) for function in demo.diagnosis["functions"]}
    collected = datetime.fromisoformat("2027-01-01T04:38:47+00:00")
    assert values_of("evidence_timestamp_seconds", text) == {("live",): collected.timestamp()}


def test_causes_with_equal_labels_share_a_series_that_counts_each_vm_once(demo: Analysis) -> None:
    """The two unbound ports affect different VMs, which add up. The VM of the second uplink cause is among the six of the first."""
    uplink, unbound = demo.diagnosis["causes"]
    another_vm = next(vm for vm in uplink["impact"]["vms"] if vm not in unbound["impact"]["vms"])
    unbound_for_another_vm = {**unbound, "impact": {**unbound["impact"], "vms": [another_vm]}}
    uplink_for_one_of_its_vms = {**unbound, "findings": uplink["findings"]}

    text = metrics({**demo.diagnosis, "causes": [unbound, unbound_for_another_vm, uplink, uplink_for_one_of_its_vms]}, {})
    assert cause_series(text) == {UPLINK_DOWN: 6, PORT_UNBOUND: 2}


@pytest.mark.parametrize(("collected", "seconds"), [("1970-01-02T00:00:00+00:00", 86400), (None, 0), ("yesterday", 0)])
def test_a_replay_has_the_time_of_its_evidence_or_else_zero(demo: Analysis, collected: str | None, seconds: int) -> None:
    replay = {
        **demo.diagnosis,
        "verdict": {**demo.diagnosis["verdict"], "source": "replay"},
        "times": {**demo.diagnosis["times"], "collected": collected},
    }
    assert values_of("evidence_timestamp_seconds", metrics(replay, {})) == {("replay",): seconds}


def test_a_crash_in_another_report_makes_the_outcome_an_error(demo: Analysis, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reports, "html", Mock(side_effect=ZeroDivisionError))
    assert demo.write_reports()
    assert outcome_in(demo.record.read_text("metrics.prom")) == "error"


def test_the_manual_lists_all_metrics_and_the_example_rules_use_no_others(demo: Analysis) -> None:
    def names_in(text: str) -> set[str]:
        return set(re.findall(r"midonet_diagnosis_\w+", text))

    written = names_in(metrics(demo.diagnosis, {}))
    assert names_in((ROOT / "docs/tasks/get-alerts.md").read_text()) == written
    assert names_in((ROOT / "docs/examples/monitoring/midonet.rules.yml").read_text()) <= written


# ---- successive runs

METADATA_DOWN = metadata_down_on("gw1")
METADATA_LABELS = ("agent.metadata.proxy", "gw1")
METADATA_SERIES = (METADATA_LABELS, 2)  # it affects two VMs


def metrics_of_run(directory: Path, day: int, *edits: Edit, **manifest: Any) -> str:
    """Diagnose the healthy cloud with these edits as the run of a day, and return its metrics.prom."""
    analysis = Analysis(record_of_day(directory, day, edits, **manifest))
    analysis.save_diagnosis()
    assert analysis.write_reports() == []
    return analysis.record.read_text("metrics.prom")


def links_not_collected_on(host: str) -> Edit:
    return lambda record: record.forget_outputs(host, ["underlay.ip_link"])


@pytest.fixture(scope="module")
def day_10(tmp_path_factory: pytest.TempPathFactory) -> Record:
    directory = tmp_path_factory.mktemp("day-10")
    assert list(cause_series(metrics_of_run(directory, 10, METADATA_DOWN)).items()) == [METADATA_SERIES]
    return Record.open(path_of_day(directory, 10))


@pytest.fixture
def after_outage(day_10: Record, tmp_path: Path) -> Path:
    """Return a directory with one run, of day 10, whose only series is METADATA_SERIES."""
    shutil.copytree(day_10.path, path_of_day(tmp_path, 10))
    return tmp_path


def test_a_cause_keeps_its_series_until_a_run_can_check_it(after_outage: Path) -> None:
    for day in (11, 15, 16):  # the diagnosis itself forgets it after three days
        assert METADATA_SERIES in cause_series(metrics_of_run(after_outage, day, unresponsive("gw1"))).items()

    fixed = metrics_of_run(after_outage, 17)
    assert outcome_in(fixed) == "healthy"
    assert cause_series(fixed) == {}


def test_an_incomplete_run_ends_the_series_of_only_the_cause_that_it_saw_fixed(tmp_path: Path) -> None:
    two_causes = metrics_of_run(tmp_path, 10, METADATA_DOWN, OUT_OF_DATAPATH)
    assert {host for _check, host in cause_series(two_causes)} == {"gw1", "compute1"}

    blind_on_gw1 = metrics_of_run(tmp_path, 11, links_not_collected_on("gw1"))
    assert outcome_in(blind_on_gw1) == "incomplete"
    assert list(cause_series(blind_on_gw1)) == [METADATA_LABELS]


def test_a_run_of_other_layers_passes_a_series_on_to_the_next_run(after_outage: Path) -> None:
    assert outcome_in(metrics_of_run(after_outage, 11, METADATA_DOWN, roles=["zookeeper", "report"])) == "partial"
    assert METADATA_SERIES in cause_series(metrics_of_run(after_outage, 12, unresponsive("gw1"))).items()


def test_a_waiver_ends_a_series_and_no_incomplete_run_keeps_or_revives_it(after_outage: Path) -> None:
    check, host = METADATA_LABELS
    waiver = {"check": check, "host": host, "reason": "known", "until": "2027-12-31", "accept_impact": True}
    waived = metrics_of_run(after_outage, 11, METADATA_DOWN, links_not_collected_on("compute1"), waivers=[waiver])
    assert outcome_in(waived) == "incomplete"
    assert cause_series(waived) == {}

    assert METADATA_LABELS not in cause_series(metrics_of_run(after_outage, 12, unresponsive("gw1")))


@pytest.mark.parametrize("damaged", ["{{{\n", "midonet_diagnosis_cause_affected_vms 1\n"], ids=["no metrics", "a series without labels"])
def test_damaged_metrics_of_the_previous_run_are_skipped(after_outage: Path, damaged: str) -> None:
    metrics_of_run(after_outage, 11, METADATA_DOWN)
    (path_of_day(after_outage, 11) / "metrics.prom").write_text(damaged)
    assert METADATA_SERIES in cause_series(metrics_of_run(after_outage, 12, unresponsive("gw1"))).items()
