---
# Real packets through the agents and their tunnels.
#
# Unlike the other roles, this one creates things, and removes them again. It does so only on the agents' hosts in its play, and uses
# the inventory's API hosts unless the controller has credentials (docs/tasks/test-tunnels.md).

- name: Run commands.yml, evaluate the checks, set connectivity_findings, and fail hosts as connectivity_fail_on says
  ansible.builtin.import_role: {name: midonet.diagnostics._common}
  vars: {_common_layer: connectivity}
