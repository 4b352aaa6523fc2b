exit_code: 2
functions:
  changes: not_tested
  connections: unknown on cas1
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 2
not_checked:
  api1:
    api: log.errors
  cas1 cas2:
    cassandra: native_port
  zk2:
    zookeeper: latency
outcome: incomplete
vms:
  fine: 6
