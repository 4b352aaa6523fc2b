#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: tunnel_zone_info
short_description: The tunnel zones and their members
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns the tunnel zones and their members, the members' addresses, and whether their agents are alive.
  - Reads only the zones and hosts from NSDB. If that fails, it needs a configured C(midonet-cli) on the host.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
notes:
  - Runs the commands C(api.http), C(topology.nsdb), C(topology.rest).
seealso:
  - module: midonet.diagnostics.topology_info
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Inspect the tunnel zones
  midonet.diagnostics.tunnel_zone_info:
  become: true
  register: result

- name: Assert that no two members share an address
  ansible.builtin.assert:
    that: item.members | map(attribute='address') | unique | length == item.members | length
  loop: "{{ result.tunnel_zones }}"
  loop_control:
    label: "{{ item.name }}"
"""

RETURN = r"""
tunnel_zones:
  description: The tunnel zones. Null if unavailable; RV(about) says why.
  returned: when the host responded
  type: list
  elements: dict
  contains:
    id: {description: UUID of the zone., type: str}
    name: {description: Its name., type: str}
    type: {description: 'V(gre), V(vxlan) or V(vtep).', type: str}
    flooding_proxy: {description: UUID of the host that takes the broadcasts of its VTEPs; empty if there is none; null
        if unknown., type: str}
    members:
      description: Its members; null if unavailable.
      type: list
      elements: dict
      contains:
        host_id: {description: UUID of the host., type: str}
        host: {description: The name of the host; null if it is not in NSDB., type: str}
        alive: {description: Whether its agent has a session with the network state database; null if unknown., type: bool}
        address: {description: The host's tunnel address., type: str}
  sample:
    - id: 80162ae9-8198-5698-99d7-22e44bcac9c4
      name: overlay
      type: vxlan
      flooding_proxy: null
      members:
        - {host_id: 1538307e-4248-58fe-9e8e-ced3147dfde0, host: gw1, alive: true, address: 172.16.1.31}
about:
  description:
    - How complete the data is, and where it came from.
    - Same fields as RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
