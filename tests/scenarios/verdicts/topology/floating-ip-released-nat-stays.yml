causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    outside: c60e63a6
exit_code: 2
functions:
  balancers: not_tested
  changes: left_out
  connections: left_out
  dhcp: left_out
  metadata: not_offered
  outside: broken
  tunnels: left_out
not_checked:
  fleet:
    topology: sync
outcome: faults
vms:
  affected: 1
  unknown: 7
