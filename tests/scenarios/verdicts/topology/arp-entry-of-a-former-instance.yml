causes:
- breaks: connections
  certainty: possible
  findings:
  - topology.promises@
  lost_by_ports:
    connections: 3f0cd5a8
exit_code: 2
functions:
  changes: left_out
  connections: broken
  dhcp: left_out
  metadata: not_offered
  outside: unknown
  tunnels: left_out
gaps: 1
not_checked:
  fleet:
    topology: promises
outcome: faults
vms:
  affected: 1
  unknown: 4
