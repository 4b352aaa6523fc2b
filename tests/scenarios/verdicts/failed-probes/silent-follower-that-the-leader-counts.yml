exit_code: 2
functions:
  changes: unknown on zk1
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 1
not_checked:
  api1:
    api: log.errors
  compute1 compute3 compute6 gw1:
    zookeeper: clients_present
  zk1:
    zookeeper: connections mode outstanding replica.data replica.progress ruok
  zk1 zk2:
    zookeeper: latency
outcome: incomplete
vms:
  fine: 6
