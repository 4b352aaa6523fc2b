---
# Run some commands of round 1 on some hosts.
#
# midonet_run_hosts     the hosts
# midonet_run_commands  IDs of the commands

- name: Collect, round 1
  hosts: "{{ midonet_run_hosts | default([]) }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: Run the named commands
      midonet.diagnostics.collect:
        round: 1
        commands: "{{ midonet_run_commands }}"
      register: midonet_collected
      ignore_errors: true
      ignore_unreachable: true
