exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
not_checked:
  192.0.2.10:
    api: same_cloud
notes: topology.port.bound
outcome: partial
provisional:
- topology.port.bound@compute1#tap0e359ce8-c3
- vm.tap.name@gw1#tap0e359ce8-c3
vms:
  fine: 5
  transitional: 1
warnings:
- topology.sg.leftovers@
