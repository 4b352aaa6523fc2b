# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Terminal output for locate and trace."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from operator import itemgetter
from typing import Any

from ..texts import catalogue, count, t
from ..texts.plain import hosts, plain
from .terminal_page import TerminalPage

_SEEN = {True: (" ok ", ""), False: (" !! ", "red"), None: (" ?  ", "yellow")}
_OUTCOME = {"works": (" ok ", "green"), "broken": (" !! ", "red"), "unknown": (" ?  ", "yellow")}
_STAGE_MARKS = {
    "broken": (" !! ", "red"),
    "suspect": (" !  ", "yellow"),
    "in_flux": (" ?  ", "yellow"),
    "unknown": (" ?  ", "yellow"),
    "limited": (" -  ", ""),
    "unconfirmed": (" ?  ", "yellow"),
    "warning": (" !  ", "yellow"),
    "works": (" ok ", ""),
    "skipped": ("    ", "dim"),
}
_VERDICT_STYLES = {"healthy": "green", "faults": "red", "incomplete": "yellow"}
_ARROWS = {"there": "→", "back": "←"}
_CAUSES = 2
_MAIN_ATTRIBUTES = ("owner", "address", "is", "host", "tap")

Notes = Sequence[tuple[str, str]]  # (source, text): results of the opt-in tools


def vm_screen(page: TerminalPage, ports: Sequence[Mapping[str, Any]], verdict: Mapping[str, Any], notes: Notes) -> str:
    """Each port of a server with its stages, and then who must act (the verdict's "action") and why."""
    shown = {stage["text"] for port in ports for stage in port["stages"]}
    for port in ports:
        _show_endpoint(page, port)
        page.blank()
        for stage in port["stages"]:
            mark, style = _STAGE_MARKS[stage["status"]]
            name = t(f"stage_name.{stage['name']}")
            page.put(f"{mark}{name:<12}", plain(stage["text"]), style)
        page.blank()
    _notes(page, notes)
    page.put("", plain(verdict["action"]), _VERDICT_STYLES[verdict["outcome"]])
    for index, stage in enumerate(verdict["deciding"]):
        text = t("action.see_above", stage=t(f"stage_name.{stage['name']}")) if stage["text"] in shown else stage["text"]
        page.put("    ", plain(reason({**stage, "text": text}, is_first=index == 0)))
        page.fix(stage["fix"])
    return page.text()


def reason(stage: Mapping[str, Any], is_first: bool) -> str:
    """The line for a stage that decided the verdict. It names who must act, except for the first stage, where the verdict does."""
    if is_first:
        return t("action.because", text=stage["text"])
    return t("action.also", text=stage["text"], owner=stage["owner"] and t(f"action_owner.{stage['owner']}"))


def path_screen(
    page: TerminalPage, ends: Iterable[Mapping[str, Any]], path: Mapping[str, Any], causes: Sequence[Mapping[str, Any]], notes: Notes = ()
) -> str:
    """The path, the answer and the causes that explain it. A verbose page has each simulated step, and each hop there and back."""
    for end in filter(described, ends):
        _show_endpoint(page, end)
    page.blank()
    if path["simulation"]:
        _simulation(page, path["simulation"], path["answer"])
    _hops(page, path["hops"])
    _notes(page, notes)
    page.blank()
    lead, style = _OUTCOME[path["outcome"]]
    page.put(lead, plain(path["answer"]), style)
    for cause in causes[:_CAUSES]:
        page.put(f"    {t('trace.because')} ", plain("; ".join([cause["title"], *cause["details"]])))
    fix = next((cause["remedy"] for cause in causes if cause["remedy"]), path["fix"])
    page.fix(fix)
    return page.text()


def _hops(page: TerminalPage, hops: Sequence[Mapping[str, Any]]) -> None:
    """Add the hops at which packets are missing, and count the others."""
    for seen, key in () if page.is_verbose else ((True, "trace.hops_seen"), (None, "trace.hops_unknown")):
        if names := [hop["host"] for hop in hops if hop["seen"] is seen]:
            lead, style = _SEEN[seen]
            page.put(lead, t(key, n=len(names), hosts=hosts(set(names))), style)
    for hop in hops:
        if page.is_verbose or hop["seen"] is False:
            lead, style = _SEEN[hop["seen"]]
            page.put(lead, _hop_text(hop), style, most=2, right=catalogue()["source"].get(hop["evidence"], hop["evidence"]))


