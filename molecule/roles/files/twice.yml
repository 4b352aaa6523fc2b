---
- name: Check before and after each restart
  hosts: zookeeper
  serial: 1
  gather_facts: false
  roles:
    - role: midonet.diagnostics.zookeeper
      vars: {zookeeper_fail_on: fail, midonet_replay: "{{ healthy }}"}
  tasks:
    - name: Stand in for the restart
      ansible.builtin.debug:
        msg: restarting {{ inventory_hostname }}

    - name: Check again, now on the fleet where zk2 is down
      ansible.builtin.include_role:
        name: midonet.diagnostics.zookeeper
      vars: {zookeeper_fail_on: fail, midonet_replay: "{{ inventory_dir }}/../demo-record"}
