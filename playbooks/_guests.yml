---
# Ask the compute hosts for the servers that the run seeks, if it seeks any.

- name: Ask the compute hosts for their guests
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['searched'] | default([]) or '!all' }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: List the host's guests
      midonet.diagnostics.collect:
        guests: true
      register: midonet_guests
      ignore_errors: true
      ignore_unreachable: true
