---
# After a fix, query only the affected hosts and report what is fixed and what is left.
#
#   ansible-playbook midonet.diagnostics.recheck -i INVENTORY --become -e midonet_record=records/2026-11-22T03-14-07
#
# Writes a new record that reuses the data of all other hosts. Exits with 0 if no cause is left. If a cause was a rate or a loss,
# the hosts are watched first (midonet_minutes).

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_state: recheck}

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

- name: Report
  ansible.builtin.import_playbook: _report.yml
