"""Test the comparison of two records."""

from __future__ import annotations

import json
from collections.abc import Sequence

import jsonschema
import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput, HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause, Finding, Waiver
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.comparison import Side, comparison
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.playbooks.compare.screen import comparison_screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import schema_of
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace
from rich.cells import cell_len

from tests.support.reports.comparison_format import Comparison
from tests.support.reports.report_cases import HOSTS, assert_matches_golden, broken_fleet, finding, healthy_fleet, side_of

VALIDATOR = jsonschema.Draft202012Validator(schema_of(Comparison))
STATUSES = ("pass", "info", "warn", "fail", "unknown", "skipped", "error")


def side_with(*findings: Finding, causes: Sequence[Cause] = (), hosts: Sequence[str] = ("c1",)) -> Side:
    """Return one side of a comparison, for a run with only these findings."""
    return side_of(DiagnosisInput(hosts=[HostSummary(host) for host in hosts], findings=findings, causes=causes))


def compared(before: Side, after: Side, **options) -> dict:
    """Compare two sides, validate the result against its schema, and return it."""
    result = json.loads(json.dumps(comparison(before, after, **options)))
    VALIDATOR.validate(result)
    return result


def changes_of(result: dict) -> dict[str, list[str]]:
    """Return the checks of the changed findings, by the kind of change. Kinds without any are left out."""
    return {kind: [entry["check"] for entry in entries] for kind, entries in result["findings"].items() if entries}


@pytest.mark.parametrize("inputs", [broken_fleet(), healthy_fleet()], ids=["broken", "healthy"])
def test_a_run_compared_with_itself_has_no_change(inputs: DiagnosisInput) -> None:
    result = compared(side_of(inputs), side_of(inputs))
    assert changes_of(result) == {}
    assert result["causes"]["new"] == result["causes"]["gone"] == result["values"] == []
    assert len(result["causes"]["still"]) == len(diagnosis(inputs)["causes"])
    assert result["thresholds"] == {}
    assert result["hosts"] == {"added": [], "removed": [], "changed": []}
    assert result["verdict"] == {"threshold": "fail", "exceeded": False, "gaps": []}


def test_the_problems_that_are_new_in_one_direction_are_gone_in_the_other() -> None:
    def subjects(entries: list[dict]) -> set[tuple[str, str]]:
        return {(entry["check"], entry["subject"]["text"]) for entry in entries}

    breaking = compared(side_of(healthy_fleet()), side_of(broken_fleet()))
    fixing = compared(side_of(broken_fleet()), side_of(healthy_fleet()))
    assert [cause["title"] for cause in breaking["causes"]["new"]] == [cause["title"] for cause in fixing["causes"]["gone"]]
    assert subjects(breaking["findings"]["appeared"]) == subjects(fixing["findings"]["cleared"] + fixing["findings"]["not_checked"])
    assert breaking["verdict"]["exceeded"]
    assert not fixing["verdict"]["exceeded"]


def test_hosts_whose_output_is_no_longer_complete_are_listed_with_the_reason() -> None:
    assert compared(side_of(healthy_fleet()), side_of(broken_fleet()))["hosts"]["changed"] == [
        {"host": "cassandra1", "before": "complete", "after": "partial", "reason": "round 1: 1 of 9 items timed out"},
        {"host": "compute7", "before": "complete", "after": "not_reached", "reason": "ssh: connection timed out"},
    ]


