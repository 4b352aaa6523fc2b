# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a run's findings mean: who is affected, what may be suppressed, and the verdict. Private to the collection.

Start with build.py, which turns a DiagnosisInput (inputs.py) into a Diagnosis (types.py). The package `report` only renders that.
docs/internals/impact.md explains the rules in impact.py and suppression.py.
"""
