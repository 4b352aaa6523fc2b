causes:
- breaks: connections
  certainty: possible
  findings:
  - topology.promises@
  lost_by_ports:
    connections: 190fa8dc a92a5839 ca27e4c0 d0d51d9b
exit_code: 2
functions:
  balancers: not_tested
  changes: left_out
  connections: broken
  dhcp: left_out
  metadata: not_offered
  outside: left_out
  tunnels: left_out
not_checked:
  fleet:
    topology: sync
outcome: faults
vms:
  affected: 4
  unknown: 4
