---
# Name the causes, write the report and set the exit code.

- name: Diagnose
  ansible.builtin.import_playbook: _diagnose.yml

- name: Set the exit code
  ansible.builtin.import_playbook: _verdict.yml
