#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: collect
short_description: Collect one round of evidence from a host (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Runs all of the host's commands in one call and writes their output to the record, with secrets replaced by pseudonyms.
  - Problems with the host are recorded and never fail the task, so one broken host does not hold up the others.
  - If the variable C(midonet_replay) is set, the evidence is read from another record instead of the host.
options:
  record:
    description:
      - The record, as returned by M(midonet.diagnostics.record).
      - By default the one that the playbook opened last. The commands are then adapted to its kind, so that a trace, for example, leaves
        out slow ones that say nothing about a VM's traffic.
    type: path
  round:
    description: The round. Round 2 runs the commands that depend on other hosts and samples all counters again.
      3 and 4 start and undo opt-in tools.
    type: int
    choices: [1, 2, 3, 4]
    default: 1
  role:
    description: The role, when it is used alone. It determines what to collect from a host that is in none of the five groups.
    type: str
  host:
    description: The host that the task is delegated to, if the answer is to be recorded as that host's.
    type: str
  params:
    description: Values for the parameters of O(commands), overriding the record's plan.
    type: dict
  commands:
    description: Run only these commands, even expensive ones. By default, the round's normal commands are run.
    type: list
    elements: str
    default: []
  watch:
    description: Instead of running a round, watch the host for as long as the record's plan says.
    type: bool
    default: false
  topology:
    description:
      - Instead of running a round, try to read the virtual topology from this source, unless another host has read it.
      - M(midonet.diagnostics.record) chooses the hosts that try, one after the other.
    type: str
    choices: [part, root, whole, shorter, nsdb, api, unconfirmed]
  guests:
    description: Instead of running a round, return the host's servers that the names in a run of locate or trace may mean.
    type: bool
    default: false
  again:
    description: Replace the host's earlier answer.
    type: bool
    default: false
  look:
    description: The number of the second look that the answer belongs to, from M(midonet.diagnostics.record).
    type: int
  problem:
    description: The reason why there is no record. If set, the task ends the play for its host with this message.
    type: str
    default: ''
seealso:
  - module: midonet.diagnostics.record
  - module: midonet.diagnostics.judge
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Collect evidence from every host
  midonet.diagnostics.collect:
    record: "{{ opened.record }}"
    round: 1
  become: true
"""

RETURN = r"""
state:
  description: How the host answered.
  returned: without O(topology) and O(guests)
  type: str
  choices: [complete, partial, not_reached, failed]
  sample: complete
reason:
  description: What is missing and why, empty when nothing is.
  returned: without O(topology) and O(guests)
  type: str
  sample: ''
asked:
  description: The number of commands sent.
  returned: without O(topology) and O(guests)
  type: int
  sample: 18
answered:
  description: The number of commands that finished.
  returned: without O(topology) and O(guests)
  type: int
  sample: 18
servers:
  description: The ID, name, project and host of each.
  returned: with O(guests)
  type: list
  elements: dict
listed:
  description: Whether all of the host's guests could be read.
  returned: with O(guests)
  type: bool
  sample: true
done:
  description: Whether no other host needs to try this source.
  returned: with O(topology)
  type: bool
  sample: true
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
