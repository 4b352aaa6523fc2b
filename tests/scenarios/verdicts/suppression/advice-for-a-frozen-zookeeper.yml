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
outcome: incomplete
vms:
  fine: 6
waived:
- underlay.process.state@zk2#zookeeper
waived_causes:
- certainty: direct evidence
  findings:
  - underlay.process.state@zk2#zookeeper
