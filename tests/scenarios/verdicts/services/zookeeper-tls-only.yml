exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: connections latency outstanding
outcome: healthy
vms:
  fine: 6
warnings:
- nsdb.zookeeper.connect@compute2>zk2#172.16.2.12:2181
