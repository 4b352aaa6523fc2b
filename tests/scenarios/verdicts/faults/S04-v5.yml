causes:
- certainty: direct evidence
  findings:
  - underlay.route.peers@node3>node1#172.16.0.11 x2
  grouped_by: host
  quotes: zookeeper.log.errors
  symptoms:
    nsdb.cassandra.connect: node3
    nsdb.zookeeper.connect: node1 node3
    zookeeper.log.errors: node3
    zookeeper.peer_ports: node1 node3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed mtu.server ping.server
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 4
  not_running: 1
