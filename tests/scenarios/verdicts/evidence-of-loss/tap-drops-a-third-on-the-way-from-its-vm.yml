causes:
- breaks: connections
  certainty: inferred
  findings:
  - underlay.packets.discarded@compute1#tap9809f1ef-51
  lost_by_ports:
    connections: 9809f1ef
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 3
warnings:
- api.auth@controller
