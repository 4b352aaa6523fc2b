---
# Real packets through the agents and their tunnels.
#
# Unlike the other roles, this one creates things, and removes them again. The play needs the agents' hosts, and an API host unless the
# controller has credentials (docs/tasks/test-tunnels.md).

- name: Find out what the hosts are
  ansible.builtin.import_role: {name: midonet.diagnostics._common, tasks_from: round_1}
  vars: {_common_layer: connectivity}

- name: Create the test network and send the probes
  ansible.builtin.import_tasks: begin.yml

- name: Remove the test network
  ansible.builtin.import_tasks: end.yml

- name: Read the counters again
  ansible.builtin.import_role: {name: midonet.diagnostics._common, tasks_from: round_2}
  vars: {_common_layer: connectivity}

- name: Evaluate checks.yml, set connectivity_findings, and fail hosts as connectivity_fail_on says
  ansible.builtin.import_role: {name: midonet.diagnostics._common, tasks_from: evaluate}
  vars: {_common_layer: connectivity}
