# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which hosts MidoNet's REST API lists. That shows which NSDB it uses.

/hosts, Host-v2 (2015.06), Host-v3 (5.x):
[{"id": "2ff0…", "name": "gateway1", "alive": true, "addresses": ["10.0.0.1"], …}]
"""

from __future__ import annotations

from ..parsing.json_text import get_str
from ..parsing.parsed import Parsed
from . import rest_fields


def parse(text: str) -> Parsed[list[str]]:
    """Their UUIDs."""
    return rest_fields.read(text, lambda record: get_str(record, "id") if "alive" in record else None)
