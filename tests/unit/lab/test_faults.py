# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Load, inject and grade the lab's faults. No running lab is needed."""

# ruff: noqa: E501

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml
from lab import fault_file, faults, observe, run_faults
from lab.commands import LabError
from lab.fault_file import ExpectedFinding, FaultError, Indicator
from lab.fleet import load as load_fleet

OURS = [fault.path for fault in fault_file.every()[0]]
FLEET = load_fleet("default")
CARRIER = "underlay.link.carrier"

GOOD: dict[str, Any] = {
    "id": "X01",
    "title": "Something breaks",
    "expect": {"causes": [f"{CARRIER}@compute1"]},
    "lab": {
        "inject": [{"on": "compute1", "run": "true"}],
        "undo": [{"on": "compute1", "run": "true"}],
        "evidence": [{"on": "compute1", "item": "underlay.ip_link", "broken": "DOWN"}],
    },
}
EXPECT = ("causes", "warnings", "never", "cards")


def fault_data(**changes: Any) -> dict[str, Any]:
    """Return the data of a valid fault file, with each override placed in its proper section."""
    expect = {word: value for word, value in changes.items() if word in EXPECT}
    lab = {word: value for word, value in changes.items() if word not in (*EXPECT, "id", "title")}
    rest = {word: value for word, value in changes.items() if word in ("id", "title")}
    return {**GOOD, **rest, "expect": {**GOOD["expect"], **expect}, "lab": {**GOOD["lab"], **lab}}


def written(directory: Path, data: Any, name: str = "X01") -> Path:
    path = directory / f"{name}.yml"
    path.write_text(data if isinstance(data, str) else yaml.safe_dump(data))
    return path


# ---- the files


@pytest.mark.parametrize("path", OURS, ids=lambda path: path.stem)
def test_each_file_of_ours_can_be_used_in_the_labs_fleet(path: Path) -> None:
    fault = faults.meant(fault_file.read(path), FLEET)
    assert fault.hosts <= set(FLEET.hosts)
    assert fault.inject and fault.undo and fault.evidence


@pytest.mark.parametrize("path", OURS, ids=lambda path: path.stem)
def test_no_cause_is_forbidden_by_its_own_file(path: Path) -> None:
    fault = fault_file.read(path)
    assert not {one.check for one in fault.causes} & set(fault.never)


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
        ({"cards": "one"}, "expect.cards: is text, not a number"),
        ({"within_seconds": 100000}, "lab.within_seconds: 100000 is more than 600"),
    ],
)  # fmt: skip
def test_what_is_wrong_in_a_file_is_reported_in_one_line(tmp_path: Path, change: dict[str, Any], complaint: str) -> None:
    path = written(tmp_path, fault_data(**change))
    with pytest.raises(FaultError) as refused:
        fault_file.read(path)
    assert str(refused.value).startswith(f"{path}: {complaint}")
    assert "\n" not in str(refused.value)


@pytest.mark.parametrize("missing", ["id", "title", "expect", "inject", "undo", "evidence"])
def test_a_missing_key_is_named(tmp_path: Path, missing: str) -> None:
    lab = {key: value for key, value in GOOD["lab"].items() if key != missing}
    path = written(tmp_path, {key: value for key, value in {**GOOD, "lab": lab}.items() if key != missing})
    with pytest.raises(FaultError, match=f'"{missing}" is missing'):
        fault_file.read(path)


@pytest.mark.parametrize("text", ["{", "- 1", "", "id: [", "\x00", "a: &a [*a]"])
def test_what_is_no_fault_file_at_all(tmp_path: Path, text: str) -> None:
    with pytest.raises(FaultError) as refused:
        fault_file.read(written(tmp_path, text))
    assert "\n" not in str(refused.value)


def test_a_duplicate_key_is_refused(tmp_path: Path) -> None:
    with pytest.raises(FaultError, match='"undo" is given twice'):
        fault_file.read(written(tmp_path, "id: X01\ntitle: x\nundo: []\nundo: []\n"))


def test_on_without_quotes_is_the_word_and_not_true(tmp_path: Path) -> None:
    path = written(tmp_path, yaml.safe_dump(GOOD).replace("'on'", "on"))
    assert fault_file.read(path).inject[0].on == "compute1"


