# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The playbook incidents, which lists and closes incidents, and their update at the end of a live run. Start at stages.py.

Every diagnosis follows up the open incidents, so that logic is in analysis/incidents. run/incident_store.py keeps their files.
"""