@pytest.mark.parametrize(
    ("before", "after", "change"),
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
def test_the_kind_of_change_follows_from_the_two_statuses(before: str | None, after: str | None, change: str) -> None:
    """None stands for a run that does not have the finding at all."""
    earlier, later = (side_with(finding("a.b", "c1", status)) if status else side_with() for status in (before, after))
    assert changes_of(compared(earlier, later)) == ({change: ["a.b"]} if change else {})


ROOT_FINDING = finding("a.b", "c1")


def compared_after_cause(root: Finding, *later_findings: Finding) -> dict:
    """Compare a run in which `root` is the only cause with a later run that has these findings."""
    return compared(side_with(root, causes=[Cause("c1 is broken", (root,))]), side_with(*later_findings))


@pytest.mark.parametrize("later_findings", [[], [replace(ROOT_FINDING, status="unknown", reason="no response")]], ids=["absent", "unknown"])
def test_a_cause_that_can_no_longer_be_checked_is_not_called_gone(later_findings: list[Finding]) -> None:
    result = compared_after_cause(ROOT_FINDING, *later_findings)
    [former_cause] = result["causes"]["gone"]
    assert not former_cause["checked"]
    assert "no longer seen" in comparison_screen(result)
    assert "gone" not in comparison_screen(result)


def test_a_cause_whose_check_now_passes_is_fixed() -> None:
    [former_cause] = compared_after_cause(ROOT_FINDING, replace(ROOT_FINDING, status="pass"))["causes"]["gone"]
    assert former_cause["checked"]


@pytest.mark.parametrize(
    ("check", "broken", "healthy", "is_fixed"),
    [
        ("vm.tap.name", {"name": "tab1", "key": "p1"}, {"name": "tap1", "key": "p1"}, True),  # the same port
        ("vm.tap.name", {"name": "tab1", "key": "p1"}, {"name": "tap2", "key": "p2"}, False),  # another port
        ("underlay.mtu.consistent", {"name": "eth1"}, {"name": "eth1", "key": "zone1"}, True),
        ("overlay.datapath.exists", {}, {"name": "midonet"}, True),
        # This check has one passing finding for all healthy routes of a host.
        ("underlay.route.peers", {"name": "192.0.2.2", "peer": "c2"}, {"name": "192.0.2.3", "peer": "c3"}, True),
        ("underlay.link.carrier", {"name": "eth1"}, {"name": "eth2"}, False),  # another link
    ],
)
def test_a_pass_with_another_name_fixes_a_cause_only_if_it_is_about_the_same_thing(
    check: str, broken: dict, healthy: dict, is_fixed: bool
) -> None:
    """A fix may rename the subject, for example a misspelt tap, or make it disappear, for example a wrong route."""
    result = compared_after_cause(finding(check, "c1", "fail", **broken), finding(check, "c1", "pass", **healthy))
    [former_cause] = result["causes"]["gone"]
    assert former_cause["checked"] is is_fixed


def test_a_symptom_that_outlives_its_cause_is_not_a_new_cause() -> None:
    """It was already failing in the earlier record."""
    root, symptom = finding("a.b", "c1"), finding("a.c", "c1")
    before = side_with(root, symptom, causes=[Cause("root", (root,), ())])
    result = compared(before, side_with(replace(root, status="pass"), symptom))
    assert result["causes"]["new"] == []
    assert not result["verdict"]["exceeded"]


def test_a_waived_failure_counts_as_a_pass() -> None:
    passing, failing = side_with(finding("a.b", "c1", "pass")), side_with(finding("a.b", "c1", "fail"))
    waived = side_with(finding("a.b", "c1", "fail", waiver=Waiver("spare", "2027-01-31")))
    assert changes_of(compared(passing, waived)) == {}
    assert changes_of(compared(waived, failing)) == {"appeared": ["a.b"]}
    assert changes_of(compared(failing, waived)) == {"cleared": ["a.b"]}


@pytest.mark.parametrize(("status", "threshold", "exceeded"), [("fail", "fail", True), ("warn", "fail", False), ("warn", "warn", True)])
def test_a_new_problem_fails_the_comparison_if_it_reaches_the_threshold(status: str, threshold: str, exceeded: bool) -> None:
    result = compared(side_with(finding("a.b", "c1", "pass")), side_with(finding("a.b", "c1", status)), threshold=threshold)
    assert result["verdict"]["exceeded"] is exceeded


@pytest.mark.parametrize("status", ["fail", "warn"])
def test_nothing_fails_the_comparison_with_the_threshold_never(status: str) -> None:
    assert not compared(side_with(), side_with(finding("a.b", "c1", status)), threshold="never")["verdict"]["exceeded"]


def test_a_new_problem_lists_only_the_values_that_changed() -> None:
    before = finding("a.mtu", "c1", "pass", values={"mtu": 1500, "used": 3, "up": True})
    after = finding("a.mtu", "c1", "fail", values={"mtu": 1400, "used": 3, "up": True})
    result = compared(side_with(before), side_with(after))
    assert result["findings"]["appeared"][0]["values"] == {"mtu": {"before": 1500, "after": 1400}}
    assert result["values"] == []


def test_of_passing_findings_a_changed_text_is_listed_once_for_all_hosts_and_a_changed_number_is_not() -> None:
    before = [finding("a.release", host, "pass", values={"release": "5.2.1", "uptime_s": 1}) for host in ("c1", "c2")]
    after = [finding("a.release", host, "pass", values={"release": "5.2.2", "uptime_s": 2}) for host in ("c1", "c2")]
    assert compared(side_with(*before), side_with(*after))["values"] == [
        {"check": "a.release", "value": "release", "before": "5.2.1", "after": "5.2.2", "hosts": ["c1", "c2"], "count": 2}
    ]


def test_added_and_removed_hosts_and_checks_and_changed_thresholds_are_listed() -> None:
    before = side_of(
        DiagnosisInput(hosts=[HostSummary("c1"), HostSummary("c2")], findings=(), assertion_by_check={"a.b": ""}),
        thresholds={"x": 1, "y": 2},
    )
    after = side_of(
        DiagnosisInput(hosts=[HostSummary("c2"), HostSummary("c3")], findings=(), assertion_by_check={"a.c": ""}),
        thresholds={"x": 1, "y": 3, "z": 4},
    )
    result = compared(before, after)
    assert result["hosts"] == {"added": ["c3"], "removed": ["c1"], "changed": []}
    assert result["checks"] == {"added": ["a.c"], "removed": ["a.b"]}
    assert result["thresholds"] == {"y": {"before": 2, "after": 3}, "z": {"before": None, "after": 4}}


STATUS_ON_SIX_HOSTS = st.lists(st.sampled_from((None, *STATUSES)), min_size=6, max_size=6)


def side_with_statuses(statuses: list[str | None]) -> Side:
    return side_with(*(finding("a.b", f"c{number}", status) for number, status in enumerate(statuses) if status))


@given(STATUS_ON_SIX_HOSTS, STATUS_ON_SIX_HOSTS)
def test_each_changed_problem_is_reported_once_and_swapping_the_runs_mirrors_the_changes(before: list, after: list) -> None:
    earlier, later = side_with_statuses(before), side_with_statuses(after)
    forward, backward = compared(earlier, later)["findings"], compared(later, earlier)["findings"]
    changed_problems = [(old, new) for old, new in zip(before, after, strict=True) if old != new and {old, new} & {"fail", "warn"}]
    assert sum(map(len, forward.values())) == sum(map(len, backward.values())) == len(changed_problems)
    assert len(forward["appeared"]) == len(backward["cleared"]) + len(backward["not_checked"])
    assert len(forward["worse"]) == len(backward["better"])


@pytest.mark.parametrize("width", [72, 100])
def test_the_screen_matches_its_golden_text(width: int) -> None:
    before = side_of(healthy_fleet((*HOSTS, "compute9")), thresholds={"underlay_disk_ratio": 0.9})
    after = side_of(broken_fleet(), thresholds={"underlay_disk_ratio": 0.95})
    assert_matches_golden(comparison_screen(comparison(before, after), width), f"comparison-{width}")


def test_text_from_a_host_cannot_control_the_terminal_or_widen_the_screen() -> None:
    hostile = "\x1b[2J\x07\u202e" + "x" * 300
    bad = finding("a.b", hostile, message=hostile, name=hostile, values={"v": hostile}, remedy=hostile)
    good = replace(bad, status="pass", values={"v": "fine"})
    after = side_with(bad, causes=[Cause(hostile, (bad,), remedy=hostile)], hosts=(hostile,))
    text = comparison_screen(comparison(side_with(good), after), 80)
    assert "\x1b" not in text
    assert "\u202e" not in text
    assert max(cell_len(line) for line in text.splitlines()) <= 80
    bold_red = "\x1b[1;31m"
    assert bold_red in comparison_screen(comparison(side_with(good), after), 80, colour=True)
