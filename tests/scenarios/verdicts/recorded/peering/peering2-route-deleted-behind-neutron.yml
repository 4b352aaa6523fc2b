causes:
- breaks: connections peering
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    connections peering: bbddbd57 d384a947 e694aa37 ea95a7d8
  symptoms:
    topology.peering.route: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: broken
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
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 4
  not_tested: 1
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- api.auth@controller
- underlay.packets.discarded@gw1#htbDrops
- underlay.time.synced@controller
