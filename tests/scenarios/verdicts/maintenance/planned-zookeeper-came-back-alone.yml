causes:
- certainty: direct evidence
  findings:
  - zookeeper.config.ensemble@zk1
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
out_of_service: zk1
outcome: faults
vms:
  fine: 6
