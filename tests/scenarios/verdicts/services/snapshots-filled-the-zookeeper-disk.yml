causes:
- certainty: direct evidence
  findings:
  - zookeeper.disk@zk2#/var/lib/zookeeper
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      gw1 gw2
    zookeeper.followers: fleet
    zookeeper.log.errors: zk1 zk3
    zookeeper.mode: zk2
    zookeeper.process: zk2
    zookeeper.quorum: fleet
    zookeeper.ruok: zk2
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
