---
# After a deployment: one round of commands, every layer checked, JUnit and an exit code.
#
#   ansible-playbook midonet.diagnostics.smoke -i INVENTORY [-e midonet_wait=300] [-e midonet_connectivity=true]

- name: Troubleshoot, with fewer steps
  ansible.builtin.import_playbook: troubleshoot.yml
  vars: {midonet_playbook: smoke}
