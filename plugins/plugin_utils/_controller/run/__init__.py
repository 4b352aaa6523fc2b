# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A run without Ansible: its order, its state, and the analysis of its record.

playbooks    the stages of each playbook, in their order. They are in steps/, and share a RunState (state)
pipeline     from a record to its reports
rules        the checks, thresholds and waivers that apply to a record
facts        the facts of its hosts, and the overview of them that the diagnosis needs
stamps       whether the findings in a record are still valid
results      the findings of each role, from the record or evaluated now
confirmation confirms that two readings really disagree
diagnosis_input  everything that goes into the diagnosis
differences  what sets suspected hosts apart from their peers
reports      the files that are rendered from a diagnosis
"""
