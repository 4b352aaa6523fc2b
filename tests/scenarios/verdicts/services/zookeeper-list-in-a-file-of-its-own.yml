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
  compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2:
    agent: config.zk_hosts
  zk1 zk2 zk3:
    zookeeper: config.ensemble
  zk2:
    zookeeper: latency
outcome: healthy
vms:
  fine: 6