def _simulation(page: TerminalPage, simulation: Mapping[str, Any], answer: str) -> None:
    """Add the way through the virtual devices."""
    for step in simulation["steps"] if page.is_verbose else _one_step_each_way(simulation["steps"], answer):
        lead, style = _SEEN[step_state(simulation, step)]
        page.put(lead, plain(f"{_ARROWS[step['way']]} {step['device']}: {step['text']}"), style, right=t("trace.simulated"))
        if step["headers"]:
            page.put("        ", plain(step["headers"]), "dim")
    if simulation["conditions"]:
        page.put("    ", plain(t("trace.provided", conditions=" and ".join(simulation["conditions"]))))


def _one_step_each_way(steps: Sequence[Mapping[str, Any]], answer: str) -> Iterator[Mapping[str, Any]]:
    for _way, grouped in groupby(steps, itemgetter("way")):
        of_way = list(grouped)
        devices = ", ".join(device for device, _steps in groupby(of_way, itemgetter("device")))
        last = next((step for step in of_way if step["stops"]), of_way[-1])
        is_in_answer = last["stops"] and last["text"] in answer
        yield {**last, "device": devices, "headers": "", "text": t("trace.stops") if is_in_answer else last["text"]}


def step_state(simulation: Mapping[str, Any], step: Mapping[str, Any]) -> bool | None:
    """Whether packets get past a simulated step; None if that is not known."""
    if not step["stops"]:
        return True
    return False if simulation["verdict"] == "blocked" else None


def _hop_text(hop: Mapping[str, Any]) -> str:
    text = f"{_ARROWS[hop['way']]} {hop['host']}: {hop['place']}"
    if hop["packets"] is not None:
        text += f", {count(hop['packets'], 'packet')}"
    if hop["why"] and hop["seen"] is None:
        text += f": {hop['why']}"
    return plain(text)


def _notes(page: TerminalPage, notes: Notes) -> None:
    for source, text in notes:
        page.put("    ", plain(f"{source}: {text}"))
    if notes:
        page.blank()


def _show_endpoint(page: TerminalPage, end: Mapping[str, Any]) -> None:
    """Add where a VM is. A verbose page has a line for each attribute."""
    page.line("", plain(end["asked"] or end["port"]), "bold")
    attributes = described(end)
    if not page.is_verbose:
        page.put("    ", plain(" · ".join(text for name, text in attributes.items() if name in _MAIN_ATTRIBUTES)))
        return
    for name, text in attributes.items():
        page.put(f"    {name:<8} ", plain(text))


def described(end: Mapping[str, Any]) -> dict[str, str]:
    """A VM's details, by label."""
    floating = [t("trace.floating", address=address) for address in end["floating"]]
    attributes = {
        "owner": [end["owner"]],
        "address": [*end["addresses"], *floating],
        "role": [end["role"]],
        "MAC": [end["mac"]],
        "name": end["names"],
        "host": _host_details(end),
        "tap": [end["interface"]],
        "port": [end["port"], _port_state(end)],
        "network": [end["network_name"] or end["network"]],
        "router": end["routers"],
        "groups": end["security_group_names"],
    }
    details = {}
    for name, values in attributes.items():
        if any(values):
            details[t(f"vm.{name}")] = ", ".join(str(value) for value in values if value)
    return details


def _host_details(end: Mapping[str, Any]) -> list[str]:
    host = end["host"] or end["host_id"]
    if not host:
        return [t("trace.unbound")] if end["kind"] == "vm" else []
    if end["alive"] is False:
        return [host, t("trace.dead")]
    return [host]


def _port_state(end: Mapping[str, Any]) -> str:
    """Empty unless the port is known to be down."""
    if end["admin_up"] is False:
        return t("trace.disabled")
    if end["active"] is False:
        return t("trace.inactive")
    return ""
