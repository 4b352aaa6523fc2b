---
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

- name: Ask those hosts again
  midonet.diagnostics.collect:
    record: "{{ report_opened.record }}"
    role: "{{ role_name }}"
    host: "{{ report_other }}"
    round: 2
  loop: "{{ report_opened.others | default([]) }}"
  loop_control: {loop_var: report_other}
  delegate_to: "{{ report_other }}"
  run_once: true # noqa: run-once[task]
