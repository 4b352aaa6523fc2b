---
# The underlay: links, addresses, routes, neighbours, clocks, disks, firewalls and the paths between hosts.
#
# README.md lists the commands and the checks. The playbooks run those of all roles at once, and need no task from here.

- name: Run commands.yml, evaluate the checks, set underlay_findings, and fail hosts as underlay_fail_on says
  ansible.builtin.import_role: {name: midonet.diagnostics._common}
  vars: {_common_layer: underlay}
