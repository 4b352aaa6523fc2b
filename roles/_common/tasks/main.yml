---
# A role in a playbook of your own. plugins/plugin_utils/_controller/playbooks/order.py lists its steps.

- name: Forget the verdict of an earlier role
  ansible.builtin.set_fact:
    _common_verdict: {} # noqa: var-naming[no-role-prefix]
    midonet_verdict: {} # noqa: var-naming[no-role-prefix]
    midonet_host_verdict: {} # noqa: var-naming[no-role-prefix]
  tags: [always]

- name: Check the options, and open a record
  midonet.diagnostics.plan:
    playbook: role
    role: "{{ _common_layer }}"
  delegate_to: localhost
  vars: {ansible_become: false}
  delegate_facts: true
  become: false
  run_once: true # noqa: run-once[task]
  register: _common_opened # noqa: var-naming[no-role-prefix]

- name: Collect and check
  ansible.builtin.import_tasks: steps.yml
  vars:
    _common_step: "{{ hostvars['localhost']['ansible_facts']['midonet_step'] }}" # noqa: var-naming[no-role-prefix]

- name: Fail hosts with findings at or above the role's threshold, or with needed checks missing
  midonet.diagnostics.verdict:
    role: "{{ _common_layer }}"
    planned: "{{ _common_opened is not skipped }}"
  register: _common_verdict # noqa: var-naming[no-role-prefix]

# The verdict itself is not tagged, or --skip-tags always would leave a role that checks but never fails.
- name: Fail hosts if the role is set to fail, but tags have skipped its checks
  midonet.diagnostics.verdict:
    role: "{{ _common_layer }}"
    skipped: true
  when: _common_verdict | length == 0
  tags: [always]
