causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.guest.state@compute1#tap458a3563-3d
  - vm.guest.state@compute1#tapfa8ea9d7-41
  grouped_by: host
  lost_by_ports:
    connections dhcp metadata outside tunnels: 458a3563 fa8ea9d7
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
  affected: 2
  fine: 4
warnings:
- topology.dead_ends@
