---
# Set the exit code. A failed verdict fails all hosts of this play, which are those at fault, and so ends an importing playbook too.

- name: Verdict
  hosts: "{{ lookup('midonet.diagnostics.verdict_hosts', deferred=_common_deferred | default(false)) }}"
  gather_facts: false
  strategy: linear
  become: false
  tags: [always]
  tasks:
    - name: Set the exit code
      midonet.diagnostics.verdict:
        deferred: "{{ _common_deferred | default(false) }}"
      delegate_to: localhost
      vars: {ansible_become: false}
