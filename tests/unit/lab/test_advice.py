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
        ("Read `dmesg`, then run `service x start`.", [Fix("service x start", "faulty-host")]),
        ("Run `a && b` on gw1.example.org. If it stays, run `c` on gw2, too.", [Fix("a && b", "gw1.example.org"), Fix("c", "gw2")]),
        ("Compare `ip route` with a neighbour, and run again.", []),
    ],
)
def test_a_fix_is_a_command_after_the_word_run(remedy: str, fixes: list[Fix]) -> None:
    """A fix runs on the host that the remedy names, and otherwise on that of the finding."""
    assert advice.fixes_in(remedy, "faulty-host") == fixes


@pytest.mark.parametrize(
    ("while_faulty", "while_healthy", "expected"),
    [("DOWN", "UP", "shows"), ("DOWN 7", "DOWN 9", "DOES NOT SHOW"), ("no nc", "UP", "DOES NOT SHOW")],
)
def test_a_proof_must_match_its_pattern_only_while_the_fault_lasts(while_faulty: str, while_healthy: str, expected: str) -> None:
    result = AdviceResult("a.b", proof="ansible …", remedy="", output={"faulty": while_faulty, "healthy": while_healthy})
    advice.check_proof(result, patterns=("DOWN",))
    assert result.proved == expected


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
def test_fixes_are_tried_in_turn_until_troubleshoot_reports_the_cause_as_fixed(
    remedy: str, result: str, commands: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The cause is on two hosts, so each fix runs twice. Only `cure` helps, and `false` fails."""
    commands_run: list[str] = []

    def run_step(_fleet: Any, step: Any) -> None:
        commands_run.append(step.run)
        if step.run == "false":
            raise LabError("exit code 1")

    def troubleshoot(_command: str) -> None:
        record = tmp_path / f"2026-11-22T03-14-{len(commands_run):02}"
        record.mkdir()
        earlier = {"title": TITLE, "outcome": "fixed" if "cure" in commands_run else "unchecked"}
        (record / "diagnosis.json").write_text(json.dumps({"earlier_causes": [earlier]}))

    monkeypatch.setattr(advice, "take", run_step)
    monkeypatch.setattr(advice, "on_controller", troubleshoot)
    monkeypatch.setattr(advice, "_WAITS_BEFORE_RUN_S", (0,))
    cause = {"title": TITLE, "remedy": remedy, "findings": [{"remedy": remedy, "subject": {"host": host}} for host in ("zk1", "zk2")]}
    assert advice.try_fixes(load("default"), {**cause, "confirm": ["troubleshoot"]}, tmp_path) == result
    assert commands_run == commands


def cause_of(check: str) -> dict[str, Any]:
    """Build a cause in which this check fails on gw1."""
    return {"severity": "fail", "findings": [{"check": check, "status": "fail", "subject": {"host": "gw1", "name": "", "peer": ""}}]}


@pytest.mark.parametrize(
    ("still_failing", "outcome", "expected"),
    [
        ([], "healthy", "cured"),
        (["without.fix"], "faults", "cured"),
        (["without.fix", "new.fault"], "faults", "NOT CURED: the next whole run names new.fault@gw1"),
        ([], "incomplete", "NOT CURED: the next whole run is incomplete"),
    ],
)
def test_a_cure_counts_only_if_the_next_whole_run_finds_nothing_new(
    still_failing: list[str], outcome: str, expected: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A cause whose remedy has no command may remain."""
    monkeypatch.setattr(advice, "_WAITS_BEFORE_RUN_S", (0,))
    next_run = {"causes": list(map(cause_of, still_failing)), "warnings": [], "tool_errors": [], "verdict": {"outcome": outcome}}
    result = AdviceResult("a.b", proof="", remedy="", fixed="cured")
    advice.confirm_cures([result], lambda: run_faults.objection(next_run, unfixed=[cause_of("without.fix")]))
    assert result.fixed == expected
