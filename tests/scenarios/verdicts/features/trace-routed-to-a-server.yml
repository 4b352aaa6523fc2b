exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  insertion: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  peering: not_tested
  tunnels: seen_working on compute1 gw1
  vteps: not_tested
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: incomplete
trace:
  hops:
  - there compute1 seen
  - there compute1 seen
  outcome: unknown
  simulated: reaches
vms:
  fine: 3
  not_tested: 2
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- api.auth@controller
- topology.dead_ends@
- underlay.time.synced@controller
