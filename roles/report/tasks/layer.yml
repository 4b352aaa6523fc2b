---
# The tasks of every role that is a layer, in a playbook of your own. A task that runs once for all hosts hands its problems to the next
# one, which can end the play for its host.
- name: Check options and checks, and open a record
  midonet.diagnostics.record:
    state: open
    kind: role
    roles: ["{{ role_name }}"]
  register: report_opened
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Run the host's commands
  midonet.diagnostics.collect:
    record: "{{ report_opened.record }}"
    problem: "{{ report_opened.problem | default('') }}"
    role: "{{ role_name }}"
    round: 1

- name: Plan the second round
  midonet.diagnostics.record:
    state: plan
    record: "{{ report_opened.record }}"
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Run the commands that depend on other hosts
  midonet.diagnostics.collect:
    record: "{{ report_opened.record }}"
    role: "{{ role_name }}"
    round: 2

- name: Check all hosts of the play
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

- name: Fail hosts with findings at or above the role's threshold
  midonet.diagnostics.verdict:
    record: "{{ report_opened.record }}"
    problem: "{{ report_judged.problem | default('') }}"
    findings: "{{ report_judged.findings | default([]) }}"
    fail_on: "{{ lookup('ansible.builtin.vars', role_name ~ '_fail_on', default='never') }}"
