# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Code that runs only on the Ansible controller.

This package is private to the collection, and may change without notice.

The packages, in the order of a run:

- inventory: discovers the cloud's hosts through its API, for the inventory plugin.
- actions: the action plugins, which read variables, run jobs on hosts and print.
- run: the options and stages of each playbook. Start reading at playbooks/order.py.
- analysis: leads from a record to its verdict, with the packages below. Start reading at analysis/analysis.py.
- record: stores the output that was collected from the hosts.
- topology: models and simulates the virtual topology.
- connectivity: plans the connectivity test.
- trace: finds where real traffic is lost.
- fleet: builds the facts that combine several hosts.
- check_files, checks: load the checks, and evaluate them into findings.
- causes: reduces the findings to root causes.
- diagnosis: works out the impact and the verdict.
- report: renders screens and reports.

They share network (addresses, packets and services), texts (the wording of screens) and the types in model.py.
"""

from __future__ import annotations

from pathlib import Path

# The directory of the collection.
COLLECTION = Path(__file__).resolve().parents[3]
