# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks as data: load them, judge facts with them, explain the outcome. PRIVATE to the collection: may change without notice.

``load_checks`` compiles check files, ``judged`` and ``evaluate`` make findings, ``judged_in_short`` only counts
what passes, ``explain`` tells about one check. The language
is described in expression.py, the form of a file in check-file.schema.json.
"""

from __future__ import annotations

from .check import Check
from .errors import CheckError
from .evaluate import evaluate, judged
from .load import load_checks, load_limits, with_given
from .plain import Wanted, judged_in_short
from .waivers import WaiverRule, load_waivers

__all__ = [
    "Check",
    "CheckError",
    "WaiverRule",
    "Wanted",
    "evaluate",
    "judged",
    "judged_in_short",
    "load_checks",
    "load_limits",
    "load_waivers",
    "with_given",
]
