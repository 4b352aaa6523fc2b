---
# Check layer by layer, bottom to top.

- name: "Underlay: links, addresses, routes, clocks, disks and the paths between hosts"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [underlay]
  vars:
    midonet_run_layer: underlay
    midonet_run_hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
      {{ midonet_zookeeper_group | default('zookeeper') }}:{{ midonet_cassandra_group | default('cassandra') }}:\
      {{ midonet_api_group | default('api') }}"

- name: "ZooKeeper: the ensemble that holds the network state"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [zookeeper]
  vars:
    midonet_run_layer: zookeeper
    midonet_run_hosts: "{{ midonet_zookeeper_group | default('zookeeper') }}"

- name: "Cassandra: the ring that holds flow state"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [cassandra]
  vars:
    midonet_run_layer: cassandra
    midonet_run_hosts: "{{ midonet_cassandra_group | default('cassandra') }}"

- name: "NSDB: how its clients reach it"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [nsdb]
  vars:
    midonet_run_layer: nsdb
    midonet_run_hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
      {{ midonet_api_group | default('api') }}"

- name: "Overlay: datapaths, tunnel zones and tunnels"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [overlay]
  vars:
    midonet_run_layer: overlay
    midonet_run_hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
      {{ midonet_api_group | default('api') }}"

- name: "Agents: the processes that simulate the network"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [agent]
  vars:
    midonet_run_layer: agent
    midonet_run_hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}"

- name: "BGP: sessions between gateways and their upstream routers"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [bgp]
  vars:
    midonet_run_layer: bgp
    midonet_run_hosts: "{{ midonet_gateway_group | default('gateway') }}"

- name: "API: the service that operators and clouds talk to"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [api]
  vars:
    midonet_run_layer: api
    midonet_run_hosts: "{{ midonet_api_group | default('api') }}"

- name: "Topology: virtual routers and their ports"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [topology]
  vars:
    midonet_run_layer: topology
    midonet_run_hosts: "{{ midonet_api_group | default('api') }}"

- name: "VMs: interfaces and their bindings"
  ansible.builtin.import_playbook: _check_layer.yml
  tags: [vm]
  vars:
    midonet_run_layer: vm
    midonet_run_hosts: "{{ midonet_compute_group | default('compute') }}"
