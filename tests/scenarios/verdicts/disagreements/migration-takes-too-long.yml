causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.transit@gw1#tapea60cddb-3f
  lost_by_ports:
    connections dhcp metadata outside tunnels: ea60cddb
exit_code: 2
functions:
  changes: not_tested
  connections: broken on gw1
  dhcp: broken on gw1
  metadata: broken on gw1
  outside: broken on gw1
  tunnels: broken on gw1
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: faults
provisional:
- vm.transit@gw1#tapea60cddb-3f
vms:
  affected: 1
  fine: 3
