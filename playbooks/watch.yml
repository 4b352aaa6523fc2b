---
# For intermittent faults: sample paths, links and sessions once a second, then name the causes with their times.
#
#   ansible-playbook midonet.diagnostics.watch -i INVENTORY --become [-e midonet_minutes=10]
#
# Round 2 comes after the watch, so that its counters cover the whole time.

- name: Troubleshoot, with a watch
  ansible.builtin.import_playbook: troubleshoot.yml
  vars: {midonet_playbook: watch}
