causes:
- certainty: direct evidence
  findings:
  - bgp.process@gw2#bgp-59b26e7
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: unknown on gw2
  tunnels: not_tested
gaps: 4
not_checked:
  api1:
    api: log.errors
  fleet:
    bgp: redundancy
  gw2:
    bgp: config neigh peer.address prefixes routes.advertised routes.default session
      session.stable
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
