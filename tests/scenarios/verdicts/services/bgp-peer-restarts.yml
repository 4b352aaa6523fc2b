exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: unknown on gw1
  tunnels: not_tested
gaps: 1
not_checked:
  api1:
    api: log.errors
  gw1:
    bgp: session
  zk2:
    zookeeper: latency
outcome: incomplete
vms:
  fine: 6
