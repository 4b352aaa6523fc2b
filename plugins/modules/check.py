#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: check
short_description: Print the counts of one layer's findings (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Runs once for all hosts of the play. The checks of all layers are evaluated together beforehand, because they share the facts.
  - The counts are only printed with C(-v).
options:
  role:
    description: The layer's role.
    type: str
    required: true
seealso:
  - module: midonet.diagnostics.plan
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Show the overlay's results
  midonet.diagnostics.check:
    role: overlay
  delegate_to: localhost
"""

RETURN = r"""
problem:
  description: Why there are no results.
  returned: if no run has begun
  type: str
"""

# The body is the action plugin of the same name, which runs on the controller; nothing of this file runs anywhere.
