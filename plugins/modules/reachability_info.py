#!/usr/bin/python
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: reachability_info
short_description: Whether the virtual topology allows some connections, or who can reach whom
author:
  - the MidoNet diagnostics authors (!UNKNOWN)
version_added: 1.0.0
description:
  - Simulates each request and its reply through ports, networks, routers, security groups, firewalls, NAT and load balancers, and names
    the object that stops it. No traffic is sent, so tunnels and the VMs themselves are not tested.
  - Without O(questions) it returns the whole matrix for IPv4, which is the groups of running VMs that the topology treats alike, the
    outside, and the services that pass between them.
  - Run it on one host that has Python and reaches ZooKeeper, such as an agent's. On an API host, the API stands in if that fails.
options:
  questions:
    description: The connections to simulate. Leave it out for the whole matrix.
    type: list
    elements: dict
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
          - Failover, paired and elastic addresses name their VM. V(ADDRESS@VM) is that VM at one address, also as a source.
            V(ADDRESS@external) is outside, and V(ADDRESS@any) is whatever the source reaches there.
        type: str
        required: true
      service:
        description:
          - V(icmp) for a ping, a port such as V(tcp/5432), a protocol such as V(47), or an ICMP type and code such as V(icmp/3/4).
          - Append C(,sport=123) for the client's port, and then C(,fragment=first) or C(,fragment=later) for a fragment.
          - For fragments and ICMP other than pings, only delivery counts.
        type: str
        default: icmp
  dest:
    description:
      - A directory on the controller, in which the whole matrix is written as C(matrix.json), C(matrix.csv) and the page C(matrix.html).
      - It is created if it is missing. The files are written in check mode too.
    type: path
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

- name: Find out who can reach whom, and open reachability/matrix.html afterwards
  midonet.diagnostics.reachability_info:
    dest: reachability
  become: true
  register: result

- name: Assert that only web traffic and pings come in from everywhere
  ansible.builtin.assert:
    that: >-
      result.matrix.connections | selectattr('source', '==', '0.0.0.0/0') | map(attribute='services') | flatten
      is subset(['icmp', 'tcp/80', 'tcp/443'])
"""

RETURN = r"""
questions:
  description: One entry for each of O(questions), in the same order.
  returned: when the host answered, and there are questions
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
matrix:
  description: Who can reach whom.
  returned: when the host answered, and there are no questions
  type: dict
  contains:
    groups:
      description: The running VMs that the topology treats alike, and each load balancer. A VM is listed once for each of its addresses.
      type: list
      elements: dict
      contains:
        id: {description: 'Such as V(g1). It may be another in the next run.', type: str}
        label: {description: Its first members., type: str}
        network: {description: The name of their network., type: str}
        realm: {description: The routers or networks within which their fixed addresses are used., type: str}
        security_groups: {description: The names of their security groups., type: list, elements: str}
        members:
          description: Its members.
          type: list
          elements: dict
          contains:
            name: {description: The name of the port or else its address., type: str}
            port: {description: UUID of the port; empty for a load balancer., type: str}
            address: {description: The fixed address., type: str}
            floating_ips: {description: The floating IPs for that address., type: list, elements: str}
    strangers:
      description:
        - Groups behind SNAT that look alike from beyond their routers.
        - A connection from them holds for each of their groups that is in another realm than its destination.
      type: list
      elements: dict
      contains:
        id: {description: Such as V(s1)., type: str}
        label: {description: Their first members., type: str}
        groups: {description: The IDs of their groups., type: list, elements: str}
    connections:
      description: Those from the outside come first. Between ends that are not listed, nothing passes.
      type: list
      elements: dict
      contains:
        kind: {description: 'V(inward) from the outside, V(between) groups, or V(outward) to the outside.', type: str}
        source:
          description:
            - The ID of a group or of strangers, or a network outside.
            - The narrowest network that holds an address applies. V(0.0.0.0/0) is the internet.
          type: str
        destination: {description: 'The ID of a group, or a network outside.', type: str}
        floating_ip: {description: Which of each member's floating IPs is sent to; null for the fixed address., type: int}
        services:
          description: What passes with its reply, such as V(icmp) for pings, V(tcp/22), V(udp/5000-5100), V(udp), V(protocol 47) or V(all).
          type: list
          elements: str
        on_some_paths: {description: 'What passes by some uplinks, routes or pool members only.', type: list, elements: str}
        not_simulated: {description: What may pass or not., type: list, elements: str}
        reason: {description: Why that was not simulated; else empty., type: str}
    not_simulated:
      description: What the matrix does not tell.
      type: dict
      contains:
        connections: {description: The number of connections with services that were not simulated., type: int}
        left_out: {description: 'The number of pairs of groups that are not listed, because there were too many to simulate.', type: int}
        vms: {description: The running VMs for which the topology has no IPv4 address., type: list, elements: str}
"""

# The action plugin of the same name does the work.
