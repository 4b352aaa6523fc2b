causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session.stable@compute1#198.51.100.1
  lost_by_ports:
    outside: bbddbd57 d384a947 e694aa37 ea95a7d8
- breaks: vteps
  certainty: inferred
  findings:
  - overlay.vtep.connected@#192.0.2.50
  lost_by_ports:
    vteps: d384a947 ea95a7d8
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  insertion: not_tested
  metadata: not_offered
  outside: broken
  peering: not_tested
  tunnels: seen_working on compute1 gw1
  vteps: broken
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
unexplained:
- api.log.errors@controller
vms:
  affected: 4
  not_tested: 1
warnings:
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- api.auth@controller
- topology.dead_ends@
- underlay.time.synced@controller
