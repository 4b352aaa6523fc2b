causes:
- breaks: peering
  certainty: direct evidence
  findings:
  - topology.peering.remote_macs@
  lost_by_ports:
    peering: bbddbd57 d384a947 e694aa37 ea95a7d8
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  insertion: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  peering: broken
  tunnels: seen_working on compute1 gw1
  vteps: not_tested
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.flow.drops
outcome: faults
vms:
  affected: 4
  not_tested: 1
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- api.auth@controller
- topology.dead_ends@
- underlay.time.synced@controller
