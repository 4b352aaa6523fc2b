exit_code: 2
functions:
  changes: not_tested
  connections: unknown on cas1 cas2
  dhcp: not_offered
  metadata: not_offered
  outside: unknown on gw1 gw2
  tunnels: not_tested
gaps: 4
not_checked:
  api1:
    api: log.errors
  cas1 cas2:
    cassandra: ring
  compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2:
    overlay: datapath.flows
  fleet:
    bgp: redundancy
  gw1 gw2:
    bgp: config listen namespace neigh ns.link peer.address prefixes process routes.advertised
      routes.default session session.stable
  zk2:
    zookeeper: latency
outcome: incomplete
vms:
  fine: 6
