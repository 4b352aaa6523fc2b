exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
notes: vm.transit
outcome: partial
provisional:
- vm.transit@compute1#tap0eb115c3-08
vms:
  fine: 5
  transitional: 1
