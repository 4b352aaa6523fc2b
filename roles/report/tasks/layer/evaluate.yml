---
# The second half of every role that is a layer, after collect.yml.
- name: Check all hosts that were asked
  midonet.diagnostics.judge:
    role: "{{ role_name }}"
    record: "{{ report_opened.record }}"
    findings: true
  register: report_judged
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Keep the findings
  ansible.builtin.set_fact:
    "{{ role_name }}_findings": "{{ report_judged.findings | default([]) }}" # noqa: var-naming[no-jinja]
  run_once: true # noqa: run-once[task]

- name: Fail hosts with findings at or above the role's threshold, or with needed checks missing
  midonet.diagnostics.verdict:
    record: "{{ report_opened.record }}"
    problem: "{{ report_judged.problem | default('') }}"
    findings: "{{ report_judged.findings | default([]) }}"
    members: "{{ report_judged.members | default({}) }}"
    unasked: "{{ report_judged.unasked | default({}) }}"
    accept_incomplete: "{{ report_judged.accept_incomplete | default(false) }}"
    fail_on: "{{ lookup('ansible.builtin.vars', role_name ~ '_fail_on', default='never') }}"
