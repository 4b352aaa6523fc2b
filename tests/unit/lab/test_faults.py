# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load, inject and grade the lab's faults. No running lab is needed."""

# ruff: noqa: E501

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
import yaml
from lab import fault_file, faults, observe, run_faults
from lab.commands import LabError
from lab.fault_file import ExpectedFinding, Fault, FaultError, Indicator, Step
from lab.fleet import load as load_fleet

FAULT_FILES = [fault.path for fault in fault_file.every()[0]]
FLEET = load_fleet("default")
CARRIER = "underlay.link.carrier"

VALID: dict[str, Any] = {
    "id": "X01",
    "title": "Something breaks",
    "expect": {"causes": [f"{CARRIER}@compute1"]},
    "lab": {
        "inject": [{"on": "compute1", "run": "true"}],
        "undo": [{"on": "compute1", "run": "true"}],
        "evidence": [{"on": "compute1", "item": "underlay.ip_link", "broken": "DOWN"}],
    },
}
KEYS_OF_EXPECT = ("outcome", "causes", "warnings", "never", "cards")


def fault_data(**changes: Any) -> dict[str, Any]:
    """Return the data of a valid fault file, with each override placed in its proper section."""
    expect = {key: value for key, value in changes.items() if key in KEYS_OF_EXPECT}
    lab = {key: value for key, value in changes.items() if key not in (*KEYS_OF_EXPECT, "id", "title")}
    rest = {key: value for key, value in changes.items() if key in ("id", "title")}
    return {**VALID, **rest, "expect": {**VALID["expect"], **expect}, "lab": {**VALID["lab"], **lab}}


def write_fault(directory: Path, data: Any, name: str = "X01") -> Path:
    """Write a fault file from data or from its text, and return its path."""
    path = directory / f"{name}.yml"
    path.write_text(data if isinstance(data, str) else yaml.safe_dump(data))
    return path


# ---- the files


@pytest.mark.parametrize("path", FAULT_FILES, ids=lambda path: path.stem)
def test_each_fault_file_fits_the_default_lab(path: Path) -> None:
    fault = faults.meant(fault_file.read(path), FLEET)
    assert fault.hosts <= set(FLEET.hosts)
    assert fault.inject and fault.undo and fault.evidence


@pytest.mark.parametrize("path", FAULT_FILES, ids=lambda path: path.stem)
def test_no_cause_is_forbidden_by_its_own_file(path: Path) -> None:
    fault = fault_file.read(path)
    assert not {cause.check for cause in fault.causes} & set(fault.never)


@pytest.mark.parametrize(
    ("change", "complaint"),
    [
        ({"causes": None}, "expect.causes: is nothing, not a list"),
        ({"title": ""}, "title: is empty"),
        ({"injct": []}, 'lab: unknown key "injct" (did you mean "inject"?)'),
        ({"causes": ["carrier"]}, 'expect.causes[1]: "carrier" does not look like check@host'),
        ({"id": "X02"}, "id: is X02, and the file is named X01; both must be the same"),
        ({"id": "../etc"}, 'id: "../etc" does not look like a letter followed by letters, digits, - and _'),
        ({"inject": [{"on": "compute1"}]}, 'lab.inject[1]: "run" is missing'),
        ({"inject": [{"on": "compute1", "run": "x", "as": "root"}]}, 'lab.inject[1]: unknown key "as"'),
        ({"evidence": []}, "lab.evidence: is empty"),
        ({"evidence": [{"on": "compute1", "broken": "x"}]}, 'lab.evidence[1]: needs either "item" or "run"'),
        ({"evidence": [{"on": "compute1", "run": "x", "item": "underlay.ip_link", "broken": "x"}]}, 'lab.evidence[1]: needs either "item" or "run"'),
        ({"evidence": [{"on": "compute1", "run": "x"}]}, 'lab.evidence[1]: needs "healthy", "broken" or both'),
        ({"evidence": [{"on": "c", "item": "underlay.ip_lnk", "broken": "x"}]}, 'lab.evidence[1]: there is no command ID underlay.ip_lnk (did you mean "underlay.ip_link"?)'),
        ({"evidence": [{"on": "c", "run": "x", "broken": "("}]}, "lab.evidence[1].broken: is not a regular expression: missing ), unterminated subpattern"),
        ({"evidence": [{"on": "fabric", "item": "underlay.ip_link", "broken": "x"}]}, "lab.evidence[1]: command IDs work only on hosts; on fabric, use run"),
        ({"inject": [{"on": "c", "run": "iptables --dports 1", "2 -j DROP": None}]},
         'lab.inject[1]: unknown key "2 -j DROP" (known: on, run); in braces, a command with a comma stands in quotes'),
        ({"parts": ["X01"]}, "lab.parts: X01 is a part of X01"),
        ({"parts": ["S999"]}, "lab.parts: there is no fault S999"),
        ({"outcome": "broken"}, 'expect.outcome: "broken" is not one of '),
        ({"cards": "one"}, "expect.cards: is text, not a number"),
        ({"within_seconds": 100000}, "lab.within_seconds: 100000 is more than 600"),
    ],
)  # fmt: skip
def test_a_mistake_in_a_fault_file_is_reported_in_one_line(tmp_path: Path, change: dict[str, Any], complaint: str) -> None:
    path = write_fault(tmp_path, fault_data(**change))
    with pytest.raises(FaultError) as refused:
        fault_file.read(path)
    assert str(refused.value).startswith(f"{path}: {complaint}")
    assert "\n" not in str(refused.value)


