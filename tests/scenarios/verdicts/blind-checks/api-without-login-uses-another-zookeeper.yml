exit_code: 2
functions:
  changes: unknown on 192.0.2.10
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: incomplete
vms:
  fine: 4
