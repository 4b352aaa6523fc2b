# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compile the checks that are written in YAML, and evaluate them against facts to produce findings.

Start with load_checks() in load.py and Evaluator in evaluate.py. It decides each subject's status with decide.py, and words the
result with build_finding.py. expression.py implements the language of conditions, and template.py the messages.
The keys of a check file are declared in check_files/definition.py.
"""

from __future__ import annotations

from .check import Check
from .errors import CheckError
from .evaluate import Evaluator, evaluate
from .load import compile_checks, default_thresholds, load_checks, load_thresholds, override_thresholds, refuse_out_of_range

__all__ = [
    "Check",
    "CheckError",
    "Evaluator",
    "compile_checks",
    "default_thresholds",
    "evaluate",
    "load_checks",
    "load_thresholds",
    "override_thresholds",
    "refuse_out_of_range",
]
