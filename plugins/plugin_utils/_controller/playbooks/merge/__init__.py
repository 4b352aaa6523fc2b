# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook merge: choose the records to combine, such as the slices of a run. record/merge.py writes the result."""
