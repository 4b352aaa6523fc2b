causes:
- breaks: outside
  certainty: possible
  findings:
  - topology.promises@
  lost_by_ports:
    outside: d0d51d9b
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
