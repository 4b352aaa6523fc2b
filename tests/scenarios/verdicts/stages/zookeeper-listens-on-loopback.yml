causes:
- certainty: possible
  findings:
  - nsdb.zookeeper.connect@api1>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@compute1>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@compute2>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@compute3>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@compute4>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@compute5>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@compute6>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@gw1>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@gw2>zk1#172.16.1.11:2181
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
