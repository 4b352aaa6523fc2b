---
# Check the fleet layer by layer, bottom to top, then name the causes.
#
#   ansible-playbook midonet.diagnostics.troubleshoot -i INVENTORY
#
# Each host runs two tasks, one per round of commands; nothing is changed on it. Then the checks of all roles are evaluated,
# because they share the facts. Where sources disagree, it collects from those hosts again. At last each layer's role reports on its groups.
# plugins/plugin_utils/_controller/playbooks/order.py lists the steps of every playbook.

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: troubleshoot}

- name: "Underlay: links, addresses, routes, clocks, disks and the paths between hosts"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
    {{ midonet_zookeeper_group | default('zookeeper') }}:{{ midonet_cassandra_group | default('cassandra') }}:\
    {{ midonet_api_group | default('api') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_underlay]
  tasks:
    - name: Run the role underlay
      ansible.builtin.import_role: {name: midonet.diagnostics.underlay, tasks_from: check, rolespec_validate: false}

- name: "ZooKeeper: the ensemble that holds the network state"
  hosts: "{{ midonet_zookeeper_group | default('zookeeper') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_zookeeper]
  tasks:
    - name: Run the role zookeeper
      ansible.builtin.import_role: {name: midonet.diagnostics.zookeeper, tasks_from: check, rolespec_validate: false}

- name: "Cassandra: the ring that holds flow state"
  hosts: "{{ midonet_cassandra_group | default('cassandra') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_cassandra]
  tasks:
    - name: Run the role cassandra
      ansible.builtin.import_role: {name: midonet.diagnostics.cassandra, tasks_from: check, rolespec_validate: false}

- name: "NSDB: how its clients reach it"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
    {{ midonet_api_group | default('api') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_nsdb]
  tasks:
    - name: Run the role nsdb
      ansible.builtin.import_role: {name: midonet.diagnostics.nsdb, tasks_from: check, rolespec_validate: false}

- name: "Overlay: datapaths, tunnel zones and tunnels"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
    {{ midonet_api_group | default('api') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_overlay]
  tasks:
    - name: Run the role overlay
      ansible.builtin.import_role: {name: midonet.diagnostics.overlay, tasks_from: check, rolespec_validate: false}

- name: "Agents: the processes that decide where packets go"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_agent]
  tasks:
    - name: Run the role agent
      ansible.builtin.import_role: {name: midonet.diagnostics.agent, tasks_from: check, rolespec_validate: false}

- name: "BGP: sessions between gateways and their upstream routers"
  hosts: "{{ midonet_gateway_group | default('gateway') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_bgp]
  tasks:
    - name: Run the role bgp
      ansible.builtin.import_role: {name: midonet.diagnostics.bgp, tasks_from: check, rolespec_validate: false}

- name: "API: the service that operators and clouds talk to"
  hosts: "{{ midonet_api_group | default('api') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_api]
  tasks:
    - name: Run the role api
      ansible.builtin.import_role: {name: midonet.diagnostics.api, tasks_from: check, rolespec_validate: false}

- name: "Topology: virtual routers and their ports"
  hosts: "{{ midonet_api_group | default('api') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_topology]
  tasks:
    - name: Run the role topology
      ansible.builtin.import_role: {name: midonet.diagnostics.topology, tasks_from: check, rolespec_validate: false}

- name: "VMs: interfaces and their bindings"
  hosts: "{{ midonet_compute_group | default('compute') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_vm]
  tasks:
    - name: Run the role vm
      ansible.builtin.import_role: {name: midonet.diagnostics.vm, tasks_from: check, rolespec_validate: false}

- name: "Connectivity: real packets through the agents and their tunnels"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}"
  gather_facts: false
  strategy: linear
  tags: [midonet_connectivity]
  tasks:
    - name: Run the role connectivity
      ansible.builtin.import_role: {name: midonet.diagnostics.connectivity, tasks_from: check, rolespec_validate: false}

- name: Name the causes and write the reports
  ansible.builtin.import_playbook: _plan.yml

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
