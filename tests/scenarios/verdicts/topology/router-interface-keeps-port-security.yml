causes:
- breaks: connections outside
  certainty: possible
  findings:
  - topology.promises@
  lost_by_ports:
    connections outside: 190fa8dc c60e63a6
exit_code: 2
functions:
  balancers: not_tested
  changes: left_out
  connections: broken
  dhcp: left_out
  metadata: not_offered
  outside: broken
  tunnels: left_out
not_checked:
  fleet:
    topology: sync
outcome: faults
vms:
  affected: 2
  unknown: 6
