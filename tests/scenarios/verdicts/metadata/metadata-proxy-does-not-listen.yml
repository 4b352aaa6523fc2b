causes:
- breaks: metadata
  certainty: direct evidence
  findings:
  - agent.metadata.proxy@compute3
  lost_by_ports:
    metadata: 6706d49f
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: broken on compute3
  outside: not_tested
  tunnels: not_tested
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