@pytest.mark.parametrize("missing", ["id", "title", "expect", "inject", "undo", "evidence"])
def test_a_missing_key_is_named(tmp_path: Path, missing: str) -> None:
    lab = {key: value for key, value in VALID["lab"].items() if key != missing}
    path = write_fault(tmp_path, {key: value for key, value in {**VALID, "lab": lab}.items() if key != missing})
    with pytest.raises(FaultError, match=f'"{missing}" is missing'):
        fault_file.read(path)


@pytest.mark.parametrize("text", ["{", "- 1", "", "id: [", "\x00", "a: &a [*a]"])
def test_a_file_without_a_yaml_mapping_is_refused_in_one_line(tmp_path: Path, text: str) -> None:
    with pytest.raises(FaultError) as refused:
        fault_file.read(write_fault(tmp_path, text))
    assert "\n" not in str(refused.value)


def test_the_lab_accepts_and_ignores_the_outcome_of_generated_fleets(tmp_path: Path) -> None:
    without_outcome = fault_file.read(write_fault(tmp_path, VALID))
    assert fault_file.read(write_fault(tmp_path, fault_data(outcome="faults"))) == without_outcome


def test_a_duplicate_key_is_refused(tmp_path: Path) -> None:
    with pytest.raises(FaultError, match='"undo" is given twice'):
        fault_file.read(write_fault(tmp_path, "id: X01\ntitle: x\nundo: []\nundo: []\n"))


def test_the_unquoted_key_on_is_not_read_as_a_yaml_boolean(tmp_path: Path) -> None:
    path = write_fault(tmp_path, yaml.safe_dump(VALID).replace("'on'", "on"))
    assert fault_file.read(path).inject[0].on == "compute1"


