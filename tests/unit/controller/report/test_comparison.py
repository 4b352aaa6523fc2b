"""Test the comparison of two records."""

from __future__ import annotations

import json
import os
from collections.abc import Sequence
from pathlib import Path

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, HostSummary, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.comparison import Side, comparison
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding, Waiver
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.comparison_screen import comparison_screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from hypothesis import given, settings
from hypothesis import strategies as st
from msgspec.structs import replace
from rich.cells import cell_len

from tests.support.reports.comparison_format import Comparison
from tests.support.reports.report_cases import HOSTS, broken_fleet, finding, healthy_fleet

GOLDEN = Path(__file__).parent / "golden"
SCHEMA = schema_of(Comparison)
STATUSES = ("pass", "info", "warn", "fail", "unknown", "skipped", "error")


def side(inputs: DiagnosisInput, **more) -> Side:
    findings: Sequence[Finding] = list(inputs.findings)
    names = [one.name for one in inputs.hosts]
    return Side("records/x", diagnosis(inputs), lambda: iter(findings), names, **more)


def side_with(*findings: Finding, causes: Sequence[Cause] = (), hosts: Sequence[str] = ("c1",)) -> Side:
    return side(DiagnosisInput(hosts=[HostSummary(host) for host in hosts], findings=findings, causes=causes))


def compared(before: Side, after: Side, **more) -> dict:
    result = json.loads(json.dumps(comparison(before, after, **more)))
    jsonschema.Draft202012Validator(SCHEMA).validate(result)
    return result


def names(result: dict, kind: str) -> list[str]:
    return [one["check"] for one in result["findings"][kind]]


def test_nothing_changed() -> None:
    for inputs in (broken_fleet(), healthy_fleet()):
        result = compared(side(inputs), side(inputs))
        assert not any(result["findings"].values())
        assert (result["causes"]["new"], result["causes"]["gone"]) == ([], [])
        assert len(result["causes"]["still"]) == len(diagnosis(inputs)["causes"])
        assert (result["values"], result["thresholds"], result["hosts"]) == ([], {}, {"added": [], "removed": [], "changed": []})
        assert result["verdict"] == {"threshold": "fail", "exceeded": False, "gaps": []}


def test_new_problems_are_fixed_in_the_reverse_comparison() -> None:
    forth = compared(side(healthy_fleet()), side(broken_fleet()))
    back = compared(side(broken_fleet()), side(healthy_fleet()))
    assert [one["title"] for one in forth["causes"]["new"]] == [one["title"] for one in back["causes"]["gone"]]
    assert forth["verdict"]["exceeded"]
    assert not back["verdict"]["exceeded"]
    came = {(one["check"], one["subject"]["text"]) for one in forth["findings"]["appeared"]}
    went = {(one["check"], one["subject"]["text"]) for name in ("cleared", "not_checked") for one in back["findings"][name]}
    assert came == went
    assert forth["hosts"]["changed"] == [
        {"host": "cassandra1", "before": "complete", "after": "partial", "reason": "round 1: 1 of 9 items timed out"},
        {"host": "compute7", "before": "complete", "after": "not_reached", "reason": "ssh: connection timed out"},
    ]


@pytest.mark.parametrize(
    ("before", "after", "kind"),
    [
        ("pass", "fail", "appeared"),
        ("unknown", "fail", "appeared"),
        (None, "warn", "appeared"),
        ("warn", "fail", "worse"),
        ("fail", "warn", "better"),
        ("fail", "pass", "cleared"),
        ("warn", "info", "cleared"),
        ("fail", "unknown", "not_checked"),
        ("fail", "skipped", "not_checked"),
        ("fail", "error", "not_checked"),
        ("fail", None, "not_checked"),
        ("fail", "fail", ""),
        ("pass", "unknown", ""),
        (None, "pass", ""),
    ],
)
def test_kinds(before: str | None, after: str | None, kind: str) -> None:
    then, now = ([finding("a.b", "c1", status)] if status else [] for status in (before, after))
    result = compared(side_with(*then), side_with(*now))
    assert {name: len(found) for name, found in result["findings"].items() if found} == ({kind: 1} if kind else {})


