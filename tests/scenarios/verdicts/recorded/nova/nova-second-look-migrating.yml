exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
notes: overlay.tunnel.tested vm.transit
outcome: healthy
provisional:
- vm.transit@compute1#tap0b803ea5-07
vms:
  fine: 4
  transitional: 1
