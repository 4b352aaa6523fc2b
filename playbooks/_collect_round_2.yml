---
# Run the commands that depend on other hosts, and read the counters again. A connectivity test and a watch come first, so
# that the counters cover them, and neither round sees the objects of the test.
#
# midonet_run_offline  true if the importer's condition skips all tasks: it would skip end_play too, and so visit every host

- name: Plan round 2
  hosts: "{{ '!all' if midonet_run_offline | default(false) else 'localhost:all' }}"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  vars:
    midonet_run_record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
  tasks:
    - name: Plan the second round
      midonet.diagnostics.record:
        state: plan
        record: "{{ midonet_run_record }}"
      delegate_to: localhost
      register: midonet_planned
      ignore_errors: true

    - name: End the play after the first host
      ansible.builtin.meta: end_play
      when: midonet_planned is success or midonet_planned.record | mandatory('round 2 could not be planned, for the reason above')

- name: Begin the connectivity test
  ansible.builtin.import_playbook: _connectivity.yml
  vars: {midonet_run_half: begin}

- name: Watch
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['watched'] | default([]) or '!all' }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: Sample paths, links and sessions
      midonet.diagnostics.collect:
        watch: true
      ignore_errors: true
      register: midonet_watched
      ignore_unreachable: true

- name: End the connectivity test
  ansible.builtin.import_playbook: _connectivity.yml
  vars: {midonet_run_half: end}

- name: Collect, round 2
  hosts: "{{ midonet_run_hosts | default(midonet_api_group | default('api') ~ ':' ~ midonet_zookeeper_group | default('zookeeper') ~ ':' ~
    midonet_cassandra_group | default('cassandra') ~ ':' ~ midonet_gateway_group | default('gateway') ~ ':' ~
    midonet_compute_group | default('compute')) }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: Run the commands that depend on other hosts
      midonet.diagnostics.collect:
        round: 2
      # Round 1 has reported Ansible's own errors. To register the result would cost an expression for every host.
      ignore_errors: true # noqa: ignore-errors
      ignore_unreachable: true
