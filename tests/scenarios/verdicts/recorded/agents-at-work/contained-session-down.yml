causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session@gw1#198.51.100.1
  lost_by_ports:
    outside: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 ef2d6fee fa8ea9d7
  symptoms:
    bgp.redundancy: fleet
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
not_checked:
  controller:
    underlay: time.offset
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 7
warnings:
- agent.bindings.flaps@gw1#tapc9d32325-ac
- agent.process.uptime@compute1
- agent.process.uptime@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
