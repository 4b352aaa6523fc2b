#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: collect
short_description: Run a host's job of the current step (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Runs all of the host's commands in one call and writes their output to the record, with secrets replaced by pseudonyms.
  - Problems with the host are recorded and never fail the task, so one broken host does not hold up the others.
  - If the variable C(midonet_replay) is set, the evidence is read from another record instead of the host.
  - It changes a host only for the opt-in tools and the connectivity test.
options:
  position:
    description: Run the job at this position in C(midonet_step.delegates), instead of the host's own. Delegate the task to that host.
    type: int
seealso:
  - module: midonet.diagnostics.plan
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Run the host's job
  midonet.diagnostics.collect:
  become: true
"""

RETURN = r"""
state:
  description: The state of the collection from the host.
  returned: for a round or a watch
  type: str
  choices: [complete, partial, not_reached, failed]
  sample: complete
reason:
  description: What is missing and why, empty when nothing is.
  returned: for a round or a watch
  type: str
  sample: ''
asked:
  description: The number of commands sent.
  returned: for a round or a watch
  type: int
  sample: 18
answered:
  description: The number of commands that finished.
  returned: for a round or a watch
  type: int
  sample: 18
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
