# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test an operator's checks with edges, traits, label, proof and rate, from their file to the reports on the demo record."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Any

import jsonschema
import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.diagnosis import Diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

from tests.support import TESTS

pytestmark = pytest.mark.representative

# In this record, a link has no carrier, and the disk of a ZooKeeper server is full.
DEMO = TESTS / "inventories/demo-record"
OWN_CHECKS = """
report:
  proof: {output: underlay.filesystems}
checks:
  - id: site.quota
    asserts: ZooKeeper stays within its quota.
    subjects: facts.filesystems
    subject: {kind: filesystem, name: mount}
    where: mount == '/var/lib/zookeeper'
    fails_when: used_ratio > 0.9
    message: "{mount} is over its quota"
    report:
      label: quota exceeded
      rate: true
      impact: server
      proof: {run: "df {name} | awk '{print $5}'", look_for: more than 90%, line: "{name}"}
    causes:
      conclusive: true
    explains: [{checks: [zookeeper.disk], join: same, because: Nothing limits the snapshots.}]
  - id: site.probe
    asserts: Monitoring can query ZooKeeper.
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    fails_when: not serving
    message: monitoring cannot query ZooKeeper
    report:
      label: monitoring blind
    explained_by: [{checks: [zookeeper.mode], join: same, because: It serves nobody.}]
"""


@pytest.fixture(scope="module")
def record(tmp_path_factory: pytest.TempPathFactory) -> Record:
    """Return the demo record, with the operator's checks in its manifest."""
    record = Record.open(shutil.copytree(DEMO, tmp_path_factory.mktemp("own") / "record"))
    record.update_manifest({"checks": [{"file": "site.yml", **yaml.safe_load(OWN_CHECKS)}]})
    return record


@pytest.fixture(scope="module")
def analysis(record: Record) -> Analysis:
    return Analysis(record)


@pytest.fixture(scope="module")
def diagnosis(analysis: Analysis) -> dict[str, Any]:
    return analysis.diagnosis


def test_edges_lead_from_an_own_check_through_ours_to_an_own_check(diagnosis: dict[str, Any]) -> None:
    """The chain is site.quota, zookeeper.disk, zookeeper.mode, site.probe."""
    link, quota = diagnosis["causes"]
    assert link["findings"][0]["check"] == "underlay.link.carrier"
    assert quota["findings"][0]["check"] == "site.quota"
    explanations = {symptom["check"]: symptom["because"] for symptom in quota["symptoms"]}
    assert explanations["zookeeper.disk"] == ["Nothing limits the snapshots."]
    assert explanations["site.probe"] == ["It serves nobody."]


def test_a_diagnosis_with_own_checks_matches_the_schema(diagnosis: dict[str, Any]) -> None:
    jsonschema.Draft202012Validator(schema_of(Diagnosis)).validate(diagnosis)


def test_a_cause_has_the_proof_that_the_own_check_declares(diagnosis: dict[str, Any]) -> None:
    _link, quota = diagnosis["causes"]
    assert "df /var/lib/zookeeper | awk " in quota["proof"][0]
    assert "{print $5}" in quota["proof"][0]
    assert quota["look_for"] == "more than 90%"


def test_the_reports_show_the_label_and_quote_the_evidence_of_an_own_check(analysis: Analysis, record: Record) -> None:
    assert analysis.write_reports() == []
    assert "monitoring blind" in record.read_text("report.html")
    _first_cause, _heading, second_cause = record.read_text("report.md").partition("### 2.")
    assert "100% /var/lib/zookeeper" in second_cause


def test_the_fix_of_an_own_check_that_measures_a_rate_is_confirmed_by_watching(diagnosis: dict[str, Any]) -> None:
    """site.quota declares `rate: true`, and the link's check does not. The suggested watch lasts two minutes unless a period is known."""
    link, quota = diagnosis["causes"]
    assert "midonet_minutes" in quota["confirm"][0]
    assert "midonet_minutes" not in link["confirm"][0]
    assert diagnosis["next"][0]["action"].endswith("-e midonet_minutes=2")


def test_a_copy_of_the_record_gives_the_same_diagnosis(record: Record, diagnosis: dict[str, Any], tmp_path: Path) -> None:
    """The manifest holds the operator's checks, so their file is not needed again."""
    derived = shutil.ignore_patterns("findings", "diagnosis.json")
    copy = Record.open(shutil.copytree(record.path, tmp_path / "record", ignore=derived))
    assert Analysis(copy).diagnosis == diagnosis
