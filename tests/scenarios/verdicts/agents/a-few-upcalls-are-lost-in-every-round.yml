causes:
- breaks: connections dhcp metadata outside
  certainty: inferred
  findings:
  - overlay.datapath.lost@gw1#midonet
  lost_by_ports:
    connections dhcp metadata outside: 13b4ab58 489150ca c9d32325
    connections outside: 458a3563 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: broken on gw1
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 6
