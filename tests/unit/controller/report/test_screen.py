"""Test the screen against golden texts, and the properties that hold for any host output and any fleet size.

GOLDEN_UPDATE=1 rewrites the golden texts: read them before you commit them.
"""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.diagnosis.build import DiagnosisInput, HostSummary, diagnosis
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.model import Cause
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.screen import screen
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.report.terminal_page import TerminalPage
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.texts.plain import hosts, natural, plain, shorten, wrap
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace
from rich.cells import cell_len

from tests.support.reports.report_cases import broken_fleet, finding, healthy_fleet, symptoms

GOLDEN = Path(__file__).parent / "golden"
REPORT = "records/2026-11-22T03-14-07/report.html"
HOSTILE = "\x1b[2J\x1b]0;owned\x07 do  rm -rf /\r\n 1  \u202efake\u2028\x9b31m\udcff\x00" + "\u0301" * 50 + "主机" * 40


def without_paths(drawn: str) -> list[str]:
    """Return the lines that must fit the screen; paths and commands meant for copying are never cut."""
    return [line for line in drawn.splitlines() if "report.html" not in line and not line.startswith(("next    ", "    prove "))]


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
def test_golden(name: str, inputs: DiagnosisInput, width: int) -> None:
    drawn = screen(diagnosis(inputs), width, report=REPORT, is_verbose=name.endswith("verbose"))
    path = GOLDEN / f"{name}.txt"
    if os.environ.get("GOLDEN_UPDATE"):
        path.write_text(drawn, "utf-8")
    assert drawn == path.read_text("utf-8")


def fleet_of_size(number: int, causes: int = 3, remedy: str = "plug in the cable") -> DiagnosisInput:
    """Return a fleet of `number` hosts without carrier, grouped into `causes` causes."""
    names = [f"rack{index % 7}-compute{index}.example.net" for index in range(number)]
    roots = [
        [finding("underlay.link.carrier", name, name="eth0", kind="link", message="no carrier") for name in names[i::causes]]
        for i in range(causes)
    ]
    effects = [
        [finding(f"operator.check{check}", name, layer="overlay") for name in names[i::causes] for check in range(8)] for i in range(causes)
    ]
    named = [
        Cause(
            f"{len(root)} hosts have lost their link, and more words",
            tuple(root),
            symptoms(effect, "underlay.link.carrier"),
            remedy=remedy,
        )
        for root, effect in zip(roots, effects, strict=True)
        if root
    ]
    unknown = [finding("a.b", name, "unknown", reason=f"reason {index}") for index, name in enumerate(names)]
    warned = [finding(f"w.w{index}", name, "warn", message="beware " * 50) for index, name in enumerate(names[:100])]
    summaries = [
        HostSummary(name, (), "not_reached" if index % 5 == 4 else "complete", f"ssh said {index}") for index, name in enumerate(names)
    ]
    flat = [one for several in (*roots, *effects) for one in several]
    return DiagnosisInput(hosts=summaries, findings=[*flat, *unknown, *warned], causes=named, times={"seconds": 48})


@pytest.mark.sweep
@pytest.mark.parametrize(("number", "causes"), [(1, 1), (10, 3), (10, 12), (1000, 1), (1000, 12), (3000, 3)])
def test_it_stays_a_screen(number: int, causes: int) -> None:
    made = diagnosis(fleet_of_size(number, causes))
    for width in (60, 80, 120):
        lines = screen(made, width, report=REPORT).splitlines()
        assert len(lines) <= (45 if causes <= 3 else 60)
        assert max(map(cell_len, without_paths("\n".join(lines)))) <= width


@pytest.mark.parametrize("causes", [1, 3, 5])
def test_every_cause_keeps_its_proof_and_its_whole_fix(causes: int) -> None:
    remedy = "plug in " * 40 + "the cable"
    words = " ".join(screen(diagnosis(fleet_of_size(10, causes, remedy)), 80, report=REPORT).split())
    assert words.count(remedy) == causes
    assert words.count("ip -s link show eth0") == causes


