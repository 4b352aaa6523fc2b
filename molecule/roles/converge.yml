---
- name: Guard a rolling restart with the roles zookeeper and bgp
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    project: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
    needed_hosts: [api1, cas1, cas2, compute1, compute2, compute3, gw1, gw2, zk1, zk2, zk3]
    healthy: "{{ project }}/tests/inventories/demo-healthy"
  tasks:
    # Without midonet_replay, a case runs on the demo fleet, where zk2 is down.
    - name: Run each case
      ansible.builtin.include_tasks: case.yml
      loop_control: {loop_var: case, label: "{{ case.name }}"}
      loop:
        - name: another member is down
          code: 2
          says: ["zookeeper.disk on zk2 (in the same group as zk1)"]
        - name: another member does not respond
          options: [-i, files/zk2-unreachable.yml]
          code: 2
          says: ["meta.host.answered on zk2 (in the same group as zk1): zk2 returned no data"]
        - name: all are healthy, in check mode
          options: [--check, -e, "midonet_replay={{ healthy }}"]
          restarted: [zk1, zk2, zk3]
        - name: the limit does not hide another member
          options: [--limit, zk1]
          code: 2
          says: ["zookeeper.disk on zk2 (in the same group as zk1)"]
        - name: one healthy server, chosen with a limit
          options: [--limit, zk2, -e, "midonet_replay={{ healthy }}"]
          restarted: [zk2]
        - name: the gateways are healthy, and tags select the restart
          playbook: gateways.yml
          options: [--tags, restart, -e, "midonet_replay={{ healthy }}"]
          restarted: [gw1, gw2]
        - name: twice in one play, with a fault in between
          playbook: twice.yml
          options: [-e, "healthy={{ healthy }}"]
          code: 2
          restarted: [zk1]
          says: ["zookeeper.disk on zk2"]
        - name: an operator's checks
          options: [-e, "midonet_replay={{ healthy }}", -e, midonet_check_paths=files/site-checks.yml]
          code: 2
          says: ["site.mtu: eth1 has an MTU of 1500", "site.lo was not run: it belongs to the role underlay"]
        - name: a mistake in an operator's file
          options: [-e, midonet_check_paths=files/zk2-unreachable.yml]
          code: 2
          collected: []
          says: ["zk2-unreachable.yml", "unreachable=0    failed=1"]
