---
- name: Plan the second round
  midonet.diagnostics.record:
    state: plan
    record: "{{ _common_opened.record }}"
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Run the commands that depend on other hosts
  midonet.diagnostics.collect:
    record: "{{ _common_opened.record }}"
    role: "{{ _common_layer }}"
    round: 2

- name: Ask those hosts again
  midonet.diagnostics.collect:
    record: "{{ _common_opened.record }}"
    role: "{{ _common_layer }}"
    host: "{{ _common_other }}"
    round: 2
  loop: "{{ _common_opened.others | default([]) }}"
  loop_control: {loop_var: _common_other}
  delegate_to: "{{ _common_other }}"
  run_once: true # noqa: run-once[task]
