causes:
- breaks: connections dhcp metadata tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@gw1#tap4e7b5493-74
  lost_by_ports:
    connections dhcp metadata tunnels: 4e7b5493
  symptoms:
    vm.tap.name: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1 gw1
  dhcp: broken on compute1 gw1
  metadata: broken on compute1 gw1
  outside: not_tested
  tunnels: broken on compute1 gw1
outcome: faults
vms:
  affected: 1
  fine: 6