def test_the_users_faults_extend_and_override_ours(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("FAULTS_DIR", str(tmp_path))
    written(tmp_path, GOOD)
    written(tmp_path, fault_data(id="S05", title="Mine"), "S05")
    known = {fault.id: fault for fault in fault_file.every()[0]}
    assert known["X01"].title == "Something breaks"
    assert known["S05"].title == fault_file.load("S05").title == "Mine"
    assert set(known) == {path.stem for path in OURS} | {"X01"}


def test_a_bad_file_does_not_hide_the_others(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("FAULTS_DIR", str(tmp_path))
    written(tmp_path, fault_data(causes=1))
    known, errors = fault_file.every()
    assert len(known) == len(OURS)
    assert len(errors) == 1 and "X01.yml: expect.causes: is a number, not a list" in errors[0]


def test_an_invalid_directory_is_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("FAULTS_DIR", str(tmp_path / "none"))
    with pytest.raises(FaultError, match=r"FAULTS_DIR: .*none is not a directory"):
        fault_file.load("S05")


def test_a_compound_brings_its_parts_and_undoes_them_backwards(tmp_path: Path) -> None:
    own = fault_data(parts=["S01", "S34"], inject=[{"on": "zk2", "run": "break"}], undo=[{"on": "zk2", "run": "mend"}])
    fault = fault_file.read(written(tmp_path, own))
    first, second = fault_file.load("S01"), fault_file.load("S34")
    assert [one.run for one in fault.inject] == [*(one.run for one in (*first.inject, *second.inject)), "break"]
    assert [one.run for one in fault.undo] == ["mend", *(one.run for one in (*second.undo, *first.undo))]
    assert set(first.evidence) | set(second.evidence) < set(fault.evidence)
    assert fault.settle_s == max(first.settle_s, second.settle_s)


def test_a_check_that_does_not_exist_is_waited_for(tmp_path: Path) -> None:
    causes = [f"{CARRIER}@*", "underlay.link.sparks@*"]
    assert fault_file.read(written(tmp_path, fault_data(causes=causes))).waits_for == ("underlay.link.sparks",)


def test_a_rack_or_kind_expands_to_its_hosts(tmp_path: Path) -> None:
    own = fault_data(inject=[{"on": "rack2", "run": "break"}, {"on": "fabric", "run": "cut"}], causes=[f"{CARRIER}@gateway#eth1"])
    here = faults.meant(fault_file.read(written(tmp_path, own)), FLEET)
    assert [(one.on, one.run) for one in here.inject] == [
        *((host, "break") for host in ("zk2", "zk3", "gw2", "compute3", "compute4")), ("fabric", "cut")
    ]  # fmt: skip
    assert [(one.host, one.name) for one in here.causes] == [("gw1", "eth1"), ("gw2", "eth1")]


@pytest.mark.parametrize(
    ("change", "complaint"),
    [
        ({"generation": "legacy"}, "needs generation legacy, and this lab has v5"),
        ({"tunnels": "openvswitch"}, "needs tunnels: openvswitch, and this lab has kernel"),
        ({"undo": [{"on": "compue1", "run": "x"}]}, 'needs compue1, and there is no such host (did you mean "compute1"?)'),
        ({"causes": [f"{CARRIER}@rack3"]}, 'needs rack3, and there is no such host (did you mean "rack2"?)'),
    ],
)
def test_what_the_fleet_does_not_have_is_reported(tmp_path: Path, change: dict[str, Any], complaint: str) -> None:
    fault = fault_file.read(written(tmp_path, fault_data(**change)))
    with pytest.raises(LabError) as refused:
        faults.meant(fault, FLEET)
    assert str(refused.value) == f"X01: not for this fleet: {complaint}"


# ---- the evidence


@pytest.mark.parametrize(
    ("healthy", "broken", "text", "state"),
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
def test_what_a_text_shows(healthy: str, broken: str, text: str, state: str) -> None:
    assert Indicator(on="x", run="x", healthy=healthy, broken=broken).shows(text) == state


def test_the_location_of_a_match_is_reported() -> None:
    indicator = Indicator(on="gw1", item="underlay.ip_link", healthy="eth1.* mtu 1500", broken="eth1.* mtu 1400")
    text = "1: lo: mtu 65536\n2: eth1: <UP> mtu 1500 qdisc\n"
    assert str(observe.Observation(indicator, indicator.shows(text), text)) == (
        "gw1: underlay.ip_link is healthy: healthy matches '2: eth1: <UP> mtu 1500', broken matches nothing"
    )
    assert str(observe.Observation(indicator, "neither", "no such command\n\nexit code 127\n")) == (
        "gw1: underlay.ip_link is neither: healthy matches nothing, broken matches nothing of: no such command | exit code 127"
    )


class Lab:
    """A fake lab whose output depends on the steps run so far."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, says: dict[str, str]) -> None:
        self.says, self.taken = says, []
        monkeypatch.setattr(faults, "fits", lambda fault, _fleet: fault)
        monkeypatch.setattr(faults, "take", lambda _fleet, step: self.taken.append(step.run))
        monkeypatch.setattr(
            observe, "look", lambda _fleet, indicator: observe.Observation(indicator, indicator.shows(self.text), self.text)
        )
        monkeypatch.setattr(observe, "PAUSE_SECONDS", 0.01)

    @property
    def text(self) -> str:
        return self.says.get(self.taken[-1] if self.taken else "", "up")


@pytest.fixture
def fault(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> fault_file.Fault:
    monkeypatch.setattr(faults, "INJECTED", tmp_path / "injected")
    evidence = [{"on": "compute1", "run": "look", "healthy": "up", "broken": "down"}]
    steps = {"inject": [{"on": "compute1", "run": "break"}], "undo": [{"on": "compute1", "run": "mend"}]}
    return fault_file.read(written(tmp_path, fault_data(**steps, evidence=evidence, within_seconds=1)))


def test_a_fault_that_shows_is_injected(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    taken = Lab(monkeypatch, {"break": "down"}).taken
    faults.inject(FLEET, fault)
    assert taken == ["break"]
    assert [one.id for one in faults.injected()] == [fault.id]
    assert faults.undo(FLEET, fault) == [] and taken == ["break", "mend"]
    assert faults.injected() == []


def test_a_fault_that_changes_nothing_is_refused(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    Lab(monkeypatch, {})
    with pytest.raises(
        faults.EvidenceMismatch, match="1 s after the injection: compute1: look is healthy: healthy matches 'up', broken matches nothing"
    ):
        faults.inject(FLEET, fault)


def test_nothing_is_injected_into_a_lab_that_is_broken_already(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    taken = Lab(monkeypatch, {"": "down"}).taken
    monkeypatch.setattr(faults, "BEFORE_SECONDS", 0.1)
    with pytest.raises(
        faults.EvidenceMismatch, match="before the injection: compute1: look is broken: healthy matches nothing, broken matches 'down'"
    ):
        faults.inject(FLEET, fault)
    assert taken == []


def test_what_is_not_proved_is_undone(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    taken = Lab(monkeypatch, {}).taken
    with pytest.raises(faults.EvidenceMismatch):
        faults.inject(FLEET, fault)
    assert taken == ["break", "mend"] and faults.injected() == []


def test_an_injection_that_fails_halfway_is_undone(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    lab = Lab(monkeypatch, {})

    def half(_fleet: Any, step: fault_file.Step) -> None:
        lab.taken.append(step.run)
        if step.run in ("no such command", "mend"):
            raise LabError(f"on compute1: {step.run}: exit code 127")

    monkeypatch.setattr(faults, "take", half)
    broken = replace(fault, inject=(*fault.inject, fault_file.Step("compute1", "no such command"), fault_file.Step("compute1", "never")))
    with pytest.raises(LabError, match="no such command") as caught:
        faults.inject(FLEET, broken)
    assert lab.taken == ["break", "no such command", "mend"] and faults.injected() == []
    assert caught.value.__notes__ == ["undo on compute1: mend: exit code 127"]


def test_a_dead_runners_fault_is_undone_with_its_saved_steps(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    taken = Lab(monkeypatch, {"break": "down"}).taken
    faults.inject(FLEET, fault)
    fault.path.unlink()
    monkeypatch.setattr(faults, "fleet_up", lambda: FLEET)
    monkeypatch.setattr(faults, "recover", lambda _fleet, some: taken.extend(f"{one.id}: {one.evidence[0]}" for one in some))
    faults.cmd_undo([])
    assert taken == ["break", "mend", f"{fault.id}: compute1: look"]
    assert faults.injected() == []


def test_nothing_is_injected_twice_or_tried_beside_another(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    taken = Lab(monkeypatch, {"break": "down"}).taken
    faults.inject(FLEET, fault)
    with pytest.raises(LabError, match="is injected already; make lab ARGS='undo "):
        faults.inject(FLEET, fault)
    with pytest.raises(LabError, match="injected, and not undone; make lab ARGS=undo undoes it"):
        run_faults.try_all([str(fault.path)], None, None, run_faults.Options())
    assert taken == ["break"]


def test_every_step_of_an_undo_is_taken(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    def fails(_fleet: Any, step: fault_file.Step) -> None:
        raise LabError(f"{step.run} failed")

    monkeypatch.setattr(faults, "take", fails)
    both = replace(fault, undo=(*fault.undo, *fault.undo))
    assert faults.undo(FLEET, both) == ["mend failed", "mend failed"]


def test_the_health_of_the_lab_can_be_read_and_names_commands_that_exist() -> None:
    collected = {one["item"] for one in yaml.safe_load(observe.HEALTH.read_text()) if "item" in one}
    assert collected and collected <= set(fault_file.collection_commands())


class Tried:
    """A fake lab with a preset diagnosis."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, told: Any, says: dict[str, str]) -> None:
        self.lab = Lab(monkeypatch, says)
        monkeypatch.setattr(faults, "recover", lambda *_: None)
        for name in ("fits", "recover"):
            monkeypatch.setattr(run_faults, name, getattr(faults, name))
        monkeypatch.setattr(run_faults, "troubleshoot", told)


def test_a_try_from_end_to_end(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    tried = Tried(monkeypatch, lambda *_: diagnosis([finding(CARRIER, "compute1")]), {"break": "down"})
    result = run_faults.attempt(FLEET, fault, run_faults.Options())
    assert (result.verdict, result.named) == ("exact", [f"{CARRIER}@compute1"])
    assert tried.lab.taken == ["break", "mend"]


def test_without_proof_nothing_is_diagnosed_and_all_is_undone(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    tried = Tried(monkeypatch, lambda *_: pytest.fail("diagnosed"), {})
    result = run_faults.attempt(FLEET, fault, run_faults.Options())
    assert result.verdict == "NO PROOF" and "after the injection" in result.why
    assert tried.lab.taken == ["break", "mend"]


def test_a_diagnosis_that_breaks_leaves_nothing_injected(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    def broken(*_: Any) -> Any:
        raise LabError("troubleshoot ended with 4")

    tried = Tried(monkeypatch, broken, {"break": "down"})
    result = run_faults.attempt(FLEET, fault, run_faults.Options())
    assert (result.verdict, result.why) == ("FAILED", "troubleshoot ended with 4")
    assert tried.lab.taken == ["break", "mend"]


def test_an_interrupted_try_leaves_nothing_injected(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupted(*_: Any) -> Any:
        raise KeyboardInterrupt

    tried = Tried(monkeypatch, interrupted, {"break": "down"})
    with pytest.raises(KeyboardInterrupt):
        run_faults.attempt(FLEET, fault, run_faults.Options())
    assert tried.lab.taken == ["break", "mend"]


def test_a_lab_that_does_not_recover_counts_more_than_the_verdict(fault: fault_file.Fault, monkeypatch: pytest.MonkeyPatch) -> None:
    def ill(*_: Any) -> None:
        raise faults.EvidenceMismatch("9 s after the undo", [observe.Observation(fault.evidence[0], "broken", "down")])

    Tried(monkeypatch, lambda *_: diagnosis([finding(CARRIER, "compute1")]), {"break": "down"})
    monkeypatch.setattr(run_faults, "recover", ill)
    result = run_faults.attempt(FLEET, fault, run_faults.Options())
    assert result.verdict == "NO PROOF"
    assert result.why == "9 s after the undo: compute1: look is broken: healthy matches nothing, broken matches 'down' (before that: exact)"


# ---- the verdict


def finding(check: str, host: str, status: str = "fail", **subject: str) -> dict[str, Any]:
    return {"check": check, "status": status, "subject": {"host": host, "name": "", "peer": "", "key": "", **subject}}


def diagnosis(*causes: list[dict[str, Any]], warnings: tuple[dict[str, Any], ...] = ()) -> dict[str, Any]:
    return {"tool_errors": [], "causes": [{"findings": one} for one in causes], "warnings": [{"findings": list(warnings)}]}


@pytest.mark.parametrize(
    ("wanted", "told", "verdict", "why"),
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
def test_the_verdict(tmp_path: Path, wanted: dict[str, Any], told: dict[str, Any], verdict: str, why: str) -> None:
    fault = fault_file.read(written(tmp_path, fault_data(**wanted)))
    assert run_faults.check_diagnosis(fault, told) == (verdict, why)


def test_a_named_finding_is_written_as_people_write_it() -> None:
    assert str(ExpectedFinding("a.b")) == "a.b@*"
    assert str(ExpectedFinding("a.b", "h", "eth1")) == "a.b@h:eth1"


def test_many_subjects_of_a_check_take_little_room() -> None:
    assert run_faults.in_short([*(f"a.b@h{number}" for number in range(5)), "c.d@x", "c.d@y"]) == "a.b@h0 and 4 more, c.d@x, c.d@y"


def test_the_junit_report_tells_what_failed_and_what_waits(tmp_path: Path) -> None:
    results = [
        run_faults.Result("A", "a", "exact", "default", "v5"),
        run_faults.Result("B", "b", "NOT EXACT", "default", "v5", "x"),
        run_faults.Result("C", "c", "waits", "default", "v5", "for y"),
    ]
    run_faults.write_junit(tmp_path / "j.xml", results)
    text = (tmp_path / "j.xml").read_text()
    assert 'tests="3" failures="1"' in text and 'message="NOT EXACT: x"' in text and '<skipped message="for y"' in text
