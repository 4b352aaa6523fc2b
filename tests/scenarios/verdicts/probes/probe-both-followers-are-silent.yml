exit_code: 2
functions:
  changes: unknown on zk2
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 2
not_checked:
  api1:
    api: log.errors
  compute1 compute3 compute6 gw1:
    zookeeper: clients_present
  zk1 zk2:
    zookeeper: connections latency mode outstanding
  zk2:
    zookeeper: replica.data replica.progress ruok
outcome: incomplete
vms:
  fine: 6
warnings:
- zookeeper.ruok@zk1
