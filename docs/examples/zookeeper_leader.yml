---
- name: Assert that ZooKeeper has a leader
  hosts: zookeeper
  gather_facts: false
  become: true
  tasks:
    - name: Look at the servers
      midonet.diagnostics.zookeeper_info:
      register: result

    - name: Assert that there is exactly one leader or standalone server
      ansible.builtin.assert:
        that: modes | select('in', ['leader', 'standalone']) | list | length == 1
        fail_msg: "The servers are {{ modes | join(', ') }}"
      vars:
        modes: "{{ ansible_play_hosts | map('extract', hostvars, ['result', 'zookeeper', 'mode']) | map('default', 'unresponsive', true) | list }}"
      run_once: true
