# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The logic of a run, independent of Ansible: its stages, its state, and the analysis of its record.

Start with playbooks.py, which lists each playbook's stages in order. The stages are in steps/ and share a RunState (state.py).

pipeline.py leads from a record to its reports, through these modules:

- check_config: the checks, thresholds and waivers that apply to the record
- selection: the checks that midonet_checks selects
- facts: the hosts' facts, and the overview of them that the diagnosis needs
- check_results: each role's findings, cached in the record under the keys from cache_keys
- confirmation: further rounds of collection, which confirm that two sources really disagree
- diagnosis_input: everything that goes into the diagnosis
- firewall_diff: how the firewalls of suspected hosts differ from their peers'
- reports: the files that are rendered from the diagnosis
"""
