# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Makers of the unknown network cards in a diagnosis."""

from __future__ import annotations

import json
from typing import Any

from netaddr import EUI, AddrFormatError, NotRegisteredError


def with_makers(diagnosis: dict[str, Any]) -> dict[str, Any]:
    """The diagnosis with the maker after each unknown card ("00:1b:21:3c:4d:5e (Intel)")."""
    cards = _unknown_cards(diagnosis)
    if not cards:
        return diagnosis
    # The address may appear in any text of a cause, so it is replaced in their JSON.
    causes_json = json.dumps(diagnosis["causes"])
    for card in cards:
        try:
            maker = str(EUI(card).oui.registration().org)
        except (AddrFormatError, NotRegisteredError):
            continue
        escaped_maker = json.dumps(maker)[1:-1]
        causes_json = causes_json.replace(card, f"{card} ({escaped_maker})")
    return {**diagnosis, "causes": json.loads(causes_json)}


def _unknown_cards(diagnosis: dict[str, Any]) -> list[str]:
    """The MAC addresses that the causes' findings report as `card`."""
    findings = [finding for cause in diagnosis["causes"] for finding in cause["findings"]]
    cards = [finding["values"].get("card") for finding in findings]
    return sorted({card for card in cards if card})
