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
  - Without O(questions) it returns the whole matrix for IPv4, which is each address that answers, with who reaches it and on which
    services. The matrix is computed as if all links, agents and BGP sessions were up, whereas questions use their real state.
  - Run it on one host that has Python and reaches ZooKeeper, such as an agent's. On an API host, the API stands in if that fails.
    Several hosts of one cloud share the result.
options:
  questions:
    description: The connections to simulate. Leave it out for the whole matrix.
    type: list
    elements: dict
    suboptions:
      from:
        description:
          - A VM, as V(PROJECT/NAME), by its own or its port's name or UUID, or by its address, floating IP, MAC address or tap.
          - Names of VMs come from the record in the variable C(midonet_record), or else from Nova with the controller's credentials.
          - V(external) or an address outside the cloud for traffic that enters by the uplinks, or V(all) for each running VM.
        type: str
        required: true
      to:
        description:
          - A VM or an external host as in O(questions[].from), the address of a router or load balancer, V(dhcp) or V(metadata).
          - A VM that is not named by an address is reached at its fixed address from behind its own router, and else at its floating IP.
          - Failover, paired and elastic addresses name their VM. V(ADDRESS@VM) is that VM at one address, also as a source.
            V(ADDRESS@external) is outside, and V(ADDRESS@any) is whatever the source reaches there.
        type: str
        required: true
      service:
        description:
          - V(icmp) for a ping, a port such as V(tcp/5432), a protocol such as V(ip/47), or an ICMP type and code such as V(icmp/3/4).
          - Append C(,sport=123) for the client's port, and then C(,fragment=first) or C(,fragment=later) for a fragment.
          - For fragments and ICMP other than pings, only delivery counts.
        type: str
        default: icmp
  dest:
    description:
      - A directory on the controller, in which the whole matrix is written as C(matrix.json), C(matrix.csv) and the page C(matrix.html).
      - It is created if it is missing. The files are written in check mode too.
    type: path
  project:
    description:
      - The name or ID of a project, for which C(expectations.yml) is written in O(dest) instead of the matrix. It says what is open
        to the internet and what reaches what, in the form that the playbooks take as C(midonet_expectations).
      - An existing file is never replaced.
    type: str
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

- name: Assert that external hosts get answers only to web traffic and pings
  ansible.builtin.assert:
    that:
      - result.matrix.not_simulated == []
      - >-
        result.matrix.destinations | map(attribute='from_outside') | flatten | selectattr('result', 'in', ['answered', 'on_some_paths'])
        | map(attribute='services') | flatten is subset(['icmp', 'tcp/80', 'tcp/443'])

- name: Write a first file of expectations, as shop/expectations.yml
  midonet.diagnostics.reachability_info:
    dest: shop
    project: acme
  become: true
