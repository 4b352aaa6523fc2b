causes:
- breaks: outside
  certainty: possible
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 190fa8dc a92a5839 c60e63a6 ca27e4c0 d0d51d9b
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
  affected: 5
  unknown: 3
