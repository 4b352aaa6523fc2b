---
- name: Evaluate checks.yml on the record of a fleet playbook
  ansible.builtin.import_role: {name: midonet.diagnostics._common, tasks_from: evaluate_run}
  vars: {_common_layer: cassandra}
