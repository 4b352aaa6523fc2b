# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""metrics.prom has the state of a run, and a series for each alert of an open incident."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import get_args
from unittest.mock import Mock

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis import reports
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import DiagnosisOutcome
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.metrics import MAX_INCIDENT_SERIES, metrics
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.delivery import textfile
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.state import RunState
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from msgspec.structs import replace

from tests.support import ROOT, records
from tests.support.analyses import path_of_day
from tests.support.reports.metric_values import alerts_in, outcome_in, values_of
from tests.support.runs.live_runs import begin, dated, diagnose_live, finish, log_in


@pytest.fixture(scope="module")
def demo(tmp_path_factory: pytest.TempPathFactory) -> Analysis:
    """Return a live run on a real cloud with two causes: an uplink that is down affects six VMs, and an unbound port one of them."""
    record = records.copy("demo-broken", tmp_path_factory.mktemp("demo") / "2027-01-01T04-38-47")
    run = begin(record)
    finish(run)
    return run.analysis


def metrics_of(analysis: Analysis) -> str:
    return metrics(analysis.diagnosis, log_in(analysis.record.path.parent))


def test_the_metrics_give_the_causes_outcome_functions_and_time_of_a_run(demo: Analysis) -> None:
    text = metrics_of(demo)
    assert sorted(values_of("incident_affected_vms", text).values()) == [1, 6]
    assert values_of("causes", text) == {(): 2}
    assert values_of("gaps", text) == {(): 0}
    assert values_of("outcome", text) == {(outcome,): outcome == "faults" for outcome in (*get_args(DiagnosisOutcome), "error")}

    current_states = {labels for labels, value in values_of("function_state", text).items() if value}
    assert current_states == {(function["name"], function["state"]) for function in demo.diagnosis["functions"]}
    collected = datetime.fromisoformat("2027-01-01T04:38:47+00:00")
    assert values_of("evidence_timestamp_seconds", text) == {("live",): collected.timestamp()}


def test_an_incident_has_the_title_and_fix_of_its_cause(demo: Analysis) -> None:
    cause = demo.diagnosis["causes"][0]
    assert any({cause["title"], cause["remedy"]} <= set(labels) for labels in values_of("incident_info", metrics_of(demo)))


def test_hostile_text_stays_inside_its_label(demo: Analysis) -> None:
    log = log_in(demo.record.path.parent)
    hostile = replace(log.incidents[0], title='a"} 1\nforged 1\n\x1b\udcff' + "x" * 5000)
    [labels] = values_of("incident_info", metrics(demo.diagnosis, replace(log, incidents=[hostile])))
    assert max(map(len, labels)) <= 1000
    assert all(label.isprintable() for label in labels)


def test_hundreds_of_incidents_share_one_alert_and_displace_no_older_one(demo: Analysis) -> None:
    log = log_in(demo.record.path.parent)
    warnings = [replace(log.incidents[0], id=f"{number:08}", critical_since=None) for number in range(300)]
    text = metrics(demo.diagnosis, replace(log, incidents=[*warnings, log.incidents[0]]))

    own_alerts = {(incident.id, incident.check, "warning") for incident in warnings[:MAX_INCIDENT_SERIES]}
    shared_alerts = {("more", "", severity, *newest) for severity in ("warning", "critical") for newest in ((), (log.incidents[0].id,))}
    assert alerts_in(text) == own_alerts | shared_alerts
    assert "251 more incidents" in text


def test_beyond_the_cap_a_new_outage_and_one_that_becomes_critical_each_raise_a_new_alert(demo: Analysis) -> None:
    log = log_in(demo.record.path.parent)
    old = [replace(log.incidents[0], id=f"{number:08}") for number in range(MAX_INCIDENT_SERIES + 2)]
    later = old[0].first_seen + timedelta(hours=1)
    warning = replace(old[0], id="0000beef", title="a new fault", first_seen=later, critical_since=None, vm_count=0)
    stages = (old, [*old, warning], [*old, replace(warning, critical_since=later)])
    texts = [metrics(demo.diagnosis, replace(log, incidents=incidents)) for incidents in stages]
    before, opened, escalated = map(alerts_in, texts)
    assert opened - before == {("more", "", "warning", warning.id)}
    assert escalated - opened == {("more", "", "critical", warning.id)}
    assert "The newest: a new fault" in texts[1]


@pytest.mark.parametrize(("other_year", "outcome"), [(2021, "healthy"), (2099, "faults")], ids=["a later run", "a clock set back"])
def test_an_older_run_that_ends_last_does_not_publish(other_year: int, outcome: str, tmp_path: Path) -> None:
    def begun(name: str, year: int) -> RunState:
        return begin(dated(records.copy(name, tmp_path / f"{year}-01-01T00-00-00"), datetime(year, 1, 1, tzinfo=UTC)), tmp_path)

    older, other = begun("demo-broken", 2020), begun("demo-healthy", other_year)
    for run in (other, older):
        textfile.publish(run, finish(run), log_in(tmp_path))
    assert outcome_in((tmp_path / textfile.FILE).read_text()) == outcome


@pytest.mark.parametrize(("collected", "seconds"), [("1970-01-02T00:00:00+00:00", 86400), (None, 0), ("yesterday", 0)])
def test_a_replay_has_the_time_of_its_evidence_or_else_zero(demo: Analysis, collected: str | None, seconds: int) -> None:
    replay = {
        **demo.diagnosis,
        "verdict": {**demo.diagnosis["verdict"], "source": "replay"},
        "times": {**demo.diagnosis["times"], "collected": collected},
    }
    assert values_of("evidence_timestamp_seconds", metrics(replay, None)) == {("replay",): seconds}


def test_a_crash_in_another_report_makes_the_outcome_an_error(demo: Analysis, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reports, "html", Mock(side_effect=ZeroDivisionError))
    assert demo.write_reports()
    assert outcome_in(demo.record.read_text("metrics.prom")) == "error"


def test_the_manual_lists_all_metrics_and_the_example_rules_use_no_others(demo: Analysis) -> None:
    def names_in(text: str) -> set[str]:
        return set(re.findall(r"midonet_diagnosis_\w+", text))

    written = names_in(metrics_of(demo))
    assert names_in((ROOT / "docs/reference/outputs.md").read_text()) == written
    assert names_in((ROOT / "docs/examples/monitoring/midonet.rules.yml").read_text()) <= written


def test_the_example_rules_expect_the_version_that_the_metrics_have(demo: Analysis) -> None:
    rules = (ROOT / "docs/examples/monitoring/midonet.rules.yml").read_text()
    [version] = re.findall(r"midonet_diagnosis_contract_version == (\d+)", rules)
    assert f"\nmidonet_diagnosis_contract_version {version}.0\n" in metrics_of(demo)


def test_an_incident_is_critical_from_its_first_broken_function_until_it_ends(tmp_path: Path) -> None:
    """One ZooKeeper server of three is only lost redundancy. With two, the quorum is lost."""

    def alerts_after(day: int, name: str) -> set[tuple[str, ...]]:
        diagnosis = diagnose_live(records.copy(name, path_of_day(tmp_path, day)))
        return alerts_in(metrics(diagnosis, log_in(tmp_path)))

    [warning] = alerts_after(10, "neutron-zookeeper-one-stopped")
    incident, check, severity = warning
    assert severity == "warning"
    both = {warning, (incident, check, "critical")}
    assert both <= alerts_after(11, "neutron-quorum-lost")
    assert alerts_after(12, "neutron-zookeeper-one-stopped") == both
    assert alerts_after(13, "neutron-healthy") == set()