"""

RETURN = r"""
questions:
  description: One entry for each of O(questions), in the same order.
  returned: when the host responded, and there are questions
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
        server: {description: UUID of its VM; null if unknown., type: str}
        server_name: {description: The VM's name; null if unknown., type: str}
        project: {description: ID of its project; null if unknown., type: str}
        project_name: {description: The project's name; null if unknown., type: str}
        port: {description: UUID of that port; null for an external host., type: str}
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
expectations:
  description: The path of the file that was written.
  returned: when the host responded, and O(project) is set
  type: str
matrix:
  description: Who can reach whom.
  returned: when the host responded, and there are no questions and no project
  type: dict
  contains:
    vms:
      description: The senders. A VM with a bound port is listed once for each of its fixed addresses.
      type: list
      elements: dict
      contains:
        name: {description: 'The name of its port, followed by address and port if it is not unique.', type: str}
        port: {description: UUID of the port., type: str}
        address: {description: The fixed address., type: str}
        network: {description: The name of its network., type: str}
        routers: &routers {description: 'Its own routers among RV(matrix.private_networks).', type: list, elements: str}
        server: &server {description: 'UUID of its VM, or null.', type: str}
        server_name: &server_name {description: "The VM's name, or null if it is not known.", type: str}
        project: &project {description: 'ID of its project, or null.', type: str}
        project_name: &project_name {description: "The project's name, or null if it is not known.", type: str}
    destinations:
      description:
        - Each receiver at each address by which it is reached. Those that external hosts reach come first.
        - Entries add up. What neither they nor RV(matrix.not_simulated) hold does not pass.
      type: list
      elements: dict
      contains:
        name: {description: The receiver's name., type: str}
        kind: {description: 'V(vm), V(router), V(outside), or V(service) for a port of DHCP or of a service container.', type: str}
        id: {description: 'UUID of the port or router, or V(outside).', type: str}
        addresses: &targets {description: 'What is sent to: addresses, networks in CIDR notation, or V(all).', type: list, elements: str}
        excepted: &excepted {description: The parts of those networks for which it does not hold., type: list, elements: str}
        routers: *routers
        server: *server
        server_name: *server_name
        project: *project
        project_name: *project_name
        from_outside:
          description: What enters by the uplinks.
          type: list
          elements: dict
          contains:
            addresses: {description: 'The addresses or networks of the clients, or V(all).', type: list, elements: str}
            excepted: *excepted
            result: &result
              description:
                - V(answered) if the request arrives and the reply comes back.
                - V(on_some_paths) if that depends on the uplink, the route, the pool member or the port that SNAT picks.
                - V(without_reply) if only the request arrives. This is listed for external hosts only.
                - V(one_way) for fragments, and ICMP other than pings, that arrive by at least one path. They expect no reply.
              type: str
            services: &services
              description: Such as V(icmp) for pings, V(icmp/3/4), V(tcp/22), V(udp/5000-5100), V(udp from port 53) or V(protocol 47).
              type: list
              elements: str
        from_vms:
          description: What VMs send, other than through a transit.
          type: list
          elements: dict
          contains:
            vms: &senders {description: 'The senders, by RV(matrix.vms[].name).', type: list, elements: str}
            result: *result
            services: *services
        from_transits:
          description: What it takes from the senders of RV(matrix.transits).
          type: list
          elements: dict
          contains:
            transit: {description: The transit's ID., type: str}
            addresses: {description: 'The addresses or networks that the senders have there, or V(all).', type: list, elements: str}
            excepted: *excepted
            result: *result
            services: *services
    transits:
      description:
        - The places where many senders meet many destinations, such as a public network. A small cloud has none.
        - A connection through one passes if its sender has it here, and its destination takes it from this transit.
      type: list
      elements: dict
      contains:
        id: {description: 'Such as V(t1). It may be another in the next run.', type: str}
        senders:
          description: What gets as far as the transit, and its reply from there back.
          type: list
          elements: dict
          contains:
            vms: *senders
            seen_as: {description: 'The address that each of them has there, after any NAT.', type: list, elements: str}
            addresses: *targets
            excepted: *excepted
            result: *result
            services: *services
    not_outside:
      description: The reserved networks and the cloud's public ones. What is said of external hosts does not hold for them.
      type: list
      elements: str
    private_networks:
      description: By the UUID of a router, its private networks. For the VMs behind that router, they are not outside either.
      type: dict
    not_simulated:
      description: The connections that may pass or not.
      type: list
      elements: dict
      contains:
        sources: {description: 'Names of VMs, or V(external hosts).', type: list, elements: str}
        connections: {description: 'Services and addresses, in words.', type: list, elements: str}
        reason: {description: Why they were not simulated., type: str}
    unaddressed:
      description: The VMs that are no senders, because the topology has no IPv4 address for them.
      type: list
      elements: str
    left_out:
      description: What was not read, is malformed or is not bound to a host, in words.
      type: list
      elements: str
    assumed_up:
      description: The uplinks, agents, BGP sessions and ports that are down and were treated as up, in words.
      type: list
      elements: str
about:
  description: What limits the result.
  returned: when the host responded
  type: dict
  contains:
    state: {description: 'V(known), or V(partial) if something is down or left out.', type: str}
    reason: {description: What that is., type: str}
"""

# The action plugin of the same name does the work.
