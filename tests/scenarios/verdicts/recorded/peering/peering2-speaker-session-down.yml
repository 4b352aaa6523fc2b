causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session@compute1#198.51.100.1
  - bgp.session@gw1#198.51.100.1
  grouped_by: object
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
notes: agent.flows.replayed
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
