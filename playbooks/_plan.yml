---
# Begin the run of the playbook midonet_begin.
#
# A play over "localhost:all" with "serial: 1" has a host whatever --limit says, and ends the playbook when that host fails. With
# run_once instead, a failure could not give exit code 4.
#
# Our tasks on the controller set ansible_become, because an inventory's value overrides the keyword. Ansible would then evaluate the
# become password for localhost, which may have none.

- name: Begin
  hosts: localhost:all
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Check the options, and open the record
      midonet.diagnostics.plan:
        playbook: "{{ midonet_begin | default('') }}"
      delegate_to: localhost
      vars: {ansible_become: false}
      delegate_facts: true
      register: midonet_planned
      ignore_errors: true

    # What fails before our code begins, such as an unknown connection plugin, must not end with 2, the exit code of findings.
    # A condition that cannot be evaluated ends ansible-playbook with 1.
    - name: Go on
      ansible.builtin.meta: end_play
      when: midonet_planned is undefined or midonet_planned is success or midonet_planned.nothing | mandatory('the run cannot go on, for the reason above')
