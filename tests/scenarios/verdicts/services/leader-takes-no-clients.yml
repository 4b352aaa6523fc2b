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
  fleet:
    zookeeper: followers
  zk2:
    zookeeper: latency
outcome: healthy
vms:
  fine: 6
warnings:
- zookeeper.clients_present@compute2
- zookeeper.clients_present@compute5
- zookeeper.clients_present@gw2
