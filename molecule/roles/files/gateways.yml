---
- name: Reboot the gateways one by one
  hosts: gateway
  serial: 1
  gather_facts: false
  roles:
    - role: midonet.diagnostics.bgp
      tags: [always]
      vars:
        bgp_fail_on: fail
  tasks:
    - name: Stand in for the restart
      ansible.builtin.debug:
        msg: restarting {{ inventory_hostname }}
      tags: [restart]
