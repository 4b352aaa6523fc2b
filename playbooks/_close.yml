---
# Mark the record as complete.
#
# midonet_run_offline  true if the importer's condition skips all tasks: it would skip end_play too, and so visit every host

- name: Close the record
  hosts: "{{ '!all' if midonet_run_offline | default(false) else 'localhost:all' }}"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  vars:
    midonet_run_record: "{{ hostvars['localhost']['ansible_facts']['midonet_run']['record'] | default('') }}"
  tasks:
    - name: Close the record
      midonet.diagnostics.record:
        state: close
        record: "{{ midonet_run_record }}"
        tell: "{{ midonet_run_kind is defined }}"
      delegate_to: localhost

    - name: Set the exit code of a run without a report
      midonet.diagnostics.verdict:
        record: "{{ midonet_run_record }}"
        kind: "{{ midonet_run_kind }}"
      delegate_to: localhost
      when: midonet_run_kind is defined

    - name: End the play after the first host
      ansible.builtin.meta: end_play
