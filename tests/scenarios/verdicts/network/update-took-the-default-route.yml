causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.route.default@compute1
  - underlay.route.default@compute3
  grouped_by: value
  lost_by_ports:
    tunnels: 0151559b 6706d49f
  symptoms:
    nsdb.cassandra.connect: compute1 compute3
    nsdb.zookeeper.connect: compute1 compute3
    underlay.ping.peer: compute4 compute5 compute6 gw2
    underlay.route.peers: compute1 compute3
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
