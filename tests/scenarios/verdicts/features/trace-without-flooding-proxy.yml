causes:
- breaks: vteps
  certainty: inferred
  findings:
  - overlay.vtep.flooding_proxy@#192.0.2.50
  lost_by_ports:
    vteps: d384a947 ea95a7d8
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
  vteps: broken
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
trace:
  decided_by: 51d8b645-7ad3-70d6-f1d6-ed0625d97b41
  hops:
  - there compute1 seen
  - there compute1 seen
  hosts: compute1
  kind: blocked
  outcome: broken
  simulated: blocked
vms:
  affected: 2
  fine: 1
  not_tested: 2
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- api.auth@controller
- topology.dead_ends@
- underlay.time.synced@controller
