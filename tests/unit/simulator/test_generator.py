# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The generator's fault files, its limits and its command line. tests/analysis/simulator checks the output of whole fleets."""

from __future__ import annotations

from pathlib import Path

import pytest
from lab import fault_file
from simulator import generate, inject, layout

HOSTS = 20  # enough for every fault


def check_of(finding: str) -> str:
    """Return the check of a finding that is written as check@host."""
    return finding.partition("@")[0]


def test_a_cause_that_cannot_be_named_yet_has_a_reason_and_no_check() -> None:
    """`waits` maps each such cause to the reason why no check names it."""
    has_a_check_anyway = {"C03", "S54"}  # the fault hides its own cause, or the evidence is collected only on request
    for fault in inject.every():
        assert all(fault.waits.values()), fault.id
        if fault.id not in has_a_check_anyway:
            assert fault_file.checks().isdisjoint(map(check_of, fault.waits)), fault.id


def test_only_a_fault_that_waits_for_a_check_has_substitute_causes() -> None:
    """The key "meanwhile" lists what the diagnosis names until that check exists."""
    assert [fault.id for fault in inject.every() if "meanwhile" in fault.expect and not fault.waits] == []


def test_the_54_single_and_14_compound_faults_of_the_first_catalogue_can_be_generated() -> None:
    single = {f"S{number:02d}" for number in range(1, 55)}
    compound = {f"C{number:02d}" for number in range(1, 15)}
    assert {fault.id for fault in inject.every()} >= single | compound


@pytest.mark.parametrize("fault", inject.every(), ids=lambda fault: fault.id)
def test_a_fault_file_states_what_the_diagnosis_must_name(fault: inject.Fault) -> None:
    expected = inject.inject(layout.build(HOSTS, fault.generation or "v5", seed=1), [fault])
    expects_no_cause = fault.expect.get("cards") == 0
    assert "outcome" in fault.expect
    assert expected.roots or expected.warns or fault.waits or expects_no_cause
    assert all("@" in finding for finding in expected.roots | expected.warns)
    assert expected.never.isdisjoint(map(check_of, expected.roots))


@pytest.mark.parametrize("hosts", [2, 10_001])
def test_a_fleet_of_an_unsupported_size_is_refused(hosts: int) -> None:
    with pytest.raises(ValueError, match="3 to 10000"):
        layout.build(hosts, "v5", seed=1)


def test_the_script_writes_a_record_and_prints_the_expected_cause(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    zookeeper_is_stopped = "S34"
    assert generate.main(["--hosts", "5", "--fault", zookeeper_is_stopped, "--out", str(tmp_path / "record")]) == 0
    assert "expected root: zookeeper.process@" in capsys.readouterr().out
    assert (tmp_path / "record" / "manifest.json").is_file()


def test_the_script_does_not_overwrite_a_record(tmp_path: Path) -> None:
    arguments = ["--hosts", "3", "--out", str(tmp_path / "record")]
    assert generate.main(arguments) == 0
    assert generate.main(arguments) == 1


def test_the_script_refuses_an_unknown_fault(tmp_path: Path) -> None:
    assert generate.main(["--hosts", "5", "--fault", "nonsense", "--out", str(tmp_path / "record")]) == 1
