causes:
- breaks: changes
  certainty: inferred
  findings:
  - zookeeper.replica.progress@zk3
  symptoms:
    zookeeper.outstanding: zk1 zk2 zk3
exit_code: 2
functions:
  changes: broken on zk3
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
