causes:
- certainty: direct evidence
  findings:
  - zookeeper.process@zk2
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute1 compute2 compute3 compute4 compute5 compute6
      gw1 gw2
    zookeeper.mode: zk2
    zookeeper.ruok: zk2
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
outcome: faults
vms:
  fine: 6
warnings:
- zookeeper.config.ensemble@zk1
- zookeeper.config.ensemble@zk2
- zookeeper.config.ensemble@zk3
