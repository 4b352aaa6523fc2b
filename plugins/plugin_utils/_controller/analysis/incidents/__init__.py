# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Incidents: causes that are followed from run to run (docs/internals/verdict.md#incidents).

matching.py matches a run's causes with the open incidents, follow_up.py decides whether one is fixed, and history.py adds both to the
diagnosis. period.py and timeline.py describe the incidents of a period. Their format is in record/incidents.py.
"""
