---
- name: Run a step, and plan the next
  ansible.builtin.import_tasks: step.yml

- name: Run the remaining steps
  ansible.builtin.include_tasks: steps.yml
  when: _common_planned is success and _common_step.hosts | length > 0
