---
# What changed between two records. Touches no host.
#
#   ansible-playbook midonet.diagnostics.compare -e midonet_before=records/2026-11-22T03-14-07 -e midonet_after=records/2026-11-23T03-14-09
#
# Or in the virtual topology since some time, from the files of a ZooKeeper server (docs/tasks/what-changed.md):
#
#   ansible-playbook midonet.diagnostics.compare -i INVENTORY --become -e midonet_since=2h
#
# Exits with 2 if something new is broken, or a connection is lost or newly open to the outside.

# See _open.yml for "localhost:all" and the ignored errors.
- name: Open a record
  ansible.builtin.import_playbook: _open.yml
  vars:
    midonet_run_kind: compare
    midonet_run_unneeded: &of_records "{{ midonet_since is not defined or midonet_before is defined or midonet_after is defined }}"

- name: Read the topology with its past
  ansible.builtin.import_playbook: _topology.yml
  vars: {midonet_run_offline: *of_records}

- name: Close the record
  ansible.builtin.import_playbook: _close.yml
  vars: {midonet_run_offline: *of_records}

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
