---
- name: Show the results of the checks in a fleet playbook
  ansible.builtin.import_role: {name: midonet.diagnostics._common, tasks_from: check}
  vars: {_common_layer: api}
