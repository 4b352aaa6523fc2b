---
# List the incidents of the last 24 hours and the periods without runs, without contacting a host (docs/tasks/get-alerts.md#what-happened-last-night).
#
#   ansible-playbook midonet.diagnostics.incidents [-e midonet_since=7d] [-e midonet_close=ID]

- name: List the incidents
  ansible.builtin.import_playbook: _plan.yml
  vars: {midonet_begin: incidents}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
