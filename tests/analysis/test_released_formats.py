# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What earlier versions have stored opens whole, and none of their public names has gone without an upgrade step."""

from __future__ import annotations

import json
import re
import shutil
from datetime import timedelta
from pathlib import Path

import pytest
import yaml
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record import incidents
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.files import Directory
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.names import records_in
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.original_reports import keep_original_reports
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.record import Record
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.upgrade import upgrade_manifest, with_usable_checks
from ansible_collections.midonet.diagnostics.plugins.plugin_utils.analysis import Analysis
from public_names import current_names, released_names
from real_records import extract_recording

from tests.support import ROOT, TESTS
from tests.support.runs.live_runs import begin, dated, finish, log_in, open_incidents

pytestmark = pytest.mark.representative


@pytest.fixture(scope="module")
def stored(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("stored")
    extract_recording(TESTS / "recorded/formats/stored.tar.xz", directory)
    return directory


def checks_of_causes(diagnosis: dict) -> list[str]:
    return sorted(cause["findings"][0]["check"] for cause in diagnosis["causes"])


@pytest.mark.parametrize(("commit", "diagnosis_format"), [("decc81c9", 3), ("512bea862", 4), ("7fe07216", 5)])
def test_a_record_gives_its_causes_again_and_keeps_its_diagnosis(commit: str, diagnosis_format: int, stored: Path, tmp_path: Path) -> None:
    analysis = Analysis.open(shutil.copytree(records_in(stored / commit)[0], tmp_path / "record"))
    record = analysis.record
    keep_original_reports(record)
    diagnosis, original = analysis.save_diagnosis(), record.read_json("original-diagnosis.json")
    assert original["format"] == diagnosis_format
    assert checks_of_causes(diagnosis) == checks_of_causes(original) != []
    assert diagnosis["coverage"]["hosts"] == original["coverage"]["hosts"]
    assert diagnosis["assertions"].keys() >= original["assertions"].keys()
    assert diagnosis.get("expectations") == original.get("expectations")
    assert (record.problems, diagnosis["coverage"]["unread"], diagnosis["tool_errors"]) == ([], [], [])
    if commit == "decc81c9":
        assert analysis.config.thresholds["underlay_loss_least"] == 20
        assert [finding["subject"]["host"] for finding in diagnosis["waived"]] == ["compute1"]
        [removed] = analysis.findings.reported("site.errors")
        assert removed.status == "unknown" and "fleet.used_links.errors" in removed.message


def test_the_question_of_a_trace_keeps_its_protocol(stored: Path) -> None:
    assert Record.open(records_in(stored / "7fe07216")[-1]).run.question["midonet_service"] == "ip/22"


def test_the_files_of_incidents_lose_nothing_when_they_are_read(stored: Path) -> None:
    files = list(stored.rglob("*incidents*.json"))
    assert len(files) == 5
    for file in files:
        kind = incidents.Baseline if file.name == incidents.BASELINE_FILE else incidents.IncidentLog
        content = incidents.read(Directory(file.parent), file.name, kind)
        assert json.loads(incidents.encode(content)) == json.loads(file.read_bytes())


def test_the_next_run_continues_the_open_incidents(stored: Path, tmp_path: Path) -> None:
    directory = shutil.copytree(stored / "7fe07216", tmp_path / "records")
    before = [incident.id for incident in open_incidents(directory)]
    path = shutil.copytree(records_in(directory)[1], directory / "next", ignore=shutil.ignore_patterns("*incidents*"))
    diagnosis = finish(begin(dated(Record.open(path), log_in(directory).runs[-1].finished + timedelta(seconds=1))))
    assert [incident.id for incident in open_incidents(directory)] == before != []
    assert not any(cause["is_new"] for cause in diagnosis["causes"]) and not log_in(directory).damage


@pytest.fixture(scope="module")
def gone() -> list[str]:
    """Return the released names that no longer exist, without those below them."""
    names = released_names() - current_names()
    return sorted(name for name in names if name.rpartition(".")[0] not in names)


def is_named_in(steps: list[str], name: str) -> bool:
    """Return whether one of the steps has the last two words of a name as code. The first word only says its kind."""
    words = name.replace("[]", "").split(".")[1:][-2:]
    code_of_steps = (" ".join(re.findall(r"`+([^`]+)`+", step)) for step in steps)
    return any(all(re.search(rf"\b{word}\b", code) for word in words) for code in code_of_steps)


def test_each_name_that_is_gone_has_a_step_in_the_changelog_and_in_the_manual(gone: list[str]) -> None:
    releases = yaml.load((ROOT / "changelogs/changelog.yaml").read_bytes(), yaml.CSafeLoader)["releases"]
    fragments = [yaml.load(file.read_bytes(), yaml.CSafeLoader) for file in ROOT.glob("changelogs/fragments/*.yml")]
    all_changes = (*fragments, *(release["changes"] for release in releases.values()))
    in_changelog = [step for changes in all_changes for step in changes.get("breaking_changes", ())]
    in_manual = (ROOT / "docs/start/install.md").read_text().splitlines()
    assert "alert.MidoNetFault" in gone
    assert [name for name in gone if not is_named_in(in_changelog, name)] == []
    assert [name for name in gone if not is_named_in(in_manual, name)] == []


def test_each_threshold_and_fact_that_is_gone_is_known_to_the_upgrade_of_records(gone: list[str]) -> None:
    for name in gone:
        kind, *path, field = name.replace("[]", "").split(".")
        if kind == "threshold":
            assert field not in upgrade_manifest({"format": 1, "limits": {field: 1}})["limits"]
        elif kind in ("facts", "fleet"):
            check = {"subjects": ".".join([kind, *path]), "fails_when": field if path else f"{kind}.{field}.anything"}
            manifest = {"checks": [{"checks": [check]}]}
            assert with_usable_checks(manifest) != manifest, name
