---
# List the checks, including your own, without an inventory. For a single check, also show its thresholds, proof and fix
# (docs/tasks/checks.md).
#
#   ansible-playbook midonet.diagnostics.list_checks [-e 'midonet_checks=bgp.*']

- name: List the checks
  ansible.builtin.import_playbook: _plan.yml
  vars: {midonet_begin: list_checks}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
