---
- name: Restart the ZooKeeper servers one by one
  hosts: zookeeper
  serial: 1
  gather_facts: false
  roles:
    - role: midonet.diagnostics.zookeeper
      tags: [always]
      vars:
        zookeeper_fail_on: fail
  tasks:
    - name: Expect the message of each unknown finding to be its reason
      ansible.builtin.assert:
        that: unknown | map(attribute='message') | list == unknown | map(attribute='reason') | list
      vars:
        unknown: "{{ zookeeper_findings | selectattr('status', 'eq', 'unknown') | list }}"

    - name: Stand in for the restart
      ansible.builtin.debug:
        msg: restarting {{ inventory_hostname }}
