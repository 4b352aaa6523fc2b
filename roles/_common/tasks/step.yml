---
# Errors of a host, including Ansible's own such as an undefined variable, are recorded by the last task.
# An old Ansible must be able to parse these tasks, or it could not say that it is too old. That rules out break_when.

# This task has no templates, because each would be compiled again for every host.
- name: Collect from the hosts
  midonet.diagnostics.collect:
  register: _common_collected # noqa: var-naming[no-role-prefix]
  ignore_errors: true
  ignore_unreachable: true
  tags: "{{ _common_jobs_tag | default([]) }}"

- name: Collect from other hosts, in turn
  midonet.diagnostics.collect:
    position: "{{ _common_position }}"
  loop: "{{ _common_step.delegates }}"
  loop_control: {loop_var: _common_delegate, index_var: _common_position}
  delegate_to: "{{ _common_delegate }}"
  run_once: true # noqa: run-once[task]
  register: _common_delegated # noqa: var-naming[no-role-prefix]
  ignore_errors: true
  ignore_unreachable: true
  tags: "{{ _common_delegates_tag | default([]) }}"

- name: Examine the evidence
  midonet.diagnostics.plan:
  delegate_to: localhost
  vars: {ansible_become: false}
  delegate_facts: true
  become: false
  run_once: true # noqa: run-once[task]
  register: _common_planned # noqa: var-naming[no-role-prefix]
  ignore_errors: true # if Ansible itself fails here, the verdict finds an unfinished run
  tags: "{{ _common_plan_tag | default([]) }}"
