exit_code: 2
functions:
  changes: unknown on zk3
  connections: unknown
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 2
not_checked:
  api1:
    api: log.errors
  compute2 compute5 gw2:
    zookeeper: clients_present
  fleet:
    zookeeper: followers quorum
  zk2 zk3:
    zookeeper: latency
  zk3:
    zookeeper: connections mode outstanding replica.data replica.progress ruok
outcome: incomplete
vms:
  fine: 6
