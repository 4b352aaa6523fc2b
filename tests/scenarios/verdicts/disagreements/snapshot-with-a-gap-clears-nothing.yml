exit_code: 2
functions:
  changes: not_tested
  connections: unknown
  dhcp: unknown
  metadata: not_tested
  outside: unknown
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  192.0.2.10:
    api: same_cloud
  fleet:
    topology: translation
outcome: incomplete
provisional:
- topology.translation@
vms:
  fine: 4
