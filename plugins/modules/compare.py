#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: compare
short_description: Show what changed between two records (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Checks both records and prints the new, remaining and fixed causes, the values that changed, and the hosts that answered
    differently.
  - Lists the connections that were lost or gained, each with the change that did it. With C(midonet_accept_neutron_changes), those that
    Neutron's objects account for do not count.
  - With C(midonet_since), the later record's topology is compared with its own past, and no hosts are compared.
  - A failure that can no longer be checked is not reported as fixed.
  - Writes C(comparison.json) and C(comparison.html) to the later record.
  - Findings never fail the task. RV(exceeded) shows whether anything new is at or above C(midonet_fail_on).
options:
  before:
    description: The earlier record. Defaults to C(midonet_before).
    type: path
  after:
    description: The later record. Defaults to C(midonet_after).
    type: path
seealso:
  - module: midonet.diagnostics.diagnose
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Show what last night's maintenance changed
  midonet.diagnostics.compare:
    before: records/2026-11-22T03-14-07
    after: records/2026-11-23T03-14-09
  delegate_to: localhost
  run_once: true
  register: compared

- name: Assert that nothing new is broken
  ansible.builtin.assert:
    that: not compared.exceeded
"""

RETURN = r"""
comparison:
  description: The file with the full comparison.
  returned: success
  type: str
  sample: /home/op/records/2026-11-23T03-14-09/comparison.json
connections:
  description: Each connection that was lost or gained, as a sentence with its reason.
  returned: success
  type: list
  elements: str
new:
  description: New causes.
  returned: success
  type: list
  elements: str
  sample:
    - ZooKeeper has no quorum
still:
  description: Causes found in both records.
  returned: success
  type: list
  elements: str
  sample: []
gone:
  description: Earlier causes that are no longer seen, including any that could not be checked again.
  returned: success
  type: list
  elements: str
  sample: []
summary:
  description: What got worse, in one line. Empty unless RV(exceeded) is true.
  returned: success
  type: str
exceeded:
  description: Whether something new is at or above the threshold C(midonet_fail_on).
  returned: success
  type: bool
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
