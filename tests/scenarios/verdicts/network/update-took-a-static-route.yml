causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.route.peers@compute1>cas2#172.16.2.17
  - underlay.route.peers@compute1>compute4#172.16.2.44
  - underlay.route.peers@compute1>compute5#172.16.2.45
  - underlay.route.peers@compute1>compute6#172.16.2.46
  - underlay.route.peers@compute1>gw2#172.16.2.32
  - underlay.route.peers@compute1>zk2#172.16.2.12
  - underlay.route.peers@compute1>zk3#172.16.2.13
  grouped_by: host
  lost_by_ports:
    tunnels: 0151559b
  symptoms:
    nsdb.cassandra.connect: compute1
    nsdb.zookeeper.connect: compute1
    underlay.ping.peer: compute4 compute5 compute6 gw2
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.route.peers@compute3>cas2#172.16.2.17
  - underlay.route.peers@compute3>compute4#172.16.2.44
  - underlay.route.peers@compute3>compute5#172.16.2.45
  - underlay.route.peers@compute3>compute6#172.16.2.46
  - underlay.route.peers@compute3>gw2#172.16.2.32
  - underlay.route.peers@compute3>zk2#172.16.2.12
  - underlay.route.peers@compute3>zk3#172.16.2.13
  grouped_by: host
  lost_by_ports:
    tunnels: 6706d49f
  symptoms:
    nsdb.cassandra.connect: compute3
    nsdb.zookeeper.connect: compute3
    underlay.ping.peer: compute4 compute5 compute6 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1 compute3
gaps: 1
not_checked:
  api1:
    api: log.errors
  compute1 compute3:
    underlay: mtu.path ping.duplicates ping.peer
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 2
  fine: 4
