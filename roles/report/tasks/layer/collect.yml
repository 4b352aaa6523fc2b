---
# The first half of every role that is a layer, in a playbook of your own. A task that runs once for all hosts hands its problems to the
# next one, which can end the play for its host.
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
