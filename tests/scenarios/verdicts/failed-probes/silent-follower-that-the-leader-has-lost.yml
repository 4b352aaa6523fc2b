causes:
- certainty: inferred
  findings:
  - zookeeper.ruok@zk1
  only_capacity: true
  symptoms:
    zookeeper.followers: fleet
    zookeeper.mode: zk1
    zookeeper.quorum: fleet
exit_code: 2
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
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
warnings:
- zookeeper.clients_present@compute1
- zookeeper.clients_present@compute3
- zookeeper.clients_present@compute6
- zookeeper.clients_present@gw1
