causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.sync@gw1
  lost_by_ports:
    connections: 24c149b9
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.sync@
  lost_by_ports:
    connections: 24c149b9
exit_code: 2
functions:
  changes: not_tested
  connections: broken on gw1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
outcome: faults
vms:
  affected: 1
  fine: 6
