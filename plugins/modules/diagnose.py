#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: diagnose
short_description: Find the root causes and write the reports (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Evaluates any remaining checks, separates causes from symptoms and prints the result. Writes C(diagnosis.json), C(report.html),
    C(report.md), C(affected.csv), C(junit.xml) and C(screen.txt) to the record.
  - Publishes C(midonet_outcome), C(midonet_summary), C(midonet_causes) and C(midonet_report) like M(ansible.builtin.set_stats).
  - Does not fail because of findings; that is what M(midonet.diagnostics.verdict) is for.
options:
  record:
    description: The record, as returned by M(midonet.diagnostics.record).
    type: path
    required: true
seealso:
  - module: midonet.diagnostics.verdict
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Name the causes and write the reports
  midonet.diagnostics.diagnose:
    record: "{{ opened.record }}"
  delegate_to: localhost
  run_once: true
  register: diagnosed
"""

RETURN = r"""
record:
  description: The directory of the record.
  returned: success
  type: str
  sample: /home/op/records/2026-11-22T03-14-07
report:
  description: Path of the HTML report.
  returned: success
  type: str
  sample: /home/op/records/2026-11-22T03-14-07/report.html
screen:
  description: Path of the saved terminal output.
  returned: success
  type: str
  sample: /home/op/records/2026-11-22T03-14-07/screen.txt
causes:
  description: The causes, most important first.
  returned: success
  type: list
  elements: str
  sample:
    - ZooKeeper has no quorum
remedies:
  description: The fix for each of RV(causes).
  returned: success
  type: list
  elements: str
worst:
  description: The worst status of all findings.
  returned: success
  type: str
  sample: fail
exceeded:
  description: Whether the verdict makes the run end with exit code 2.
  returned: success
  type: bool
outcome:
  description: V(healthy), V(unexplained), V(faults) or V(incomplete).
  returned: success
  type: str
  sample: faults
summary:
  description: The verdict in one line.
  returned: success
  type: str
  sample: "faults: 2 causes"
tool_errors:
  description: Internal errors.
  returned: success
  type: list
  elements: str
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
