---
# Setting the exit code is a task of its own: it fails with one line, after everything has been written and shown.
- name: Name the causes and write the reports
  midonet.diagnostics.plan:
    playbook: report
    record: "{{ report_record | default('', true) }}"
  delegate_to: localhost
  vars: {ansible_become: false}
  become: false
  delegate_facts: true
  run_once: true # noqa: run-once[task]
  register: report_diagnosed
  # If Ansible itself fails here, the verdict task finds no diagnosis and exits with a code other than 2.
  ignore_errors: true

- name: Set the exit code
  midonet.diagnostics.verdict:
    planned: "{{ report_diagnosed is success and report_diagnosed is not skipped }}"
  delegate_to: localhost
  vars: {ansible_become: false}
  become: false
