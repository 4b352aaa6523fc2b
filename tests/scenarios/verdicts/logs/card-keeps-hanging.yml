causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.kernel.messages@compute3
  lost_by_ports:
    tunnels: 6706d49f
  quotes: underlay.kernel.log
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute3
not_checked:
  api1:
    api: log.errors
  zk2:
    zookeeper: latency
outcome: faults
vms:
  affected: 1
  fine: 5
