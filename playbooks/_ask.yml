---
# Both rounds and the topology, for the hosts that were chosen when the record was opened. There may be none.

- name: Collect, round 1
  ansible.builtin.import_playbook: _collect_round_1.yml
  vars: {midonet_run_hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) or '!all' }}"}

- name: Read the topology
  ansible.builtin.import_playbook: _topology.yml
  vars: {midonet_run_offline: "{{ not hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) }}"}

- name: Collect, round 2
  ansible.builtin.import_playbook: _collect_round_2.yml
  vars:
    midonet_run_hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) or '!all' }}"
    midonet_run_offline: "{{ not hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) }}"
