exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 gw1 gw2
outcome: healthy
vms:
  fine: 14
warnings:
- nsdb.zookeeper.connect@compute01>zk1#172.16.0.11:2181
