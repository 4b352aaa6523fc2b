causes:
- certainty: direct evidence
  findings:
  - zookeeper.process@zk2
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute1 compute2 compute3 compute4 compute5 compute6
      gw1 gw2
exit_code: 2
functions:
  changes: unknown on zk2
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 1
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: connections latency mode outstanding replica.data replica.progress
      ruok
outcome: faults
vms:
  fine: 6
