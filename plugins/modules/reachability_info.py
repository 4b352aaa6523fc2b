#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: reachability_info
short_description: Whether the virtual topology allows some connections
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Simulates each request and its reply through ports, networks, routers, security groups, firewalls, NAT and load balancers, and names
    the object that stops it. No traffic is sent, so tunnels and the VMs themselves are not tested.
  - Run it on one host that has Python and reaches ZooKeeper, such as an agent's. On an API host, the API stands in if that fails.
options:
  questions:
    description: The connections to simulate.
    type: list
    elements: dict
    required: true
    suboptions:
      from:
        description:
          - A VM, by its port's name or UUID, or by its address, floating IP, MAC address or tap.
          - V(external) or an address outside the cloud for traffic that enters by the uplinks, or V(all) for each running VM.
        type: str
        required: true
      to:
        description:
          - A VM or the outside as in O(questions[].from), the address of a router or load balancer, V(dhcp) or V(metadata).
          - A VM that is not named by an address is reached at its fixed address from behind its own router, and else at its floating IP.
        type: str
        required: true
      service:
        description: V(icmp) for a ping, or a port such as V(tcp/5432) or V(udp/53).
        type: str
        default: icmp
seealso:
  - module: midonet.diagnostics.topology_info
extends_documentation_fragment:
  - midonet.diagnostics.attributes
  - midonet.diagnostics.attributes.host
  - midonet.diagnostics.attributes.actiongroup_info
  - midonet.diagnostics.attributes.query
"""

EXAMPLES = r"""
- name: Ask who can reach the database, and whether the web server is public
  midonet.diagnostics.reachability_info:
    questions:
      - {from: all, to: db1, service: tcp/5432}
      - {from: external, to: web1, service: tcp/80}
  become: true
  register: result

- name: Assert that the web servers reach the database, and nothing else does
  ansible.builtin.assert:
    that:
      - result.questions[0].reaching == ['web1', 'web2']
      - result.questions[0].undecided == []

- name: Assert that the web server is public
  ansible.builtin.assert:
    that: result.questions[1].answers[0].verdict == 'reaches'
    fail_msg: "{{ result.questions[1].answers[0].summary }}"
"""

RETURN = r"""
questions:
  description: One entry for each of O(questions), in the same order.
  returned: when the host answered
  type: list
  elements: dict
  contains:
    from: {description: As given., type: str}
    to: {description: As given., type: str}
    service: {description: As given., type: str}
    reaching: {description: 'The sources whose request arrives and whose reply comes back, sorted.', type: list, elements: str}
    blocked: {description: The sources whose request or reply never arrives., type: list, elements: str}
    undecided: {description: 'The sources for which it depends, or could not be simulated.', type: list, elements: str}
    answers:
      description: One for each source.
      type: list
      elements: dict
      contains:
        source: {description: The name of the source's port or else its address., type: str}
        port: {description: UUID of that port; null for the outside., type: str}
        verdict:
          description: V(reaches), V(blocked), V(depends) if only some of the possible paths work, or V(unknown) if it was not simulated.
          type: str
        summary: {description: The verdict and its reason in one sentence., type: str}
        conditions: {description: What must be so for the packets to take the path that is shown., type: list, elements: str}
        decision:
          description: The object that stops the packets; null if none does, or if that is unknown.
          type: dict
          contains:
            kind: {description: 'Such as security group, router or floating IP.', type: str}
            id: {description: Its UUID., type: str}
            name: {description: Its name., type: str}
            text: {description: What it does., type: str}
            fix: {description: 'What would change that, with commands in backticks.', type: str}
            is_fault: {description: Whether MidoNet does something else than Neutron asked for., type: bool}
        request: &steps
          description: The steps of the packet. If there are several paths, one that is blocked is shown.
          type: list
          elements: dict
          contains:
            device: {description: 'The network, router or load balancer.', type: str}
            text: {description: What happens there., type: str}
            headers: {description: 'Protocol, addresses and ports after a rewrite; otherwise empty.', type: str}
        reply: *steps
"""

# The action plugin of the same name does the work.
