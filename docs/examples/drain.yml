# Drain only the compute hosts that are at fault. Replace the debug task with your own.
- name: Drain the compute hosts at fault
  hosts: compute
  gather_facts: false
  become: true
  roles:
    - midonet.diagnostics.layers
  tasks:
    - name: Move its VMs away
      ansible.builtin.debug: {msg: "draining {{ inventory_hostname }}, because of: {{ midonet_host_verdict.reason }}"}
      when: midonet_host_verdict.state == 'at_fault'
