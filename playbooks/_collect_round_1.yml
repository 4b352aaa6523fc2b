---
# Run the commands of round 1 on every host. Servers come first: they take longest, and an interrupted run needs them most.
#
# midonet_run_hosts  these hosts only
#
# The task has no templates, because each would be compiled again for every host.

- name: Collect, round 1
  hosts: "{{ midonet_run_hosts | default(midonet_api_group | default('api') ~ ':' ~ midonet_zookeeper_group | default('zookeeper') ~ ':' ~
    midonet_cassandra_group | default('cassandra') ~ ':' ~ midonet_gateway_group | default('gateway') ~ ':' ~
    midonet_compute_group | default('compute')) }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: Run the host's commands
      midonet.diagnostics.collect:
        round: 1
      register: midonet_collected
      # Ansible's own errors for a host (undefined variables, an unknown connection) are reported too.
      ignore_errors: true
      ignore_unreachable: true
