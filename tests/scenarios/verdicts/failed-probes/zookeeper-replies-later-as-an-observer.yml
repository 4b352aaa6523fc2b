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
    zookeeper: connections latency mode
outcome: incomplete
vms:
  fine: 6
warnings:
- zookeeper.ruok@zk2
