causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.sync@compute1
  lost_by_ports:
    connections: a92a5839
exit_code: 2
functions:
  balancers: not_tested
  changes: left_out
  connections: broken on compute1
  dhcp: left_out
  metadata: not_offered
  outside: left_out
  tunnels: left_out
outcome: faults
vms:
  affected: 1
  unknown: 7
