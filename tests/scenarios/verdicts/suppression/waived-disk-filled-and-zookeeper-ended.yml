causes:
- certainty: direct evidence
  findings:
  - zookeeper.disk@zk2#/var/lib/zookeeper
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute1 compute2 compute3 compute4 compute5 compute6
      gw1 gw2
    zookeeper.followers: fleet
    zookeeper.mode: zk2
    zookeeper.process: zk2
    zookeeper.quorum: fleet
    zookeeper.ruok: zk2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
ignored_waivers: meta.waiver.exceeded
not_checked:
  api1:
    api: log.errors
outcome: faults
vms:
  fine: 6
