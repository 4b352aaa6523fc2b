causes:
- breaks: outside
  certainty: possible
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 3f0cd5a8
exit_code: 2
functions:
  changes: left_out
  connections: left_out
  dhcp: left_out
  metadata: not_offered
  outside: broken
  tunnels: left_out
outcome: faults
vms:
  affected: 1
  unknown: 4
