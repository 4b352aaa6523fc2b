causes:
- breaks: connections
  certainty: direct evidence
  findings:
  - underlay.kernel.conntrack@compute1
  lost_by_ports:
    connections: 0151559b
  quotes: underlay.kernel.log
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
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
  affected: 1
  fine: 5
