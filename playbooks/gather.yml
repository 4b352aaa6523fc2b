---
# Collect a record without a diagnosis, either for someone else to analyse or as one slice of a large fleet (docs/tasks/large-fleet.md).
#
#   ansible-playbook midonet.diagnostics.gather -i INVENTORY [-e midonet_handover=HOST:/DIRECTORY -e midonet_slice=2/7]

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: gather}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
