---
# Collect a record without a diagnosis, either for someone else to analyse or as one slice of a large fleet (docs/tasks/large-fleet.md).
#
#   ansible-playbook midonet.diagnostics.gather -i INVENTORY [-e midonet_handover=HOST:/DIRECTORY -e midonet_slice=2/7]

- name: Fetch the plan
  ansible.builtin.import_playbook: _handover.yml
  vars: {midonet_run_state: fetch, midonet_run_kind: gather}

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_kind: gather}

- name: Ask the hosts
  ansible.builtin.import_playbook: _ask.yml

- name: Confirm what is only suspected
  ansible.builtin.import_playbook: _second_look.yml

- name: Close the record
  ansible.builtin.import_playbook: _close.yml
  vars: {midonet_run_kind: gather}

- name: Store the slice
  ansible.builtin.import_playbook: _handover.yml
  vars: {midonet_run_state: store}
