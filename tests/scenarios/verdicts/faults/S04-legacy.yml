causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.route.peers@node3>node2#172.16.1.11 x2
  grouped_by: host
  lost_by_ports:
    tunnels: 17918749 ef0f1be8
  quotes: zookeeper.log.errors
  symptoms:
    nsdb.zookeeper.connect: node2 node3
    underlay.ping.peer: node2
    zookeeper.log.errors: node3
    zookeeper.peer_ports: node2 node3
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on node3
gaps: 1
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed mtu.path mtu.server ping.duplicates ping.peer ping.server
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 1
  not_running: 1
