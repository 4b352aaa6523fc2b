---
# Open the record of the run.
#
# midonet_run_state  open, reopen or merge: see the module record
# midonet_run_kind   name of the playbook, kept in the record
# midonet_run_unneeded  true if this run needs no record of its own
#
# A play over "localhost:all" with "serial: 1" runs exactly once, on the controller, whatever --limit says, and ends the playbook when it
# fails. What fails there before our code begins (a connection plugin that does not exist) would end with 2, the exit code of findings:
# such errors are ignored, and a condition that cannot be evaluated ends ansible-playbook with 1.

- name: Open the record
  hosts: "{{ '!all' if midonet_run_unneeded | default(false) else 'localhost:all' }}"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Check options, inventory and checks, and open the record
      midonet.diagnostics.record:
        state: "{{ midonet_run_state | default('open') }}"
        kind: "{{ midonet_run_kind | default(omit) }}"
      delegate_to: localhost
      delegate_facts: true
      register: midonet_opened
      ignore_errors: true

    - name: End the play after the first host
      ansible.builtin.meta: end_play
      when: midonet_opened is success or midonet_opened.record | mandatory('the record could not be opened, for the reason above')
