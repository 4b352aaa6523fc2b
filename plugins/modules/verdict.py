#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: verdict
short_description: Set the exit code of a run (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Fails if the record has findings at or above C(midonet_fail_on), which makes C(ansible-playbook) exit with 2.
  - Reports the host as unreachable if the collection itself failed, which gives exit code 4. For a role used alone, it fails instead.
options:
  role:
    description: For a role used alone, its name. The task then fails for each host as C(<role>_fail_on) or C(midonet_fail_on) says.
    type: str
  skipped:
    description: Whether tags have skipped the tasks of that role. If it is set to fail, the task then fails.
    type: bool
    default: false
  planned:
    description: Whether the task that begins the run was executed. If not, any outcome is that of an earlier run, and is refused.
    type: bool
    default: true
  deferred:
    description: Give the verdict of the run that has deferred its failure with C(midonet_defer_failure). Without one, the task passes.
    type: bool
    default: false
seealso:
  - module: midonet.diagnostics.plan
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Set the exit code
  midonet.diagnostics.verdict:
  delegate_to: localhost
"""

RETURN = r"""
msg:
  description: The verdict.
  returned: always
  type: str
summary:
  description: The verdict in one line.
  returned: if RV(msg) is longer
  type: str
state:
  description: The host's own state, as in C(midonet_host_verdict).
  returned: for a host of the run that fails
  type: str
  sample: at_fault
causes:
  description: The numbers of the causes that give the host this state.
  returned: for a host of the run that fails
  type: list
  elements: int
verdict:
  description: "C(healthy): every host responded, each network service was checked, no fault was found. C(faults): faults were found.
    C(incomplete): none was found, but a host is missing, or a network service could not be checked, or is required and not confirmed
    to work.
    C(degraded): none was found, but a load balancer or VPN loses connections. C(partial): none was found in the part that was checked.
    C(unexplained): no check failed, but log messages of unknown effect keep coming."
  returned: for a record that was diagnosed
  type: str
  sample: faults
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
