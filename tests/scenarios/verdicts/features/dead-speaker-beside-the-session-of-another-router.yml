causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - vm.tap.name@gw1#bgp-f64a119d
  lost_by_ports:
    outside: bbddbd57 d384a947 e694aa37 ea95a7d8
  quotes: agent.log.errors
  symptoms:
    bgp.namespace: gw1
    bgp.redundancy: fleet
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session@gw1#198.51.100.1
  lost_by_ports:
    outside: bbddbd57 d384a947 e694aa37 ea95a7d8
  symptoms:
    bgp.redundancy: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  insertion: not_tested
  metadata: not_offered
  outside: broken on gw1
  peering: not_tested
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
- api.auth@controller
- topology.dead_ends@
- underlay.time.synced@controller
