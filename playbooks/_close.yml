---
# Mark the record as complete.

- name: Close the record
  hosts: localhost:all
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
