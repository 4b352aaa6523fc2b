---
# The second half of every role that is a layer, after collect.yml.
- name: See whether something is only suspected
  midonet.diagnostics.record:
    state: look
    record: "{{ _common_opened.record }}"
  register: _common_next # noqa: var-naming[no-role-prefix]
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Take a second look
  ansible.builtin.include_tasks: look.yml
  when: _common_next.look.number is defined

- name: Check all hosts that were asked
  midonet.diagnostics.judge:
    role: "{{ _common_layer }}"
    record: "{{ _common_opened.record }}"
    findings: true
  register: _common_judged # noqa: var-naming[no-role-prefix]
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Keep the findings
  ansible.builtin.set_fact:
    "{{ _common_layer }}_findings": "{{ _common_judged.findings | default([]) }}" # noqa: var-naming[no-jinja]
  run_once: true # noqa: run-once[task]

- name: Fail hosts with findings at or above the role's threshold, or with needed checks missing
  midonet.diagnostics.verdict:
    record: "{{ _common_opened.record }}"
    problem: "{{ _common_judged.problem | default('') }}"
    findings: "{{ _common_judged.findings | default([]) }}"
    tool_errors: "{{ _common_judged.tool_errors | default([]) }}"
    members: "{{ _common_judged.members | default({}) }}"
    out_of_service: "{{ _common_judged.out_of_service | default({}) }}"
    unasked: "{{ _common_judged.unasked | default({}) }}"
    accept_incomplete: "{{ _common_judged.accept_incomplete | default(false) }}"
    fail_on: "{{ lookup('ansible.builtin.vars', _common_layer ~ '_fail_on', default='never') }}"
