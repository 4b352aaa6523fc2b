# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the cause graph and reduce the findings to their root causes.

These are pure functions of the findings, independent of checking and reporting. Edges and traits are data that each check
declares (declarations.py).
"""

from __future__ import annotations

from .declarations import EdgeError, read_edges
from .edges import Edge, Edges, checks_to_know, values_to_know
from .root_causes import RootCauses, find, symptom_lookup

__all__ = [
    "Edge",
    "EdgeError",
    "Edges",
    "RootCauses",
    "checks_to_know",
    "find",
    "read_edges",
    "symptom_lookup",
    "values_to_know",
]
