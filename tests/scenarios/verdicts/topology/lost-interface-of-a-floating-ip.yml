causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    outside: 458a3563 c9d32325
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown
  dhcp: not_tested
  metadata: not_tested
  outside: broken
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  fleet:
    topology: promises
outcome: faults
vms:
  affected: 2
  fine: 4
