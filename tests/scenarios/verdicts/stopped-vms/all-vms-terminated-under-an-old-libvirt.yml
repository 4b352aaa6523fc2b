causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.guest.state@compute1#tapea60cddb-3f
  - vm.guest.state@compute1#tapf7730318-f8
  grouped_by: host
  lost_by_ports:
    connections dhcp metadata outside tunnels: ea60cddb f7730318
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
  affected: 2
  fine: 2
