---
# A layer's role in a playbook of your own. plugins/plugin_utils/_controller/run/playbooks.py lists its steps.

- name: Check the options, and open a record
  midonet.diagnostics.plan:
    playbook: role
    role: "{{ _common_layer }}"
  delegate_to: localhost
  delegate_facts: true
  become: false
  run_once: true # noqa: run-once[task]
  register: _common_opened # noqa: var-naming[no-role-prefix]

- name: Collect and check
  ansible.builtin.import_tasks: steps.yml
  vars:
    _common_step: "{{ hostvars['localhost']['ansible_facts']['midonet_step'] }}" # noqa: var-naming[no-role-prefix]

- name: Keep the findings
  ansible.builtin.set_fact:
    "{{ _common_layer }}_findings": "{{ _common_planned.findings | default([]) }}" # noqa: var-naming[no-jinja]
  run_once: true # noqa: run-once[task]

- name: Fail hosts with findings at or above the role's threshold, or with needed checks missing
  midonet.diagnostics.verdict:
    planned: "{{ _common_opened is not skipped }}"
    fail_on: "{{ lookup('ansible.builtin.vars', _common_layer ~ '_fail_on', default='never') }}"
