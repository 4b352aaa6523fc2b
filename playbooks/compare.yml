---
# What changed between two records. Touches no host.
#
#   ansible-playbook midonet.diagnostics.compare -e midonet_before=records/2026-11-22T03-14-07 -e midonet_after=records/2026-11-23T03-14-09
#
# Exits with 2 if something new is broken, or a connection is lost or newly open to the outside.
# See _open.yml for "localhost:all" and the ignored errors.

- name: Compare
  hosts: localhost:all
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Report the differences
      midonet.diagnostics.compare:
      delegate_to: localhost
      register: midonet_compared
      ignore_errors: true

    - name: Set the exit code
      ansible.builtin.fail:
        msg: "{{ midonet_compared.summary }}"
      when: midonet_compared is success and midonet_compared.exceeded

    - name: End the play after the first host
      ansible.builtin.meta: end_play
      when: midonet_compared is success or midonet_compared.comparison | mandatory('nothing could be compared, for the reason above')
