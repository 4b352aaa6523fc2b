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
  api1 cas1 cas2 compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2 zk1 zk2 zk3:
    underlay: time.offset time.sources time.synced
  zk2:
    zookeeper: latency
outcome: healthy
vms:
  fine: 6
