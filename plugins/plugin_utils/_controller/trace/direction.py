# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The two directions of a trace."""

from __future__ import annotations

from enum import Enum


class Direction(Enum):
    """The values are those in results and reports."""

    FORWARD = "there"  # from the source of the trace to its destination
    RETURN = "back"