@pytest.mark.parametrize("colour", [False, True])
@pytest.mark.parametrize("width", [1, 40, 80, 200])
def test_hostile_words_do_nothing(colour: bool, width: int) -> None:
    found = [
        finding("underlay.link.carrier", HOSTILE, status, HOSTILE, name=HOSTILE, peer=HOSTILE, remedy=HOSTILE, reason=HOSTILE)
        for status in ("fail", "warn", "unknown", "error")
    ]
    summaries = [HostSummary(HOSTILE, (), "not_reached", HOSTILE), HostSummary("b", (), "partial", HOSTILE)]
    inputs = DiagnosisInput(
        hosts=summaries, findings=found, causes=[Cause(HOSTILE, (found[0],), remedy=HOSTILE)], tool_errors=[HOSTILE], unread=[HOSTILE]
    )
    drawn = screen(diagnosis(inputs), width, colour, report=REPORT)
    without_colours = re.sub(r"\x1b\[[0-9;]*m", "", drawn) if colour else drawn
    assert all(char == "\n" or char.isprintable() for char in without_colours)
    assert "rm -rf" in drawn.replace("\n", " ")
    assert not [line for line in drawn.splitlines() if line.startswith("do  rm")]
    assert max(map(cell_len, without_paths(without_colours))) <= max(width, 40)
    drawn.encode("utf-8")


def test_a_possible_cause_says_so_at_any_rank_and_width() -> None:
    made = diagnosis(fleet_of_size(10, 5))
    for cause in made["causes"]:
        cause["certainty"] = "possible"
    assert screen(made, 40).count("possible cause: ") == 5


def test_the_verbose_screen_omits_no_cause_warning_or_gap() -> None:
    drawn = screen(diagnosis(fleet_of_size(10, 9)), is_verbose=True)
    assert drawn.count("plug in the cable") == 9
    assert all(f"w.w{number}" in drawn for number in range(10))
    assert "reason 8" in drawn


@pytest.mark.parametrize(("hosts_of_checks", "times"), [(["c1"], 1), (["c1", "c2"], 2)])
def test_the_reason_of_a_gap_is_repeated_only_for_further_hosts(hosts_of_checks: list[str], times: int) -> None:
    made = diagnosis(healthy_fleet())
    text = "not checked: 2 checks on c1: the ping to tunnel peers timed out"
    made["verdict"] |= {"outcome": "incomplete", "not_checked": [{"text": text, "hosts": ["c1"], "fix": ""}]}
    made["functions"] = [{"name": "tunnels", "state": "unknown", "detail": text}]
    made["unknown"] = [{"reason": "underlay.ping timed out", "checks": ["a.b", "a.c"], "hosts": hosts_of_checks, "unresponsive": False}]
    assert screen(made, 200).count("timed out") == times


def test_colours_only_when_asked() -> None:
    made = diagnosis(broken_fleet())
    assert "\x1b" not in screen(made, 100)
    assert re.sub(r"\x1b\[[0-9;]*m", "", screen(made, 100, colour=True)) == screen(made, 100)


@given(st.text(), st.integers(1, 60))
def test_wrap_fits_and_keeps_everything(text: str, width: int) -> None:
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
def test_plain_is_printable(text: str) -> None:
    assert plain(text).isprintable()


@pytest.mark.parametrize(
    ("names", "words"),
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
def test_hosts(names: list[str], words: str) -> None:
    assert hosts(names) == words


def test_natural_order_compares_anything() -> None:
    sorted(["", "1", "a", "a1b2", "²", "٣", "9" * 30, "a10", "a9"], key=natural)


def test_hosts_that_are_unresponsive_for_one_reason_are_one_line() -> None:
    hosts = [
        HostSummary(f"compute{n}", ("compute",), "not_reached", f"ssh: connect to host 192.0.2.{n} port 22: No route to host (compute{n})")
        for n in range(1, 61)
    ]
    drawn = screen(diagnosis(DiagnosisInput(hosts=hosts, findings=[])), 140)
    (line,) = [line for line in drawn.splitlines() if "No route to host" in line]
    assert "compute1–compute60" in line  # noqa: RUF001


def test_a_command_in_a_fix_is_never_broken() -> None:
    command = f"`mm-ctl --unbind-port {'0' * 36} && mm-ctl --bind-port {'0' * 36} eth1`"
    page = TerminalPage(80, colour=False)
    page.fix(f"Run {command} on gw1.")
    assert [line.strip() for line in page.lines] == ["fix Run", command, "on gw1."]
