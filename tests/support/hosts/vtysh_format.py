# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Format values as vtysh prints them."""

from __future__ import annotations


def clock(seconds: int | None) -> str:
    """Format a duration of less than a day."""
    return "never" if seconds is None else f"{seconds // 3600:02}:{seconds // 60 % 60:02}:{seconds % 60:02}"
