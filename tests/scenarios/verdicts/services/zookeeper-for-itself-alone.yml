causes:
- certainty: possible
  findings:
  - nsdb.zookeeper.connect@api1>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@compute1>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@compute2>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@compute3>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@compute4>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@compute5>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@compute6>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@gw1>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@gw2>zk2#172.16.2.12:2181
  grouped_by: server
exit_code: 2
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
    zookeeper: latency
outcome: faults
vms:
  fine: 6
