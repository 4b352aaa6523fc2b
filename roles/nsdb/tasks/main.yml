---
# Connectivity from NSDB clients to ZooKeeper and Cassandra.
#
# README.md lists the commands and the checks. The playbooks run those of all roles at once, and need no task from here.

- name: Run commands.yml, evaluate the checks, set nsdb_findings, and fail hosts as nsdb_fail_on says
  ansible.builtin.import_role: {name: midonet.diagnostics._common}
  vars: {_common_layer: nsdb}
