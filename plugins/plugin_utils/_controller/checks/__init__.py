# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks as data: load them, and evaluate them on facts.

``load_checks`` compiles check files, and an ``Evaluator`` makes findings. The language is described in expression.py,
and the form of a file in check_files/definition.py.
"""

from __future__ import annotations

from .check import Check
from .errors import CheckError
from .evaluate import Evaluator, evaluate
from .load import load_checks, load_thresholds, with_given

__all__ = [
    "Check",
    "CheckError",
    "Evaluator",
    "evaluate",
    "load_checks",
    "load_thresholds",
    "with_given",
]
