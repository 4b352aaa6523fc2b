---
# Read the virtual topology once: from NSDB on the first of a few hosts that can, or else from the API. The first attempt also
# asks Neutron.
#
# In a fleet run this follows round 1, so that ZooKeeper's first statistics do not include our own requests.
#
# midonet_run_offline  true if the importer's condition skips all tasks: it would skip end_play too, and so visit every host

- name: Choose the hosts that may read the topology
  hosts: "{{ '!all' if midonet_run_offline | default(false) else 'localhost:all' }}"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Choose a few hosts that answer
      midonet.diagnostics.record:
        state: readers
        record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
      delegate_to: localhost
      delegate_facts: true
      register: midonet_chosen
      ignore_errors: true

    - name: End the play after the first host
      ansible.builtin.meta: end_play
      when: midonet_chosen is success or midonet_chosen.record | mandatory('no host could be chosen, for the reason above')

- name: Read the topology from NSDB
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_readers']['nsdb'] | default([]) or '!all' }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: Read NSDB
      midonet.diagnostics.collect:
        topology: nsdb
      register: midonet_read
      ignore_errors: true
      ignore_unreachable: true

    - name: End the play when no other host needs to try
      ansible.builtin.meta: end_play
      when: midonet_read.done | default(false)

- name: Read the topology from the API
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_readers']['api'] | default([]) or '!all' }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: Ask the API, unless NSDB was read
      midonet.diagnostics.collect:
        topology: api
      register: midonet_read
      ignore_errors: true
      ignore_unreachable: true

    - name: End the play when no other host needs to try
      ansible.builtin.meta: end_play
      when: midonet_read.done | default(false)
