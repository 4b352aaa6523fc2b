---
# The first job of a run in slices: ask the servers, read the topology, and hand both over as the plan (docs/tasks/large-fleet.md).
#
#   ansible-playbook midonet.diagnostics.split -i INVENTORY -e midonet_handover=HOST:/DIRECTORY

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_kind: split}

- name: Ask the hosts
  ansible.builtin.import_playbook: _ask.yml

- name: Close the record
  ansible.builtin.import_playbook: _close.yml
  vars: {midonet_run_kind: gather}

- name: Store the plan
  ansible.builtin.import_playbook: _handover.yml
  vars: {midonet_run_state: store}
