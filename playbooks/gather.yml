---
# Collect a record without checking it, either for someone else to analyse or as one slice of a large fleet.
#
#   ansible-playbook midonet.diagnostics.gather -i INVENTORY [-e midonet_slice=2/7]

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_kind: gather}

- name: Collect, round 1
  ansible.builtin.import_playbook: _collect_round_1.yml
  vars: {midonet_run_hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) }}"}

- name: Read the topology
  ansible.builtin.import_playbook: _topology.yml

- name: Collect, round 2
  ansible.builtin.import_playbook: _collect_round_2.yml
  vars: {midonet_run_hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) }}"}

- name: Close the record
  ansible.builtin.import_playbook: _close.yml
  vars: {midonet_run_kind: gather}
