#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: host_bindings_info
short_description: The port bindings of a host
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Returns this host's bindings in NSDB, and whether each interface exists and is in the datapath. On a host without
    a host ID, such as an API host, it returns the bindings of all hosts.
  - A host with an ID reads only its own part of NSDB, and the others share one read of the ports. If that fails, it needs a
    configured C(midonet-cli); without it RV(bindings) is null and RV(about) says why, and the ports of the datapath are still returned.
  - Returns the current state without checking it. For checks, use C(midonet.diagnostics.troubleshoot).
  - The result has the same structure for all tool versions. Values that are not available are null.
notes:
  - Runs the commands C(agent.host_id), C(api.http), C(overlay.datapath), C(topology.nsdb), C(topology.rest), C(underlay.ip_link).
seealso:
  - module: midonet.diagnostics.datapath_info
  - module: midonet.diagnostics.topology_info
  - module: midonet.diagnostics.midonet_facts
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Inspect the bindings
  midonet.diagnostics.host_bindings_info:
  become: true
  register: result

- name: Count the bindings per host
  ansible.builtin.debug:
    msg: "{{ result.bindings | groupby('host_id') | map('last') | map('length') | list }}"
  when: result.bindings is not none

- name: Show bindings whose interface is not in the datapath
  ansible.builtin.debug:
    msg: "{{ result.bindings | selectattr('in_datapath', 'equalto', false) | map(attribute='interface') | list }}"
  when: result.bindings is not none
"""

RETURN = r"""
host_id: {description: The host's ID in NSDB. Null if unavailable; RV(about) says why., returned: when the host responded,
  type: str, sample: null}
bindings:
  description: The bindings of this host, or of all hosts when RV(host_id) is null. Null if unavailable; RV(about) says
    why.
  returned: when the host responded
  type: list
  elements: dict
  contains:
    host_id: {description: The host's ID., type: str}
    interface: {description: The name of the interface., type: str}
    port: {description: The UUID of the virtual port., type: str}
    link_exists: {description: 'Whether this host has an interface with this name; null if unknown, and for other hosts.',
      type: bool}
    link_up: {description: 'Whether it is administratively up; null if unknown, and for other hosts.', type: bool}
    in_datapath: {description: 'Whether the datapath has a port with this name; null if unknown, and for other hosts.',
      type: bool}
  sample:
    - {host_id: ce4cf993-fd6d-5378-b9f7-560b8225e504, interface: tap0151559b-dd, port: 0151559b-dd29-5dba-9146-7b2ee7d316de,
      link_exists: null, link_up: null, in_datapath: null}
ports: {description: Datapath port names. Null if unavailable; RV(about) says why., returned: when the host responded,
  type: list, elements: str, sample: null}
about:
  description:
    - How complete each subsystem's data is, and where it came from.
    - Each entry has the fields of RV(midonet.diagnostics.nsdb_info#module:about).
  returned: when the host responded
  type: dict
  contains:
    agent: {description: Status of the subsystem C(agent)., type: dict}
    links: {description: Status of the subsystem C(links)., type: dict}
    datapath: {description: Status of the subsystem C(datapath)., type: dict}
    topology: {description: Status of the subsystem C(topology)., type: dict}
"""

# `make generate` updates RETURN and the list of commands. The action plugin of the same name does the work.
