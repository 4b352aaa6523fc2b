causes:
- breaks: metadata
  certainty: direct evidence
  findings:
  - agent.metadata.enabled@compute4
  lost_by_ports:
    metadata: ab93359d
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: broken on compute4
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
