causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - meta.inventory.matches@#compute1
  lost_by_ports:
    connections dhcp metadata outside tunnels: 458a3563 9a56d4f9 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken
  dhcp: broken
  metadata: broken
  outside: broken
  tunnels: broken
outcome: faults
vms:
  affected: 3
  fine: 3
warnings:
- topology.dead_ends@
