---
# Fetch or store the files of a sliced run. Without midonet_handover, this play has no hosts.
#
# midonet_run_state  fetch or store
# midonet_run_kind   the playbook that fetches

- name: Hand over
  hosts: "{{ 'localhost:all' if midonet_handover | default('') else '!all' }}"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Fetch or store the records
      midonet.diagnostics.record:
        state: "{{ midonet_run_state }}"
        kind: "{{ midonet_run_kind | default(omit) }}"
      delegate_to: "{{ (midonet_handover | string).partition(':')[0] or 'localhost' }}"
      register: midonet_handed
      ignore_errors: true

    - name: End the play after the first host
      ansible.builtin.meta: end_play
      when: midonet_handed is success or midonet_handed.record | mandatory('nothing was handed over, for the reason above')
