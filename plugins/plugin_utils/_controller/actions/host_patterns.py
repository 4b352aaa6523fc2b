# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name hosts in a play's `hosts`, which Ansible parses as a pattern."""

from __future__ import annotations

import re

_PLAIN_NAME = re.compile(r"[\w.@+-]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:]+")


def is_plain(host: str) -> bool:
    """Return whether a host's name, read as a pattern, means that host."""
    return bool(_PLAIN_NAME.fullmatch(host))


def pattern_of(host: str) -> str:
    """Return a pattern that matches a host of any name, and rarely another: its special characters become wildcards."""
    return re.sub(r"[^\w.@+-]", "?", host)
