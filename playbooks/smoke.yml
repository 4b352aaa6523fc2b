---
# After a deployment: all checks of troubleshoot, repeated on request until the cloud is up. Gives JUnit and an exit code.
#
#   ansible-playbook midonet.diagnostics.smoke -i INVENTORY [-e midonet_wait=300] [-e midonet_connectivity=true]

- name: Check the deployment
  ansible.builtin.import_playbook: troubleshoot.yml
  vars: {midonet_playbook: smoke}
