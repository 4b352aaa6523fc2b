# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reduce the findings of a run to their root causes.

Each check declares edges, which say what other checks fail because of it, and traits, which are the keys in its `causes` section.
declarations.py reads both. A root is a failure or warning that no other finding explains, and the findings that it explains are its
symptoms. Roots that show the same fault are grouped into one cause.

Start with find() in root_causes.py, whose module docstring lists the steps. The analysis is a pure function of the findings, independent of
checking and reporting.
"""

from __future__ import annotations

from .declarations import EdgeError, read_edges
from .edges import Edge, Edges, possible_explainers, required_passing_checks, required_passing_values
from .root_causes import RootCauses, find, symptom_lookup

__all__ = [
    "Edge",
    "EdgeError",
    "Edges",
    "RootCauses",
    "find",
    "possible_explainers",
    "read_edges",
    "required_passing_checks",
    "required_passing_values",
    "symptom_lookup",
]
