causes:
- certainty: inferred
  findings:
  - nsdb.zookeeper.connect@api1>zk1#172.16.0.11:2181
  - nsdb.zookeeper.connect@compute01>zk1#172.16.0.11:2181
  - nsdb.zookeeper.connect@compute02>zk1#172.16.0.11:2181
  - nsdb.zookeeper.connect@compute03>zk1#172.16.0.11:2181
  - nsdb.zookeeper.connect@compute04>zk1#172.16.0.11:2181
  - nsdb.zookeeper.connect@compute05>zk1#172.16.0.11:2181
  - nsdb.zookeeper.connect@gw1>zk1#172.16.0.11:2181
  - nsdb.zookeeper.connect@gw2>zk1#172.16.0.11:2181
  grouped_by: server
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
outcome: faults
vms:
  fine: 29
