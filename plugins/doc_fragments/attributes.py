# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Attributes that the modules of this collection share."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation fragments."""

    # Every module.
    DOCUMENTATION = r"""
options: {}
attributes:
  check_mode:
    description: Returns the same result in C(check_mode).
    support: full
  diff_mode:
    description: Will return details on what has changed, or possibly needs changing in C(check_mode), when in diff mode.
    support: N/A
    details:
      - Nothing is ever changed on a host.
  idempotent:
    description: When run twice in a row outside check mode with the same arguments, the second run makes no changes.
    support: full
    details:
      - Nothing is ever changed on a host.
  async:
    description: Supports use with the C(async) keyword.
    support: none
    details:
      - O(ignore:midonet_host_deadline) limits the time per host.
"""

    # Modules that collect from a host.
    HOST = r"""
options: {}
attributes:
  platform:
    description: Target OS or families that can be operated against.
    support: full
    platforms: posix
    details:
      - The host only needs a POSIX shell, not Python.
  action:
    description: Indicates this has a corresponding action plugin so some parts of the options can be executed on the controller.
    support: full
notes:
  - Most commands need root, so use C(become).
  - The commands are defined in the roles of this collection (C(commands.yml)). They are read-only.
  - O(ignore:midonet_host_deadline) is a variable, not an option of the module. It limits the time per host (30 seconds by default).
"""

    # Modules that work on the controller.
    CONTROLLER = r"""
options: {}
attributes:
  platform:
    description: Target OS or families that can be operated against.
    support: full
    platforms: posix
    details:
      - Runs on the controller without connecting to hosts.
  action:
    description: Indicates this has a corresponding action plugin so some parts of the options can be executed on the controller.
    support: full
"""

    # Modules that return facts.
    FACTS = r"""
options: {}
attributes:
  facts:
    description: Action returns an C(ansible_facts) dictionary that will update existing host facts.
    support: full
"""

    # Modules that accept a query on their result.
    QUERY = r"""
options:
  query:
    description:
      - A JMESPath expression, for instance V(datapath.ports[].name). The task then returns its value as C(result) instead of the facts,
        and C(about) for any incomplete subsystem.
      - It is evaluated on the controller. See U(https://jmespath.org).
    type: str
"""

    # The group of modules that give information on one host.
    ACTIONGROUP_INFO = r"""
options: {}
attributes:
  action_group:
    description: Use C(group/midonet.diagnostics.info) in C(module_defaults) to set defaults for this module.
    support: full
    membership:
      - midonet.diagnostics.info
"""

    # The modules that this collection's playbooks use.
    ACTIONGROUP_RUN = r"""
options: {}
attributes:
  action_group:
    description: Use C(group/midonet.diagnostics.run) in C(module_defaults) to set defaults for this module.
    support: full
    membership:
      - midonet.diagnostics.run
"""
