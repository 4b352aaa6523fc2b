causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute1#tap0e359ce8-c3
  - topology.port.bound@compute1#tapb56aac0d-da
  grouped_by: host
  lost_by_ports:
    connections dhcp metadata outside tunnels: 0e359ce8 b56aac0d
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.guest.state@gw1#tapc1f1f8f4-2b
  lost_by_ports:
    connections dhcp metadata outside tunnels: c1f1f8f4
  quotes: agent.log.errors underlay.kernel.log
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1 gw1
  dhcp: broken on compute1 gw1
  metadata: broken on compute1 gw1
  outside: broken on compute1 gw1
  tunnels: broken on compute1 gw1
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: faults
vms:
  affected: 3
  fine: 7
  not_running: 1
