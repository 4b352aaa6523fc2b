causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.transit@
  lost_by_ports:
    connections dhcp metadata outside tunnels: ea60cddb
exit_code: 2
functions:
  changes: not_tested
  connections: broken
  dhcp: broken
  metadata: broken
  outside: broken
  tunnels: broken
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: faults
provisional:
- vm.transit@
vms:
  affected: 1
  fine: 3
