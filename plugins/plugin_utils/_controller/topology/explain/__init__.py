# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Describe the topology to the operator: object names, reasons for drops, recent changes and fixes.

Start with drops.explain(), which explains why a simulated packet was dropped. names gives objects their display names. changes and events
report when an object was written and by whom. remedies, admin_state and api_repairs write the fixes.
"""
