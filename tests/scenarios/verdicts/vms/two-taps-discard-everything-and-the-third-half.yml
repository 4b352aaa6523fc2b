causes:
- breaks: connections
  certainty: inferred
  findings:
  - underlay.packets.discarded@gw1#tap13b4ab58-fa
  - underlay.packets.discarded@gw1#tap489150ca-68
  - underlay.packets.discarded@gw1#tapc9d32325-ac
  grouped_by: host
  lost_by_ports:
    connections: 13b4ab58 489150ca c9d32325
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on gw1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 3
  fine: 3
