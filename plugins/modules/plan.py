#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: plan
short_description: Begin a run, or plan its next step (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Does the controller's part of a run, until hosts are needed again or the run is over. That includes the checks and the reports.
  - Sets the fact C(midonet_step), which names the hosts on which M(midonet.diagnostics.collect) must run next.
  - At the end, publishes C(midonet_outcome), C(midonet_summary), C(midonet_causes) and C(midonet_report) like M(ansible.builtin.set_stats).
  - At the end, sets C(midonet_verdict), C(midonet_host_verdict) and, in a role, C(<role>_findings) on the task's hosts.
  - It changes MidoNet only in the playbook C(midonet.diagnostics.repair), and in a connectivity test.
options:
  playbook:
    description: Validate the options and the inventory, and begin a run of this playbook. Without it, the current run continues.
    type: str
  role:
    description: With O(playbook=role), the role that is used alone.
    type: str
  record:
    description: With O(playbook=report), the record to report on.
    type: path
seealso:
  - module: midonet.diagnostics.collect
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Begin a run
  midonet.diagnostics.plan:
    playbook: smoke
  delegate_to: localhost
  delegate_facts: true
"""

RETURN = r"""
counter:
  description: The label, the hosts and the time limit of a round, for the callback's progress counter.
  returned: when a round begins
  type: dict
is_final:
  description: The run has no further step.
  returned: at the end of a run
  type: bool
screen:
  description: Path of the saved terminal output; empty without a diagnosis.
  returned: at the end of a run
  type: str
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
