# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the cause graph and reduce the findings to their root causes.

These are pure functions of the findings, independent of checking and reporting. Edges and per-check rules are data (edges.yml). PRIVATE
to the collection.
"""

from __future__ import annotations

from .edges import Edge, EdgeError, Edges, checks_named, checks_to_know, load_edges, values_read, values_to_know
from .outliers import Features, differences, features, peers, suspected
from .root_causes import RootCauses, find, name

__all__ = [
    "Edge",
    "EdgeError",
    "Edges",
    "Features",
    "RootCauses",
    "checks_named",
    "checks_to_know",
    "differences",
    "features",
    "find",
    "load_edges",
    "name",
    "peers",
    "suspected",
    "values_read",
    "values_to_know",
]
