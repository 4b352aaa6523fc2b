exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  192.0.2.10:
    api: same_cloud
  compute1:
    topology: sync
outcome: incomplete
provisional:
- topology.sync@compute1
vms:
  fine: 3
  unknown: 1
