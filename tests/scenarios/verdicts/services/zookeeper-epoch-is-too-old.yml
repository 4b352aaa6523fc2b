causes:
- certainty: direct evidence
  findings:
  - zookeeper.process@zk2
  only_capacity: true
  symptoms:
    zookeeper.mode: zk2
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
not_checked:
  api1:
    api: log.errors
outcome: faults
vms:
  fine: 6
