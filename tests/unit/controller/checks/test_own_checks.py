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
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.analysis.check_config import with_own_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.checks import CheckError
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.types import Diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis

DEMO = Path(__file__).parents[4] / "tests/inventories/demo-record"
SITE = """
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
    record = Record.open(shutil.copytree(DEMO, tmp_path_factory.mktemp("own") / "record"))
    record.update_manifest({"checks": [{"file": "site.yml", **yaml.safe_load(SITE)}]})
    return record


@pytest.fixture(scope="module")
def diagnosis(record: Record) -> dict[str, Any]:
    return Analysis(record).diagnosis


def test_edges_lead_from_an_own_check_through_ours_to_an_own_check(diagnosis: dict[str, Any]) -> None:
    assert [cause["findings"][0]["check"] for cause in diagnosis["causes"]] == ["underlay.link.carrier", "site.quota"]
    because = {group["check"]: group["because"] for group in diagnosis["causes"][1]["symptoms"]}
    assert because["zookeeper.disk"] == ["Nothing limits the snapshots."]
    assert because["site.probe"] == ["It serves nobody."]
    jsonschema.validate(diagnosis, schema_of(Diagnosis))


def test_the_reports_show_label_and_proof(record: Record, diagnosis: dict[str, Any]) -> None:
    cause = diagnosis["causes"][1]
    assert "df /var/lib/zookeeper | awk " in cause["proof"][0]
    assert "{print $5}" in cause["proof"][0]
    assert cause["look_for"] == "more than 90%"
    assert Analysis(record).write_reports() == []
    assert "monitoring blind" in record.read_text("report.html")
    _before, _title, of_quota = record.read_text("report.md").partition("### 2.")
    assert "100% /var/lib/zookeeper" in of_quota


def test_an_own_rate_is_watched_after_a_fix(diagnosis: dict[str, Any]) -> None:
    assert diagnosis["next"][0]["action"].endswith("-e midonet_minutes=2")
    assert sum("midonet_minutes" in cause["confirm"][0] for cause in diagnosis["causes"]) == 1


def test_a_copy_of_the_record_gives_the_same_diagnosis(record: Record, diagnosis: dict[str, Any], tmp_path: Path) -> None:
    derived = shutil.ignore_patterns("findings", "diagnosis.json")
    copy = Record.open(shutil.copytree(record.path, tmp_path / "record", ignore=derived))
    assert Analysis(copy).diagnosis == diagnosis


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ('line: "{name}"', 'line: "({name}"', "site.quota: report.proof.line: invalid regular expression: missing )"),
        ("look_for: more than 90%", "module: 'x; reboot'", 'site.quota: report.proof.module: "x; reboot" does not look like'),
    ],
)
def test_a_wrong_proof_is_refused(old: str, new: str, expected: str, tmp_path: Path) -> None:
    path = tmp_path / "site.yml"
    path.write_text(SITE.replace(old, new))
    with pytest.raises(CheckError) as caught:
        with_own_checks([path])
    assert expected in str(caught.value)
