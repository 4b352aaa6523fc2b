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
  record:
    description: The record, as returned by M(midonet.diagnostics.record).
    type: path
    required: true
  diagnosed:
    description: The result of M(midonet.diagnostics.diagnose).
    type: dict
  kind:
    description: Use V(gather) for a run without checks, which fails only on an internal error or if no host answered.
    type: str
    choices: [fleet, gather]
    default: fleet
  findings:
    description: For a role used alone, the findings that M(midonet.diagnostics.judge) returned.
    type: list
    elements: dict
  tool_errors:
    description: For a role used alone, the internal errors that M(midonet.diagnostics.judge) returned. Any of them fails every host.
    type: list
    elements: str
  out_of_service:
    description: For a role used alone, what M(midonet.diagnostics.judge) returned under this name. Each host fails the others of its group.
    type: dict
  unasked:
    description: For a role used alone, the refusals that M(midonet.diagnostics.judge) returned. Each fails the hosts of its group.
    type: dict
  members:
    description: For a role used alone, the hosts of each group, as M(midonet.diagnostics.judge) returned them. A failure on one fails all.
    type: dict
  accept_incomplete:
    description: For a role used alone, pass even if a check that a function of the cloud needs is unknown.
    type: bool
    default: false
  fail_on:
    description: For a role used alone, the threshold.
    type: str
    choices: [fail, warn, never]
    default: never
  problem:
    description: The error from an earlier task. If set, the task ends the play with this message.
    type: str
    default: ''
seealso:
  - module: midonet.diagnostics.diagnose
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Set the exit code
  midonet.diagnostics.verdict:
    record: "{{ opened.record }}"
    diagnosed: "{{ diagnosed }}"
  delegate_to: localhost
"""

RETURN = r"""
msg:
  description: The verdict, and a line for each cause with its fix.
  returned: always
  type: str
summary:
  description: The verdict in one line.
  returned: for a record that was diagnosed
  type: str
  sample: "faults: 2 causes"
verdict:
  description: "C(healthy): every host answered, no function of the cloud is unknown, no fault was found. C(faults): faults were found.
    C(incomplete): none was found, but a host is missing, or a function is unknown or required and not seen working.
    C(unexplained): nothing measured has failed, but log messages of unknown effect keep coming."
  returned: for a record that was diagnosed
  type: str
  sample: faults
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
