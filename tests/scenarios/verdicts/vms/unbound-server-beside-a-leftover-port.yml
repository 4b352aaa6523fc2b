causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute1#tapfa8ea9d7-41
  lost_by_ports:
    connections dhcp metadata outside tunnels: fa8ea9d7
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
  affected: 1
  fine: 4
  not_running: 1
warnings:
- topology.dead_ends@
- vm.port.leftover@compute1#tap9a56d4f9-e1
