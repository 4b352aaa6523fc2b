---
- name: Gather MidoNet and Ansible facts together
  hosts: compute
  gather_facts: true
  module_defaults:
    ansible.builtin.gather_facts:
      parallel: false
  vars:
    ansible_facts_modules: [ansible.builtin.setup, midonet.diagnostics.midonet_facts]
  tasks:
    - name: Show the distribution and the agent's status
      ansible.builtin.debug:
        msg: "{{ ansible_facts.distribution }}, agent {{ 'is running' if ansible_facts.midonet.agent.running else 'is stopped' }}"
      when: ansible_facts.midonet.agent is not none
