causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.tap.name@compute1#tapea60cddb-3f
  lost_by_ports:
    connections dhcp metadata outside tunnels: ea60cddb
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: faults
vms:
  affected: 1
  fine: 3
