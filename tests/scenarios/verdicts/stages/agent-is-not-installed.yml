causes:
- breaks: connections tunnels
  certainty: direct evidence
  findings:
  - meta.inventory.agent@compute1
  lost_by_ports:
    connections tunnels: 0151559b
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
