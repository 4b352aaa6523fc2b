---
# Look up the VMs (midonet_vm, or midonet_from and midonet_to) in the virtual topology, then query their hosts.
#
# midonet_run_kind  locate or trace

- name: Open the record
  ansible.builtin.import_playbook: _open.yml
  vars: {midonet_run_state: "{{ 'reopen' if midonet_record is defined else 'open' }}"}

# Only for a name that Nova did not give when the record was opened. The task that chooses the topology's readers takes in the answers.
- name: Ask the compute hosts for the names of servers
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

- name: Ask one API host for Neutron's lists
  ansible.builtin.import_playbook: _collect_commands.yml
  when: midonet_record is not defined
  vars:
    midonet_run_hosts: "{{ midonet_api_group | default('api') }}[0]"
    midonet_run_commands: [topology.neutron]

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

- name: Ask their hosts
  ansible.builtin.import_playbook: _collect_round_1.yml
  when: midonet_record is not defined
  vars: {midonet_run_hosts: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['hosts'] | default([]) or '!all' }}"}

- name: Start the opt-in tools
  ansible.builtin.import_playbook: _tools.yml
  vars: {midonet_run_undo: false}
