causes:
- breaks: connections
  certainty: inferred
  findings:
  - underlay.packets.discarded@compute1#UdpInCsumErrors
  lost_by_ports:
    connections: 458a3563 9a56d4f9 fa8ea9d7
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
  affected: 3
  fine: 3
