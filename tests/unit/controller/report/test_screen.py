"""Test the screen against golden texts, and the properties that hold for any host output and any fleet size.

GOLDEN_UPDATE=1 rewrites the golden texts: read them before you commit them.
"""

from __future__ import annotations

import re

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.inputs import DiagnosisInput, HostSummary
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.terminal_page import TerminalPage
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts.plain import hosts, natural, plain, shorten, wrap
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace
from rich.cells import cell_len

from tests.support.reports.report_cases import (
    assert_matches_golden,
    broken_fleet,
    finding,
    fleet_without_carrier,
    healthy_fleet,
    lines_that_must_fit,
)

COLOUR_CODE = re.compile(r"\x1b\[[0-9;]*m")
REPORT = "records/2026-11-22T03-14-07/report.html"
HOSTILE = "\x1b[2J\x1b]0;owned\x07 do  rm -rf /\r\n 1  \u202efake\u2028\x9b31m\udcff\x00" + "\u0301" * 50 + "主机" * 40


def unresponsive_fleet() -> DiagnosisInput:
    """Return a fleet in which no host responds."""
    names = [f"compute{number}" for number in range(1, 41)]
    found = [finding("meta.host.answered", name, message="ssh: connection timed out") for name in names]
    found += [finding("underlay.link.carrier", name, "unknown", reason="the host was not reached") for name in names]
    summaries = [HostSummary(name, (), "not_reached", "ssh: connection timed out") for name in names]
    return DiagnosisInput(hosts=summaries, findings=found, unconfirmed=found[:40])


def failing_tool() -> DiagnosisInput:
    """Return a healthy fleet with a crashed check and an internal error in building facts."""
    inputs = healthy_fleet(("compute1", "compute2"))
    broken = finding("underlay.time.offset", "compute1", "error", reason="the check crashed: ZeroDivisionError: division by zero")
    findings = [*inputs.findings, broken]
    return replace(inputs, findings=findings, tool_errors=["facts of compute2: links: KeyError: 'mtu' (links.py line 12)"])


@pytest.mark.parametrize(
    ("name", "inputs", "width"),
    [
        ("broken", broken_fleet(), 100),
        ("broken-narrow", broken_fleet(), 72),
        ("broken-verbose", broken_fleet(), 100),
        ("healthy", healthy_fleet(), 100),
        ("silent", unresponsive_fleet(), 100),
        ("tool-failed", failing_tool(), 100),
    ],
)
def test_the_screen_matches_its_golden_text(name: str, inputs: DiagnosisInput, width: int) -> None:
    assert_matches_golden(screen(diagnosis(inputs), width, report=REPORT, is_verbose=name.endswith("verbose")), name)


@pytest.mark.parametrize("causes", [1, 3, 5])
def test_every_cause_keeps_its_proof_and_its_whole_fix(causes: int) -> None:
    remedy = "plug in " * 40 + "the cable"
    words = " ".join(screen(diagnosis(fleet_without_carrier(host_count=10, cause_count=causes, remedy=remedy)), 80, report=REPORT).split())
    assert words.count(remedy) == causes
    assert words.count("ip -s link show eth0") == causes


@pytest.mark.parametrize("colour", [False, True])
@pytest.mark.parametrize("width", [1, 40, 80, 200])
def test_text_from_a_host_cannot_control_the_terminal_fake_a_line_or_widen_the_screen(colour: bool, width: int) -> None:
    found = [
        finding("underlay.link.carrier", HOSTILE, status, HOSTILE, name=HOSTILE, peer=HOSTILE, remedy=HOSTILE, reason=HOSTILE)
        for status in ("fail", "warn", "unknown", "error")
    ]
    summaries = [HostSummary(HOSTILE, (), "not_reached", HOSTILE), HostSummary("b", (), "partial", HOSTILE)]
    inputs = DiagnosisInput(
        hosts=summaries, findings=found, causes=[Cause(HOSTILE, (found[0],), remedy=HOSTILE)], tool_errors=[HOSTILE], unread=[HOSTILE]
    )
    text = screen(diagnosis(inputs), width, colour, report=REPORT)
    without_colours = COLOUR_CODE.sub("", text) if colour else text
    assert all(char == "\n" or char.isprintable() for char in without_colours)
    assert "rm -rf" in text.replace("\n", " ")
    assert not [line for line in text.splitlines() if line.startswith("do  rm")]
    assert max(map(cell_len, lines_that_must_fit(without_colours))) <= max(width, 40)
    text.encode("utf-8")  # a lone surrogate would raise an error


def test_a_possible_cause_says_so_at_any_rank_and_width() -> None:
    result = diagnosis(fleet_without_carrier(host_count=10, cause_count=5))
    for cause in result["causes"]:
        cause["certainty"] = "possible"
    assert screen(result, width=40).count("possible cause: ") == 5


