---
# Run the commands of round 1 on every host. Servers come first: they take longest, and an interrupted run needs them most.
#
# midonet_run_hosts     these hosts only
# midonet_run_commands  ids of the only commands to run

- name: Collect, round 1
  hosts: "{{ midonet_run_hosts | default(midonet_api_group | default('api') ~ ':' ~ midonet_zookeeper_group | default('zookeeper') ~ ':' ~
    midonet_cassandra_group | default('cassandra') ~ ':' ~ midonet_gateway_group | default('gateway') ~ ':' ~
    midonet_compute_group | default('compute')) }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  vars:
    midonet_run_record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
  tasks:
    - name: Run the host's commands
      midonet.diagnostics.collect:
        record: "{{ midonet_run_record }}"
        round: 1
        kind: "{{ midonet_run_kind | default('') }}"
        commands: "{{ midonet_run_commands | default([]) }}"
      register: midonet_collected
      # Ansible's own errors for a host (undefined variables, an unknown connection) are reported too.
      ignore_errors: true
      ignore_unreachable: true
