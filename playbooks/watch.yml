---
# For intermittent faults: sample paths, links and sessions once a second, then name the causes with their times.
#
#   ansible-playbook midonet.diagnostics.watch -i INVENTORY --become [-e midonet_minutes=10]
#
# Round 2 comes after the watch, so that its counters cover the whole time.

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_kind: watch}

- name: Collect, round 1
  ansible.builtin.import_playbook: _collect_round_1.yml

- name: Read the topology
  ansible.builtin.import_playbook: _topology.yml

- name: Watch, then collect round 2
  ansible.builtin.import_playbook: _collect_round_2.yml

- name: Confirm what is only suspected
  ansible.builtin.import_playbook: _second_look.yml

- name: Close the record
  ansible.builtin.import_playbook: _close.yml

- name: Report
  ansible.builtin.import_playbook: _report.yml
