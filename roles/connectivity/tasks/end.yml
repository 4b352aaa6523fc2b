---
- name: Note what has arrived, and end the host's endpoints
  midonet.diagnostics.connectivity:
    state: stop
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true

- name: Remove the test network from MidoNet
  midonet.diagnostics.connectivity:
    state: remove
    host: "{{ connectivity_planned.api_host | default('') }}"
  delegate_to: "{{ connectivity_planned.api_host | default('localhost', true) }}"
  run_once: true # noqa: run-once[task]
