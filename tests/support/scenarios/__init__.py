# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Scenarios: their format (schema.py), how they are run (runner.py), and what is asserted (truth.py, properties.py, pins.py)."""
