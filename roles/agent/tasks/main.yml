---
# The MidoNet agents: processes, versions, configuration, identity and recent errors.
#
# README.md lists the commands and the checks. The playbooks run those of all roles at once, and need no task from here.

- name: Run commands.yml, evaluate the checks, set agent_findings, and fail hosts as agent_fail_on says
  ansible.builtin.import_role: {name: midonet.diagnostics._common}
  vars: {_common_layer: agent}
