---
# Look up the VMs (midonet_vm, or midonet_from and midonet_to) in the virtual topology, then query their hosts.
#
# midonet_run_kind  locate or trace

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_state: "{{ 'reopen' if midonet_record is defined else 'open' }}"}

# Only for a name that Nova did not give when the record was opened. The task that chooses the topology's readers takes in the answers.
- name: Ask the compute hosts for the names of servers
  ansible.builtin.import_playbook: _guests.yml

- name: Read the topology
  ansible.builtin.import_playbook: _topology.yml
  when: midonet_record is not defined
  vars: {midonet_run_offline: "{{ midonet_record is defined }}"}

- name: Find the machines
  hosts: localhost:all
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Find the VMs and their hosts
      midonet.diagnostics.path:
        record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] }}"
      delegate_to: localhost
      delegate_facts: true
      register: midonet_found
      ignore_errors: true
      when: midonet_record is not defined

    - name: End the play after the first host
      ansible.builtin.meta: end_play
      when: midonet_found is success or midonet_found.record | mandatory('the machines were not found, for the reason above')

# Only in locate, for a server with an inactive or unbound port.
- name: Ask the compute hosts whether the server runs elsewhere
  ansible.builtin.import_playbook: _guests.yml

- name: Find the hosts that have the server
  hosts: "{{ 'localhost:all' if hostvars['localhost']['ansible_facts']['midonet_run']['searched'] | default([]) else '!all' }}"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Take in the answers of the compute hosts
      midonet.diagnostics.path:
        record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] }}"
        searched: true
      delegate_to: localhost
      delegate_facts: true
      register: midonet_found
      ignore_errors: true

    - name: End the play after the first host
      ansible.builtin.meta: end_play
      when: midonet_found is success or midonet_found.record | mandatory('the hosts were not found, for the reason above')

- name: Ask their hosts
  ansible.builtin.import_playbook: _collect_round_1.yml
  when: midonet_record is not defined
  vars: {midonet_run_hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) or '!all' }}"}

- name: Start the opt-in tools
  ansible.builtin.import_playbook: _tools.yml
  vars: {midonet_run_undo: false}
