causes:
- breaks: connections
  certainty: inferred
  findings:
  - underlay.packets.discarded@compute1#tap458a3563-3d
  - underlay.packets.discarded@compute1#tapfa8ea9d7-41
  grouped_by: host
  lost_by_ports:
    connections: 458a3563 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 2
  fine: 4
