causes:
- certainty: possible
  findings:
  - cassandra.ring@cas1#172.16.1.16
- certainty: possible
  findings:
  - cassandra.ring@cas2#172.16.2.17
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
outcome: faults
vms:
  fine: 6
