---
# The first job of a run in slices: collect from the servers, read the topology, and hand both over as the plan (docs/tasks/large-fleet.md).
#
#   ansible-playbook midonet.diagnostics.split -i INVENTORY -e midonet_handover=HOST:/DIRECTORY

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: split}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
