---
# One half of the connectivity test. Unless it was asked for, this play has no hosts.
#
# midonet_run_half  begin or end: a file of the role's tasks

- name: Connectivity test
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['tested'] | default([]) or '!all' }}"
  gather_facts: false
  any_errors_fatal: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Run the role connectivity
      ansible.builtin.import_role:
        name: midonet.diagnostics.connectivity
        tasks_from: "{{ midonet_run_half | default('end') }}"
        rolespec_validate: false
