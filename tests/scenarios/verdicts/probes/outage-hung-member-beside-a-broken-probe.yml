causes:
- certainty: inferred
  findings:
  - zookeeper.ruok@zk2
  only_capacity: true
  symptoms:
    zookeeper.followers: fleet
    zookeeper.mode: zk2
    zookeeper.quorum: fleet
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
    zookeeper: connections latency mode outstanding
outcome: faults
vms:
  fine: 6
warnings:
- zookeeper.ruok@zk1
