#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: repair
short_description: Send the requests of one repair (internal)
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Internal to the playbook C(midonet.diagnostics.repair). It changes MidoNet only if that run has found the fault again.
attributes:
  diff_mode:
    support: full
    details: [Prints the body of each request.]
seealso:
  - module: midonet.diagnostics.topology_info
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.controller
  - midonet.diagnostics.attributes.actiongroup_run
"""

EXAMPLES = r"""
- name: Repair the object
  midonet.diagnostics.repair:
  delegate_to: localhost
"""

RETURN = r"""#"""
