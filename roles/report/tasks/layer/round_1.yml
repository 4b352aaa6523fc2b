---
# A task that runs once for all hosts hands its problems to the next one, which fails for its host.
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

- name: Ask the play's servers and gateways outside this batch
  midonet.diagnostics.collect:
    record: "{{ report_opened.record }}"
    role: "{{ role_name }}"
    host: "{{ report_other }}"
    round: 1
  loop: "{{ report_opened.others | default([]) }}"
  loop_control: {loop_var: report_other}
  delegate_to: "{{ report_other }}"
  run_once: true # noqa: run-once[task]

- name: Choose the hosts that may read the topology
  midonet.diagnostics.record:
    state: readers
    record: "{{ report_opened.record }}"
  register: report_chosen
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Read the topology on the first of them that can
  midonet.diagnostics.collect:
    record: "{{ report_opened.record }}"
    role: "{{ role_name }}"
    host: "{{ report_reader.host }}"
    topology: "{{ report_reader.source }}"
  loop: "{{ report_chosen.readers | default([]) }}"
  loop_control: {loop_var: report_reader}
  delegate_to: "{{ report_reader.host }}"
  run_once: true # noqa: run-once[task]
