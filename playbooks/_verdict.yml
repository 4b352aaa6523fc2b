---
# Set the exit code. With --limit, the failure counts against a host of the inventory, so an affected one comes first (see _plan.yml).

- name: Set the exit code
  hosts: "{{ lookup('midonet.diagnostics.verdict_hosts') }}"
  gather_facts: false
  serial: 1
  become: false
  tags: [always]
  tasks:
    - name: Set the exit code
      midonet.diagnostics.verdict:
      delegate_to: localhost
      vars: {ansible_become: false}

    - name: End the play after the first host
      ansible.builtin.meta: end_play
