causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.sync@compute1
  lost_by_ports:
    connections: ea60cddb
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: faults
vms:
  affected: 1
  fine: 3
