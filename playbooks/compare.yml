---
# What changed between two records. Touches no host. midonet_after defaults to the latest record.
#
#   ansible-playbook midonet.diagnostics.compare -e midonet_before=records/2026-11-22T03-14-07 -e midonet_after=records/2026-11-23T03-14-09
#
# Or in the virtual topology since some time, from the files of a ZooKeeper server (docs/tasks/what-changed.md):
#
#   ansible-playbook midonet.diagnostics.compare -i INVENTORY --become -e midonet_since=2h
#
# Exits with 2 if something new is broken, or a connection is lost or newly open to external hosts.

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml
  vars: {midonet_playbook: compare}

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
