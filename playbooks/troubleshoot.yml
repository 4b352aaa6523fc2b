---
# Check the fleet layer by layer, bottom to top, then name the causes.
#
#   ansible-playbook midonet.diagnostics.troubleshoot -i INVENTORY
#
# Each host runs two tasks, one per round of commands; nothing is changed on it. Then the checks of all roles are evaluated,
# because they share the facts. Where sources disagree, it collects from those hosts again. Each layer's play is named after its result,
# and has no task, because every task would add lines between the operator and the diagnosis.
# plugins/plugin_utils/_controller/playbooks/order.py lists the steps of every playbook.

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: troubleshoot}

- name: "Underlay: {{ _common_layers.underlay | default('left out') }}"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
    {{ midonet_zookeeper_group | default('zookeeper') }}:{{ midonet_cassandra_group | default('cassandra') }}:\
    {{ midonet_api_group | default('api') }}"
  gather_facts: false
  tags: [midonet_underlay]
  vars: &results
    _common_layers: "{{ hostvars['localhost']['ansible_facts']['midonet_step']['layers'] | default({}) }}"

- name: "ZooKeeper: {{ _common_layers.zookeeper | default('left out') }}"
  hosts: "{{ midonet_zookeeper_group | default('zookeeper') }}"
  gather_facts: false
  tags: [midonet_zookeeper]
  vars: *results

- name: "Cassandra: {{ _common_layers.cassandra | default('left out') }}"
  hosts: "{{ midonet_cassandra_group | default('cassandra') }}"
  gather_facts: false
  tags: [midonet_cassandra]
  vars: *results

- name: "NSDB clients: {{ _common_layers.nsdb | default('left out') }}"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
    {{ midonet_api_group | default('api') }}"
  gather_facts: false
  tags: [midonet_nsdb]
  vars: *results

- name: "Overlay: {{ _common_layers.overlay | default('left out') }}"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}:\
    {{ midonet_api_group | default('api') }}"
  gather_facts: false
  tags: [midonet_overlay]
  vars: *results

- name: "Agents: {{ _common_layers.agent | default('left out') }}"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}"
  gather_facts: false
  tags: [midonet_agent]
  vars: *results

- name: "BGP: {{ _common_layers.bgp | default('left out') }}"
  hosts: "{{ midonet_gateway_group | default('gateway') }}"
  gather_facts: false
  tags: [midonet_bgp]
  vars: *results

- name: "API: {{ _common_layers.api | default('left out') }}"
  hosts: "{{ midonet_api_group | default('api') }}"
  gather_facts: false
  tags: [midonet_api]
  vars: *results

- name: "Topology: {{ _common_layers.topology | default('left out') }}"
  hosts: "{{ midonet_api_group | default('api') }}"
  gather_facts: false
  tags: [midonet_topology]
  vars: *results

- name: "VMs: {{ _common_layers.vm | default('left out') }}"
  hosts: "{{ midonet_compute_group | default('compute') }}"
  gather_facts: false
  tags: [midonet_vm]
  vars: *results

- name: "Connectivity test: {{ _common_layers.connectivity | default('left out') }}"
  hosts: "{{ midonet_compute_group | default('compute') }}:{{ midonet_gateway_group | default('gateway') }}"
  gather_facts: false
  tags: [midonet_connectivity]
  vars: *results

# One task sets midonet_verdict on all hosts. An error in it is saved for the next play, which can give exit code 4.
- name: Diagnosis
  hosts: localhost:all
  gather_facts: false
  strategy: linear
  become: false
  tags: [always]
  tasks:
    - name: Name the causes and write the reports
      midonet.diagnostics.plan:
      delegate_to: localhost
      vars: {ansible_become: false}
      delegate_facts: true
      run_once: true # noqa: run-once[task]
      ignore_errors: true # noqa: ignore-errors

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
