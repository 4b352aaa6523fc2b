exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: unknown on gw1 gw2
  tunnels: seen_working on compute1 compute2 compute3 compute4 compute5 compute6 gw1
    gw2
gaps: 3
not_checked:
  api1:
    api: log.errors
  fleet:
    bgp: redundancy
    topology: sync
  gw1 gw2:
    bgp: config neigh peer.address prefixes routes.advertised routes.default session
      session.stable
notes: agent.flows.replayed
outcome: incomplete
vms:
  unknown: 6
