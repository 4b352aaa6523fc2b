#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: path
short_description: Locate VMs and find where packets between them are lost (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - The VMs are given by the variables C(midonet_vm), or C(midonet_from) and C(midonet_to).
  - The playbooks C(midonet.diagnostics.locate) and C(midonet.diagnostics.trace) use this module.
options:
  record:
    description: The record, as returned by M(midonet.diagnostics.record). A host must have read the virtual topology.
    type: path
    required: true
  state:
    description:
      - V(find) looks the VMs up, records which hosts to query next, and plans the opt-in tools.
      - V(show) prints whether one VM works, or each hop between two, and writes C(locate.html) or C(trace.html).
    type: str
    choices: [find, show]
    default: find
  searched:
    description:
      - The compute hosts have listed their guests. For a server with an inactive or unbound port, V(find) first asks for that, and must
        then be run again with this option.
    type: bool
    default: false
seealso:
  - module: midonet.diagnostics.collect
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Show where packets between the two VMs are lost
  midonet.diagnostics.path:
    record: "{{ opened.record }}"
    state: show
  delegate_to: localhost
  run_once: true
  vars:
    midonet_from: 10.0.0.41
    midonet_to: 10.0.0.44
"""

RETURN = r"""
ports:
  description:
    - Each port of the server, with its addresses, host, network, routers and C(stages).
    - A stage has C(name), C(status), C(text), C(party), C(fix) and C(subject).
  returned: when midonet_vm is given and O(state=show)
  type: list
  elements: dict
answer:
  description: Whose move it is, as C(party) (operator, tenant, guest or null) and in words as C(move), with the C(deciding) stages.
  returned: when midonet_vm is given and O(state=show)
  type: dict
path:
  description: The result in one sentence, the fix, the simulated steps, and every hop in both directions.
  returned: when midonet_from and midonet_to are given and O(state=show)
  type: dict
outcome:
  description: The verdict.
  returned: when O(state=show)
  type: str
  choices: [healthy, faults, incomplete]
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
