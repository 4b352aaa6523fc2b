# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The series of causes in metrics.prom, for invented diagnoses. tests/analysis/test_metrics.py has those of real records."""

from __future__ import annotations

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis import build
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.verdict import gap, with_tool_errors
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import Diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.metrics import (
    MAX_CAUSE_SERIES,
    CauseLabels,
    metrics,
    parse_cause_series,
)
from msgspec.structs import replace

from tests.support.reports.metric_values import cause_series, values_of
from tests.support.reports.report_cases import finding, healthy_fleet

CHECK = "zookeeper.process"
SERIES_OF_ZK1 = {CauseLabels(CHECK, "zk1"): 0}


def diagnosis_with_causes_on(*hosts_of_causes: list[str]) -> Diagnosis:
    """Return a diagnosis with one cause for each list of hosts."""
    causes = [Cause(description="stopped", findings=tuple(finding(CHECK, host) for host in hosts)) for hosts in hosts_of_causes]
    findings = [root for cause in causes for root in cause.findings]
    return build.diagnosis(replace(healthy_fleet(), causes=causes, findings=findings))


@pytest.mark.parametrize(
    ("hosts", "label"),
    [
        pytest.param(["zk10", "zk2"], "zk2,zk10", id="a few hosts in natural order"),
        pytest.param(["zk1", "zk2", "zk3", "zk4"], "", id="too many to list"),
        pytest.param([""], "", id="the whole fleet"),
        pytest.param(['a"} 1\nup{b="\\'], 'a"} 1 up{b="\\', id="a name cannot inject a series"),
        pytest.param(["\udcff"], "\\xff", id="not UTF-8"),
    ],
)
def test_the_host_label_names_the_hosts_of_a_cause(hosts: list[str], label: str) -> None:
    text = metrics(diagnosis_with_causes_on(hosts), {})
    assert parse_cause_series(text) == {CauseLabels(CHECK, label): 0}


def test_the_number_of_series_is_limited_and_an_existing_series_is_kept_first() -> None:
    cause_count = MAX_CAUSE_SERIES + 5
    diagnosis = diagnosis_with_causes_on(*([f"zk{number}"] for number in range(cause_count)))
    last_host = diagnosis["causes"][-1]["findings"][0]["subject"]["host"]
    assert (CHECK, last_host) not in cause_series(metrics(diagnosis, {}))

    text = metrics(diagnosis, {CauseLabels(CHECK, last_host): 0})  # the previous run had its series
    assert (CHECK, last_host) in cause_series(text)
    assert len(cause_series(text)) == MAX_CAUSE_SERIES
    assert values_of("causes", text) == {(): cause_count}


@pytest.fixture
def unchecked() -> Diagnosis:
    """Return a diagnosis without causes or gaps, which could not check the previous run's cause on zk1."""
    diagnosis = diagnosis_with_causes_on(["zk1"])
    [cause] = diagnosis["causes"]
    return {**diagnosis, "causes": [], "earlier_causes": [{**cause, "outcome": "unchecked"}]}


def test_a_complete_run_ends_the_series_of_an_unchecked_cause(unchecked: Diagnosis) -> None:
    assert not cause_series(metrics(unchecked, SERIES_OF_ZK1))


def test_a_run_that_crashed_keeps_the_series_of_an_unchecked_cause(unchecked: Diagnosis) -> None:
    assert cause_series(metrics(with_tool_errors(unchecked, ["crashed"]), SERIES_OF_ZK1))


def test_a_run_with_a_gap_keeps_the_series_of_an_unchecked_cause_unless_its_host_is_in_maintenance(unchecked: Diagnosis) -> None:
    unchecked["verdict"]["not_checked"] = [gap("silent", ["zk2"], n=1)]
    assert cause_series(metrics(unchecked, SERIES_OF_ZK1))

    unchecked["out_of_service"] = [{"text": "", "hosts": ["zk1"], "suppressed": ["zk1"]}]
    assert not cause_series(metrics(unchecked, SERIES_OF_ZK1))
