causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.sync@
  lost_by_ports:
    connections: c60e63a6
exit_code: 2
functions:
  balancers: not_tested
  changes: left_out
  connections: broken
  dhcp: left_out
  metadata: not_offered
  outside: left_out
  tunnels: left_out
outcome: faults
vms:
  affected: 1
  unknown: 7
