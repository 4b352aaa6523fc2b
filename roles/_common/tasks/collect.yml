---
# The first half of every role that is a layer, in a playbook of your own.
- name: Open a record, and collect round 1
  ansible.builtin.import_tasks: round_1.yml

- name: Collect round 2
  ansible.builtin.import_tasks: round_2.yml
