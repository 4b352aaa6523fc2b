causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    connections: 458a3563 c9d32325
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: broken
  dhcp: not_tested
  metadata: not_tested
  outside: unknown
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  fleet:
    topology: promises
outcome: faults
vms:
  affected: 2
  fine: 4
