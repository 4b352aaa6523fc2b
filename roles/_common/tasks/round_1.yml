---
# A task that runs once for all hosts hands its problems to the next one, which fails for its host.
- name: Check options and checks, and open a record
  midonet.diagnostics.record:
    state: open
    kind: role
    roles: ["{{ _common_layer }}"]
  register: _common_opened # noqa: var-naming[no-role-prefix]
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Run the host's commands
  midonet.diagnostics.collect:
    record: "{{ _common_opened.record }}"
    problem: "{{ _common_opened.problem | default('') }}"
    role: "{{ _common_layer }}"
    round: 1

- name: Ask the play's servers and gateways outside this batch
  midonet.diagnostics.collect:
    record: "{{ _common_opened.record }}"
    role: "{{ _common_layer }}"
    host: "{{ _common_other }}"
    round: 1
  loop: "{{ _common_opened.others | default([]) }}"
  loop_control: {loop_var: _common_other}
  delegate_to: "{{ _common_other }}"
  run_once: true # noqa: run-once[task]

- name: Choose the hosts that may read the topology
  midonet.diagnostics.record:
    state: readers
    record: "{{ _common_opened.record }}"
  register: _common_chosen # noqa: var-naming[no-role-prefix]
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Read the topology on the first of them that can
  midonet.diagnostics.collect:
    record: "{{ _common_opened.record }}"
    role: "{{ _common_layer }}"
    host: "{{ _common_reader.host }}"
    topology: "{{ _common_reader.source }}"
  loop: "{{ _common_chosen.readers | default([]) }}"
  loop_control: {loop_var: _common_reader}
  delegate_to: "{{ _common_reader.host }}"
  run_once: true # noqa: run-once[task]