def test_a_problem_that_can_no_longer_be_checked_is_not_fixed() -> None:
    """This applies both to the finding and to its cause."""
    root = finding("a.b", "c1")
    cause = Cause("c1 is broken", (root,))
    for now in ((), (replace(root, status="unknown", reason="no response"),)):
        result = compared(side_with(root, causes=[cause]), side_with(*now))
        (gone,) = result["causes"]["gone"]
        assert not gone["checked"]
        assert "no longer seen" in comparison_screen(result)
        assert "gone" not in comparison_screen(result)
    (gone,) = compared(side_with(root, causes=[cause]), side_with(replace(root, status="pass")))["causes"]["gone"]
    assert gone["checked"]


@pytest.mark.parametrize(
    ("check", "broken", "healthy", "is_fixed"),
    [
        ("vm.tap.name", {"name": "tab1", "key": "p1"}, {"name": "tap1", "key": "p1"}, True),
        ("vm.tap.name", {"name": "tab1", "key": "p1"}, {"name": "tap2", "key": "p2"}, False),
        ("underlay.mtu.consistent", {"name": "eth1"}, {"name": "eth1", "key": "zone1"}, True),
        ("overlay.datapath.exists", {}, {"name": "midonet"}, True),
        ("underlay.route.peers", {"name": "192.0.2.2", "peer": "c2"}, {"name": "192.0.2.3", "peer": "c3"}, True),
        ("underlay.link.carrier", {"name": "eth1"}, {"name": "eth2"}, False),
    ],
)
def test_a_fix_may_change_the_name_of_its_subject(check: str, broken: dict, healthy: dict, is_fixed: bool) -> None:
    root = finding(check, "c1", **broken)
    (gone,) = compared(side_with(root, causes=[Cause("broken", (root,))]), side_with(finding(check, "c1", "pass", **healthy)))["causes"][
        "gone"
    ]
    assert gone["checked"] is is_fixed


def test_what_a_cause_left_behind_is_not_new() -> None:
    """A symptom that outlives its cause was already failing in the earlier record."""
    root, symptom = finding("a.b", "c1"), finding("a.c", "c1")
    before = side_with(root, symptom, causes=[Cause("root", (root,), ())])
    result = compared(before, side_with(replace(root, status="pass"), symptom))
    assert result["causes"]["new"] == []
    assert not result["verdict"]["exceeded"]


def test_waived_problems_are_none() -> None:
    waived = finding("a.b", "c1", waiver=Waiver("spare", "2027-01-31"))
    result = compared(side_with(finding("a.b", "c1", "pass")), side_with(waived))
    assert not any(result["findings"].values())
    assert names(compared(side_with(waived), side_with(finding("a.b", "c1"))), "appeared") == ["a.b"]
    assert names(compared(side_with(finding("a.b", "c1")), side_with(waived)), "cleared") == ["a.b"]


@pytest.mark.parametrize(("status", "threshold", "exceeded"), [("fail", "fail", True), ("warn", "fail", False), ("warn", "warn", True)])
def test_the_threshold(status: str, threshold: str, exceeded: bool) -> None:
    result = compared(side_with(finding("a.b", "c1", "pass")), side_with(finding("a.b", "c1", status)), threshold=threshold)
    assert result["verdict"]["exceeded"] is exceeded
    assert not compared(side_with(), side_with(finding("a.b", "c1", status)), threshold="never")["verdict"]["exceeded"]


