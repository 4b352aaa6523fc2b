---
# Send real packets through every agent and tunnel, without a VM, and name the cause if they are lost.
#
#   ansible-playbook midonet.diagnostics.connectivity -i INVENTORY --become [--check]
#
# It creates a small virtual network and two network namespaces on each agent's host, and removes them again (docs/tasks/test-tunnels.md).

- name: Troubleshoot, with the connectivity test
  ansible.builtin.import_playbook: troubleshoot.yml
  vars: {midonet_connectivity: true}
