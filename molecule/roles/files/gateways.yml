---
- name: Reboot the gateways one by one
  hosts: gateway
  serial: 1
  gather_facts: false
  roles:
    - role: midonet.diagnostics.bgp
      vars:
        bgp_fail_on: fail
