causes:
- certainty: direct evidence
  findings:
  - underlay.kernel.messages@zk1
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      gw1 gw2
    zookeeper.followers: fleet
    zookeeper.log.errors: zk2 zk3
    zookeeper.mode: zk1
    zookeeper.process: zk1
    zookeeper.quorum: fleet
    zookeeper.ruok: zk1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
outcome: faults
vms:
  fine: 29
