---
- name: Find gateways whose BGP sessions are not established
  hosts: gateway
  gather_facts: false
  become: true
  tasks:
    - name: Look at the BGP sessions
      midonet.diagnostics.bgp_info:
      register: result

    - name: Report missing data
      ansible.builtin.debug:
        msg: "{{ result.about.reason }}"
      when: result.about.state != 'known'

    - name: Show the sessions that are down
      ansible.builtin.debug:
        msg: "{{ item.0.namespace }}: {{ item.1.address }} is {{ item.1.state }}"
      loop: "{{ (result.bgp.routers | default([], true)) | selectattr('peers') | subelements('peers') }}"
      loop_control:
        label: "{{ item.1.address }}"
      when: item.1.state != 'established'
