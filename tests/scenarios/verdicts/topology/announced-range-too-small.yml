causes:
- breaks: outside
  certainty: possible
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 07cd73ac 48e41516 a92a5839 c60e63a6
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
  affected: 4
  unknown: 4
