---
# Take the look that _common_next describes, and each further one that the suspicions need (docs/internals/second-look.md).
# The topology comes last, so that the hosts' answers lie between two readings of it.

- name: Ask the host again
  midonet.diagnostics.collect:
    record: "{{ _common_next.record }}"
    look: "{{ _common_next.look.number }}"
    role: "{{ _common_layer | default(omit) }}"
    round: 1
  when: inventory_hostname in _common_next.look.hosts
  ignore_errors: true # noqa: ignore-errors (what is not answered stays unknown)
  ignore_unreachable: true

- name: Ask the hosts outside this batch again
  midonet.diagnostics.collect:
    record: "{{ _common_next.record }}"
    look: "{{ _common_next.look.number }}"
    role: "{{ _common_layer | default(omit) }}"
    round: "{{ _common_other.0 }}"
    host: "{{ _common_other.1 }}"
  loop: "{{ _common_next.look.rounds | product(_common_next.look.hosts | difference(ansible_play_batch)) | list }}"
  loop_control: {loop_var: _common_other}
  delegate_to: "{{ _common_other.1 }}"
  run_once: true # noqa: run-once[task]
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true

- name: Read the host's counters again
  midonet.diagnostics.collect:
    record: "{{ _common_next.record }}"
    look: "{{ _common_next.look.number }}"
    role: "{{ _common_layer | default(omit) }}"
    round: 2
  when: 2 in _common_next.look.rounds and inventory_hostname in _common_next.look.hosts
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true

- name: Read the topology again
  midonet.diagnostics.collect:
    record: "{{ _common_next.record }}"
    look: "{{ _common_next.look.number }}"
    role: "{{ _common_layer | default(omit) }}"
    host: "{{ _common_reader.host }}"
    topology: "{{ _common_reader.source }}"
  loop: "{{ _common_next.look.readers }}"
  loop_control: {loop_var: _common_reader}
  delegate_to: "{{ _common_reader.host }}"
  run_once: true # noqa: run-once[task]
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true

- name: See what is still only suspected
  midonet.diagnostics.record:
    state: look
    record: "{{ _common_next.record }}"
  register: _common_next # noqa: var-naming[no-role-prefix]
  run_once: true # noqa: run-once[task]
  delegate_to: localhost
  become: false

- name: Look once more
  ansible.builtin.include_tasks: look.yml
  when: _common_next.look.number is defined
