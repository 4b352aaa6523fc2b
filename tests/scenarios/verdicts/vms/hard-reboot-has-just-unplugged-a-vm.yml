exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
notes: agent.flows.replayed vm.transit
outcome: healthy
provisional:
- vm.transit@
vms:
  fine: 5
  transitional: 1
