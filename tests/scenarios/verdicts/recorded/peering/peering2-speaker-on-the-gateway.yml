exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  insertion: not_tested
  metadata: not_offered
  outside: unknown on gw1
  peering: not_tested
  tunnels: seen_working on compute1 gw1
  vteps: not_tested
gaps: 3
not_checked:
  fleet:
    topology: sync
  gw1:
    bgp: config neigh peer.address prefixes routes.advertised routes.default session
      session.stable
notes: agent.flows.replayed
outcome: incomplete
vms:
  not_tested: 1
  unknown: 4
warnings:
- agent.process.uptime@compute1
- api.auth@controller
- topology.dead_ends@
- underlay.time.synced@controller
