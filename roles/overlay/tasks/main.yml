---
# Datapaths, tunnel zones and tunnels.
#
# README.md lists the commands and the checks. The playbooks run those of all roles at once, and need no task from here.

- name: Run commands.yml, evaluate the checks, set overlay_findings, and fail hosts as overlay_fail_on says
  ansible.builtin.import_role: {name: midonet.diagnostics._common}
  vars: {_common_layer: overlay}
