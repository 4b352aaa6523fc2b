# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Decide what a run's findings mean: which VMs are affected, which findings are suppressed, and the verdict.

Start with build.py, which turns a DiagnosisInput (inputs.py) into a Diagnosis (record/diagnosis.py). The package `report` renders it.
docs/internals/verdict.md#impact explains the rules in impact.py and suppression.py. cloud_functions.py decides which cloud functions
(tunnels, DHCP, metadata and so on) work, gaps.py lists why a run is incomplete, and verdict.py decides the overall result.
"""
