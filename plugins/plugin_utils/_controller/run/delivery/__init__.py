# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Deliver the end of a run to automation: to node_exporter (textfile.py), or to CI after an error (unfinished.py)."""
