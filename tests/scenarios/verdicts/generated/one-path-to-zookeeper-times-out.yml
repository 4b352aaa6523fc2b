exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown
gaps: 1
not_checked:
  fleet:
    underlay: paths.tested
outcome: incomplete
provisional:
- underlay.paths.tested@#tz1
vms:
  fine: 14
warnings:
- nsdb.zookeeper.connect@compute01>zk1#172.16.0.11:2181
