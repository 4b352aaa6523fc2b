# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print the answer of what_if."""

from __future__ import annotations

from ...record.diagnosis import ImpactEntry
from ...report.terminal_page import TerminalPage
from ...texts import sentence
from ...texts.plain import hosts, moment, plain
from ...topology.explain import names
from .answer import EXPECTATION_NAMES, STATE_NAMES, Answer, OutageEntry, cost_of, functions_in
from .duty import EffectState

_STYLES: dict[EffectState, str] = {"broken": "red", "unknown": "yellow", "degraded": "yellow", "interrupted": ""}
_MAX_NAMED = 6
_MAX_LINES = 12  # of one kind, unless the page is verbose


def what_if_screen(page: TerminalPage, answer: Answer) -> str:
    """Return the screen of one question, or the table of the single points of failure."""
    page.label_width = max(map(len, STATE_NAMES.values())) + 1
    page.put("", plain(title_of(answer)), "bold")
    page.put("", f"A prediction from the cloud as it was at {moment(answer['collected'])}. Nothing was switched off.", "dim")
    page.blank()
    if answer["down"]:
        for label, text, style in lines_of(answer["outages"][0], None if page.is_verbose else _MAX_LINES):
            page.put(page.label(label), plain(text), style)
    elif answer["outages"]:
        page.table("    ", ("if down", "other VMs", "cost", "why"), list(map(_row, answer["outages"])))
    page.blank()
    for gap in answer["not_checked"]:
        page.put(page.label(STATE_NAMES["unknown"]), plain(gap["text"]), "yellow")
        page.fix(gap["fix"])
    for note in answer["notes"]:
        page.put(page.label("note"), plain(note), "dim")
    return page.text()


def title_of(answer: Answer) -> str:
    """Return the question that an answer is to."""
    if not answer["down"]:
        return "Single points of failure"
    outage = answer["outages"][0]
    members = "" if all(host in outage["name"] for host in outage["hosts"]) else f" ({hosts(outage['hosts'], 8)})"
    return f"What if {outage['name']}{members} went down?"


def lines_of(outage: OutageEntry, most: int | None = None) -> list[tuple[str, str, str]]:
    """Return the label, text and style of each line about one outage, with at most `most` lines of one kind."""
    lines = []
    for state, style in _STYLES.items():
        texts = [effect["text"] for effect in outage["effects"] if effect["state"] == state]
        heading = [functions_in(outage, state)] if state != "unknown" else []
        for index, text in enumerate(filter(None, [*heading, *_cut(texts, most)]) if texts else ()):
            lines.append((STATE_NAMES[state], text, style) if index == 0 else ("", text, ""))
    impact = outage["impact"]
    others = impact["vm_count"]
    no_others = "none is known to be affected" if outage["outcome"] in ("faults", "incomplete") else "none loses a connection"
    lines.append(("other VMs", sentence(t"{others}: {_name_vms(impact)}", t"{others}") if others else no_others, ""))
    own = names.listing(dict.fromkeys(vm["name"] for vm in outage["own_vms"]), _MAX_NAMED)
    lines.append(("their VMs", sentence(t"{outage['own_vm_count']}, without any connection: {own}", t"none"), ""))
    lines += _labelled("", _cut([f"{balancer} has members among them" for balancer in outage["balancers"]], most))
    expectations = [f'"{entry["name"]}" {EXPECTATION_NAMES[entry["state"]]}' for entry in outage["expectations"]]
    return lines + _labelled("expectation", _cut(expectations, most)) + _labelled("redundancy", impact["remaining_redundancy"])


def reason_of(outage: OutageEntry) -> str:
    """Return the worst effect of an outage, and count the others that do not pass by themselves."""
    first, *others = (effect["text"] for effect in outage["effects"] if effect["state"] != "interrupted")
    return sentence(t"{first} (and {len(others)} more)", t"{first}")


def _name_vms(impact: ImpactEntry) -> str:
    """Name the first of the affected VMs, and the projects that have most of them."""
    vms = names.listing(dict.fromkeys(vm["name"] for vm in impact["vms"]), _MAX_NAMED) if impact["vm_count"] <= _MAX_NAMED else ""
    by_project = {str(names.project(project["id"], project["name"])): project["vm_count"] for project in impact["projects"]}
    projects = names.listing(
        f"{'all' if count == impact['vm_count'] > 1 else format(count, ',')} in {name}" for name, count in by_project.items()
    )
    return sentence(t"{vms} ({projects})", t"{vms}", t"{projects}")


def _row(outage: OutageEntry) -> list[str]:
    others = f"{outage['impact']['vm_count']:,}" if outage["outcome"] != "incomplete" else "?"
    return [plain(outage["name"]), others, cost_of(outage), plain(reason_of(outage))]


def _labelled(label: str, texts: list[str]) -> list[tuple[str, str, str]]:
    return [("" if index else label, text, "") for index, text in enumerate(texts)]


def _cut(texts: list[str], most: int | None) -> list[str]:
    return texts if most is None or len(texts) <= most else [*texts[:most], f"… and {len(texts) - most:,} more (-v)"]
