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
outcome: faults
trace:
  decided_by: 86a5e815-4002-7349-e98c-299203524e5a
  hops:
  - there compute1 seen
  - there compute1 seen
  hosts: compute1
  kind: blocked
  outcome: broken
  simulated: blocked
vms:
  fine: 3
  not_tested: 2
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- api.auth@controller
- topology.dead_ends@
- underlay.time.synced@controller
