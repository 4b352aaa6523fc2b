---
# Set the exit code.
#
# With --limit, localhost is excluded and the failure counts against an inventory host, so choose an affected one.

- name: Set the exit code
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['blamed'] | default('localhost') }}:localhost:all"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Set the exit code
      midonet.diagnostics.verdict:
        record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
        diagnosed: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['diagnosed'] | default({}) }}"
      delegate_to: localhost

    - name: End the play after the first host
      ansible.builtin.meta: end_play
