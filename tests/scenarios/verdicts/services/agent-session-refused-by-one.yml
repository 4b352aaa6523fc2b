causes:
- breaks: changes connections
  certainty: possible
  findings:
  - nsdb.zookeeper.connect@compute2>zk1#172.16.1.11:2181
  - nsdb.zookeeper.connect@compute2>zk2#172.16.2.12:2181
  - nsdb.zookeeper.connect@compute2>zk3#172.16.2.13:2181
  grouped_by: host
  lost_by_ports:
    changes connections: 5acf856b
  symptoms:
    nsdb.zookeeper.session: compute2
exit_code: 2
functions:
  changes: broken on compute2
  connections: broken on compute2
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
  affected: 1
  fine: 5
