exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown on compute2
gaps: 1
not_checked:
  compute1:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.apparmor kernel.log kernel.messages
  compute2:
    underlay: link.speed mtu.path mtu.server ping.duplicates ping.peer ping.server
notes: overlay.tunnel.tested
outcome: incomplete
vms:
  fine: 10
  not_running: 1
  waived: 3
waived:
- nsdb.cassandra.connect@compute2>cas1#172.16.0.13:9042
- nsdb.cassandra.connect@compute2>cas2#172.16.1.13:9042
- nsdb.cassandra.connect@compute2>node1#172.16.0.11:9042
- nsdb.zookeeper.connect@compute2>node1#172.16.0.11:2181
- nsdb.zookeeper.connect@compute2>node2#172.16.1.11:2181
- underlay.ping.peer@compute1>compute2#172.16.2.12
- underlay.ping.peer@gw1>compute2#172.16.2.12
- underlay.ping.peer@node2>compute2#172.16.2.12
- underlay.route.default@compute2
- underlay.route.peers@compute2>cas1#172.16.0.13
- underlay.route.peers@compute2>cas2#172.16.1.13
- underlay.route.peers@compute2>compute1#172.16.0.12
- underlay.route.peers@compute2>gw1#172.16.1.12
- underlay.route.peers@compute2>node1#172.16.0.11 x2
- underlay.route.peers@compute2>node2#172.16.1.11 x2
waived_causes:
- certainty: direct evidence
  findings:
  - underlay.route.default@compute2
  symptoms:
    nsdb.cassandra.connect: compute2
    nsdb.zookeeper.connect: compute2
    underlay.ping.peer: compute1 gw1 node2
    underlay.route.peers: compute2
