# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A list from Neutron's API, or MidoNet's copy of one below /neutron.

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
    """Each object that has an ID. A truncated list gives its complete entries."""
    if not text.strip():
        return outcome(text, [], False, [])
    records, unparsed = json_text.records(text)
    entries = [_with_empty_lists(record) for record in records if json_text.get_str(record, "id")]
    is_empty_list = not records and not unparsed
    return outcome(text, entries, json_text.is_json(text) and (bool(entries) or is_empty_list), unparsed)


def _with_empty_lists(record: Fields) -> Fields:
    return {**record, **{name: [] for name in _NULL_IF_EMPTY if name in record and record[name] is None}}
