causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: direct evidence
  findings:
  - vm.transit@compute1#tap0b803ea5-07
  lost_by_ports:
    connections dhcp metadata outside tunnels: 0b803ea5
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
outcome: faults
provisional:
- vm.transit@compute1#tap0b803ea5-07
vms:
  affected: 1
  fine: 4
warnings:
- topology.sg.leftovers@
