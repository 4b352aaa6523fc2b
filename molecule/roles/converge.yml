---
- name: Guard a rolling restart with the role zookeeper
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    project: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    healthy: "{{ project }}/tests/inventories/demo-healthy"
  tasks:
    # Without midonet_replay, a case runs on the demo fleet, where zk2 is down.
    - name: Run each case
      ansible.builtin.include_tasks: case.yml
      loop_control: {loop_var: case, label: "{{ case.name }}"}
      loop:
        - name: another member is down
          code: 2
          collected: [zk1, zk2, zk3]
          says: ["zookeeper.disk on zk2 (in the same group as zk1)"]
        - name: another member does not respond
          options: [-i, files/zk2-unreachable.yml]
          code: 2
          collected: [zk1, zk2, zk3]
          says: ["meta.host.answered on zk2 (in the same group as zk1): zk2 returned no data"]
        - name: all are healthy, in check mode
          options: [--check, -e, "midonet_replay={{ healthy }}"]
          restarted: [zk1, zk2, zk3]
          collected: [zk1, zk2, zk3]
        - name: the limit leaves the quorum unknown
          options: [--limit, zk1]
          code: 2
          collected: [zk1]
          says:
            - "zookeeper.quorum could not be checked: this run does not include 2 of the 3 voters"
            - "Not collected: zk2, zk3. If the check needs them, add them to --limit"
        - name: the limit leaves one voter unknown
          options: [--limit, "zk1,zk2", -e, "midonet_replay={{ healthy }}"]
          code: 2
          collected: [zk1, zk2]
          says: ["this run does not include 1 of the 3 voters"]
        - name: nothing confirms that the other gateway works
          playbook: gateways.yml
          options: [--limit, gw1, -e, "midonet_replay={{ healthy }}"]
          code: 2
          collected: [gw1]
          says: ["Not collected: gw2"]
        - name: the operator accepts what is unknown
          options: [--limit, zk1, -e, midonet_accept_incomplete=true]
          restarted: [zk1]
          collected: [zk1]
        - name: twice in one play, with a fault in between
          playbook: twice.yml
          options: [-e, "healthy={{ healthy }}"]
          code: 2
          restarted: [zk1]
          collected: [zk1, zk2, zk3]
          says: ["zookeeper.disk on zk2"]
        - name: an operator's checks
          options: [-e, "midonet_replay={{ healthy }}", -e, midonet_check_paths=files/site-checks.yml]
          code: 2
          collected: [zk1, zk2, zk3]
          says: ["site.mtu: eth1 has an MTU of 1500", "site.lo was not run: it belongs to the role underlay"]
        - name: a mistake in an operator's file
          options: [-e, midonet_check_paths=files/zk2-unreachable.yml]
          code: 2
          says: ["zk2-unreachable.yml", "unreachable=0    failed=1"]
