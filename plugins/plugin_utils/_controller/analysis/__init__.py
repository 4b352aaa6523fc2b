# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All that is computed from a record, without contacting a host.

Start with the class Analysis in analysis.py, which lists the way from a record to its verdict. Each of its parts has its modules here:

- config: check_config
- facts: facts, host_facts, vm_names and intent_verification
- findings: check_results, confirmation and findings
- causes: root_causes and firewall_diff
- diagnosis: diagnosis_input and incidents

reports writes the files that are rendered from a diagnosis, and cache_keys tells what has changed.
"""
