causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    outside: ea60cddb
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken
  tunnels: seen_working on compute1 gw1
not_checked:
  192.0.2.10:
    api: same_cloud
notes: topology.coverage
outcome: faults
provisional:
- topology.coverage@
vms:
  affected: 1
  fine: 3
