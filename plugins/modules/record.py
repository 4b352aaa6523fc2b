#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: record
short_description: Open, merge, plan or close the record of a run (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - A record is the directory that holds one run's evidence and results.
  - Opening a record first validates the options, inventory, commands and checks. An error ends the run with a one-line message and an
    exit code other than 0 or 2.
options:
  state:
    description:
      - V(open) makes a new record for the hosts of the play that are in one of the five groups.
      - V(reopen) opens the record in the variable C(midonet_record) to check it again.
      - V(merge) combines O(records), which can be directories or tar archives. If a host is in several, the most complete answer wins,
        then the latest.
      - V(readers) chooses the hosts that try to read the virtual topology.
      - V(plan) chooses the peers and servers that each host probes in round 2.
      - V(wait) diagnoses the answers so far of a run with C(midonet_wait), pauses, and returns the hosts to query again.
      - V(look) evaluates the checks, and prepares a further look if a disagreement between readings is not confirmed yet.
      - V(close) marks the run as finished.
      - V(fetch) copies the records that O(kind) needs from the variable C(midonet_handover), and V(store) copies the run's record there.
        Delegate both to that host.
    type: str
    choices: [open, reopen, merge, readers, plan, wait, look, close, fetch, store]
    default: open
  record:
    description: The record to choose readers for, plan, wait for or close.
    type: path
  records:
    description: The records to merge. Defaults to the variable C(midonet_records).
    type: list
    elements: path
    default: []
  kind:
    description: The kind of run; V(role) for a role used alone.
    type: str
    choices: [troubleshoot, smoke, watch, split, gather, merge, role, locate, trace, compare, repair]
    default: troubleshoot
  roles:
    description: The roles whose checks are evaluated. By default, the run's options decide.
    type: list
    elements: str
    default: []
  tell:
    description: Print where the record is.
    type: bool
    default: false
seealso:
  - module: midonet.diagnostics.collect
  - module: midonet.diagnostics.diagnose
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Open a record
  midonet.diagnostics.record:
    state: open
  run_once: true
  register: opened

- name: Ask every host
  midonet.diagnostics.collect:
    record: "{{ opened.record }}"
"""

RETURN = r"""
record:
  description: The directory of the record; empty when it could not be opened and the task runs once for all hosts.
  returned: always
  type: str
  sample: /home/op/records/2026-11-22T03-14-07
hosts:
  description: The number of hosts in the record, or with O(state=plan) the number that take part in round 2.
  returned: when it could be opened or planned
  type: int
  sample: 21
kind:
  description: The kind of run.
  returned: when a record was opened to ask hosts
  type: str
  sample: troubleshoot
deadline:
  description: Seconds that the run waits for a host in each round.
  returned: when a record was opened to ask hosts
  type: float
  sample: 30
watch_s:
  description: Seconds for which each host will be watched; 0 without a watch.
  returned: when a record was opened to ask hosts
  type: int
  sample: 600
ask:
  description: The hosts to query again; empty when the cloud is healthy or the time is up.
  returned: with O(state=wait)
  type: list
  elements: str
  sample: [compute2]
readers:
  description: The attempts to read the virtual topology, in their order. Pass each to M(midonet.diagnostics.collect) on its host.
  returned: with O(state=readers), and with O(state=wait) if there are hosts to query again
  type: list
  elements: dict
  sample: [{host: api1, source: nsdb}, {host: zk1, source: nsdb}, {host: api1, source: api}]
look:
  description: The next look's number, the hosts to ask in which rounds, and the attempts to read the topology. Empty if none is needed.
  returned: with O(state=look)
  type: dict
  sample: {number: 1, hosts: [compute2], rounds: [1], readers: [{host: zk1, source: nsdb}]}
others:
  description: The hosts of the record that are not in the current batch of C(serial).
  returned: when a role opens the record
  type: list
  elements: str
  sample: [zk2, zk3]
problem:
  description: Why it could not be opened, in one line. Pass it to M(midonet.diagnostics.collect), which then fails the play.
  returned: when it could not be opened and the task runs once for all hosts
  type: str
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
