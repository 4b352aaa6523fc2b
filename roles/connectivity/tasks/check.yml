---
- name: Evaluate checks.yml on the record of a fleet playbook
  ansible.builtin.import_tasks: ../../report/tasks/layer/evaluate_run.yml
