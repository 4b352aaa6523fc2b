causes:
- certainty: possible
  findings:
  - cassandra.ring@cas2#172.16.2.17
  may_follow_from: ' cassandra.native_port'
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on cas2
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 1
not_checked:
  api1:
    api: log.errors
  cas2:
    cassandra: native_port
  zk2:
    zookeeper: latency
outcome: faults
vms:
  fine: 6
