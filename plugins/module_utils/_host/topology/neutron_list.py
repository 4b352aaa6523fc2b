# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parse a list of resources from Neutron's API, or MidoNet's copy of such a list below /neutron.

[{"id": "67318462-…", "name": "", "mac_address": "fa:16:3e:00:00:01", "fixed_ips": [{"subnet_id": "…", "ip_address": "10.0.0.3"}]}]
"""

from __future__ import annotations

from typing import Any, Dict

from ..parsing import json_text
from ..parsing.lines import outcome
from ..parsing.parsed import Parsed

Fields = Dict[str, Any]

_NULL_IF_EMPTY = ("routes", "allowed_address_pairs")


def parse(text: str) -> Parsed[list[Fields]]:
    """Parse a JSON list of Neutron resources, keeping those that have an ID. A truncated list gives its complete entries."""
    if not text.strip():
        return outcome(text, [], understood=False, unparsed=[])
    records, unparsed = json_text.records(text)
    entries = [_with_empty_lists(record) for record in records if json_text.get_str(record, "id")]
    is_empty_list = not records and not unparsed
    understood = json_text.is_json(text) and (bool(entries) or is_empty_list)
    return outcome(text, entries, understood, unparsed)


def _with_empty_lists(record: Fields) -> Fields:
    """Return a copy of a Neutron resource with [] in the list fields that are reported as null when they are empty."""
    normalised = dict(record)
    for name in _NULL_IF_EMPTY:
        if name in record and record[name] is None:
            normalised[name] = []
    return normalised
