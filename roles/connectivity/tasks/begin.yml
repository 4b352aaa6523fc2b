---
# What goes wrong on a host is recorded, and must not keep the other hosts from end.yml.

- name: Plan the test
  midonet.diagnostics.connectivity:
    state: plan
  delegate_to: localhost
  become: false
  run_once: true # noqa: run-once[task]
  register: connectivity_planned

- name: Create the test network in MidoNet
  midonet.diagnostics.connectivity:
    state: create
    host: "{{ connectivity_planned.api_host | default('') }}"
  delegate_to: "{{ connectivity_planned.api_host | default('localhost', true) }}"
  run_once: true # noqa: run-once[task]

- name: Start the host's endpoints
  midonet.diagnostics.connectivity:
    state: start
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true

- name: Choose the pairs of hosts
  midonet.diagnostics.connectivity:
    state: pair
  delegate_to: localhost
  become: false
  run_once: true # noqa: run-once[task]

- name: Send the probes
  midonet.diagnostics.connectivity:
    state: probe
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true
