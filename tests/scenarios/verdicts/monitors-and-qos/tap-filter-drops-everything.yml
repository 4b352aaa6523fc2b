causes:
- breaks: connections
  certainty: inferred
  findings:
  - underlay.packets.discarded@gw1
  lost_by_ports:
    connections: bbddbd57
  quotes: agent.log.errors overlay.datapath.messages
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
  vpns: not_tested
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 5
warnings:
- api.auth@controller
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
