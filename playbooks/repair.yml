---
# Make one repair that a diagnosis has named, if its fault still exists. This changes MidoNet (docs/tasks/repair.md).
#
#   ansible-playbook midonet.diagnostics.repair -i INVENTORY --become -e midonet_repair=copy -e midonet_object=UUID [--check --diff]

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: repair}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