def test_the_verbose_screen_omits_no_cause_warning_or_gap() -> None:
    """Each cause has the fix "plug in the cable". Host number N has the warning w.wN and an unknown check with "reason N"."""
    text = screen(diagnosis(fleet_without_carrier(host_count=10, cause_count=9)), is_verbose=True)
    assert text.count("plug in the cable") == 9
    assert all(f"w.w{number}" in text for number in range(10))
    assert "reason 8" in text


@pytest.mark.parametrize(("hosts_of_checks", "times"), [(["c1"], 1), (["c1", "c2"], 2)])
def test_the_reason_of_a_gap_is_repeated_only_for_further_hosts(hosts_of_checks: list[str], times: int) -> None:
    """The same timeout on c1 is a gap of the verdict, the state of a function, and the reason of two unknown checks."""
    result = diagnosis(healthy_fleet())
    text = "2 checks could not run on c1: the ping to tunnel peers timed out"
    result["verdict"] |= {"outcome": "incomplete", "not_checked": [{"text": text, "hosts": ["c1"], "fix": ""}]}
    result["functions"] = [{"name": "tunnels", "state": "unknown", "detail": text}]
    result["unknown"] = [{"reason": "underlay.ping timed out", "checks": ["a.b", "a.c"], "hosts": hosts_of_checks, "unresponsive": False}]
    assert screen(result, 200).count("timed out") == times


def test_colours_appear_only_on_request_and_change_no_text() -> None:
    result = diagnosis(broken_fleet())
    assert "\x1b" not in screen(result, 100)
    assert COLOUR_CODE.sub("", screen(result, 100, colour=True)) == screen(result, 100)


@given(st.text(), st.integers(1, 60))
def test_wrapped_text_keeps_every_character_and_wrapped_or_shortened_text_fits(text: str, width: int) -> None:
    """A wide character takes two cells, even if the width is 1."""
    clean = plain(text)
    lines = wrap(clean, width)
    assert "".join("".join(lines).split()) == "".join(clean.split())
    assert all(cell_len(line) <= max(width, 2) for line in lines)
    assert cell_len(shorten(clean, width)) <= max(width, 1)


def test_text_is_never_read_as_markup() -> None:
    text = r"[red]a[/] [/b] \[c] :smile: [link=https://example.org]d"
    page = TerminalPage(100, colour=True)
    page.put("", text, "yellow")
    assert page.text() == f"\x1b[33m{text}\x1b[0m\n"


def test_a_command_is_not_broken_across_lines() -> None:
    assert wrap("To fix it, run `ip link set eth1 up`.", 25) == ["To fix it, run", "`ip link set eth1 up`."]


@given(st.text())
def test_plain_makes_any_text_printable(text: str) -> None:
    assert plain(text).isprintable()


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        ([], ""),
        (["a"], "a"),
        (["compute10", "compute9", "compute2", "compute1"], "compute1, compute2, compute9, compute10"),
        ([f"compute{n}" for n in (1, 2, 3, 4, 5, 6, 7, 9)], "compute1–compute7, compute9"),  # noqa: RUF001
        ([f"c{n}" for n in range(0, 100, 2)], "c0, c2, c4, c6 and 46 more"),
        (["node01.example", "node02.example", "node03.example"], "node01.example–node03.example"),  # noqa: RUF001
        (["a1", "b2", "c3"], "a1, b2, c3"),
    ],
)
def test_a_list_of_hosts_is_sorted_naturally_and_shortened_with_ranges(names: list[str], expected: str) -> None:
    assert hosts(names) == expected


def test_natural_order_copes_with_empty_names_unusual_digits_and_huge_numbers() -> None:
    ordered = sorted(["", "1", "a", "a1b2", "²", "٣", "9" * 30, "a10", "a9"], key=natural)
    assert ordered.index("a9") < ordered.index("a10")


def test_hosts_that_are_unresponsive_for_one_reason_are_one_line() -> None:
    hosts = [
        HostSummary(f"compute{n}", ("compute",), "not_reached", f"ssh: connect to host 192.0.2.{n} port 22: No route to host (compute{n})")
        for n in range(1, 61)
    ]
    text = screen(diagnosis(DiagnosisInput(hosts=hosts, findings=[])), 140)
    (line,) = [line for line in text.splitlines() if "No route to host" in line]
    assert "compute1–compute60" in line  # noqa: RUF001


def test_a_command_in_a_fix_is_never_broken() -> None:
    command = f"`mm-ctl --unbind-port {'0' * 36} && mm-ctl --bind-port {'0' * 36} eth1`"
    page = TerminalPage(80, colour=False)
    page.fix(f"Run {command} on gw1.")
    assert [line.strip() for line in page.lines] == ["fix Run", command, "on gw1."]
