causes:
- breaks: metadata
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute1#metadata
  lost_by_ports:
    metadata: 458a3563 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: broken on compute1
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 3
  fine: 3
