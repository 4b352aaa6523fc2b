causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.link.drops@compute3#bond0
  lost_by_ports:
    tunnels: 6706d49f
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
