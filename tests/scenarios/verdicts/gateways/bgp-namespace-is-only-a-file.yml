causes:
- certainty: direct evidence
  findings:
  - underlay.resource.usable@gw1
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
  gw1:
    bgp: config listen neigh ns.link peer.address prefixes process routes.advertised
      routes.default session session.stable
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
