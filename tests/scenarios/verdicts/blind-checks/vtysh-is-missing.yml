exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: unknown on gw1
  tunnels: seen_working on compute1 gw1
gaps: 4
not_checked:
  fleet:
    bgp: redundancy
  gw1:
    bgp: config neigh peer.address prefixes routes.advertised routes.default session
      session.stable
notes: agent.flows.replayed
outcome: incomplete
vms:
  unknown: 6
