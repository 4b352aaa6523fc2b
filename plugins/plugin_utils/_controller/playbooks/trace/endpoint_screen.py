# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the endpoints of locate and trace, and the notes on their results."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...network.ip import is_ipv4_address
from ...report.terminal_page import TerminalPage
from ...texts import sentence
from ...texts.plain import plain

_MAIN_ATTRIBUTES = ("owner", "address", "is", "host", "tap")
Notes = Sequence[tuple[str, str]]  # (source, text): results of the opt-in tools


def add_notes(page: TerminalPage, notes: Notes, statistics: Notes) -> None:
    """Add a "source: text" line for each extra result, such as that of a packet capture, and a blank line if there are any."""
    if page.is_verbose:
        notes = [*notes, *statistics]
    for source, text in notes:
        page.put("    ", plain(f"{source}: {text}"))
    if notes:
        page.blank()


def add_endpoint(page: TerminalPage, endpoint: Mapping[str, Any]) -> None:
    """Add an endpoint's name as the user gave it, and a line of its main attributes; a verbose page lists every attribute."""
    page.line("", plain(endpoint["asked"] or endpoint["port"]), "bold")
    attributes = describe_endpoint(endpoint)
    if not page.is_verbose:
        summary = " · ".join(text for name, text in attributes.items() if name in _MAIN_ATTRIBUTES)
        if summary != endpoint["asked"]:
            page.put("    ", plain(summary))
        return
    for name, text in attributes.items():
        page.put(f"    {name:<8} ", plain(text))


def endpoint_heading(endpoint: Mapping[str, Any]) -> str:
    """Name an endpoint as PROJECT/NAME if that is known, keeping the address if the user asked about a particular one."""
    label: str = endpoint["label"]
    asked: str = endpoint["asked"]
    if label and is_ipv4_address(asked):
        return f"{label} at {asked}"
    return label or asked


def describe_endpoint(endpoint: Mapping[str, Any]) -> dict[str, str]:
    """Return the known details of a VM port or other endpoint as {display label: text}, leaving out empty ones."""
    floating = [sentence(t"{address} (floating)") for address in endpoint["floating"]]
    attributes = {
        "owner": [endpoint["owner"]],
        "address": [*endpoint["addresses"], *floating],
        "is": [endpoint["role"]],
        "MAC": [endpoint["mac"]],
        "name": endpoint["names"],
        "host": _host_details(endpoint),
        "tap": [endpoint["interface"]],
        "port": [endpoint["port"], _port_state(endpoint)],
        "network": [endpoint["network_name"] or endpoint["network"]],
        "router": endpoint["routers"],
        "groups": endpoint["security_group_names"],
    }
    return {label: ", ".join(str(value) for value in values if value) for label, values in attributes.items() if any(values)}


def _host_details(endpoint: Mapping[str, Any]) -> list[str]:
    """Return phrases for an endpoint's host: its name and a note if its agent is down, or a note that a VM's port is unbound."""
    host = endpoint["host"] or endpoint["host_id"]
    if not host:
        return ["not bound"] if endpoint["kind"] == "vm" else []
    if endpoint["alive"] is False:
        return [host, "its agent is not alive"]
    return [host]


def _port_state(endpoint: Mapping[str, Any]) -> str:
    """Return a note that the endpoint's port is disabled or inactive, or "" if it is up or its state is unknown."""
    if endpoint["admin_up"] is False:
        return "administratively down"
    if endpoint["active"] is False:
        return "inactive"
    return ""
