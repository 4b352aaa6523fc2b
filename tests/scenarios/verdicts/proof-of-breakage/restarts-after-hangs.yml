causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: inferred
  findings:
  - agent.process.uptime@compute1
  lost_by_ports:
    connections dhcp metadata outside tunnels: 458a3563 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 3
  fine: 3