def test_values() -> None:
    """A changed finding shows its earlier values; for passing findings, changes of numbers are ignored."""
    then = [
        finding("a.mtu", "c1", "pass", values={"mtu": 1500, "used": 3, "up": True}),
        *(finding("a.release", host, "pass", values={"release": "5.2.1", "uptime_s": 1}) for host in ("c1", "c2")),
    ]
    now = [
        finding("a.mtu", "c1", "fail", values={"mtu": 1400, "used": 3, "up": True}),
        *(finding("a.release", host, "pass", values={"release": "5.2.2", "uptime_s": 2}) for host in ("c1", "c2")),
    ]
    result = compared(side_with(*then), side_with(*now))
    assert result["findings"]["appeared"][0]["values"] == {"mtu": {"before": 1500, "after": 1400}}
    assert result["values"] == [
        {"check": "a.release", "value": "release", "before": "5.2.1", "after": "5.2.2", "hosts": ["c1", "c2"], "count": 2}
    ]


def test_hosts_checks_and_thresholds() -> None:
    before = side(
        DiagnosisInput(hosts=[HostSummary("c1"), HostSummary("c2")], findings=(), assertion_by_check={"a.b": ""}),
        thresholds={"x": 1, "y": 2},
    )
    after = side(
        DiagnosisInput(hosts=[HostSummary("c2"), HostSummary("c3")], findings=(), assertion_by_check={"a.c": ""}),
        thresholds={"x": 1, "y": 3, "z": 4},
    )
    result = compared(before, after)
    assert result["hosts"] == {"added": ["c3"], "removed": ["c1"], "changed": []}
    assert result["checks"] == {"added": ["a.c"], "removed": ["a.b"]}
    assert result["thresholds"] == {"y": {"before": 2, "after": 3}, "z": {"before": None, "after": 4}}


@settings(deadline=None)
@given(st.data())
def test_each_finding_is_reported_once_and_swapping_swaps(data) -> None:
    statuses = st.lists(st.sampled_from((None, *STATUSES)), min_size=6, max_size=6)
    then, now = data.draw(statuses), data.draw(statuses)
    sides = [side_with(*(finding("a.b", f"c{at}", status) for at, status in enumerate(one) if status)) for one in (then, now)]
    forth, back = compared(*sides), compared(*reversed(sides))
    problems = ("fail", "warn")
    changed = sum((one in problems or other in problems) and one != other for one, other in zip(then, now, strict=True))
    for result in (forth, back):
        assert sum(len(found) for found in result["findings"].values()) == changed
    assert len(forth["findings"]["appeared"]) == len(back["findings"]["cleared"]) + len(back["findings"]["not_checked"])
    assert len(forth["findings"]["worse"]) == len(back["findings"]["better"])


@pytest.mark.parametrize("width", [72, 100])
def test_golden(width: int) -> None:
    before = replace(side(healthy_fleet((*HOSTS, "compute9"))), thresholds={"underlay_disk_ratio": 0.9})
    drawn = comparison_screen(comparison(before, side(broken_fleet(), thresholds={"underlay_disk_ratio": 0.95})), width)
    path = GOLDEN / f"comparison-{width}.txt"
    if os.environ.get("GOLDEN_UPDATE"):
        path.write_text(drawn, "utf-8")
    assert drawn == path.read_text("utf-8")


def test_the_screen_fits_and_is_plain_whatever_hosts_say() -> None:
    hostile = "\x1b[2J\x07\u202e" + "x" * 300
    bad = finding("a.b", hostile, message=hostile, name=hostile, values={"v": hostile}, remedy=hostile)
    good = replace(bad, status="pass", values={"v": "fine"})
    after = side_with(bad, causes=[Cause(hostile, (bad,), remedy=hostile)], hosts=(hostile,))
    drawn = comparison_screen(comparison(side_with(good), after), 80)
    assert "\x1b" not in drawn
    assert "\u202e" not in drawn
    assert max(cell_len(line) for line in drawn.splitlines()) <= 80
    assert "\x1b[1;31m" in comparison_screen(comparison(side_with(good), after), 80, colour=True)
