exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
  vpns: degraded
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: degraded
vms:
  fine: 6
warnings:
- api.auth@controller
- topology.vpns@ x2
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
