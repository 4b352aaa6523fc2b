# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook compare: what has changed between two records, or in one record's topology since an earlier time.

Start at stages.py. records.py compares two analyses: their findings and causes in comparison.py, and their connections in
connection_changes.py, which uses topology_diff. screen.py and page.py show the result.
"""
