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
        bgp_session_settle_s: 0
  tasks:
    - name: Stand in for the restart
      ansible.builtin.debug:
        msg: restarting {{ inventory_hostname }}
      tags: [restart]
