causes:
- breaks: vteps
  certainty: direct evidence
  findings:
  - overlay.vtep.zone@gw1
  lost_by_ports:
    vteps: ea95a7d8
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
  vteps: broken on gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 2
  not_tested: 2
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- api.auth@controller
- topology.dead_ends@
- underlay.time.synced@controller
