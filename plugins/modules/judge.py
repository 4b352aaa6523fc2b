#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: judge
short_description: Evaluate one role's checks for all hosts in a record (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Evaluates one role's checks for all hosts, saves the findings in the record and prints one line.
  - Runs once for all hosts of the play.
options:
  role:
    description: The role whose checks are used.
    type: str
    required: true
    choices: [underlay, zookeeper, cassandra, nsdb, overlay, agent, bgp, api, topology, vm, connectivity, report]
  record:
    description: The record, as returned by M(midonet.diagnostics.record).
    type: path
    required: true
  findings:
    description: Also return the findings that did not pass and were not skipped, and print the causes with their fixes.
    type: bool
    default: false
  silent:
    description: Suppress the progress line.
    type: bool
    default: false
seealso:
  - module: midonet.diagnostics.collect
  - module: midonet.diagnostics.verdict
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Check the overlay
  midonet.diagnostics.judge:
    role: overlay
    record: "{{ opened.record }}"
    findings: true
  run_once: true
  register: judged
"""

RETURN = r"""
role:
  description: The role.
  returned: always
  type: str
  sample: overlay
counts:
  description: Finding counts by status.
  returned: always
  type: dict
  sample:
    fail: 1
    pass: 41
findings:
  description: The findings that neither passed nor were skipped.
  returned: with O(findings=true)
  type: list
  elements: dict
  contains:
    check:
      description: ID of the check.
      returned: always
      type: str
    status:
      description: One of V(error), V(fail), V(warn), V(unknown) or V(info).
      returned: always
      type: str
    host:
      description: The host it was observed on, empty for the whole fleet.
      returned: always
      type: str
    subject:
      description: The subject of the finding.
      returned: always
      type: str
    message:
      description: What is wrong, or why it could not be checked.
      returned: always
      type: str
    remedy:
      description: What to do about it.
      returned: always
      type: str
    reason:
      description: Why it could not be checked.
      returned: always
      type: str
    needed_for:
      description: The functions of the cloud that are unknown without this check.
      returned: always
      type: list
      elements: str
    waived:
      description: Whether a waiver covers it.
      returned: always
      type: bool
members:
  description: By group, the servers and gateways that the role checked.
  returned: with O(findings=true)
  type: dict
  sample:
    zookeeper: [zk1, zk2, zk3]
tool_errors:
  description: What failed in this collection's own code, one line each.
  returned: when O(findings=true)
  type: list
  elements: str
out_of_service:
  description: By group, the members that are in maintenance, or on which everything is waived.
  returned: with O(findings=true)
  type: dict
  sample:
    gateway: [gw2]
unasked:
  description: By group, a refusal that names the members that were not asked and that no other member vouches for.
  returned: with O(findings=true)
  type: dict
  sample:
    gateway: "Not asked: gw2. Nothing shows that the rest of the group gateway works."
accept_incomplete:
  description: The value of C(midonet_accept_incomplete).
  returned: with O(findings=true)
  type: bool
  sample: false
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
