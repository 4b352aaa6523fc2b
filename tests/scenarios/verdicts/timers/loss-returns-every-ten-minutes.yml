causes:
- breaks: dhcp
  certainty: inferred
  findings:
  - agent.log.errors@compute1#interface_mtu_unknown
  lost_by_ports:
    dhcp: 458a3563 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: broken on compute1
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 3
  fine: 3
