exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: unknown on gw1
  tunnels: not_tested
gaps: 5
not_checked:
  api1:
    api: log.errors
  fleet:
    bgp: redundancy
  gw1 gw2:
    bgp: config neigh peer.address prefixes routes.advertised routes.default session
      session.stable
  zk2:
    zookeeper: latency
outcome: incomplete
vms:
  fine: 6
