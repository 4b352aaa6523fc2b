exit_code: 2
functions:
  changes: unknown on zk2
  connections: unknown
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 4
not_checked:
  api1:
    api: log.errors
  compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2:
    zookeeper: clients_present
  fleet:
    zookeeper: followers quorum separate sessions
  zk1 zk2 zk3:
    zookeeper: connections latency mode outstanding
  zk2 zk3:
    zookeeper: replica.data replica.progress ruok
outcome: incomplete
vms:
  fine: 6
warnings:
- zookeeper.ruok@zk1
