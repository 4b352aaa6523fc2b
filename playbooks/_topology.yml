---
# Read the virtual topology once: from ZooKeeper's files, as its client, or from the API (actions/readers.py). The first
# attempt also asks Neutron.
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

- name: Read the topology
  hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_readers'][0]['host'] | default('!all') }}"
  gather_facts: false
  any_errors_fatal: false
  tags: [always]
  tasks:
    - name: Read NSDB, or else ask the API
      midonet.diagnostics.collect:
        host: "{{ midonet_reader.host }}"
        topology: "{{ midonet_reader.source }}"
      loop: "{{ hostvars['localhost']['ansible_facts']['midonet_readers'] }}"
      loop_control: {loop_var: midonet_reader}
      delegate_to: "{{ midonet_reader.host }}"
      register: midonet_read
      ignore_errors: true
      ignore_unreachable: true
