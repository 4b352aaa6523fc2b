---
# Read the routes, rules and tables on the way of locate or trace, as midonet.diagnostics.path has planned it.
#
# midonet_run_round  1, or 2 for what the first reading turned out to lack

- name: Topology
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['way_hosts'] | default([]) }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: Read the virtual topology on the path
      midonet.diagnostics.collect:
        record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] }}"
        round: "{{ midonet_run_round }}"
        commands: [topology.way]
        params: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['way'] }}"
      register: midonet_collected
      ignore_errors: true
      ignore_unreachable: true
