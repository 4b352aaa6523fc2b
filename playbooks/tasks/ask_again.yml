---
# One attempt of a smoke run that waits: diagnose what is known, and query the hosts on which something fails.

- name: See what the run is waiting for
  midonet.diagnostics.record:
    state: wait
    record: "{{ midonet_run_record }}"
  delegate_to: localhost
  become: false
  run_once: true  # noqa: run-once[task] (the play sets the linear strategy)
  register: midonet_waiting

- name: Stop when the cloud is healthy or the time is up
  ansible.builtin.meta: end_play
  when: not midonet_waiting.ask | default([])

- name: Query the host again
  midonet.diagnostics.collect:
    round: 1
    again: true
  when: inventory_hostname in midonet_waiting.ask
  register: midonet_collected
  ignore_errors: true
  ignore_unreachable: true

- name: Read the topology again
  midonet.diagnostics.collect:
    host: "{{ midonet_reader.host }}"
    topology: "{{ midonet_reader.source }}"
  loop: "{{ midonet_waiting.readers | default([]) }}"
  loop_control: {loop_var: midonet_reader}
  delegate_to: "{{ midonet_reader.host }}"
  run_once: true  # noqa: run-once[task]
  register: midonet_read
  ignore_errors: true
  ignore_unreachable: true
