---
# An inventory to add to the demo's: zk1 and zk3 are healthy, and nothing listens where zk2 should be.
all:
  hosts:
    zk1: &healthy
      midonet_replay: "{{ playbook_dir }}/../../../tests/inventories/demo-healthy"
    zk2: {midonet_replay: "", ansible_connection: ssh, ansible_host: 127.0.0.1, ansible_port: 9}
    zk3: *healthy
