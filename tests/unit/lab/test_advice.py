"""How the lab's runner follows printed advice; the lab itself is not needed here."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from lab import advice, run_faults
from lab.advice import AdviceResult, Fix
from lab.commands import LabError
from lab.fleet import load

TITLE = "zk1 and zk2: ZooKeeper is not running"


@pytest.mark.parametrize(
    ("remedy", "fixes"),
    [
        ("Read `dmesg`, then run `service x start`.", [Fix("service x start", "here")]),
        ("Run `a && b` on gw1.example.org. If it stays, run `c` on gw2, too.", [Fix("a && b", "gw1.example.org"), Fix("c", "gw2")]),
        ("Compare `ip route` with a neighbour, and run again.", []),
    ],
)
def test_a_fix_is_a_command_after_the_word_run(remedy: str, fixes: list[Fix]) -> None:
    assert advice.fixes_in(remedy, "here") == fixes


@pytest.mark.parametrize(
    ("faulty", "healthy", "proved"), [("DOWN", "UP", "shows"), ("DOWN 7", "DOWN 9", "DOES NOT SHOW"), ("no nc", "UP", "DOES NOT SHOW")]
)
def test_a_proof_shows_what_only_the_faulty_lab_has(faulty: str, healthy: str, proved: str) -> None:
    printed = AdviceResult("a.b", "ansible …", "", output={"faulty": faulty, "healthy": healthy})
    advice.check_proof(printed, ("DOWN",))
    assert printed.proved == proved


@pytest.mark.parametrize(
    ("remedy", "result", "commands"),
    [
        ("Run `cure`.", "cured", ["cure", "cure"]),
        ("Run `true`. If it stays, run `cure`.", "cured by the fallback", ["true", "true", "cure", "cure"]),
        ("Run `true`.", "NOT CURED: troubleshoot does not report it as fixed", ["true", "true"]),
        ("Run `false`.", "NOT CURED: exit code 1", ["false"]),
        ("Run `chronyc makestep`.", "not run: changes the clock or the kernel, which all hosts share", []),
        ("Replace the cable.", "prose", []),
    ],
)
def test_the_history_decides_whether_a_cause_is_gone(
    remedy: str, result: str, commands: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    taken: list[str] = []

    def take(_fleet: Any, step: Any) -> None:
        taken.append(step.run)
        if step.run == "false":
            raise LabError("exit code 1")

    def troubleshoot(_command: str) -> None:
        record = tmp_path / f"2026-11-22T03-14-{len(taken):02}"
        record.mkdir()
        earlier = {"title": TITLE, "outcome": "fixed" if "cure" in taken else "unchecked"}
        (record / "diagnosis.json").write_text(json.dumps({"earlier_causes": [earlier]}))

    monkeypatch.setattr(advice, "take", take)
    monkeypatch.setattr(advice, "on_controller", troubleshoot)
    monkeypatch.setattr(advice, "_WAITS_BEFORE_RUN_S", (0,))
    cause = {"title": TITLE, "remedy": remedy, "findings": [{"remedy": remedy, "subject": {"host": host}} for host in ("zk1", "zk2")]}
    assert advice.try_fixes(load("default"), {**cause, "confirm": ["troubleshoot"]}, tmp_path) == result
    assert taken == commands


def cause_of(check: str) -> dict[str, Any]:
    return {"severity": "fail", "findings": [{"check": check, "status": "fail", "subject": {"host": "gw1", "name": "", "peer": ""}}]}


@pytest.mark.parametrize(
    ("checks", "outcome", "result"),
    [
        ([], "healthy", "cured"),
        (["no.command"], "faults", "cured"),
        (["no.command", "new.fault"], "faults", "NOT CURED: the next whole run names new.fault@gw1"),
        ([], "incomplete", "NOT CURED: the next whole run is incomplete"),
    ],
)
def test_a_cure_needs_a_clean_whole_run(checks: list[str], outcome: str, result: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(advice, "_WAITS_BEFORE_RUN_S", (0,))
    diagnosis = {"causes": list(map(cause_of, checks)), "warnings": [], "tool_errors": [], "verdict": {"outcome": outcome}}
    printed = AdviceResult("a.b", "", "", fixed="cured")
    advice.confirm_cures([printed], lambda: run_faults.objection(diagnosis, [cause_of("no.command")]))
    assert printed.fixed == result