def test_the_users_faults_extend_and_override_ours(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("FAULTS_DIR", str(tmp_path))
    write_fault(tmp_path, VALID)
    write_fault(tmp_path, fault_data(id="S05", title="Mine"), "S05")
    known = {fault.id: fault for fault in fault_file.every()[0]}
    assert known["X01"].title == "Something breaks"
    assert known["S05"].title == fault_file.load("S05").title == "Mine"
    assert set(known) == {path.stem for path in FAULT_FILES} | {"X01"}


def test_a_bad_file_does_not_hide_the_others(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("FAULTS_DIR", str(tmp_path))
    write_fault(tmp_path, fault_data(causes=1))
    known, errors = fault_file.every()
    assert len(known) == len(FAULT_FILES)
    [error] = errors
    assert "X01.yml: expect.causes: is a number, not a list" in error


def test_a_missing_faults_directory_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("FAULTS_DIR", str(tmp_path / "none"))
    with pytest.raises(FaultError, match=r"FAULTS_DIR: .*none is not a directory"):
        fault_file.load("S05")


def commands(steps: Iterable[Step]) -> list[str]:
    return [step.run for step in steps]


def test_a_compound_fault_injects_its_parts_first_and_undoes_them_in_reverse(tmp_path: Path) -> None:
    data = fault_data(parts=["S01", "S34"], inject=[{"on": "zk2", "run": "break"}], undo=[{"on": "zk2", "run": "fix"}])
    compound = fault_file.read(write_fault(tmp_path, data))
    first, second = fault_file.load("S01"), fault_file.load("S34")
    assert commands(compound.inject) == [*commands(first.inject), *commands(second.inject), "break"]
    assert commands(compound.undo) == ["fix", *commands(second.undo), *commands(first.undo)]
    assert set(first.evidence) | set(second.evidence) < set(compound.evidence)
    assert compound.settle_s == max(first.settle_s, second.settle_s)


def test_a_fault_waits_for_an_expected_check_that_does_not_exist_yet(tmp_path: Path) -> None:
    causes = [f"{CARRIER}@*", "underlay.link.sparks@*"]
    assert fault_file.read(write_fault(tmp_path, fault_data(causes=causes))).waits_for == ("underlay.link.sparks",)


def test_a_step_on_a_rack_runs_on_each_of_its_hosts(tmp_path: Path) -> None:
    """The default fleet has five hosts in rack 2. "fabric" is no group of hosts, so its step stays as it is."""
    data = fault_data(inject=[{"on": "rack2", "run": "break"}, {"on": "fabric", "run": "cut"}])
    expanded = faults.meant(fault_file.read(write_fault(tmp_path, data)), FLEET)
    on_rack2 = [Step(host, "break") for host in ("zk2", "zk3", "gw2", "compute3", "compute4")]
    assert list(expanded.inject) == [*on_rack2, Step("fabric", "cut")]


def test_a_cause_on_a_group_is_expected_on_each_of_its_hosts(tmp_path: Path) -> None:
    data = fault_data(causes=[f"{CARRIER}@gateway#eth1"])
    expanded = faults.meant(fault_file.read(write_fault(tmp_path, data)), FLEET)
    assert [(cause.host, cause.name) for cause in expanded.causes] == [("gw1", "eth1"), ("gw2", "eth1")]


@pytest.mark.parametrize(
    ("change", "complaint"),
    [
        ({"generation": "legacy"}, "needs generation legacy, and this lab has v5"),
        ({"tunnels": "openvswitch"}, "needs tunnels: openvswitch, and this lab has kernel"),
        ({"undo": [{"on": "compue1", "run": "x"}]}, 'needs compue1, and there is no such host (did you mean "compute1"?)'),
        ({"causes": [f"{CARRIER}@rack3"]}, 'needs rack3, and there is no such host (did you mean "rack2"?)'),
    ],
)
def test_a_fault_that_needs_something_the_lab_lacks_is_refused(tmp_path: Path, change: dict[str, Any], complaint: str) -> None:
    fault = fault_file.read(write_fault(tmp_path, fault_data(**change)))
    with pytest.raises(LabError) as refused:
        faults.meant(fault, FLEET)
    assert str(refused.value) == f"X01: not for this fleet: {complaint}"


# ---- the evidence


@pytest.mark.parametrize(
    ("healthy_pattern", "broken_pattern", "output", "state"),
    [
        ("up", "down", "is up", "healthy"),
        ("up", "down", "is down", "broken"),
        ("up", "down", "up and down", "neither"),
        ("up", "down", "", "neither"),
        ("up", "", "is up", "healthy"),
        ("up", "", "", "broken"),
        ("", "down", "is down", "broken"),
        ("", "down", "", "healthy"),
        ("^b$", "", "a\nb\nc", "healthy"),
    ],
)
def test_an_indicator_classifies_output_by_its_two_patterns(healthy_pattern: str, broken_pattern: str, output: str, state: str) -> None:
    """If only one pattern is given, output that does not match it is in the opposite state."""
    assert Indicator(on="x", run="x", healthy=healthy_pattern, broken=broken_pattern).shows(output) == state


MTU_INDICATOR = Indicator(on="gw1", item="underlay.ip_link", healthy="eth1.* mtu 1500", broken="eth1.* mtu 1400")


def test_an_observation_quotes_the_line_that_matches() -> None:
    output = "1: lo: mtu 65536\n2: eth1: <UP> mtu 1500 qdisc\n"
    observation = observe.Observation(MTU_INDICATOR, MTU_INDICATOR.shows(output), output)
    assert str(observation) == "gw1: underlay.ip_link is healthy: healthy matches '2: eth1: <UP> mtu 1500', broken matches nothing"


def test_an_observation_quotes_the_output_if_neither_pattern_matches() -> None:
    observation = observe.Observation(MTU_INDICATOR, "neither", "no such command\n\nexit code 127\n")
    assert str(observation) == (
        "gw1: underlay.ip_link is neither: healthy matches nothing, broken matches nothing of: no such command | exit code 127"
    )


def test_the_labs_health_indicators_name_commands_that_exist() -> None:
    command_ids = {indicator["item"] for indicator in yaml.safe_load(observe.HEALTH.read_text()) if "item" in indicator}
    assert command_ids
    assert command_ids <= set(fault_file.collection_commands())


# ---- injecting and undoing


@dataclass
class FakeLab:
    """A lab with one link, which the step "break" takes down and any other step brings back."""

    is_breakable: bool = True
    is_broken_already: bool = False
    failing_steps: tuple[str, ...] = ()
    steps_run: list[str] = field(default_factory=list)

    def run_step(self, _fleet: Any, step: Step) -> None:
        self.steps_run.append(step.run)
        if step.run in self.failing_steps:
            raise LabError(f"on {step.on}: {step.run}: exit code 127")

    def look(self, _fleet: Any, indicator: Indicator) -> observe.Observation:
        is_down = self.is_broken_already or (self.is_breakable and self.steps_run[-1:] == ["break"])
        output = "down" if is_down else "up"
        return observe.Observation(indicator, indicator.shows(output), output)


@pytest.fixture
def lab(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> FakeLab:
    """Replace the running lab with a FakeLab, and shorten all waits."""
    fake = FakeLab()
    for module in (faults, run_faults):
        monkeypatch.setattr(module, "fits", lambda fault, _fleet: fault)
        monkeypatch.setattr(module, "recover", lambda *_: None)
    monkeypatch.setattr(faults, "INJECTED", tmp_path / "injected")
    monkeypatch.setattr(faults, "take", fake.run_step)
    monkeypatch.setattr(faults, "BEFORE_SECONDS", 0)
    monkeypatch.setattr(observe, "look", fake.look)
    monkeypatch.setattr(observe, "PAUSE_SECONDS", 0)
    return fake


@pytest.fixture
def fault(tmp_path: Path) -> Fault:
    """Return a fault that is injected with the step "break" and undone with "fix". Its evidence must show at once."""
    evidence = [{"on": "compute1", "run": "look", "healthy": "up", "broken": "down"}]
    data = fault_data(inject=[{"on": "compute1", "run": "break"}], undo=[{"on": "compute1", "run": "fix"}], evidence=evidence)
    return replace(fault_file.read(write_fault(tmp_path, data)), within_s=0)


def test_an_injected_fault_is_listed(fault: Fault, lab: FakeLab) -> None:
    faults.inject(FLEET, fault)
    assert lab.steps_run == ["break"]
    assert [injected.id for injected in faults.injected()] == [fault.id]


def test_an_undone_fault_is_no_longer_listed(fault: Fault, lab: FakeLab) -> None:
    faults.inject(FLEET, fault)
    errors = faults.undo(FLEET, fault)
    assert errors == []
    assert lab.steps_run == ["break", "fix"]
    assert faults.injected() == []


def test_a_fault_that_does_not_change_the_evidence_is_refused_and_undone(fault: Fault, lab: FakeLab) -> None:
    lab.is_breakable = False
    message = "0 s after the injection: compute1: look is healthy: healthy matches 'up', broken matches nothing"
    with pytest.raises(faults.EvidenceMismatch, match=message):
        faults.inject(FLEET, fault)
    assert lab.steps_run == ["break", "fix"]
    assert faults.injected() == []


def test_nothing_is_injected_into_a_lab_that_is_broken_already(fault: Fault, lab: FakeLab) -> None:
    lab.is_broken_already = True
    message = "before the injection: compute1: look is broken: healthy matches nothing, broken matches 'down'"
    with pytest.raises(faults.EvidenceMismatch, match=message):
        faults.inject(FLEET, fault)
    assert lab.steps_run == []


def test_an_injection_that_fails_halfway_is_undone(fault: Fault, lab: FakeLab) -> None:
    """The undo fails too, and its error is added to that of the injection."""
    lab.failing_steps = ("no such command", "fix")
    steps = tuple(Step("compute1", command) for command in ("break", "no such command", "never reached"))
    with pytest.raises(LabError, match="no such command") as caught:
        faults.inject(FLEET, replace(fault, inject=steps))
    assert lab.steps_run == ["break", "no such command", "fix"]
    assert faults.injected() == []
    assert caught.value.__notes__ == ["undo on compute1: fix: exit code 127"]


def test_a_fault_whose_file_is_gone_is_undone_with_its_saved_steps(fault: Fault, lab: FakeLab, monkeypatch: pytest.MonkeyPatch) -> None:
    awaited: list[Fault] = []
    monkeypatch.setattr(faults, "fleet_up", lambda: FLEET)
    monkeypatch.setattr(faults, "recover", lambda _fleet, undone: awaited.extend(undone))
    faults.inject(FLEET, fault)
    fault.path.unlink()

    faults.cmd_undo([])

    assert lab.steps_run == ["break", "fix"]
    assert [(saved.id, saved.evidence) for saved in awaited] == [(fault.id, fault.evidence)]
    assert faults.injected() == []


def test_a_fault_is_not_injected_twice(fault: Fault, lab: FakeLab) -> None:
    faults.inject(FLEET, fault)
    with pytest.raises(LabError, match="is injected already; make lab ARGS='undo "):
        faults.inject(FLEET, fault)
    assert lab.steps_run == ["break"]


def test_no_fault_is_tried_while_one_is_injected(fault: Fault, lab: FakeLab) -> None:
    faults.inject(FLEET, fault)
    with pytest.raises(LabError, match="injected, and not undone; make lab ARGS=undo undoes it"):
        run_faults.try_all([str(fault.path)], None, None, run_faults.Options())
    assert lab.steps_run == ["break"]


def test_an_undo_continues_after_a_step_fails(fault: Fault, lab: FakeLab) -> None:
    lab.failing_steps = ("fix",)
    with_two_steps = replace(fault, undo=(Step("compute1", "fix"), Step("compute2", "fix")))
    assert faults.undo(FLEET, with_two_steps) == ["on compute1: fix: exit code 127", "on compute2: fix: exit code 127"]


# ---- a whole attempt: inject, diagnose and undo


def finding(check: str, host: str, status: str = "fail", **subject: str) -> dict[str, Any]:
    return {"check": check, "status": status, "subject": {"host": host, "name": "", "peer": "", "key": "", **subject}}


def diagnosis(*causes: list[dict[str, Any]], warnings: tuple[dict[str, Any], ...] = ()) -> dict[str, Any]:
    """Build a diagnosis with one cause for each list of findings."""
    return {"tool_errors": [], "causes": [{"findings": findings} for findings in causes], "warnings": [{"findings": list(warnings)}]}


@pytest.fixture
def troubleshoot(monkeypatch: pytest.MonkeyPatch) -> Mock:
    """Replace the playbook with a mock, which by default names the expected cause."""
    playbook = Mock(return_value=diagnosis([finding(CARRIER, "compute1")]))
    monkeypatch.setattr(run_faults, "troubleshoot", playbook)
    return playbook


def test_an_attempt_injects_diagnoses_and_undoes(fault: Fault, lab: FakeLab, troubleshoot: Mock) -> None:
    result = run_faults.attempt(FLEET, fault, run_faults.Options())
    assert (result.verdict, result.named) == ("exact", [f"{CARRIER}@compute1"])
    assert lab.steps_run == ["break", "fix"]


def test_a_fault_that_does_not_show_is_undone_without_a_diagnosis(fault: Fault, lab: FakeLab, troubleshoot: Mock) -> None:
    lab.is_breakable = False
    result = run_faults.attempt(FLEET, fault, run_faults.Options())
    troubleshoot.assert_not_called()
    assert result.verdict == "NO PROOF"
    assert "after the injection" in result.why
    assert lab.steps_run == ["break", "fix"]


def test_the_fault_is_undone_if_the_playbook_fails(fault: Fault, lab: FakeLab, troubleshoot: Mock) -> None:
    troubleshoot.side_effect = LabError("troubleshoot ended with 4")
    result = run_faults.attempt(FLEET, fault, run_faults.Options())
    assert (result.verdict, result.why) == ("FAILED", "troubleshoot ended with 4")
    assert lab.steps_run == ["break", "fix"]


def test_the_fault_is_undone_if_the_attempt_is_interrupted(fault: Fault, lab: FakeLab, troubleshoot: Mock) -> None:
    troubleshoot.side_effect = KeyboardInterrupt
    with pytest.raises(KeyboardInterrupt):
        run_faults.attempt(FLEET, fault, run_faults.Options())
    assert lab.steps_run == ["break", "fix"]


def test_an_exact_diagnosis_is_no_proof_if_the_lab_does_not_recover(
    fault: Fault, lab: FakeLab, troubleshoot: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    still_broken = faults.EvidenceMismatch("9 s after the undo", [observe.Observation(fault.evidence[0], "broken", "down")])
    monkeypatch.setattr(run_faults, "recover", Mock(side_effect=still_broken))
    result = run_faults.attempt(FLEET, fault, run_faults.Options())
    assert result.verdict == "NO PROOF"
    assert result.why == "9 s after the undo: compute1: look is broken: healthy matches nothing, broken matches 'down' (before that: exact)"


# ---- the verdict


@pytest.mark.parametrize(
    ("expect", "reported", "verdict", "reason"),
    [
        ({}, diagnosis([finding(CARRIER, "compute1")]), "exact", ""),
        ({}, diagnosis(), "NOT EXACT", f"not named: {CARRIER}@compute1"),
        ({}, diagnosis([finding(CARRIER, "compute2")]), "NOT EXACT", f"not named: {CARRIER}@compute1; named besides: {CARRIER}@compute2"),
        ({}, diagnosis([finding(CARRIER, "compute1"), finding("bgp.session", "gw1")]), "NOT EXACT", "named besides: bgp.session@gw1"),
        ({"never": ["bgp.session"]}, diagnosis([finding("bgp.session", "gw1")]), "FORBIDDEN", "names bgp.session"),
        ({"cards": 1}, diagnosis([finding(CARRIER, "compute1")], [finding(CARRIER, "compute1", name="eth2")]), "NOT EXACT", "2 causes instead of 1"),
        ({"causes": [f"{CARRIER}@compute1#eth1"]}, diagnosis([finding(CARRIER, "compute1", name="eth0")]),
         "NOT EXACT", f"not named: {CARRIER}@compute1:eth1; named besides: {CARRIER}@compute1:eth0"),
        ({"causes": [f"{CARRIER}@*"]}, diagnosis([finding(CARRIER, "a"), finding(CARRIER, "b")]), "exact", ""),
        ({"causes": []}, diagnosis(), "exact", ""),
        ({"causes": [], "warnings": ["bgp.prefixes@gw1"]}, diagnosis(), "NOT EXACT", "not named: warning bgp.prefixes@gw1"),
        ({"causes": [], "warnings": ["bgp.prefixes@gw1"]},
         diagnosis(warnings=(finding("bgp.prefixes", "gw1", "warn"),)), "exact", ""),
        ({"causes": ["not.built@*"]}, diagnosis(), "waits", "for not.built"),
        ({"causes": ["underlay.link.carier@*"]}, diagnosis(), "waits", f'for underlay.link.carier (did you mean "{CARRIER}"?)'),
        ({"causes": ["not.built@*"], "never": ["bgp.session"]}, diagnosis([finding("bgp.session", "gw1")]), "FORBIDDEN", "names bgp.session"),
        ({"causes": ["not.built@*", f"{CARRIER}@a"]}, diagnosis(), "NOT EXACT", f"not named: {CARRIER}@a"),
        ({}, {**diagnosis([finding(CARRIER, "compute1")]), "tool_errors": ["oops"]}, "FAILED", "the tool itself failed: oops"),
    ],
)  # fmt: skip
def test_a_diagnosis_is_graded_against_the_fault_file(
    tmp_path: Path, expect: dict[str, Any], reported: dict[str, Any], verdict: str, reason: str
) -> None:
    """Unless `expect` overrides it, the file expects one cause: the carrier on compute1."""
    fault = fault_file.read(write_fault(tmp_path, fault_data(**expect)))
    assert run_faults.check_diagnosis(fault, reported) == (verdict, reason)


def test_an_expected_finding_is_printed_as_check_at_subject() -> None:
    assert str(ExpectedFinding("a.b")) == "a.b@*"
    assert str(ExpectedFinding("a.b", host="h", name="eth1")) == "a.b@h:eth1"


def test_many_findings_of_one_check_are_abbreviated() -> None:
    findings = ["a.b@h0", "a.b@h1", "a.b@h2", "a.b@h3", "a.b@h4", "c.d@x", "c.d@y"]
    assert run_faults.in_short(findings) == "a.b@h0 and 4 more, c.d@x, c.d@y"


def test_junit_reports_an_inexact_diagnosis_as_failed_and_a_waiting_one_as_skipped(tmp_path: Path) -> None:
    results = [
        run_faults.Result("A", "title", "exact", "default", "v5"),
        run_faults.Result("B", "title", "NOT EXACT", "default", "v5", why="x"),
        run_faults.Result("C", "title", "waits", "default", "v5", why="for y"),
    ]
    run_faults.write_junit(tmp_path / "junit.xml", results)
    report = (tmp_path / "junit.xml").read_text()
    assert 'tests="3" failures="1"' in report
    assert 'message="NOT EXACT: x"' in report
    assert '<skipped message="for y"' in report
