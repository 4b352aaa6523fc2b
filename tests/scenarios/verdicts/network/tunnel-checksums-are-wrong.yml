causes:
- breaks: connections
  certainty: inferred
  findings:
  - underlay.packets.discarded@compute3#UdpInCsumErrors
  lost_by_ports:
    connections: 6706d49f
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute3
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
