---
# Close the record, show the results for the VMs, and set the exit code.

- name: Confirm what is only suspected
  ansible.builtin.import_playbook: _second_look.yml
  vars: {midonet_run_offline: "{{ midonet_record is defined }}"}

- name: Close the record
  ansible.builtin.import_playbook: _close.yml
  when: midonet_record is not defined
  vars: {midonet_run_offline: "{{ midonet_record is defined }}"}

- name: Show what was found
  hosts: localhost:all
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  vars:
    midonet_run_record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
  tasks:
    - name: Show where the VMs are and where packets are lost
      midonet.diagnostics.path:
        record: "{{ midonet_run_record }}"
        state: show
      delegate_to: localhost
      register: midonet_shown
      ignore_errors: true

    - name: Set the exit code
      midonet.diagnostics.verdict:
        record: "{{ midonet_run_record }}"
        diagnosed: "{{ midonet_shown | default({}) }}"
      delegate_to: localhost

    - name: End the play after the first host
      ansible.builtin.meta: end_play
