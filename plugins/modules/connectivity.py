#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: connectivity
short_description: Run one step of the connectivity test (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - The role C(midonet.diagnostics.connectivity) runs these steps in order, on the record that was opened last.
  - The steps create and remove objects in MidoNet and network namespaces on hosts. In check mode, V(plan) prints what would be created, and
    the other steps do nothing.
options:
  state:
    description:
      - V(plan) chooses the hosts, and V(pair) who sends to whom. Both run once, on the controller.
      - V(create) and V(remove) make and delete the virtual topology. Both run once, on the API host that V(plan) returns.
      - V(start), V(probe) and V(stop) run on every host.
    type: str
    choices: [plan, create, start, pair, probe, stop, remove]
    required: true
  host:
    description: The API host that the task is delegated to.
    type: str
seealso:
  - module: midonet.diagnostics.collect
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Plan the test
  midonet.diagnostics.connectivity:
    state: plan
  delegate_to: localhost
  run_once: true
"""

RETURN = r"""
api_host:
  description: The host that writes to the API; empty if the controller does.
  returned: when O(state=plan) and the test can run
  type: str
pairs:
  description: The number of host pairs that exchange packets.
  returned: when O(state=pair) and the test is running
  type: int
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
